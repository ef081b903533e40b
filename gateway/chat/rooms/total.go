package rooms

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// maxSummed limits the channels of one statement for totals, so that a large inbox takes turns with
// the others.
const maxSummed = 500

func newTotals(in *inboxes) *fair.Batcher[postgres.TotalQuery, []int] {
	return fair.NewBatcher(in.ctx, fair.BatchOptions[postgres.TotalQuery, []int]{
		Open: 1, Hold: batchEvery, Items: maxRequests, Timeout: timeout, Patience: patience,
		MaxCost: maxSummed, Cost: func(q postgres.TotalQuery) int { return len(q.Reads) },
		Call: func(ctx context.Context, list []postgres.TotalQuery) ([][]int, error) {
			totals, err := in.opts.DB.Totals(ctx, list, history.MaxUnread)
			in.failed("inbox", err)
			return totals, err
		},
	})
}

// A tally has the unread counts that make up a connection's total.
type tally struct {
	// counts has the channels with unread messages. Their sum is at most [protocol.MaxTotal].
	counts map[string]int
	sum    int
	// isExact is set if all channels were counted to their end. Otherwise, counts are lower bounds.
	isExact bool
}

func newTally() tally { return tally{counts: make(map[string]int)} }

// outdate makes the next total count a channel again, or everything. The caller holds inboxes.mu.
func (w *Watcher) outdate(channel string) {
	if channel == everything || len(w.outdated) >= maxSummed {
		w.outdated = nil
	} else if w.outdated != nil {
		w.outdated[channel] = true
	}
}

// takeOutdated returns the channels that have changed since the last call, and those of them that
// the connection may read. The first result is nil if any channel may have changed.
func (w *Watcher) takeOutdated() (outdated map[string]bool, readable []string) {
	w.all.mu.Lock()
	defer w.all.mu.Unlock()
	outdated, w.outdated = w.outdated, make(map[string]bool)
	for channel := range outdated {
		if s := w.inbox.seatIn(channel); s != nil && w.may(channel, s.role) {
			readable = append(readable, channel)
		}
	}
	return outdated, readable
}

// total adds up the unread counts of the inbox, which must be loaded. It only counts the channels
// that have changed since its last call. Calls must not overlap.
func (w *Watcher) total() (int, error) {
	t := &w.tally
	outdated, readable := w.takeOutdated()
	if outdated == nil {
		*t = newTally()
	}
	for channel := range outdated {
		t.sum -= t.counts[channel]
		delete(t.counts, channel)
	}
	if err := w.count(readable); err != nil {
		w.all.mu.Lock()
		defer w.all.mu.Unlock()
		for channel := range outdated {
			w.outdate(channel)
		}
		return 0, err
	}
	if t.isExact || t.sum == protocol.MaxTotal {
		return t.sum, nil
	}
	*t = newTally()
	t.isExact = true
	if err := w.count(w.channels()); err != nil {
		t.isExact = false
		return 0, err
	}
	return t.sum, nil
}

// count adds channels that the tally lacks, until its sum is [protocol.MaxTotal].
func (w *Watcher) count(channels []string) error {
	in, member, t := w.all, w.inbox.member, &w.tally
	for some := range slices.Chunk(channels, maxSummed) {
		if t.sum == protocol.MaxTotal {
			break
		}
		q := postgres.TotalQuery{Member: member, Limit: protocol.MaxTotal - t.sum, Reads: make([]postgres.Read, len(some))}
		for i, channel := range some {
			q.Reads[i] = in.opts.History.LatestRead(postgres.Read{Member: member, Channel: channel})
		}
		unread, err := in.totals.Ask(in.ctx, member, q)
		if err != nil {
			return err
		}
		for _, i := range unread {
			t.counts[some[i]]++
		}
		t.sum += len(unread)
		t.isExact = t.isExact && t.sum < protocol.MaxTotal
	}
	return nil
}
