package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// down stops the cluster and removes its files.
func (c *cluster) down() error {
	lock, err := c.lock()
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	was := c.init() != 0
	if err := c.reap(); err != nil {
		return fmt.Errorf("stopping the cluster: %w", err)
	}
	if was {
		progress("Cluster %q has stopped", c.name)
	} else {
		progress("Cluster %q was not running", c.name)
	}
	return nil
}

// reap stops a cluster, even if it is only partly running, and removes its cgroups and its folder.
func (c *cluster) reap() error {
	if pid := c.init(); pid != 0 {
		// Killing the first process of a PID namespace also kills all others in it.
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("killing process %d: %w", pid, err)
		}
		if !eventually(30*time.Second, func() bool { return c.init() == 0 }) {
			return fmt.Errorf("process %d did not exit within 30 s", pid)
		}
	}
	if err := c.removeCgroups(); err != nil {
		return err
	}
	return os.RemoveAll(c.dir)
}

// removeCgroups removes the cluster's cgroups from all hierarchies, the innermost first. It
// retries, because the kernel refuses for a moment after the last process has exited.
func (c *cluster) removeCgroups() error {
	var last error
	eventually(30*time.Second, func() bool {
		last = nil
		for _, top := range c.cgroupFolders() {
			var folders []string
			_ = filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
				if err == nil && entry.IsDir() {
					folders = append(folders, path)
				}
				return nil
			})
			for _, folder := range slices.Backward(folders) {
				if err := syscall.Rmdir(folder); err != nil && !errors.Is(err, syscall.ENOENT) {
					last = fmt.Errorf("removing cgroup %s: %w", folder, err)
				}
			}
		}
		return last == nil
	})
	return last
}

// cgroupFolders returns the cluster's cgroup in each hierarchy.
func (c *cluster) cgroupFolders() []string {
	var found []string
	for _, pattern := range []string{"/sys/fs/cgroup/*/", "/sys/fs/cgroup/"} {
		matches, _ := filepath.Glob(pattern + c.cgroup())
		found = append(found, matches...)
	}
	return found
}

// eventually reports whether a condition becomes true in time.
func eventually(within time.Duration, condition func() bool) bool {
	for end := time.Now().Add(within); ; time.Sleep(50 * time.Millisecond) {
		if condition() {
			return true
		}
		if time.Now().After(end) {
			return false
		}
	}
}
