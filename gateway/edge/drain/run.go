package drain

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// stepTime is the interval at which a drain moves or closes clients.
	stepTime = 100 * time.Millisecond
	// maxOverlap is how long a moving client should read from both connections. It is longer than
	// any wait for a join's reply.
	maxOverlap = 2 * time.Second
	// maxArrival is how long the last client of a busy gateway may take to connect before its overlap
	// begins. More would leave less of the window for spreading the others.
	maxArrival = 5 * time.Second
	// flushTime is how long a drain waits at the end until peers have received everything.
	flushTime = 2 * time.Second
	// aloneAfter is how long all peers must be unreachable before a drain stops moving clients.
	aloneAfter = time.Second
)

func (d *Drainer) run(ctx context.Context) {
	d.announce()
	d.opts.Logger.Info("draining", "connections", d.opts.Clients.Len(), "reason", d.Status().Reason)
	code, spread := protocol.CloseRestart, d.opts.Close
	if !d.moveAway(ctx) {
		d.opts.Logger.Info("no other gateway available, closing all clients")
		code, spread = protocol.CloseGoingAway, 0
	}
	ends := time.Now().Add(d.opts.Close)
	if !d.enter(ctx, PhaseClosing) {
		return
	}
	d.closeRest(ctx, code, spread)
	d.AwaitEmpty(ctx, time.Until(ends))
	if d.opts.Peers != nil {
		flushCtx, cancel := context.WithTimeout(ctx, flushTime)
		defer cancel()
		if err := d.opts.Peers.Flush(flushCtx); err != nil {
			d.opts.Logger.Warn("peers may have missed the last messages", "error", err)
		}
	}
	d.enter(ctx, PhaseDrained)
	status := d.Status()
	d.opts.Logger.Info("drained", "moved", status.Moved, "forced", status.Forced)
}

// enter begins a phase. It returns false if the drain was canceled.
func (d *Drainer) enter(ctx context.Context, phase string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if ctx.Err() != nil {
		return false
	}
	d.status.Phase = phase
	if phase == PhaseMoving {
		d.windowEnds = time.Now().Add(d.window)
	}
	d.refusing.Store(true)
	return true
}

// moveAway waits until load balancers have removed the gateway, then moves its clients. It returns
// true when all have moved, the window is over or ctx is done, and false as soon as there is no
// gateway to move to.
func (d *Drainer) moveAway(ctx context.Context) bool {
	o := &outlook{peers: d.opts.Peers, seen: time.Now()}
	if o.alone(time.Now()) {
		return false
	}
	for ends := time.Now().Add(d.opts.Deregister); time.Now().Before(ends); {
		if o.alone(time.Now()) {
			return false
		}
		if !sleep.For(ctx, min(stepTime, time.Until(ends))) {
			return true
		}
	}
	if !d.enter(ctx, PhaseMoving) {
		return true
	}
	return d.move(ctx, o)
}

// move asks the clients to reconnect, a few at a time and in random order.
func (d *Drainer) move(ctx context.Context, o *outlook) bool {
	p := newPacer(time.Now())
	var left []Client
	for d.opts.Clients.Open() > 0 || d.opts.Transfers != nil && d.opts.Transfers() > 0 {
		round, window, ends := d.moving()
		now := time.Now()
		if !now.Before(ends) {
			return true
		}
		if o.alone(now) {
			return false
		}
		if len(left) == 0 { // at the start, and for clients accepted at the last moment
			left = shuffled(d.opts.Clients, func(c Client) bool {
				return c.Moves().round.Load() != round && !c.IsClosing()
			})
		}
		overlap := min(window/3, maxOverlap)
		step := min(stepTime, max(window/50, time.Millisecond))
		// One client per step burdens nobody, and leaves the rest of the window to slow ones.
		spread := min(ends.Sub(now)-overlap-min(window/3, maxArrival), time.Duration(len(left))*step)
		due := p.next(now, now.Add(spread), len(left), share(d.opts.Peers.Peers()))
		left = take(left, due, func(c Client) {
			if c.Moves().round.Swap(round) != round {
				d.metrics.asked.Inc()
				c.Move("drain", time.Duration(rand.Int64N(int64(step)+1)), overlap)
			}
		})
		if !sleep.For(ctx, step) {
			return true
		}
	}
	return true
}

// moving returns the current values that move needs. Finish may change them.
func (d *Drainer) moving() (round uint32, window time.Duration, ends time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.round, d.window, d.windowEnds
}

// closeRest closes the remaining clients, spread evenly over most of the period. The rest of it is
// for delivering their last frames. Those that were asked last are closed last: they may yet move.
func (d *Drainer) closeRest(ctx context.Context, code protocol.CloseCode, total time.Duration) {
	begin := time.Now()
	p, ends := newPacer(begin), begin.Add(total-min(total/2, time.Second))
	var left []Client
	for d.opts.Clients.Open() > 0 {
		if len(left) == 0 {
			left = shuffled(d.opts.Clients, func(c Client) bool { return !c.IsClosing() })
			slices.SortStableFunc(left, func(a, b Client) int {
				return cmp.Compare(a.Moves().settled.Load(), b.Moves().settled.Load())
			})
		}
		now := time.Now()
		left = take(left, p.next(now, ends, len(left), math.Inf(1)), func(c Client) { d.force(c, code) })
		if !now.Before(ends) || !sleep.For(ctx, min(stepTime, max(total/50, time.Millisecond))) {
			return
		}
	}
}

func (d *Drainer) force(c Client, code protocol.CloseCode) {
	if c.End(code, "draining") {
		d.metrics.forced.Inc()
		d.mu.Lock()
		defer d.mu.Unlock()
		d.status.Forced++
	}
}

// Late handles a client that was accepted while the drain began to refuse clients, and that the
// drain may have missed.
func (d *Drainer) Late(c Client) {
	switch d.Status().Phase {
	case PhaseClosing, PhaseDrained:
		d.force(c, protocol.CloseRestart)
	case PhaseServing:
		if d.refusing.Load() {
			c.End(protocol.CloseGoingAway, "this gateway is shutting down")
		}
	default: // the drain will find it
	}
}

// Left counts a client that has disconnected, if the drain asked it to.
func (d *Drainer) Left(c Client) {
	round := c.Moves().round.Load()
	if round == 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.stop != nil && round == d.round {
		d.metrics.moved.Inc()
		d.status.Moved++
	}
}

// AwaitEmpty waits until all connections are closed, the time is up or ctx is done.
func (d *Drainer) AwaitEmpty(ctx context.Context, atMost time.Duration) {
	const step = 10 * time.Millisecond
	for deadline := time.Now().Add(atMost); d.opts.Clients.Open() > 0 && time.Now().Before(deadline); {
		if !sleep.For(ctx, step) {
			return
		}
	}
}

// An outlook tracks whether there is a gateway to move clients to.
type outlook struct {
	peers Peers
	// seen is when one was last available.
	seen time.Time
}

// alone reports whether there is no gateway to move to. It is immediately true if all known peers
// are gone or draining, as when the whole cluster stops, and after a while if none is reachable.
func (o *outlook) alone(now time.Time) bool {
	if o.peers == nil {
		return true
	}
	mayRecover := false
	for _, p := range o.peers.Peers() {
		if p.Takes {
			o.seen = now
			return false
		}
		mayRecover = mayRecover || p.MayTake
	}
	return !mayRecover || now.Sub(o.seen) > aloneAfter
}
