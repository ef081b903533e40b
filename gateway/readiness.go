package gateway

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// readyFallback is how long a gateway waits to sync with its peers before it accepts clients
// anyway. A broken peer must not keep a healthy gateway out of service.
const readyFallback = 30 * time.Second

// A readiness is reached once. After that, only a drain makes the gateway unready.
type readiness struct {
	reached atomic.Bool
	// draining reports whether the gateway is draining.
	draining func() bool
	// waiting returns what the gateway is waiting for until reached is set.
	waiting func() string
	// mustWait reports whether to postpone the fallback, because other gateways refuse this one or are
	// still sending it the history. Optional.
	mustWait func() bool
}

// await waits until ready is closed or a fallback time has passed. It returns early if ctx is done.
func (r *readiness) await(ctx context.Context, ready <-chan struct{}, logger *slog.Logger, late func()) {
	began, heldAt := time.Now(), time.Time{}
	timer := time.NewTimer(readyFallback)
	defer timer.Stop()
	for !r.reached.Load() {
		select {
		case <-ready:
		case <-ctx.Done():
			return
		case <-timer.C:
			if r.mustWait != nil && r.mustWait() {
				heldAt = time.Now()
			}
			if time.Since(heldAt) < readyFallback { // gateways that refuse may only be restarting
				timer.Reset(time.Second)
				continue
			}
			logger.Warn("accepting clients before sync with peers is complete",
				"after", time.Since(began), "waiting", r.waiting())
			late()
		}
		r.reached.Store(true)
	}
}

// state reports whether the gateway accepts clients, and if not, why.
func (r *readiness) state() (ready bool, reason string) {
	if r.draining() {
		return false, "draining"
	}
	if r.reached.Load() {
		return true, ""
	}
	return false, cmp.Or(r.waiting(), "starting")
}
