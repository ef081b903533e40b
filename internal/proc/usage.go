package proc

import (
	"errors"
	"time"
)

// ErrUnavailable means that the system has no /proc.
var ErrUnavailable = errors.New("not available on this system")

// A Usage is the resource usage of a process since it started.
type Usage struct {
	// CPU is the user and system time of all threads.
	CPU time.Duration
	// RSS is the resident memory in bytes. It excludes the kernel's socket buffers.
	RSS int64
	// Reads and Writes count system calls.
	Reads, Writes int64
}

// Add returns the sum of two usages.
func (u Usage) Add(o Usage) Usage {
	return Usage{u.CPU + o.CPU, u.RSS + o.RSS, u.Reads + o.Reads, u.Writes + o.Writes}
}

// Since returns the difference to an earlier usage.
func (u Usage) Since(o Usage) Usage {
	return Usage{u.CPU - o.CPU, u.RSS - o.RSS, u.Reads - o.Reads, u.Writes - o.Writes}
}
