// Package gateways starts local gateways for a benchmark, each in its own process on 127.0.0.1.
// They run this program with the `gateway` command and exit with their parent, even if it is
// killed. Gateways that exit are not restarted.
package gateways

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/lifeline"
)

// A Gateway is a running gateway.
type Gateway struct {
	// Address is the address for clients (ws://host:port). Admin is the admin address (host:port).
	Address, Admin string
	PID            int

	argv []string
	cmd  *exec.Cmd
	in   io.Closer
	done chan struct{}
	log  string
}

// A Set is a cluster of gateways. Call [Set.Close] when done.
type Set struct {
	All []*Gateway
	dir string
}

// KeepHistory is a flag for gateways that keep the history of all channels.
const KeepHistory = `--set=history.rules=[{channels: ["*"], messages: 100000, bytes: 67108864}]`

// DefaultHistory is a flag for gateways that keep the latest 100 messages of all channels.
const DefaultHistory = `--set=history.rules=[{channels: ["*"]}]`

// AppHistory is a flag for gateways that also keep all channels in a database, and share reads.
const AppHistory = `--set=history.rules=[{channels: ["*"], keep: 720h, shareReads: true}]`

// AppHistoryWith is like [AppHistory], with more fields for its rule, such as "notify: true".
func AppHistoryWith(fields string) string {
	if fields == "" {
		return AppHistory
	}
	return strings.TrimSuffix(AppHistory, "}]") + ", " + fields + "}]"
}

// Start starts n gateways with additional flags and waits until all are ready. command is the
// program and its arguments before the flags.
func Start(ctx context.Context, n int, command, flags []string) (s *Set, err error) {
	for range 3 { // another program can take a port before its gateway listens
		s, err = startSet(ctx, n, command, flags)
		if err == nil || !strings.Contains(err.Error(), syscall.EADDRINUSE.Error()) {
			break
		}
	}
	return s, err
}

func startSet(ctx context.Context, n int, command, flags []string) (_ *Set, err error) {
	dir, err := os.MkdirTemp("", lifeline.DirPrefix)
	if err != nil {
		return nil, fmt.Errorf("starting gateways: %w", err)
	}
	s := &Set{dir: dir}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("starting gateways: %w", err), s.Close())
		}
	}()
	keyFile := filepath.Join(dir, "mesh.key")
	if err := os.WriteFile(keyFile, []byte(keyring.NewKey().Encode()+"\n"), 0o600); err != nil {
		return nil, err
	}
	ports, err := freeport.Pick(3 * n)
	if err != nil {
		return nil, err
	}
	for i := range n {
		own := ports[3*i : 3*i+3]
		args := append(append([]string{}, command...),
			"--listen="+own[0], "--admin-listen="+own[1], "--mesh-listen="+own[2], "--mesh-key-file="+keyFile,
			fmt.Sprintf("--node-name=bench-%d", i+1), "--supervisor-dir="+dir)
		if i > 0 {
			args = append(args, "--join="+ports[2])
		}
		g, err := start(ctx, append(args, flags...), filepath.Join(dir, fmt.Sprintf("%d.log", i+1)))
		if err != nil {
			return nil, err
		}
		g.Address, g.Admin = "ws://"+own[0], own[1]
		s.All = append(s.All, g)
	}
	for _, g := range s.All {
		if err := g.await(ctx); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func start(ctx context.Context, argv []string, log string) (*Gateway, error) {
	out, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	defer out.Close()
	// Close stops the process, even if ctx has ended.
	cmd := exec.CommandContext(context.WithoutCancel(ctx), argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // keeps Ctrl-C from reaching it
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	g := &Gateway{argv: argv, cmd: cmd, in: in, PID: cmd.Process.Pid, done: make(chan struct{}), log: log}
	go func() {
		defer close(g.done)
		_ = cmd.Wait()
	}()
	return g, nil
}

// readyTimeout is longer than a gateway waits for its peers.
const readyTimeout = time.Minute

// await waits until the gateway accepts clients.
func (g *Gateway) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for {
		if g.ready(ctx) {
			return nil
		}
		select {
		case <-g.done:
			return fmt.Errorf("a gateway exited: %s", g.lastLog())
		case <-ctx.Done():
			return fmt.Errorf("a gateway did not become ready: %w; last log lines: %s", context.Cause(ctx), g.lastLog())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// ready ignores another process that has taken the admin port, and does not wait long for it.
func (g *Gateway) ready(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+g.Admin+"/readyz", nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	_ = response.Body.Close()
	return response.StatusCode == http.StatusOK && response.Header.Get(overview.PIDHeader) == strconv.Itoa(g.PID)
}

// lastLog returns the end of the gateway's log.
func (g *Gateway) lastLog() string {
	text, err := os.ReadFile(g.log)
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(string(text[max(0, len(text)-1000):]))
}

// Restart stops all gateways as Kubernetes does, and starts them again at the same addresses. It
// returns their new process IDs.
func (s *Set) Restart(ctx context.Context) (pids []int, err error) {
	for _, g := range s.All {
		_ = g.cmd.Process.Signal(syscall.SIGTERM) // it may have exited
	}
	for i, g := range s.All {
		<-g.done
		_ = g.in.Close()
		next, err := start(ctx, g.argv, g.log)
		if err != nil {
			return nil, fmt.Errorf("restarting gateways: %w", err)
		}
		next.Address, next.Admin = g.Address, g.Admin
		s.All[i], pids = next, append(pids, next.PID)
	}
	for _, g := range s.All {
		if err := g.await(ctx); err != nil {
			return nil, fmt.Errorf("restarting gateways: %w", err)
		}
	}
	return pids, nil
}

// Close kills the gateways and deletes their files.
func (s *Set) Close() error {
	for _, g := range s.All {
		_ = g.cmd.Process.Kill()
	}
	for _, g := range s.All {
		<-g.done
		_ = g.in.Close()
	}
	return os.RemoveAll(s.dir)
}
