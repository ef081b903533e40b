package load

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// A sleeper sleeps more precisely than the runtime's timers, which fire up to a millisecond late in
// an idle process.
type sleeper struct{}

func newSleeper() sleeper {
	runtime.LockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0)
	return sleeper{}
}

func (sleeper) sleep(ns int64) {
	request := unix.NsecToTimespec(ns)
	_ = unix.Nanosleep(&request, nil) // the caller checks the clock after interruptions
}

func (sleeper) close() { runtime.UnlockOSThread() }
