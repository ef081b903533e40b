package history

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// A page can show a message for longer than the memory has it. If two gateways have accepted the
// message, only the table then knows both IDs, and a change must reach the subscribers under each.

const (
	// repeatAgainAfter is the pause before the table is asked for those IDs again, after an error.
	repeatAgainAfter = time.Second
	// maxFailed limits the deletions that wait for that.
	maxFailed = 10_000
)

// locate is [History.Find] for callers that need the message's position. If only a change of a copy
// is left in memory, that has another position than the row.
func (h *History) locate(ctx context.Context, channel, mid string) (*message.Message, error) {
	m, found := h.log.Find(channel, mid)
	switch {
	case !found:
		return h.Find(ctx, channel, mid)
	case h.IsKept(channel) && !h.log.IsInMemory(m.Position):
		return h.rows.atRowPosition(ctx, &m)
	}
	return &m, nil
}

// An applied is a change that subscribers have got under one ID of its message, and may still need
// under the others.
type applied struct {
	// target is the version before the change.
	target  message.Message
	change  message.Change
	payload json.RawMessage
}

// deletionsOf returns the latest deletions of a list, without their texts. An edit is not worth
// another attempt: by then, it could replace a later one that has left the memory.
func deletionsOf(list []*applied) []*applied {
	list = slices.DeleteFunc(list, func(a *applied) bool { return a.change.Kind == message.Edit })
	for _, a := range list {
		a.target.Payload, a.target.Info = nil, ""
	}
	return slices.Delete(list, 0, max(0, len(list)-maxFailed))
}

// applyToOtherIDs repeats changes under the other IDs that the table has for their messages.
func (h *History) applyToOtherIDs(ctx context.Context, list []*applied) error {
	if len(list) == 0 {
		return nil
	}
	mids := make([]string, len(list))
	for i, a := range list {
		mids[i] = a.target.MID
	}
	others, err := h.cfg.DB.OtherIDs(ctx, mids)
	h.archiver.Count(err)
	if err != nil {
		return err
	}
	for _, a := range list {
		for _, id := range others[a.target.MID] {
			h.applyUnder(id, a)
		}
	}
	return nil
}

// applyUnder repeats a change under another ID of its message, unless the memory already has this
// change or a later one under that ID.
func (h *History) applyUnder(id postgres.OtherID, a *applied) {
	x, change := a.target, a.change
	x.MID, x.Position = id.MID, id.Position
	if stored, found := h.log.Find(x.Channel, id.MID); found {
		if stored.IsDeleted() && stored.Change.Kind >= change.Kind {
			return
		}
		x.Position = stored.Position
	}
	x.Change = message.Change{Kind: message.Edit, Rev: change.Rev}
	if change.Kind == message.Edit {
		x.Change.Rev--
	}
	// As in applyToCopy, a message has only one end to report. Storing fails if a later change has
	// come, which is fine.
	isNews := !a.target.IsDeleted() && (x.Growth == nil || change.Kind != message.Edit)
	_ = h.store(&x, &change, a.payload, isNews)
}
