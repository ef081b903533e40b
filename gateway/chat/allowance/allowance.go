// Package allowance says how much of a gateway one member may use, and what each request costs.
//
// A member has one allowance, however many connections it has. It is kept until it is full again,
// so reconnecting gains nothing, and an idle member takes no memory. The package only counts:
// its callers pause or refuse.
package allowance

import (
	"cmp"
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
)

// A Kind is one of the rates in an allowance.
type Kind uint8

const (
	// Messages are publishes, edits, deletions, typing and changes of member data.
	Messages Kind = iota
	// Requests are all others, and the messages that were refused.
	Requests
	// Sending has the bytes of the member's requests, after decompression.
	Sending
	// Socket has the bytes that were read from its sockets. It limits what never becomes a request:
	// pongs, empty fragments, and data for a closing connection.
	Socket
	// Receiving has the bytes that the member makes the gateway send to its own connections: answers,
	// recovered messages, and the copies of what it sends. What others publish never counts.
	Receiving
	// Joins is a share of the gateway's rate. It only applies once half of the gateway's burst is used
	// up, so that a member can use what the others leave.
	Joins
	// Connections is the same for new connections.
	Connections
	// Reading has the cost of reading stored messages, in bytes.
	Reading
	// Storing has the rows that the member adds while the database is behind. It stores the messages
	// of all members in order, so one member's backlog delays everybody.
	Storing
	// Reserve has the rows that come first during an outage. Pausing a member then does not help the
	// others, and a bot that serves many rooms would fall behind in all of them.
	Reserve
	kinds
)

// Options are the settings on which the rates depend.
type Options struct {
	// Messages is rateLimits.perMember.
	Messages limits.Rate
	// Pace is how many bytes one connection may publish.
	Pace limits.Rate
	// JoinsPerSecond and AcceptPerSecond are those of the whole gateway.
	JoinsPerSecond, AcceptPerSecond int
	// MaxMembers and OnEvict are those of [limits.TableOptions]. Both are optional.
	MaxMembers int
	OnEvict    func()
}

// rates is the table that docs/limits.md shows.
func (o *Options) rates() [kinds]limits.Rate {
	share := func(perSecond int) limits.Rate {
		return limits.Rate{PerSecond: max(10, perSecond/10), Burst: max(10, perSecond/10)}
	}
	requests := max(1000, o.JoinsPerSecond/10)
	return [kinds]limits.Rate{
		Messages:    o.Messages,
		Requests:    {PerSecond: requests, Burst: 2 * requests},
		Sending:     {PerSecond: 2 * o.Pace.PerSecond, Burst: 2 * o.Pace.Burst},
		Socket:      {PerSecond: 2 * o.Pace.PerSecond, Burst: 2 * o.Pace.Burst},
		Receiving:   {PerSecond: max(2*o.Pace.PerSecond, 5<<20), Burst: max(64*o.Pace.Burst, 16<<20)},
		Joins:       share(o.JoinsPerSecond),
		Connections: share(o.AcceptPerSecond),
		// A heavy reader becomes an ordinary one soon after it stops.
		Reading: {PerSecond: 32 << 10, Burst: 1 << 20, MaxOverdraft: 10 * time.Second},
		Storing: {PerSecond: 100, Burst: 500},
		Reserve: {PerSecond: 10, Burst: 10_000}, // up to about 10 MB
	}
}

// A Level is an amount that a member has for a while.
type Level uint8

const (
	// Queued is the size of the requests and answers that wait in its connections' queues.
	Queued Level = iota
	// Unfinished is the size of its partly received messages.
	Unfinished
	// Joining is the expected cost of its large joins that have not been charged to [Reading] yet.
	Joining
	levels
)

// An allowance is what one member has used.
type allowance struct {
	buckets [kinds]limits.Bucket
	levels  [levels]int
	// lastRead is the cost of its latest read of stored messages.
	lastRead int
}

func (a *allowance) isSettled(now time.Duration) bool {
	for i := range a.buckets {
		if !a.buckets[i].IsFull(now) {
			return false
		}
	}
	return a.levels == [levels]int{}
}

// Members has the allowances of a gateway's members. All methods are safe for concurrent use, and
// never wait.
type Members struct {
	rates [kinds]limits.Rate
	table *limits.Table[string, allowance]
}

// New returns members who all have their full allowance.
func New(opts Options) *Members {
	return &Members{rates: opts.rates(), table: limits.NewTable[string](limits.TableOptions[allowance]{
		MaxKeys: cmp.Or(opts.MaxMembers, limits.ManyKeys), OnEvict: opts.OnEvict, IsSettled: (*allowance).isSettled,
	})}
}

// Len returns the number of members that are tracked.
func (m *Members) Len() int { return m.table.Len() }

// Take is [limits.Bucket.Take]: if it returns a wait, it has taken nothing.
func (m *Members) Take(member string, k Kind, n int) (wait time.Duration) {
	if m.rates[k].PerSecond == 0 {
		return 0
	}
	m.table.With(member, time.Now(), func(a *allowance, now time.Duration) {
		wait = a.buckets[k].Take(now, n, m.rates[k])
	})
	return wait
}

// Charge is [limits.Bucket.Charge]: it always takes n, and returns the overdraft from before.
func (m *Members) Charge(member string, k Kind, n int) (wait time.Duration) {
	m.table.With(member, time.Now(), func(a *allowance, now time.Duration) {
		wait = a.buckets[k].Charge(now, n, m.rates[k])
	})
	return wait
}

// Overdraft is [limits.Bucket.Overdraft].
func (m *Members) Overdraft(member string, k Kind) time.Duration { return m.Charge(member, k, 0) }

// Refill makes a rate's whole burst available again.
func (m *Members) Refill(member string, k Kind) {
	m.table.With(member, time.Now(), func(a *allowance, _ time.Duration) { a.buckets[k] = limits.Bucket{} })
}

// Add changes a level by n, which may be negative, and returns the result.
func (m *Members) Add(member string, l Level, n int) (level int) {
	m.table.With(member, time.Now(), func(a *allowance, _ time.Duration) {
		a.levels[l] = max(0, a.levels[l]+n) // the member may have been evicted meanwhile
		level = a.levels[l]
	})
	return level
}

// AddJoining adds n to [Joining], unless that would exceed the burst of [Reading].
func (m *Members) AddJoining(member string, n int) (isAdded bool) {
	m.table.With(member, time.Now(), func(a *allowance, _ time.Duration) {
		isAdded = a.levels[Joining]+n <= m.rates[Reading].Burst
		if isAdded {
			a.levels[Joining] += n
		}
	})
	return isAdded
}

// OrdinaryRead is the cost up to which a read counts only a quarter, because apps open many
// channels at once.
const OrdinaryRead = 32 << 10

// ChargeRead records the cost of reading stored messages.
func (m *Members) ChargeRead(member string, cost int) {
	own := cost
	if cost <= OrdinaryRead {
		own /= 4
	}
	m.table.With(member, time.Now(), func(a *allowance, now time.Duration) {
		a.buckets[Reading].Charge(now, own, m.rates[Reading])
		a.lastRead = cost
	})
}

// Reader reports whether a member has overdrawn [Reading] or is about to, and the cost of its
// latest read.
func (m *Members) Reader(member string) (isHeavy bool, lastRead int) {
	m.table.With(member, time.Now(), func(a *allowance, now time.Duration) {
		isHeavy, lastRead = a.buckets[Reading].Overdraft(now, m.rates[Reading]) > 0, a.lastRead
		if burst := m.rates[Reading].Burst; a.levels[Joining] > burst {
			isHeavy, lastRead = true, max(lastRead, burst/2)
		}
	})
	return isHeavy, lastRead
}
