package load

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/starling-realtime/starling/bench/dialect"
)

// An engine runs the connections of one process and records their measurements.
type engine struct {
	plan      *Plan
	dialect   dialect.Dialect
	app       dialect.App // the dialect, if it is one
	clock     clock
	tokens    *tokens
	transport transport
	conns     []*conn
	toggled   []atomic.Int64 // when the last join of each channel was due, or 0

	mu      sync.Mutex // held during callbacks of the transport
	result  Result
	window  window
	opening *opening // nil if not opening
	pacing  atomic.Bool
	sent    atomic.Uint64
	pacer   *pacer
	halt    context.CancelFunc // stops the pacer; only used by the command loop
}

// A transport sends and receives data. It holds the engine's lock when it calls a connection's
// connected, received and gone methods. Its own methods may be called with the lock held.
type transport interface {
	// dial starts connecting. Errors are reported through gone.
	dial(c *conn)
	// send sends data or queues it. It never blocks on Linux.
	send(c *conn, b []byte)
	// pending returns the number of queued bytes.
	pending(c *conn) int
	// cut closes the connection without a close frame. It calls gone before it returns.
	cut(c *conn)
	// pause stops reading permanently.
	pause(c *conn)
	// run runs the transport until ctx ends.
	run(ctx context.Context) error
}

// newEngine creates the connections of a plan without opening them.
func newEngine(plan *Plan, d dialect.Dialect) (*engine, error) {
	e := &engine{plan: plan, dialect: d, clock: newClock(), tokens: newTokens(plan.TokenKey)}
	e.app, _ = d.(dialect.App)
	for _, h := range []*Histogram{&e.result.Latency, &e.result.Replies, &e.result.Lateness, &e.result.OpenTime} {
		*h = NewHistogram()
	}
	e.result.Ends, e.result.StalledEnds, e.result.Failures = map[string]int{}, map[string]int{}, map[string]int{}
	e.result.Streams = make([]uint32, plan.Streams)
	targets := map[string]*target{}
	secure := false
	for n := range plan.Groups {
		g := &plan.Groups[n]
		if g.Toggles && plan.Parts > 1 {
			return nil, fmt.Errorf("group %s: toggling requires a single process", g.Name)
		}
		for i := plan.Part; i < g.Count; i += plan.Parts {
			name := g.target(i)
			if targets[name] == nil {
				t, err := resolve(name)
				if err != nil {
					return nil, err
				}
				targets[name] = t
				secure = secure || t.secure
			}
			e.conns = append(e.conns, e.newConn(g, i, targets[name]))
		}
	}
	sources, err := parseSources(plan.Sources)
	if err != nil {
		return nil, err
	}
	e.transport, err = newTransport(e, sources, secure)
	return e, err
}

func (e *engine) newConn(g *Group, number int, t *target) *conn {
	c := &conn{e: e, group: g, number: number, target: t}
	if g.Toggles {
		e.toggled = append(e.toggled, atomic.Int64{})
		return c
	}
	if g.Deaf || e.plan.Streams == 0 || c.stalled() {
		return c
	}
	c.subs = make([]subscription, 0, g.PerConnection*(e.plan.Streams/e.plan.Channels))
	for j := range g.PerConnection {
		for stream := e.plan.channel(g, number, j); stream < e.plan.Streams; stream += e.plan.Channels {
			c.subs = append(c.subs, subscription{stream: uint32(stream)})
		}
	}
	return c
}

// gone records the end of a connection.
func (e *engine) gone(c *conn, was phase, cause string) {
	if was == ready {
		e.result.Open--
		if c.stalled() {
			e.result.StalledEnds[cause]++
		} else if cause != cutByUs {
			e.result.Ends[cause]++
		}
		return
	}
	e.result.Failures[cause]++
	if e.opening != nil {
		e.opening.failed(c)
	}
}

// cutByUs is the cause for connections that the load generator closed itself.
const cutByUs = "closed"

// drop closes all connections, except deaf ones.
func (e *engine) drop() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, c := range e.conns {
		if c.phase != idle && c.phase != ended && !c.group.Deaf {
			e.transport.cut(c)
		}
	}
}

// counts returns the current progress.
func (e *engine) counts() Counts {
	e.mu.Lock()
	defer e.mu.Unlock()
	n := e.result.Counts
	n.Opening, n.Pacing, n.Sent = e.opening != nil, e.pacing.Load(), e.sent.Load()
	return n
}

// measured returns the results so far. Those of the pacer are included once it has finished.
func (e *engine) measured() Result {
	counts := e.counts()
	e.mu.Lock()
	defer e.mu.Unlock()
	r := e.result
	r.Counts = counts
	if p := e.pacer; p != nil && !counts.Pacing {
		r.Streams, r.SentInWindow, r.Lateness = p.streams, p.inWindow, p.lateness
	}
	return r
}
