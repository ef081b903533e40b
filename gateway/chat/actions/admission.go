package actions

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/protocol"
)

const (
	// maxReads is enough to keep the archive's connections busy, and few enough to end in [MaxWait].
	maxReads = 32
	// maxAdmissionWait is how long a read waits for others while the archive answers them.
	maxAdmissionWait = 30 * time.Second
	// silentAfter is the time without any answer after which the archive is not merely busy.
	silentAfter = MaxWait * 3 / 4
)

// An admission lets a crowd's reads of the archive wait before their [MaxWait] begins. A read needs
// several statements. If all began at once, each would time out after its first one, and so would
// the retries.
type admission struct {
	gate *fair.Gate
	// lastRead returns when the archive last answered a read.
	lastRead func() time.Time
}

// enter waits for a turn, unless the archive is silent: reads then go on at once, to fail or to use
// the memory. If ok is true, the caller must call leave.
func (a admission) enter(ctx context.Context, member string) (leave func(), ok bool) {
	ctx, cancel := context.WithTimeout(fair.For(ctx, member), maxAdmissionWait)
	defer cancel()
	begin := time.Now()
	if !a.gate.Enter(ctx) {
		return nil, false
	}
	if min(time.Since(begin), time.Since(a.lastRead())) < silentAfter {
		return a.gate.Leave, true
	}
	a.gate.Leave()
	return func() {}, true
}

// NeedsAdmission reports whether a request that reads the archive must call [Budget.Admit]. Large
// requests, inboxes and searches have queues of their own.
func NeedsAdmission(r *protocol.Request) bool {
	switch r.Type {
	case protocol.History:
		return CostOfLimit(r.Limit) <= largeRequest
	case protocol.Unread:
		return CostOfChannels(len(r.Channels)) <= largeRequest
	default:
		return r.Type == protocol.Memberships || r.Type == protocol.Mentions
	}
}

// Admit waits while many others read the archive. Unless it fails, the caller must call leave after
// its read.
func (b *Budget) Admit(member string) (leave func(), _ *protocol.Error) {
	begin := time.Now()
	leave, ok := b.admission.enter(b.actions.ctx, member)
	if waited := time.Since(begin); waited > MaxWait/10 {
		b.actions.metrics.readsDelayed.Add(waited.Seconds())
	}
	if !ok {
		return nil, unavailable("too many clients are reading stored messages: try again later")
	}
	return leave, nil
}
