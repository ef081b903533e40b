package proc

import (
	"cmp"
	"fmt"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// Read returns the resource usage of a process. It fails if the process has exited or belongs to
// another user.
func Read(pid int) (Usage, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return Usage{}, fmt.Errorf("usage of process %d: %w", pid, err)
	}
	status, statusErr := p.NewStatus()
	io, ioErr := p.IO()
	cpu, cpuErr := readCPU(pid)
	if err := cmp.Or(statusErr, ioErr, cpuErr); err != nil {
		return Usage{}, fmt.Errorf("usage of process %d: %w", pid, err)
	}
	return Usage{CPU: cpu, RSS: int64(status.VmRSS), Reads: int64(io.SyscR), Writes: int64(io.SyscW)}, nil
}

// readCPU reads the process's CPU clock. /proc only counts hundredths of a second, which is too
// coarse for an idle server.
func readCPU(pid int) (time.Duration, error) {
	const scheduled = 2 // CPUCLOCK_SCHED: the ID is that of clock_getcpuclockid(3)
	var t unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|scheduled), &t)
	return time.Duration(t.Nano()), err
}

// FamilyCPU returns the CPU time of a process and its children, including those that have exited.
// They may belong to another user.
func FamilyCPU(pid int) (time.Duration, error) {
	const tick = 10 * time.Millisecond
	_, err := procfs.NewProc(pid)
	all, listErr := procfs.AllProcs()
	if err = cmp.Or(err, listErr); err != nil {
		return 0, fmt.Errorf("usage of process %d: %w", pid, err)
	}
	var sum time.Duration
	for _, p := range all {
		stat, err := p.Stat()
		if err != nil || p.PID != pid && stat.PPID != pid {
			continue
		}
		cpu, _ := readCPU(p.PID) // it may have exited by now
		sum += cpu
		if p.PID == pid {
			sum += time.Duration(stat.CUTime+stat.CSTime) * tick
		}
	}
	return sum, nil
}
