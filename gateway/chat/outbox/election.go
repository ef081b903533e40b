package outbox

import (
	"context"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

const (
	// askHeartbeat sends the other gateways a heartbeat.
	askHeartbeat ask.Kind[heartbeat, ask.None] = "outbox.claim"
	// renewEvery is the time between two heartbeats, and lease how long one is valid.
	renewEvery, lease = time.Second, 5 * time.Second
	// stagger is how much longer a gateway waits for its turn than the one with the next lower boot.
	stagger = 200 * time.Millisecond
	// yieldFor is how much longer one that yields waits. By then, it has heard any heartbeat.
	yieldFor = 3 * renewEvery
)

// A heartbeat says that a gateway polls the outbox, or no longer does.
type heartbeat struct {
	Boot     string `json:"boot"`
	Polls    bool   `json:"polls"`
	Archiver bool   `json:"archiver"`
	// Quiet is the result of [usage.quiet], so that the next gateway polls as quickly.
	Quiet time.Duration `json:"quiet,omitempty"`
	heard time.Time
}

func (h heartbeat) beats(other heartbeat) bool {
	if h.Archiver != other.Archiver {
		return h.Archiver
	}
	return h.Boot < other.Boot
}

// An election decides whether this gateway polls. The archiver always tries to. A gateway that
// succeeds tells the others every second. While none does, they try in the order of their boots,
// unless they are on the smaller side of a partition. Two may poll for a moment, which repeats no
// message.
//
// Gateways with other history rules have their own archiver. One that yields does not count as
// that, and tries last.
type election struct {
	cluster    Cluster
	boot       string
	isArchiver func() bool
	yields     func() bool
	// challenged is set if another gateway has sent a heartbeat since the last check.
	challenged atomic.Bool
	// isAnnounced is set while the others think that this gateway polls.
	isAnnounced atomic.Bool
	// waiting is when another gateway last had the outbox.
	waiting time.Time
	usage   usage

	mu sync.Mutex
	// polled is when this gateway last reached the outbox. Zero after it has given up.
	polled     time.Time
	heartbeats map[string]heartbeat
}

// own returns this gateway's heartbeat.
func (e *election) own() heartbeat {
	isArchiver := e.isArchiver() && !e.yields()
	e.mu.Lock()
	defer e.mu.Unlock()
	return heartbeat{Boot: e.boot, Polls: time.Since(e.polled) < lease, Archiver: isArchiver, Quiet: e.usage.quiet()}
}

// pollers returns the other gateways that say that they poll.
func (e *election) pollers() (boots []hub.Boot) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, h := range e.heartbeats {
		if boot, err := strconv.ParseUint(h.Boot, 16, 64); err == nil && h.Polls {
			boots = append(boots, hub.Boot(boot))
		}
	}
	return boots
}

// check reports whether this gateway should poll, or whether another one does. others is the number
// of gateways that may be trying as well.
func (e *election) check() (mine, taken bool, others int) {
	if e.cluster == nil {
		return true, false, 0
	}
	own, yields, peers := e.own(), e.yields(), e.cluster.Status().Peers
	e.mu.Lock()
	defer e.mu.Unlock()
	e.challenged.Store(false)
	maps.DeleteFunc(e.heartbeats, func(_ string, h heartbeat) bool { return time.Since(h.heard) >= lease })
	eager, lost, wait := own.Polls || own.Archiver, 0, time.Duration(0)
	for _, p := range peers {
		switch state := roster.State(p.State); {
		case state == roster.Lost:
			lost++
		case state == roster.Live && p.LinkedIn:
			if others++; p.Boot < e.boot {
				wait += stagger
			}
			h := e.heartbeats[p.Boot]
			taken = taken || h.Polls && (!eager || h.beats(own))
		}
	}
	if taken || 1+others < lost {
		e.polled, e.waiting = time.Time{}, time.Now()
		return false, taken, others
	}
	if own.Archiver {
		others = 0
	}
	if yields && others > 0 {
		wait += yieldFor
	}
	return eager || time.Since(e.waiting) >= wait, false, others
}

// hold records that this gateway has reached the outbox. The first time, and after a pause over
// the limit, another one may have taken over. So it waits until the others know: by then, it has
// their heartbeats and what they have published.
func (e *election) hold(ctx context.Context, limit time.Duration) {
	if e.notePoll() > limit {
		e.announce(ctx, e.own())
		e.notePoll()
	}
}

// notePoll returns the time since the last poll.
func (e *election) notePoll() time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	pause := time.Since(e.polled)
	e.polled = time.Now()
	return pause
}

// giveUp lets another gateway take over.
func (e *election) giveUp() {
	if e.yields() { // or it might be the first after an outage
		e.waiting = time.Now()
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.polled = time.Time{}
}

// renew repeats this gateway's heartbeat while it polls, and withdraws it afterwards or when ctx is
// done.
func (e *election) renew(ctx context.Context) {
	for running := true; running; {
		running = sleep.For(ctx, sleep.ToBeat(renewEvery))
		h := e.own()
		h.Polls = h.Polls && running
		if h.Polls || e.isAnnounced.Load() {
			e.announce(context.WithoutCancel(ctx), h)
		}
	}
}

// announce sends a heartbeat to the other gateways. Those that miss it get the next one.
func (e *election) announce(ctx context.Context, h heartbeat) {
	if e.cluster == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, renewEvery)
	defer cancel()
	e.isAnnounced.Store(h.Polls)
	_, _ = askHeartbeat.Ask(ctx, e.cluster, h)
}

// hear handles another gateway's heartbeat.
func (e *election) hear(h heartbeat) {
	h.heard = time.Now()
	e.usage.note(h.Quiet)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.heartbeats[h.Boot] = h
	e.challenged.Store(true)
}
