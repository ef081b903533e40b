package history

import (
	"context"

	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Right after a failover, a confirmed message or change may only be in another gateway's memory,
// until that gateway writes it again.

// mayLackRows reports whether a failover may just have lost rows. A gateway that is cut off cannot
// notice the loss of the others' batches, so it treats each outage as such a failover.
func (h *History) mayLackRows() bool {
	return h.archiver.HasJustLostRows() || h.archiver.WasJustAway() && h.log.IsCutOff()
}

// AwaitLostRows returns at once, except right after a failover. Then it waits until this gateway
// has the messages of all others in the mesh, or returns [ErrBehind]. That takes up to a second,
// whatever the deadline of ctx is.
func (h *History) AwaitLostRows(ctx context.Context) error {
	if !h.HasKeptChannels() || !h.mayLackRows() {
		return nil
	}
	return h.barrier.sync(ctx)
}

// unwritten returns the tail of a channel, and the token of the last written batch. The table has
// all other messages if it still has that batch. It waits like [History.AwaitLostRows].
func (h *History) unwritten(ctx context.Context, channel string) ([]log.Stored, postgres.Token, error) {
	// Read the token first: noticing a loss replaces it with one that the table still has.
	entries, token := h.archiver.Unwritten(channel)
	if !h.mayLackRows() {
		return entries, token, nil
	}
	if err := h.barrier.sync(ctx); err != nil {
		return nil, token, err
	}
	entries, token = h.archiver.Unwritten(channel)
	return entries, token, nil
}
