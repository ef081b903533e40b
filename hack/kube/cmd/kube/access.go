package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// exec runs a command in the cluster's network namespace.
func (c *cluster) exec(args []string) error {
	if len(args) < 2 || args[0] != "--" {
		return errUsage
	}
	if c.foreign() != "" {
		return errors.New("KUBECONFIG is set to another cluster, whose network is not accessible")
	}
	pid, err := c.running()
	if err != nil {
		return err
	}
	cmd := exec.Command("nsenter", append([]string{fmt.Sprintf("--net=/proc/%d/ns/net", pid)}, args...)...)
	cmd.Env = c.environment()
	return attached(cmd)
}

// environment returns the environment for commands. PATH contains kubectl.
func (c *cluster) environment() []string {
	return append(os.Environ(), "KUBECONFIG="+c.kubeconfig(), "KUBE_NAME="+c.name)
}

// attached runs a command on the terminal. An interrupt from the terminal only ends the
// command, so that this process can clean up. SIGTERM is passed on, and is also sent to the
// command if this process dies.
func attached(cmd *exec.Cmd) error {
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	for {
		select {
		case err := <-done:
			return err
		case s := <-signals:
			if s == syscall.SIGTERM {
				_ = cmd.Process.Signal(s)
			}
		}
	}
}

// status shows the nodes and pods. It fails if the cluster is not running.
func (c *cluster) status() error {
	if foreign := c.foreign(); foreign != "" {
		progress("KUBECONFIG is set: using that cluster")
		return attached(exec.Command("kubectl", "get", "nodes,pods", "-A"))
	}
	pid, err := c.running()
	if err != nil {
		return err
	}
	progress("Cluster %q is running (process %d)\nexport KUBECONFIG=%s", c.name, pid, c.kubeconfig())
	cmd := exec.Command("kubectl", "get", "nodes,pods", "-A", "-o", "wide", "--request-timeout=20s")
	cmd.Env = c.environment()
	return attached(cmd)
}

// logs prints the logs of all programs, or of one.
func (c *cluster) logs(args []string) error {
	pattern := "*"
	if len(args) > 0 {
		pattern = args[0]
	}
	files, err := c.logFiles(pattern)
	if err != nil || len(files) == 0 {
		return errors.Join(fmt.Errorf("no logs of %q in %s", pattern, c.path("logs")), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		name, _ := filepath.Rel(c.path("logs"), file)
		fmt.Printf("=== %s\n%s", strings.TrimSuffix(name, ".log"), text)
	}
	return nil
}

// logFiles returns the logs of the first node, then those of the others.
func (c *cluster) logFiles(pattern string) ([]string, error) {
	first, err := filepath.Glob(c.path("logs", pattern+".log"))
	others, otherErr := filepath.Glob(c.path("logs", "*", pattern+".log"))
	return append(first, others...), errors.Join(err, otherErr)
}

// dump prints the end of each log after a failed start.
func (c *cluster) dump() {
	const maxLines = 25
	files, _ := c.logFiles("*")
	for _, file := range files {
		text, _ := os.ReadFile(file)
		lines := slices.Collect(strings.Lines(string(text)))
		if strings.HasSuffix(file, "/node.log") {
			progress("=== %s\n%s", file, text)
			continue
		}
		progress("=== %s (last lines)\n%s", file, strings.Join(lines[max(0, len(lines)-maxLines):], ""))
	}
}
