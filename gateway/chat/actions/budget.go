package actions

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Reads of stored messages are measured in bytes, with a surcharge for each message and channel.
const (
	messageCost, channelCost = 256, 512
	// scanCost is the cost of looking at a message to count unread ones.
	scanCost = 16
	// largeRequest is the expected cost above which requests read the archive one at a time.
	largeRequest = 2 * allowance.OrdinaryRead
	// maxExpected is the highest expected cost, because pages are limited in bytes.
	maxExpected = 512 << 10
	// Readers who have overdrawn [allowance.Reading] are heavy, and share heavyPerSecond.
	heavyPerSecond = 4 << 20
	// MaxReadDelay is the longest time that a heavy reader waits for its turn.
	MaxReadDelay = 5 * time.Second
	// Refused reads come back about retryEvery apart, but over no more than maxRetrySpread.
	retryEvery, maxRetrySpread = 10 * time.Millisecond, 20 * time.Second
)

// A Budget keeps those who read many stored messages from taking the gateway and its database from
// everybody else. Heavy readers take turns, and others only wait in a crowd. The cost of a read is
// known only afterwards, so each turn is as long as the reader's previous read was large.
//
// [Budget.Wait] has the waits. A reader is any name, such as a member's ID. All methods are safe
// for concurrent use.
type Budget struct {
	actions *Actions
	// large admits the large requests to the archive.
	large *fair.Gate
	// admission admits the ordinary ones.
	admission *admission

	mu sync.Mutex
	// busy has the lines with a read in progress, whose end closes the channel.
	busy map[line]chan struct{}
	// next is when the next turn begins.
	next time.Time
	// retried is when all refused reads would be done, at one in retryEvery.
	retried time.Time
}

// Budget returns the gateway's budget for reading stored messages.
func (a *Actions) Budget() *Budget { return &a.budget }

// IsHeavy reports whether a reader must wait for its turn.
func (b *Budget) IsHeavy(reader string) bool {
	isHeavy, _ := b.actions.members.Reader(reader)
	return isHeavy
}

// reserve returns how long a reader must wait for its turn. ok is false if that is beyond patience.
func (b *Budget) reserve(reader string, patience time.Duration) (wait time.Duration, ok bool) {
	isHeavy, last := b.actions.members.Reader(reader)
	if !isHeavy {
		return 0, true
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if wait = max(0, b.next.Sub(now)); wait > patience {
		return 0, false
	}
	b.next = now.Add(wait + limits.Rate{PerSecond: heavyPerSecond}.TimeFor(last))
	return wait, true
}

// isOutOfTurns reports whether a reader would get no turn within [MaxReadDelay].
func (b *Budget) isOutOfTurns(reader string) bool {
	b.mu.Lock()
	wait := time.Until(b.next)
	b.mu.Unlock()
	return wait > MaxReadDelay && b.IsHeavy(reader)
}

// Refuse returns the error for a heavy reader's request that cannot wait for its turn.
func (b *Budget) Refuse() *protocol.Error {
	b.actions.opts.OnLimit("storedReads")
	return protocol.Errorf(protocol.CodeRateLimited, "too many stored messages were requested: try again later").
		WithRetryAfter(jitter(time.Second)).Because(protocol.ReasonReading, protocol.ScopeRequest)
}

// Postpone adds a random time to the retry delay of a read that is unavailable. The more reads were
// refused recently, the longer it can be, so that a crowd does not come back all at once. If the
// archive is only busy, that replaces most of the delay. It returns err, which may be nil.
func (b *Budget) Postpone(err *protocol.Error) *protocol.Error {
	if err == nil || err.Code != protocol.CodeUnavailable {
		return err
	}
	least := err.RetryAfterMs
	if b.admission.isAnswering() {
		least = min(least, MaxWait.Milliseconds())
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	backlog := min(max(0, b.retried.Sub(now))+retryEvery, maxRetrySpread)
	b.retried = now.Add(backlog)
	return err.WithRetryAfter(least + rand.N(backlog).Milliseconds())
}

// Spend records the cost of a read.
func (b *Budget) Spend(reader string, cost int) {
	if cost > 0 {
		b.actions.members.ChargeRead(reader, cost)
	}
}

// CostOfLimit returns the expected cost of reading a number of messages. It stands in for the real
// one if a read fails, because the database may have done the work anyway.
func CostOfLimit(messages int) int { return min(messages*messageCost, maxExpected) }

// CostOfChannels is like [CostOfLimit] for counting unread messages.
func CostOfChannels(channels int) int { return min(channels*channelCost, maxExpected) }

// CostOfMessages returns the cost of reading stored messages.
func CostOfMessages(list []*hub.Event) (cost int) {
	for _, e := range list {
		cost += messageCost + len(e.Payload) + len(e.Info)
	}
	return cost
}

// CostOfPage also counts quoted messages, related events, and those that were only counted.
func CostOfPage(p *protocol.Page) int {
	cost := CostOfMessages(p.Messages)
	for _, q := range p.Quoted {
		if q.Original != nil {
			cost += CostOfMessages([]*hub.Event{q.Original})
		} else if !q.IsZero() {
			cost += messageCost
		}
	}
	for _, r := range p.Related {
		cost += CostOfMessages(r.Events)
		for _, n := range r.Counts {
			cost += n * scanCost
		}
	}
	return cost
}

// CostOfUnread returns the cost of counting unread messages. Every message that was looked at has a
// cost, even if it was not counted.
func CostOfUnread(channels, scanned int) int { return channels*channelCost + scanned*scanCost }
