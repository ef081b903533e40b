package gatewaytest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A Process is a program whose output goes to a file. Its methods are safe for concurrent use.
type Process struct {
	PID int
	// Done is closed when the process has exited.
	Done <-chan struct{}

	t   testing.TB
	cmd *exec.Cmd
	// log has the output, after offset bytes of earlier processes.
	log    string
	offset int64
}

// Run starts any program, and kills it after the test. If the test fails, it shows the output.
func Run(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := start(t, cmd, filepath.Join(t.TempDir(), "log"))
	t.Cleanup(func() {
		p.Kill()
		p.showIfFailed()
	})
	return p
}

func start(t testing.TB, cmd *exec.Cmd, log string) *Process {
	t.Helper()
	file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	require.NoError(t, err)
	defer file.Close()
	info, err := file.Stat()
	require.NoError(t, err)
	cmd.Stdout, cmd.Stderr = file, file
	require.NoError(t, cmd.Start())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = cmd.Wait() // see Wait
	}()
	return &Process{PID: cmd.Process.Pid, Done: done, t: t, cmd: cmd, log: log, offset: info.Size()}
}

// Signal sends a signal. It fails if the process has exited.
func (p *Process) Signal(signal os.Signal) error { return p.cmd.Process.Signal(signal) }

// Kill ends the process, even a paused one, and waits until it has exited.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.Done
}

// HasExited reports whether the process has ended.
func (p *Process) HasExited() bool {
	select {
	case <-p.Done:
		return true
	default:
		return false
	}
}

// Wait waits for the process to exit, and returns an error unless its exit code is 0. If it still
// runs after [Patience], the test fails.
func (p *Process) Wait() error {
	p.t.Helper()
	select {
	case <-p.Done:
	case <-time.After(Patience):
		require.FailNow(p.t, "the process does not exit", p.cmd.String())
	}
	if p.cmd.ProcessState.Success() {
		return nil
	}
	return errors.New(p.cmd.ProcessState.String())
}

// Output returns what the process has written so far.
func (p *Process) Output() string {
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	return string(text[p.offset:])
}

// Tail returns the end of the output.
func (p *Process) Tail() string {
	text := p.Output()
	return strings.TrimSpace(text[max(0, len(text)-10_000):])
}

func (p *Process) showIfFailed() {
	if p.t.Failed() {
		p.t.Logf("%s:\n%s", p.cmd, p.Tail())
	}
}
