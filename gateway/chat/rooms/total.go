package rooms

import (
	"context"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// maxSummed limits the channels of one statement for totals, so that a large inbox takes turns with
// the others.
const maxSummed = 500

// A counter returns the index of a query's channel for each thing that it counts.
type counter = fair.Batcher[postgres.TotalQuery, []int]

func newCounter(in *inboxes, count func(context.Context, []postgres.TotalQuery, int) ([][]int, error)) *counter {
	return fair.NewBatcher(in.ctx, fair.BatchOptions[postgres.TotalQuery, []int]{
		Open: 1, Hold: batchEvery, Items: maxRequests, Timeout: timeout, Patience: patience,
		MaxCost: maxSummed, Cost: func(q postgres.TotalQuery) int { return len(q.Reads) },
		Call: func(ctx context.Context, list []postgres.TotalQuery) ([][]int, error) {
			totals, err := count(ctx, list, history.MaxUnread)
			in.failed("inbox", err)
			return totals, err
		},
	})
}

// A tally has the counts that make up one of a connection's totals.
type tally struct {
	// counts has the channels whose count is not 0. Their sum is at most [protocol.MaxTotal].
	counts map[string]int
	sum    int
	// isExact is set if all channels were counted to their end. Otherwise, counts are lower bounds.
	isExact bool
}

func newTally() tally { return tally{counts: make(map[string]int)} }

// forget removes the counts of some channels, or of all for nil.
func (t *tally) forget(channels map[string]bool) {
	if channels == nil {
		*t = newTally()
	}
	for channel := range channels {
		t.sum -= t.counts[channel]
		delete(t.counts, channel)
	}
}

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
		if ref := w.inbox.findRoom(channel); ref != nil && w.may(channel, ref.role) {
			readable = append(readable, channel)
		}
	}
	return outdated, readable
}

// addTotals adds up the counts of the inbox, which must be loaded. It only counts the channels that
// have changed since its last call. Calls must not overlap.
func (w *Watcher) addTotals(reply *protocol.InboxReply) error {
	in, h := w.all, w.all.opts.History
	hasMentions := h.AllHints().Mentions
	outdated, readable := w.takeOutdated()
	w.unread.forget(outdated)
	w.mentions.forget(outdated)
	err := w.complete(&w.unread, readable, func(channels []string) error {
		return w.count(&w.unread, in.totals, channels)
	})
	if err == nil && hasMentions {
		err = w.complete(&w.mentions, readable, func(channels []string) error {
			channels = slices.DeleteFunc(channels, func(channel string) bool { return !notifies(h, channel) })
			return w.count(&w.mentions, in.mentionTotals, channels)
		})
	}
	if err != nil {
		in.mu.Lock()
		defer in.mu.Unlock()
		for channel := range outdated {
			w.outdate(channel)
		}
		return err
	}
	reply.Unread = new(w.unread.sum)
	if hasMentions {
		channels := slices.Sorted(maps.Keys(w.mentions.counts))
		reply.Mentions, reply.Mentioned = new(w.mentions.sum), channels[:min(len(channels), protocol.MaxInbox)]
	}
	return nil
}

// complete counts the changed channels of a tally. If that is not enough, it counts all again.
func (w *Watcher) complete(t *tally, changed []string, count func(channels []string) error) error {
	if err := count(changed); err != nil || t.isExact || t.sum == protocol.MaxTotal {
		return err
	}
	*t = newTally()
	t.isExact = true
	err := count(w.channels())
	t.isExact = t.isExact && err == nil
	return err
}

// count adds channels that a tally lacks, until its sum is [protocol.MaxTotal].
func (w *Watcher) count(t *tally, c *counter, channels []string) error {
	in, member := w.all, w.inbox.member
	for some := range slices.Chunk(channels, maxSummed) {
		if t.sum == protocol.MaxTotal {
			break
		}
		q := postgres.TotalQuery{Member: member, Limit: protocol.MaxTotal - t.sum, Reads: make([]postgres.Read, len(some))}
		for i, channel := range some {
			q.Reads[i] = in.opts.History.LatestRead(postgres.Read{Member: member, Channel: channel})
		}
		unread, err := c.Ask(in.ctx, member, q)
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
