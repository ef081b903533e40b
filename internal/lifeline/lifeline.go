// Package lifeline stops a gateway when its parent, `starling up`, is gone, even after kill -9. The
// parent holds the write end of a pipe that is the gateway's stdin, and the kernel closes it when
// the parent exits. A parent-death signal would only work on Linux and would leave no time to clean
// up.
//
// The parent also asks for an orderly stop through the pipe, with [Stop]. A signal can't do that:
// nohup ignores SIGHUP, and SIGTERM kills a gateway that has already got one from systemd.
//
// Soon after the parent exits, its private directory is deleted and the gateway has exited.
package lifeline

import (
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// DirPrefix is the prefix of all directories that [Follow] deletes.
const DirPrefix = "starling-up-"

// exitDelay gives the gateway time to leave the mesh.
const exitDelay = time.Second

// Stop asks the gateway at the other end of the pipe to stop in order.
func Stop(w io.Writer) {
	_, _ = w.Write([]byte{'\n'}) // it only fails if the gateway has exited
}

// Follow calls stop once r has data or ends. When r ends, it also deletes dir, and exits with
// status 1 if the process is still running a second later. Directories without [DirPrefix] are not
// deleted.
func Follow(r io.Reader, dir string, stop func()) {
	// The gateway logs to a pipe. Once the parent has exited, the next line would kill the gateway.
	signal.Ignore(syscall.SIGPIPE)
	go func() {
		if _, err := io.CopyN(io.Discard, r, 1); err == nil {
			stop()
			_, _ = io.Copy(io.Discard, r)
		}
		if strings.HasPrefix(filepath.Base(dir), DirPrefix) {
			_ = os.RemoveAll(dir)
		}
		stop()
		time.Sleep(exitDelay)
		os.Exit(1)
	}()
}
