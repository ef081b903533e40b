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
	// askClaim tells the other gateways a claim.
	askClaim ask.Kind[claim, ask.None] = "outbox.claim"
	// renewEvery is the time between two claims, and lease how long one is valid.
	renewEvery, lease = time.Second, 5 * time.Second
	// stagger is how much longer a gateway waits for its turn than the one with the next lower boot.
	stagger = 200 * time.Millisecond
	// yieldFor is how much longer one that yields waits. By then, it has heard any claim.
	yieldFor = 3 * renewEvery
)

// A claim says that a gateway polls the outbox, or no longer does.
type claim struct {
	Boot     string `json:"boot"`
	Polls    bool   `json:"polls"`
	Archiver bool   `json:"archiver"`
	// Quiet is the result of [usage.quiet], so that the next gateway polls as quickly.
	Quiet time.Duration `json:"quiet,omitempty"`
	heard time.Time
}

func (c claim) beats(other claim) bool {
	if c.Archiver != other.Archiver {
		return c.Archiver
	}
	return c.Boot < other.Boot
}

// A turn decides whether this gateway polls. The archiver always tries to. A gateway that succeeds
// tells the others every second. While none does, they try in the order of their boots, unless they
// are on the smaller side of a partition. Two may poll for a moment, which repeats no message.
//
// Gateways with other history rules have their own archiver. One that yields does not count as
// that, and tries last.
type turn struct {
	cluster    Cluster
	boot       string
	isArchiver func() bool
	yields     func() bool
	// challenged is set if another gateway has claimed the outbox since the last check.
	challenged atomic.Bool
	// claimed is set while the others think that this gateway polls.
	claimed atomic.Bool
	// waiting is when another gateway last had the outbox.
	waiting time.Time
	usage   usage

	mu sync.Mutex
	// polled is when this gateway last reached the outbox. Zero after it has given up.
	polled time.Time
	claims map[string]claim
}

// own returns this gateway's claim.
func (t *turn) own() claim {
	isArchiver := t.isArchiver() && !t.yields()
	t.mu.Lock()
	defer t.mu.Unlock()
	return claim{Boot: t.boot, Polls: time.Since(t.polled) < lease, Archiver: isArchiver, Quiet: t.usage.quiet()}
}

// claimants returns the other gateways that say that they poll.
func (t *turn) claimants() (boots []hub.Boot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.claims {
		if boot, err := strconv.ParseUint(c.Boot, 16, 64); err == nil && c.Polls {
			boots = append(boots, hub.Boot(boot))
		}
	}
	return boots
}

// check reports whether this gateway should poll, or whether another one does. others is the number
// of gateways that may be trying as well.
func (t *turn) check() (mine, taken bool, others int) {
	if t.cluster == nil {
		return true, false, 0
	}
	own, yields, peers := t.own(), t.yields(), t.cluster.Status().Peers
	t.mu.Lock()
	defer t.mu.Unlock()
	t.challenged.Store(false)
	maps.DeleteFunc(t.claims, func(_ string, c claim) bool { return time.Since(c.heard) >= lease })
	eager, lost, wait := own.Polls || own.Archiver, 0, time.Duration(0)
	for _, p := range peers {
		switch state := roster.State(p.State); {
		case state == roster.Lost:
			lost++
		case state == roster.Live && p.LinkedIn:
			if others++; p.Boot < t.boot {
				wait += stagger
			}
			c := t.claims[p.Boot]
			taken = taken || c.Polls && (!eager || c.beats(own))
		}
	}
	if taken || 1+others < lost {
		t.polled, t.waiting = time.Time{}, time.Now()
		return false, taken, others
	}
	if own.Archiver {
		others = 0
	}
	if yields && others > 0 {
		wait += yieldFor
	}
	return eager || time.Since(t.waiting) >= wait, false, others
}

// hold records that this gateway has reached the outbox. The first time, and after a pause over
// the limit, another one may have taken over. So it waits until the others know: by then, it has
// their claims and what they have published.
func (t *turn) hold(ctx context.Context, limit time.Duration) {
	if t.notePoll() > limit {
		t.announce(ctx, t.own())
		t.notePoll()
	}
}

// notePoll returns the time since the last poll.
func (t *turn) notePoll() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	pause := time.Since(t.polled)
	t.polled = time.Now()
	return pause
}

// giveUp lets another gateway take over.
func (t *turn) giveUp() {
	if t.yields() { // or it might be the first after an outage
		t.waiting = time.Now()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.polled = time.Time{}
}

// renew repeats this gateway's claim while it polls, and withdraws it afterwards or when ctx is
// done.
func (t *turn) renew(ctx context.Context) {
	for running := true; running; {
		running = sleep.For(ctx, sleep.ToBeat(renewEvery))
		c := t.own()
		c.Polls = c.Polls && running
		if c.Polls || t.claimed.Load() {
			t.announce(context.WithoutCancel(ctx), c)
		}
	}
}

// announce sends a claim to the other gateways. Those that miss it get the next one.
func (t *turn) announce(ctx context.Context, c claim) {
	if t.cluster == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, renewEvery)
	defer cancel()
	t.claimed.Store(c.Polls)
	_, _ = askClaim.Ask(ctx, t.cluster, c)
}

// hear handles another gateway's claim.
func (t *turn) hear(c claim) {
	c.heard = time.Now()
	t.usage.note(c.Quiet)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.claims[c.Boot] = c
	t.challenged.Store(true)
}
