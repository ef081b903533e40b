package rooms

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// maxSummed limits the channels of one statement for totals, so that a large inbox takes turns with
// the others.
const maxSummed = 500

func newTotals(in *inboxes) *fair.Batcher[postgres.TotalQuery, int] {
	return fair.NewBatcher(in.ctx, fair.BatchOptions[postgres.TotalQuery, int]{
		Open: 1, Items: maxRequests, Timeout: timeout, Patience: patience,
		MaxCost: maxSummed, Cost: func(q postgres.TotalQuery) int { return len(q.Reads) },
		Call: func(ctx context.Context, list []postgres.TotalQuery) ([]int, error) {
			totals, err := in.opts.DB.Totals(ctx, list, history.MaxUnread)
			in.failed("inbox", err)
			return totals, err
		},
	})
}

// total adds up the unread counts of the inbox, which must be loaded. It also returns how many
// channels it has looked at. Calls must not overlap.
//
// For a second, it repeats its last result. The connection's next event waits for that second, too,
// so a request that follows an event always gets a new total.
func (w *Watcher) total() (total, channels int, err error) {
	in, member := w.all, w.inbox.member
	now := time.Now()
	if now.Sub(w.summed) < eventEvery {
		return w.sum, 0, nil
	}
	in.mu.Lock()
	w.notified = now
	in.mu.Unlock()
	for some := range slices.Chunk(w.channels(), maxSummed) {
		q := postgres.TotalQuery{Member: member, Limit: protocol.MaxTotal - total, Reads: make([]postgres.Read, len(some))}
		for i, channel := range some {
			q.Reads[i] = in.opts.History.LatestRead(postgres.Read{Member: member, Channel: channel})
		}
		var sum int
		sum, err = in.totals.Ask(in.ctx, member, q)
		total, channels = total+sum, channels+len(some)
		if err != nil || total == protocol.MaxTotal {
			break
		}
	}
	if err == nil {
		w.sum, w.summed = total, now
	}
	return total, channels, err
}
