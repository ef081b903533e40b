package rooms

import (
	"context"
	"slices"
	"sync"

	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
)

const (
	// keptReceipts is how many of the latest receipts a gateway remembers at least.
	keptReceipts = 10_000
	// sharedReceipts limits the receipts in one question to the other gateways.
	sharedReceipts = 1000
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
	unshared     []string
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

// add records receipts here, and soon on the other gateways. It does not wait for them.
func (r *receipts) add(ids []string) {
	r.remember(ids)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unshared = append(r.unshared, ids...)
	r.unshared = r.unshared[max(0, len(r.unshared)-keptReceipts):]
	r.wake.raise()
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

// run passes new receipts to the other gateways until ctx is done.
func (r *receipts) run(ctx context.Context) {
	for r.wake.await(ctx) {
		var asking sync.WaitGroup // so that a gateway that hangs costs one timeout, not ten
		for ids := range slices.Chunk(r.takeUnshared(), sharedReceipts) {
			asking.Go(func() { askAll(ctx, r.cluster, askReceipts, ids) })
		}
		asking.Wait()
	}
}

func (r *receipts) takeUnshared() (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ids, r.unshared = r.unshared, nil
	return ids
}
