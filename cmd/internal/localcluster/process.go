package localcluster

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/internal/lifeline"
)

// A process is a running gateway process.
type process struct {
	cmd  *exec.Cmd
	pipe *os.File // see package lifeline
	done chan struct{}
}

// startProcess starts a gateway that writes its output to output.
func startProcess(ctx context.Context, argv, env []string, output io.Writer) (*process, error) {
	stdin, pipe, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("creating a pipe: %w", err)
	}
	defer stdin.Close()
	// Canceling the context must not kill the gateway, which has to shut down gracefully.
	cmd := exec.CommandContext(context.WithoutCancel(ctx), argv[0], argv[1:]...)
	cmd.Env = env
	cmd.Stdin = stdin
	cmd.Stdout, cmd.Stderr = output, output
	cmd.WaitDelay = time.Second
	// A separate process group keeps Ctrl-C in the terminal from reaching the gateway.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		_ = pipe.Close()
		return nil, err
	}
	p := &process{cmd: cmd, pipe: pipe, done: make(chan struct{})}
	go func() {
		defer close(p.done)
		_ = cmd.Wait() // see exit
		_ = pipe.Close()
	}()
	return p, nil
}

func (p *process) pid() int { return p.cmd.Process.Pid }

// exit waits for the process to exit and describes how it did.
func (p *process) exit() string {
	<-p.done
	return p.cmd.ProcessState.String()
}

// stop asks the process to exit and waits for it. After the timeout, it kills the process and
// returns true.
func (p *process) stop(timeout time.Duration) (killed bool) {
	lifeline.Stop(p.pipe)
	select {
	case <-p.done:
		return false
	case <-time.After(timeout):
		_ = p.cmd.Process.Kill()
		<-p.done
		return true
	}
}

const (
	firstPause = 100 * time.Millisecond
	maxPause   = 5 * time.Second
	// stableUptime is how long a gateway must run before the restart delay is reset.
	stableUptime = 10 * time.Second
	// maxFailures is the number of consecutive failed starts after which the cluster stops.
	maxFailures = 5
)
