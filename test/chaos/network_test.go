package chaos

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"time"
)

// theDatabase is the name of PgBouncer in the network. Gateways have their own names.
const theDatabase = "database"

// A delay says how long data takes from one name to another. A link that is cut takes never.
type delay func(from, to string) time.Duration

// A network has a proxy in front of each gateway's mesh port, and one in front of the database.
type network struct {
	nodes []*gateway
	delay atomic.Pointer[delay] // nil while all links work
	// loginTime is how long a login occupies the pooler, which has only one thread.
	loginTime atomic.Int64
	thread    sync.Mutex
}

// proxy forwards connections from an address to a target, until the returned function is called.
func (n *network) proxy(address, name, target string) (stop func(), err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { n.forward(ctx, conn, name, target) })
		}
	})
	return func() {
		_ = listener.Close()
		cancel()
		running.Wait()
	}, nil
}

func (n *network) forward(ctx context.Context, client net.Conn, name, target string) {
	defer client.Close()
	sender, requests := sync.OnceValue(func() string { return n.dialer(client) }), bufio.NewReader(client)
	there := func() { n.travel(ctx, func(d delay) time.Duration { return d(sender(), name) }) }
	back := func() { n.travel(ctx, func(d delay) time.Duration { return d(name, sender()) }) }
	if name == theDatabase {
		n.login(client, requests)
	}
	server, err := net.Dial("tcp", target)
	for err != nil && name != theDatabase && ctx.Err() == nil { // the gateway is about to listen
		time.Sleep(10 * time.Millisecond)
		server, err = net.Dial("tcp", target)
	}
	if err != nil {
		return
	}
	var sending sync.WaitGroup
	sending.Go(func() {
		pipe(server, requests, func() {
			there()
			if name == theDatabase {
				n.occupy(func() {})
			}
		})
	})
	pipe(client, server, back)
	sending.Wait()
}

// pipe copies data and its end, each after a wait.
func pipe(to io.WriteCloser, from io.Reader, wait func()) {
	defer to.Close()
	buffer := make([]byte, 128<<10)
	for {
		size, readErr := from.Read(buffer)
		wait()
		_, writeErr := to.Write(buffer[:size])
		if readErr != nil || writeErr != nil {
			return
		}
	}
}

// travel waits for a link's delay, or until the network heals. So a cut loses no data, as in TCP.
func (n *network) travel(ctx context.Context, takes func(delay) time.Duration) {
	for begin := time.Now(); ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		d := n.delay.Load()
		if d == nil || time.Since(begin) >= takes(*d) {
			return
		}
	}
}

// login occupies the pooler. Cancel requests are free, and so are clients that have given up.
func (n *network) login(client net.Conn, requests *bufio.Reader) {
	const protocolVersion = 3
	header, err := requests.Peek(8)
	if err != nil || header[5] != protocolVersion {
		return
	}
	n.occupy(func() {
		_ = client.SetReadDeadline(time.Now().Add(time.Duration(n.loginTime.Load())))
		_, _ = requests.Peek(requests.Buffered() + 1)
		_ = client.SetReadDeadline(time.Time{})
	})
}

func (n *network) occupy(work func()) {
	if n.loginTime.Load() > 0 {
		n.thread.Lock()
		defer n.thread.Unlock()
		work()
	}
}

// gossip forwards the packets for a gateway until the socket is closed. Only cut links affect them.
func (n *network) gossip(socket net.PacketConn, to *gateway) {
	target, _ := net.ResolveUDPAddr("udp", to.mesh)
	buffer := make([]byte, 64<<10)
	for {
		size, source, err := socket.ReadFrom(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		d := n.delay.Load()
		for _, from := range n.nodes {
			if err == nil && from.mesh == source.String() && (d == nil || (*d)(from.name, to.name) != never) {
				_, _ = socket.WriteTo(buffer[:size], target)
			}
		}
	}
}

const socketTable = "/proc/net/tcp"

// dialer returns the name of the gateway that has opened a connection, or "" if it has closed it.
// All connections on loopback come from the same address, so only the kernel knows.
func (n *network) dialer(conn net.Conn) string {
	port := func(a net.Addr) int { return a.(*net.TCPAddr).Port }
	row := regexp.MustCompile(fmt.Sprintf(`:%04X \w+:%04X(?: +\S+){6} +(\d+)`,
		port(conn.RemoteAddr()), port(conn.LocalAddr())))
	for range 3 { // a table that changes while it is read can lack rows
		table, _ := os.ReadFile(socketTable)
		inode := row.FindSubmatch(table)
		if inode == nil {
			continue
		}
		for _, g := range n.nodes {
			files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", g.pid.Load()))
			for _, file := range files {
				link, _ := os.Readlink(file)
				if link == fmt.Sprintf("socket:[%s]", inode[1]) {
					return g.name
				}
			}
		}
	}
	return ""
}
