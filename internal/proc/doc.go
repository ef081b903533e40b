// Package proc reads the resource usage of a process from /proc: CPU time, memory, and read and
// write system calls.
//
// It works on Linux for processes of the same user. On other systems, [Read] returns
// [ErrUnavailable].
package proc
