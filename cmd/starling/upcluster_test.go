package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// patience limits every wait. It is generous because the machine may be busy.
const patience = gatewaytest.Patience

// A cluster is a running `starling up`.
type cluster struct {
	*gatewaytest.Process
	t    *testing.T
	temp string
}

// startUp runs `starling up` on a manifest until the test ends.
func startUp(t *testing.T, manifest string, flags ...string) *cluster {
	t.Helper()
	return startUpWith(t, "env", manifest, flags...)
}

// startUpWith runs `starling up` through another command, in a folder that is invalid in URLs.
func startUpWith(t *testing.T, wrapper, manifest string, flags ...string) *cluster {
	t.Helper()
	c := &cluster{t: t, temp: t.TempDir()}
	dir := filepath.Join(t.TempDir(), "100% my app")
	require.NoError(t, os.Mkdir(dir, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "cluster.yaml"), []byte(manifest), 0o600))
	args := append([]string{program(t), "up", "-f", "cluster.yaml", "--listen", "127.0.0.1:0"}, flags...)
	cmd := exec.Command(wrapper, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "TMPDIR="+c.temp, "STARLING_LOG_FORMAT=nonsense")
	c.Process = gatewaytest.Run(t, cmd)
	t.Cleanup(func() {
		_ = c.Signal(syscall.SIGTERM) // so that it waits for its gateways
		_ = c.Wait()
	})
	return c
}

// address waits until all gateways are ready and returns the address for clients.
func (c *cluster) address() string {
	c.t.Helper()
	return c.await(`ready; clients connect to ws://(\S+)/ws`)[1]
}

// await waits for output that matches and returns the last match.
func (c *cluster) await(pattern string) []string {
	c.t.Helper()
	var match []string
	expression := regexp.MustCompile(pattern)
	eventually(c.t, "output matches "+pattern, func() error {
		all := expression.FindAllStringSubmatch(c.Output(), -1)
		if len(all) == 0 {
			return errNotYet
		}
		match = all[len(all)-1]
		return nil
	})
	return match
}

// pid returns the latest process ID of a gateway.
func (c *cluster) pid(gateway string) int {
	c.t.Helper()
	pid, err := strconv.Atoi(c.await(gateway + ` started, pid (\d+),`)[1])
	require.NoError(c.t, err)
	return pid
}

// pids returns the process IDs that gateways have ever had.
func (c *cluster) pids() []int {
	var pids []int
	for _, match := range regexp.MustCompile(` started, pid (\d+),`).FindAllStringSubmatch(c.Output(), -1) {
		pid, err := strconv.Atoi(match[1])
		require.NoError(c.t, err)
		pids = append(pids, pid)
	}
	return pids
}

// requireNothingLeft waits until no process of the cluster is running and its
// temporary directory is empty.
func (c *cluster) requireNothingLeft() {
	c.t.Helper()
	eventually(c.t, "all processes and files are gone", func() error {
		for _, pid := range c.pids() {
			if alive(pid) {
				return fmt.Errorf("process %d is still running", pid)
			}
		}
		left, err := os.ReadDir(c.temp)
		if err == nil && len(left) > 0 {
			err = fmt.Errorf("%s still exists", left[0].Name())
		}
		return err
	})
}

// alive reports whether a process is running. Zombies do not count.
func alive(pid int) bool {
	if syscall.Kill(pid, 0) != nil {
		return false
	}
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	return err != nil || !strings.Contains(string(stat), ") Z ")
}

// eventually waits until check returns nil.
func eventually(t *testing.T, what string, check func() error) {
	t.Helper()
	var err error
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if err = check(); err == nil {
			return
		}
	}
	require.NoError(t, err, what)
}
