package localcluster

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// A slot runs one of the cluster's gateways and restarts it when it exits.
type slot struct {
	name    string
	cluster *cluster
	logs    *logSink

	mu   sync.Mutex
	at   addresses
	view Gateway
}

// run keeps the gateway running until ctx ends, then stops it. It returns an error if the gateway
// keeps failing to start.
func (s *slot) run(ctx context.Context) error {
	var exits streak
	for {
		last, err := s.runOnce(ctx)
		if err != nil {
			return err
		}
		if isOver(ctx) {
			return nil
		}
		exits.add(last)
		if exits.failures == maxFailures {
			return s.crashLoopError(last)
		}
		if err := s.waitForRestart(ctx, last, exits.restarts); err != nil {
			return err
		}
	}
}

// An outcome describes how a gateway's process ended.
type outcome struct {
	exit     string
	wasReady bool
	uptime   time.Duration
}

// A streak counts consecutive restarts, and consecutive failed starts.
type streak struct{ restarts, failures int }

func (s *streak) add(last outcome) {
	if s.failures++; last.wasReady {
		s.failures = 0
	}
	if s.restarts++; last.uptime >= stableUptime {
		s.restarts = 1
	}
}

// runOnce runs one process until it exits, or until ctx ends and the process has been stopped.
func (s *slot) runOnce(ctx context.Context) (outcome, error) {
	if isOver(ctx) {
		return outcome{}, nil
	}
	at := s.addresses()
	started := time.Now()
	s.logs.clearTail()
	p, err := s.cluster.start(ctx, s.name, at, s.logs)
	if err != nil {
		return outcome{}, fmt.Errorf("starting %s: %w", s.name, err)
	}
	s.update(func(g *Gateway) { g.PID, g.State = p.pid(), StateStarting })
	s.cluster.event("%s started, pid %d, at %s", s.name, p.pid(), at.client)

	alive, cancel := context.WithCancel(ctx)
	wasReady := false
	polled := make(chan struct{})
	go func() {
		defer close(polled)
		wasReady = s.poll(alive, at, p.pid())
	}()
	select {
	case <-p.done:
	case <-ctx.Done():
	}
	cancel()
	<-polled
	s.cluster.front.Set(at.client, false)
	if isOver(ctx) {
		s.stop(p)
	}
	s.logs.flush()
	return outcome{exit: p.exit(), wasReady: wasReady, uptime: time.Since(started)}, nil
}

// isOver reports whether the cluster is shutting down.
func isOver(ctx context.Context) bool { return ctx.Err() != nil }

// stop stops the process because the cluster is shutting down.
func (s *slot) stop(p *process) {
	s.update(func(g *Gateway) { g.State = StateStopping })
	if p.stop(s.cluster.opts.ShutdownTimeout + s.cluster.opts.KillMargin) {
		s.cluster.event("%s did not stop in time and was killed", s.name)
	}
	s.update(func(g *Gateway) { *g = Gateway{Name: g.Name, Address: g.Address, State: StateStopped} })
}

// waitForRestart waits before the next restart. A gateway that never became ready gets new ports,
// because another program may be using its own.
func (s *slot) waitForRestart(ctx context.Context, last outcome, restarts int) error {
	wait := sleep.Jitter(sleep.Backoff(firstPause, maxPause, restarts))
	s.cluster.event("%s exited (%s), restarting in %s", s.name, last.exit, wait.Round(time.Millisecond))
	s.update(func(g *Gateway) { *g = Gateway{Name: g.Name, Address: g.Address, State: StateRestarting} })
	if !sleep.For(ctx, wait) || last.wasReady {
		return nil
	}
	return s.move()
}

// move assigns new ports to the gateway.
func (s *slot) move() error {
	at, err := s.cluster.ports.pick()
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.at, s.view.Address = at, at.client
	return nil
}

// crashLoopError returns the error for a gateway that keeps failing to start.
func (s *slot) crashLoopError(last outcome) error {
	lines := s.logs.lastLines()
	if len(lines) == 0 {
		return fmt.Errorf("%s failed to start %d times in a row (%s) without any log output", s.name, maxFailures, last.exit)
	}
	return fmt.Errorf("%s failed to start %d times in a row (%s); last log lines:\n  %s",
		s.name, maxFailures, last.exit, strings.Join(lines, "\n  "))
}

func (s *slot) addresses() addresses {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.at
}

func (s *slot) snapshot() Gateway {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.view
}

// update changes the gateway's state and updates the view if anything changed.
func (s *slot) update(change func(*Gateway)) {
	s.mu.Lock()
	before := s.view
	change(&s.view)
	changed := s.view != before
	s.mu.Unlock()
	s.cluster.show(changed)
}
