package outbox

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// leaveFor is how long the smaller side of a split leaves rows to the larger one.
const leaveFor = 2 * lease

// confirm deletes the pending rows in order, once that is safe. It returns when published is closed
// and nothing is left, or when ctx is done.
func (o *Outbox) confirm(ctx context.Context) {
	for range o.published {
		for batch := o.oldest(0); len(batch) > 0; {
			if o.isSafe(ctx, batch) && o.delete(ctx, batch) {
				batch = o.oldest(len(batch))
				continue
			}
			if !sleep.For(ctx, retryPause) {
				return
			}
			batch = batch[:min(len(batch), len(o.oldest(0)))] // it may have to get smaller
		}
	}
}

// oldest forgets some pending rows, and returns the next ones.
func (o *Outbox) oldest(deleted int) []row {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.pending = o.pending[deleted:]
	n := 0
	for left := o.deleting.Size(maxCost); n < min(len(o.pending), maxBatch) && left > 0; n++ {
		left -= o.pending[n].cost
	}
	return o.pending[:n]
}

// isSafe reports whether all connected gateways have the messages, and whether those of channels
// with history are stored. It waits for a few seconds at most.
func (o *Outbox) isSafe(ctx context.Context, batch []row) bool {
	isRecent := time.Since(batch[len(batch)-1].at) < leaveFor
	if isRecent && o.isOutnumbered() {
		return false
	}
	channels, partial := make(map[string]bool), make(chan bool, len(batch))
	for _, r := range batch {
		if r.channel != "" && !channels[r.channel] && o.opts.Actions.HasHistory(r.channel) {
			channels[r.channel] = true
			o.opts.Actions.WhenStored(r.channel, func(isPartial bool) { partial <- isPartial })
		}
	}
	safe := o.opts.Cluster == nil || sleep.AtMost(ctx, time.Second, o.opts.Cluster.Flush) == nil
	for range channels {
		select {
		case isPartial := <-partial:
			safe = safe && !isPartial
		case <-ctx.Done():
			return false
		}
	}
	return safe
}

// isOutnumbered reports whether this gateway may be on the smaller side of a long split. It polls
// then, because the others may have vanished. But if they still run, they need the rows, too.
func (o *Outbox) isOutnumbered() bool {
	if o.opts.Cluster == nil {
		return false
	}
	status := o.opts.Cluster.Status()
	reached, unreached := 1, status.Forgotten
	for _, p := range status.Peers {
		if roster.State(p.State) == roster.Live {
			reached++
		} else {
			unreached++
		}
	}
	return status.Forgotten > 0 && reached < unreached
}

// delete deletes rows, and reports whether that has worked. Gateways may have removed messages from
// their memory before they were stored: then the rows take their place.
func (o *Outbox) delete(ctx context.Context, batch []row) bool {
	ids, keep := make([]postgres.OutboxRef, len(batch)), make(map[string]message.Position)
	cost := 0
	for i, r := range batch {
		ids[i], cost = r.OutboxRef, cost+r.cost
		if r.channel != "" && o.opts.Actions.IsKept(r.channel) && !o.opts.IsDeleted(r.channel, r.MID) {
			keep[r.MID] = r.position
		}
	}
	err := sleep.AtMost(ctx, timeout, func(ctx context.Context) error {
		return o.deleting.Take(ctx, maxCost, func(int) (int, error) { return cost, o.opts.Table.Delete(ctx, ids, keep) })
	})
	if err != nil {
		o.opts.Logger.Warn("published messages remain in the outbox", "messages", len(batch), "error", err)
	}
	return err == nil
}
