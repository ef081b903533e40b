//go:build !linux

package proc

import "time"

// Read returns the resource usage of a process. It fails if the process has exited or belongs to
// another user.
func Read(int) (Usage, error) { return Usage{}, ErrUnavailable }

// FamilyCPU returns the CPU time of a process and its children, including those that have exited.
func FamilyCPU(int) (time.Duration, error) { return 0, ErrUnavailable }
