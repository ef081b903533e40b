package rooms

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// keptReceipts is how many of the latest receipts a gateway remembers at least.
	keptReceipts = 10_000
	// sharedReceipts limits the receipts in one question to the other gateways.
	sharedReceipts = 1000
	// shareEvery is the time between two rounds of these questions, and the timeout of each.
	shareEvery = 500 * time.Millisecond
)

// receipts are the IDs of the latest notices that the endpoint has accepted from any gateway. The
// table can still have such a notice: its sender has lost the database, or a failover has undone
// the deletion. All methods are safe for concurrent use.
type receipts struct {
	cluster ask.Cluster
	wake    signal

	mu sync.Mutex
	// When newer is full, it replaces older.
	newer, older map[string]bool
	// outgoing has this gateway's requests whose receipts it is still sharing.
	outgoing []*accepted
}

// accepted has the receipts of one request.
type accepted struct {
	ids       []string
	isSettled bool
}

func newReceipts(cluster ask.Cluster, answers ask.Handlers) *receipts {
	r := &receipts{cluster: cluster, wake: make(signal, 1), newer: make(map[string]bool)}
	ask.Hear(askReceipts, answers, r.remember)
	return r
}

// has reports whether the endpoint has accepted a member's notice about a message.
func (r *receipts) has(member, mid string) bool {
	id := webhooks.NoticeID(member, mid)
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.newer[id] || r.older[id]
}

// add records the receipts of a request. The other gateways get them soon, and again and again
// until settled is called, because some may start or return while the database is away.
func (r *receipts) add(sent []*postgres.Notice, outcomes []webhooks.Outcome) (settled func()) {
	a := new(accepted)
	for i, n := range sent {
		if outcomes[i] == webhooks.Delivered {
			a.ids = append(a.ids, webhooks.NoticeID(n.Member, n.Last.MID))
		}
	}
	r.remember(a.ids)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.outgoing = append(r.outgoing, a)
	r.wake.raise()
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		a.isSettled = true
	}
}

func (r *receipts) remember(ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		if len(r.newer) == keptReceipts {
			r.newer, r.older = make(map[string]bool), r.newer
		}
		r.newer[id] = true
	}
}

// run shares receipts until ctx is done.
func (r *receipts) run(ctx context.Context) {
	for r.wake.await(ctx) && sleep.For(ctx, shareEvery) {
		r.share(ctx)
	}
}

// share passes the outgoing receipts to the other gateways, even if ctx is done.
func (r *receipts) share(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shareEvery)
	defer cancel()
	var asking sync.WaitGroup
	for ids := range slices.Chunk(r.takeOutgoing(), sharedReceipts) {
		asking.Go(func() { askAll(ctx, r.cluster, askReceipts, ids) })
	}
	asking.Wait()
}

// takeOutgoing returns the receipts to share. Those that are not settled remain for the next time.
func (r *receipts) takeOutgoing() (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.outgoing {
		ids = append(ids, a.ids...)
	}
	r.outgoing = slices.DeleteFunc(r.outgoing, func(a *accepted) bool { return a.isSettled })
	if len(r.outgoing) > 0 {
		r.wake.raise()
	}
	return ids
}
