package history

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// A retry can reach a gateway that has not heard of the first attempt yet. Both are then published,
// each with its own ID, and are copies of each other. A gateway delivers the one that arrives first
// and hides the other. In a kept channel, the first one that is written gets the row.

// isCopy reports whether two messages with the same key are one publish. A key that was used again
// after it had expired is no retry.
func isCopy(m, x *message.Message) bool {
	return m.MID == x.MID || (time.Duration(m.At-x.At)*time.Millisecond).Abs() < dedupe.CopyWindow
}

// copiesOf returns the other copies of a message that are in memory.
func (h *History) copiesOf(m *message.Message) []message.Message {
	if m.Key == "" {
		return nil
	}
	erasedKey := dedupe.ErasedKey(m.From, m.Key) // an erased copy has this key instead
	hasKey := func(from, key []byte) bool {
		if m.Change.Kind == message.Erase {
			return dedupe.ErasedKey(string(from), string(key)) == erasedKey
		}
		isErased := len(from) == 0 && string(key) == erasedKey
		return isErased || string(from) == m.From && dedupe.IsSameKey(string(key), m.Key)
	}
	return slices.DeleteFunc(h.log.Select(m.Channel, hasKey), func(x message.Message) bool {
		return x.Boot == m.Boot || !isCopy(m, &x)
	})
}

// isErasedCopy reports whether a message arrives erased, and this gateway shows another copy of it.
// The cache of keys misses that case: it cannot get from an erased key back to the original one.
func (h *History) isErasedCopy(m *message.Message) bool {
	if m.Change.Kind != message.Erase || !h.IsReplica() { // for new gateways, see log/retries.go
		return false
	}
	return slices.ContainsFunc(h.copiesOf(m), func(x message.Message) bool { return !h.log.IsHidden(x.Position) })
}

// listedCopy returns a message or, if the memory hides it, the copy that it lists instead.
func (p *pager) listedCopy(m *message.Message) *message.Message {
	if !p.current.IsHidden(m.Position) {
		return m
	}
	for _, x := range p.copiesOf(m) {
		if !p.current.IsHidden(x.Position) {
			return &x
		}
	}
	return m
}

// KeyOwner returns the ID and the key in the row of a message, which may be another copy.
func (h *History) KeyOwner(ctx context.Context, channel, mid string) (owner, key string, _ error) {
	row, err := h.cfg.DB.Find(ctx, channel, mid)
	return row.MID, row.Key, err
}

// IDsOf returns the IDs under which clients may know a message: mid and those of its copies. The
// first is that of its row or, without one, the lowest. partial is set if the table has not
// answered.
func (h *History) IDsOf(ctx context.Context, channel, mid string) (mids []string, partial bool) {
	mids = []string{mid}
	if m, found := h.log.Find(channel, mid); found {
		for _, x := range h.copiesOf(&m) {
			mids = append(mids, x.MID)
		}
	}
	slices.Sort(mids)
	if !h.IsKept(channel) {
		return mids, false
	}
	err := h.rows.tryRead(ctx, func(ctx context.Context) error {
		return h.rows.withRow(ctx, &message.Message{Channel: channel, MID: mid}, func(row *message.Message) {
			others := slices.DeleteFunc(mids, func(id string) bool { return id == row.MID })
			mids = slices.Insert(others, 0, row.MID)
		})
	})
	return mids, err != nil
}

// applyToCopies repeats a change for the copies of a message, because subscribers may know those.
// elsewhere are copies that other gateways have reported.
func (h *History) applyToCopies(
	m *message.Message, c *message.Change, payload json.RawMessage, elsewhere ...message.Message,
) {
	copies := h.copiesOf(m)
	for _, x := range elsewhere {
		copies = addVersion(copies, x)
	}
	for _, x := range copies {
		if x.Growth != nil {
			x.Growth = m.Growth
		}
		h.applyToCopy(x, c, payload)
	}
}

// applyToCopy applies a change to one copy. A copy that has missed earlier edits skips ahead to the
// change's revision. If the message was opened, an edit of its copy is not reported, because a
// message has only one end.
func (h *History) applyToCopy(x message.Message, c *message.Change, payload json.RawMessage) {
	if c.Kind == message.Edit && c.Rev > 0 {
		raiseRevision(&x, c.Rev-1)
	}
	change := message.Change{Kind: c.Kind, By: c.By}
	isNews := x.Growth == nil || c.Kind != message.Edit
	if !isNews && x.IsOpen() {
		change.Rev = 1 // unless it has just ended
	}
	_ = h.store(&x, &change, payload, isNews) // it may be deleted already
}

// endedCopy returns another copy of an open message, if that copy has ended or was deleted.
func (h *History) endedCopy(m *message.Message) (_ message.Message, found bool) {
	for _, x := range h.copiesOf(m) {
		if x.Change.Kind != message.Original {
			return x, true
		}
	}
	return message.Message{}, false
}

// copyWithWriter returns the copy of an open message that has got appends, or o if none has.
func (h *History) copyWithWriter(o log.Opened) log.Opened {
	if o.Appends > 0 {
		return o
	}
	for _, x := range h.copiesOf(new(o.Message())) {
		if other, isOpen := h.log.Opened(x.Channel, x.MID, false); isOpen && other.Appends > 0 {
			return other
		}
	}
	return o
}

// reconcile handles a copy that arrived second, and so was hidden. It gets the changes of the copy
// that was here first. In a channel that is not kept, pages then list the copy with the earlier
// position, so that all gateways agree.
func (h *History) reconcile(m *message.Message) {
	if m.Growth != nil { // only one of two openings gets items
		return
	}
	for _, x := range h.copiesOf(m) {
		isNewer := x.Change.Kind != message.Original && !bytes.Equal(x.Payload, m.Payload) && replaces(&x, m)
		if isNewer && h.IsReplica() { // a new gateway gets the change from the others
			h.applyToCopy(*m, &x.Change, x.Payload)
		}
		// This must follow the change, or a page could show a deleted text.
		if !h.IsKept(m.Channel) && m.Compare(x.Position) < 0 {
			h.log.Prefer(m.Position, x.Position)
		}
	}
}

// invalidate gives the subscribers of some channels a gap, because they have got a message twice:
// see [archiver.Status.Doubled]. They then load the channel from the table, which has it once.
func (h *History) invalidate(channels []string) {
	if len(channels) > 0 {
		h.cfg.Logger.Info("gap after a retry on another gateway", "channels", len(channels), "first", channels[0])
	}
	for _, channel := range channels {
		(*host)(h).Gap(channel, func() bool { return h.log.Invalidate(channel) })
	}
}
