package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// upTimeout limits the whole start. The steps have their own timeouts, with more specific errors.
const upTimeout = 15 * time.Minute

// up starts the cluster if it is not running, and prints the path of the kubeconfig.
func (c *cluster) up() error {
	if foreign := c.foreign(); foreign != "" {
		progress("KUBECONFIG is set: using that cluster")
		fmt.Println(foreign)
		return nil
	}
	if err := c.start(); err != nil {
		return err
	}
	fmt.Println(c.kubeconfig())
	return nil
}

// foreign returns KUBECONFIG if it is set to another cluster.
func (c *cluster) foreign() string {
	if path := os.Getenv("KUBECONFIG"); path != c.kubeconfig() {
		return path
	}
	return ""
}

// start starts the cluster.
func (c *cluster) start() error {
	wanted, err := nodesWanted(os.Getenv("KUBE_NODES"))
	if err != nil {
		return err
	}
	if err := c.check(); err != nil {
		return err
	}
	lock, err := c.lock()
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	if c.init() != 0 && c.ready() {
		if has := c.nodes(); wanted != 0 && wanted != has {
			return fmt.Errorf("cluster %q is already running with %d nodes, not %d: "+
				"stop it with \"down\", or set KUBE_NAME to start another one", c.name, has, wanted)
		}
		progress("Cluster %q is already running", c.name)
		return nil
	}
	if err := c.reap(); err != nil {
		return fmt.Errorf("removing an earlier cluster: %w", err)
	}
	if err := os.MkdirAll(c.path("logs"), 0o700); err != nil {
		return fmt.Errorf("creating the cluster's folder: %w", err)
	}
	if err := c.install(); err != nil {
		return err
	}
	if err := c.launch(max(wanted, 1)); err != nil {
		c.dump()
		kept := c.keepLogs()
		return errors.Join(fmt.Errorf("starting the cluster: %w (see the logs in %s)", err, kept), c.reap())
	}
	return os.RemoveAll(c.failedLogs())
}

// launch starts the first process of the namespaces and waits until the cluster is ready.
func (c *cluster) launch(nodes int) error {
	socket, port, err := listen("127.0.0.1:0") // for clients of the API server
	if err != nil {
		return err
	}
	defer func() { _ = socket.Close() }()
	read, write, err := os.Pipe()
	if err != nil {
		return err
	}
	defer func() { _ = read.Close() }()
	log, err := os.Create(c.path("logs", "node.log"))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()

	cmd := exec.Command("/proc/self/exe",
		"_init", "2", nodeName(controlNode), "_control", strconv.Itoa(port), strconv.Itoa(nodes))
	cmd.Dir = "/"
	cmd.Stdout, cmd.Stderr = log, log
	cmd.ExtraFiles = []*os.File{write, socket}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: namespaces}
	err = cmd.Start()
	_ = write.Close()
	if err != nil {
		return fmt.Errorf("creating namespaces: %w", err)
	}
	// Reap it if it exits. "down" only checks /proc, where a zombie counts as exited.
	go func() { _ = cmd.Wait() }()
	if err := c.remember(cmd.Process.Pid, nodes); err != nil {
		return err
	}
	return c.follow(read)
}

// follow prints the progress until the cluster is ready.
func (c *cluster) follow(read *os.File) error {
	interrupt := make(chan os.Signal, 1)
	signal.Notify(interrupt, syscall.SIGINT, syscall.SIGTERM)
	defer signal.Stop(interrupt)
	lines := make(chan string)
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(read); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	timeout := time.After(upTimeout)
	for {
		select {
		case line, ok := <-lines:
			if !ok && c.ready() {
				return nil
			}
			if !ok {
				return errors.New("the node failed: see above and node.log")
			}
			progress("%s", line)
		case s := <-interrupt:
			return fmt.Errorf("stopped by %v", s)
		case <-timeout:
			return fmt.Errorf("not ready after %v", upTimeout)
		}
	}
}

// check returns an error if this machine cannot run a cluster.
func (c *cluster) check() error {
	if os.Geteuid() != 0 {
		return errors.New("starting a cluster needs root, for namespaces and cgroups; set KUBECONFIG to use another one")
	}
	missing := missingPrograms("containerd", "ctr", "runc", "iptables", "ip", "nsenter")
	if pluginFolder() == "" {
		missing = append(missing, "CNI plugins")
	}
	if len(missing) > 0 {
		return fmt.Errorf("missing: %s; on Debian: apt-get install --no-install-recommends "+
			"containerd containernetworking-plugins iptables iproute2 util-linux", strings.Join(missing, ", "))
	}
	return visible(c.dir)
}

func missingPrograms(names ...string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		_, err := exec.LookPath(name)
		return err == nil
	})
}

// visible returns an error if a folder is hidden inside the nodes.
func visible(folder string) error {
	for _, hidden := range []string{"/run", "/var/run", "/var/lib", "/var/log", "/proc", "/sys"} {
		if folder == hidden || strings.HasPrefix(folder, hidden+"/") {
			return fmt.Errorf("%s: must not be in %s; set HOME, XDG_STATE_HOME or XDG_CACHE_HOME", folder, hidden)
		}
	}
	return nil
}

// install links the folder with Kubernetes, etcd and CoreDNS, which programs.sh prints.
func (c *cluster) install() error {
	cmd := exec.Command(os.Getenv("KUBE_PROGRAMS"))
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("installing Kubernetes: %w", err)
	}
	folder := strings.TrimSpace(string(output))
	if err := visible(folder); err != nil {
		return err
	}
	if err := os.Symlink(folder, c.bin()); err != nil {
		return err
	}
	if missing := missingPrograms("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl",
		"kubelet", "kube-proxy", "coredns"); len(missing) > 0 {
		return fmt.Errorf("missing in %s: %s", folder, strings.Join(missing, ", "))
	}
	return nil
}

// keepLogs keeps the logs of a failed start, and returns their folder.
func (c *cluster) keepLogs() string {
	kept := c.failedLogs()
	_ = os.RemoveAll(kept)
	if err := os.Rename(c.path("logs"), kept); err != nil {
		return filepath.Join(c.dir, "logs")
	}
	return kept
}

func (c *cluster) failedLogs() string { return c.dir + "-failed" }
