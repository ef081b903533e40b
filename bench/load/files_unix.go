//go:build unix

package load

import "syscall"

// mostFiles is more than the number of connections that one machine's loopback can carry.
const mostFiles = 1 << 20

// raiseFiles raises the limit on open files. The Go runtime has already raised the soft limit to
// the hard limit, and root can raise both.
func raiseFiles() {
	for want := uint64(mostFiles); want > 1<<14; want /= 2 {
		if syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: want, Max: want}) == nil {
			return
		}
	}
}
