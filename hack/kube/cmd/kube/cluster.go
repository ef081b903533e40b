package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
)

// A cluster is a named cluster on this machine, running or not.
type cluster struct {
	name string
	dir  string // folder with the kubeconfig, logs and keys
}

// A process is the first process of a cluster. Start distinguishes it from a
// later one with the same ID.
type process struct {
	PID   int    `json:"pid"`
	Start string `json:"start"` // clock ticks since boot
	Nodes int    `json:"nodes"`
}

func newCluster() (*cluster, error) {
	name := cmp.Or(os.Getenv("KUBE_NAME"), "default")
	if !regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,30}$`).MatchString(name) {
		return nil, fmt.Errorf("KUBE_NAME=%q: must be at most 31 lower-case letters, digits and hyphens", name)
	}
	state := os.Getenv("XDG_STATE_HOME")
	if state == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return nil, fmt.Errorf("finding the home directory: %w", err)
		}
		state = filepath.Join(home, ".local", "state")
	}
	c := &cluster{name: name, dir: filepath.Join(state, "starling", "kube", name)}
	// Programs find each other through PATH, which may lack the folders of iptables.
	path := strings.Join([]string{c.bin(), os.Getenv("PATH"), "/usr/local/sbin", "/usr/sbin", "/sbin"}, ":")
	return c, os.Setenv("PATH", path)
}

func (c *cluster) path(elements ...string) string {
	return filepath.Join(append([]string{c.dir}, elements...)...)
}

func (c *cluster) kubeconfig() string { return c.path("kubeconfig") }

// bin is a link to the folder with Kubernetes, etcd and CoreDNS.
func (c *cluster) bin() string { return c.path("bin") }

// cgroup is the parent of all cgroups of the cluster's pods.
func (c *cluster) cgroup() string { return "starling-kube-" + c.name }

// lock prevents other commands from starting or stopping this cluster until the returned file is
// closed. The lock file must outlive the cluster's folder, or two commands could each hold a lock.
func (c *cluster) lock() (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(c.dir), 0o700); err != nil {
		return nil, fmt.Errorf("creating the cluster's folder: %w", err)
	}
	file, err := os.OpenFile(c.dir+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("opening the cluster's lock: %w", err)
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
		return file, nil
	}
	progress("Waiting for another command on the cluster %q", c.name)
	for {
		if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); !errors.Is(err, syscall.EINTR) {
			return file, err
		}
	}
}

func (c *cluster) remember(pid, nodes int) error {
	start, err := startOf(pid)
	if err != nil {
		return fmt.Errorf("the first process exited immediately: %w", err)
	}
	text, err := json.Marshal(process{PID: pid, Start: start, Nodes: nodes})
	if err != nil {
		return err
	}
	return os.WriteFile(c.path("init.json"), text, 0o600)
}

// init returns the ID of the cluster's first process, or 0 if the cluster is not running.
func (c *cluster) init() int { return c.process().PID }

// nodes returns the number of nodes of the running cluster.
func (c *cluster) nodes() int { return c.process().Nodes }

// process returns the first process, or the zero value if the cluster is not running.
func (c *cluster) process() process {
	var p process
	text, err := os.ReadFile(c.path("init.json"))
	if err != nil || json.Unmarshal(text, &p) != nil {
		return process{}
	}
	if start, err := startOf(p.PID); err != nil || start != p.Start {
		return process{}
	}
	return p
}

// running returns the same as init, but an error if the cluster is not running.
func (c *cluster) running() (int, error) {
	pid := c.init()
	if pid != 0 && c.ready() {
		return pid, nil
	}
	err := fmt.Errorf("cluster %q is not running: start it with hack/kube/kube.sh up", c.name)
	if text, _ := os.ReadFile(c.path("logs", "node.log")); len(text) > 0 {
		err = fmt.Errorf("%w (the last one failed: %s; see the logs in %s)",
			err, strings.TrimSpace(string(text)), c.path("logs"))
	}
	return 0, err
}

func (c *cluster) ready() bool { return exists(c.path("ready")) }

// startOf returns when a running process started, in clock ticks since boot.
func startOf(pid int) (string, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return "", err
	}
	// The name in parentheses may contain spaces. The state follows it, and the start
	// time comes 19 fields later.
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < 20 || fields[0] == "Z" || fields[0] == "X" {
		return "", fmt.Errorf("process %d has exited", pid)
	}
	return fields[19], nil
}

// progress prints a message to standard error, because standard output is for results.
func progress(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
