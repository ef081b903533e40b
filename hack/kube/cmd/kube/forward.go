package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// expose forwards an address of the host to a target in the cluster, until that stops. A socket
// belongs to the network namespace in which it was opened, so the listener is passed to a process
// in the cluster's namespaces. That reads its target from a file, which a later call can replace.
func (c *cluster) expose(args []string) error {
	if len(args) != 2 {
		return errUsage
	}
	pid, err := c.running()
	if err != nil {
		return err
	}
	target := c.path("exposed-" + args[0])
	if exists(target) {
		return os.WriteFile(target, []byte(args[1]), 0o600)
	}
	socket, _, err := listen(args[0])
	if err != nil {
		return err
	}
	defer func() { _ = socket.Close() }()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command("nsenter", "--target", strconv.Itoa(pid), "--net", "--pid", "--", self, "_forward", target)
	cmd.ExtraFiles, cmd.SysProcAttr = []*os.File{socket}, &syscall.SysProcAttr{Setsid: true}
	return errors.Join(os.WriteFile(target, []byte(args[1]), 0o600), cmd.Start())
}

// listen listens on an address of the host, and returns the socket for another process.
func listen(address string) (socket *os.File, port int, err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, 0, fmt.Errorf("listening on the host: %w", err)
	}
	defer func() { _ = listener.Close() }()
	socket, err = listener.(*net.TCPListener).File()
	return socket, listener.Addr().(*net.TCPAddr).Port, err
}

// forwardInside is the process that expose starts, with the file that has the target.
func forwardInside(args []string) error {
	if len(args) != 1 {
		return errUsage
	}
	listener, err := net.FileListener(os.NewFile(3, "listener"))
	if err != nil {
		return err
	}
	forwardAll(listener, func() string {
		target, _ := os.ReadFile(args[0]) // without it, the client is disconnected
		return string(target)
	})
	return nil
}

// forwardAll connects the listener's clients to the target until the listener is closed.
func forwardAll(listener net.Listener, target func() string) {
	for {
		client, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(50 * time.Millisecond)
			continue
		}
		go forwardOne(client, target())
	}
}

func forwardOne(client net.Conn, target string) {
	defer func() { _ = client.Close() }()
	server, err := net.DialTimeout("tcp", target, 10*time.Second)
	if err != nil {
		return
	}
	defer func() { _ = server.Close() }()
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{client, server}, {server, client}} {
		both.Go(func() {
			_, _ = io.Copy(way[1], way[0])
			_ = way[1].(*net.TCPConn).CloseWrite()
		})
	}
	both.Wait()
}
