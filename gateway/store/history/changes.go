package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// Errors of changes. Besides these, [ErrBehind] means that other gateways don't answer. All other
// errors come from reading the archive or waiting for the outbox.
var (
	// ErrNotFound means that a message is not stored, or was deleted.
	ErrNotFound = errors.New("message not found")
	// ErrOtherRules means that a gateway with other history rules is connected.
	ErrOtherRules = errors.New("a gateway that cannot change this channel's messages is connected")
	// ErrDatabase means that the archive cannot store a change or a read position now.
	ErrDatabase = errors.New("the database is not available")
	// ErrUnconfirmed means that a deletion may not have reached all gateways and the archive.
	ErrUnconfirmed = errors.New("other gateways or the database have not confirmed the deletion")
	// ErrStopping means that this gateway is about to stop.
	ErrStopping = errors.New("gateway is stopping")
)

// Find returns a message of a channel, also if it was deleted. It reads the archive if the message
// is not in memory. Before it returns [ErrNotFound], it waits for the other gateways.
func (h *History) Find(ctx context.Context, channel, mid string) (*message.Message, error) {
	if m, found := h.log.Find(channel, mid); found {
		return &m, nil
	}
	h.CatchUp(ctx, channel)
	m, err := h.lookUp(ctx, channel, mid)
	if !errors.Is(err, ErrNotFound) {
		return m, err
	}
	if err := h.barrier.sync(ctx); err != nil {
		return nil, err
	}
	return h.lookUp(ctx, channel, mid)
}

// lookUp returns a message from the memory or the archive. It only waits for other gateways right
// after a failover.
func (h *History) lookUp(ctx context.Context, channel, mid string) (*message.Message, error) {
	if m, found := h.log.Find(channel, mid); found {
		return &m, nil
	}
	if !h.IsKept(channel) {
		return nil, ErrNotFound
	}
	if err := h.AwaitLostRows(ctx); err != nil {
		return nil, err
	}
	m, err := h.cfg.DB.Find(ctx, channel, mid)
	if errors.Is(err, postgres.ErrUnknown) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("reading the message: %w", err)
	}
	h.update(&m)
	return &m, nil
}

// Peek never waits. needsLookup reports whether finding or changing a message may have to wait for
// the archive or other gateways. If the message is in memory and not open, Peek also returns it,
// which saves a call of [History.Find].
func (h *History) Peek(channel, mid string) (_ *message.Message, needsLookup bool) {
	if h == nil {
		return nil, false
	}
	if o, isOpen := h.log.Opened(channel, mid, true); isOpen { // Find would read all its pieces
		return nil, h.mayBeStale(&message.Message{Channel: channel, Position: o.Position})
	}
	if m, found := h.log.Find(channel, mid); found {
		return &m, h.mayBeInOutbox(&m) || h.mayBeStale(&m) || h.mayHaveCopiesElsewhere(&m)
	}
	return nil, true
}

// mayBeInOutbox reports whether the outbox could publish a message again after all gateways have
// stopped. In a kept channel, its row in the archive prevents that.
func (h *History) mayBeInOutbox(m *message.Message) bool {
	return m.Key == m.MID && h.archiver != nil && !h.IsKept(m.Channel)
}

// IsDeleted reports whether a message was deleted recently. Without an archive, it returns false.
func (h *History) IsDeleted(channel, mid string) (is bool) {
	if h != nil && h.deletions != nil {
		_, is = h.deletions.Get(mid, channel)
	}
	return is
}

// update applies the changes to a message that have happened since it was read, or that the archive
// lacks.
func (h *History) update(m *message.Message) {
	h.log.Update(m)
	h.applyDeletion(m)
}

// applyDeletion marks m as deleted if it was deleted recently. The table of deletions still knows
// that after the deletion has left the log.
func (h *History) applyDeletion(m *message.Message) {
	if h.deletions == nil {
		return
	}
	if kind, ok := h.deletions.Get(m.MID, m.Channel); ok {
		message.Apply(m, &message.Message{Change: message.Change{Kind: message.Kind(kind), Rev: m.Change.Rev}})
	}
}

// Change edits or deletes a message, and tells the channel's subscribers. It sets c.Rev first.
// payload is the new content of an edit. Deleting a message again has no effect.
//
// The answer waits for all gateways, so that each of them builds the next edit on this one, and
// none has a deleted text. Its callbacks are optional, and are not called after an error.
func (h *History) Change(
	ctx context.Context, target Target, c *message.Change, payload json.RawMessage, answer Answer,
) error {
	m := target.Message
	switch {
	case !h.log.AllHaveHistory(m.Channel):
		return ErrOtherRules
	case c.Kind != message.Edit && h.IsKept(m.Channel) && !h.archiver.CanArchive():
		return ErrDatabase
	}
	if c.Kind != message.Edit && h.mayBeInOutbox(m) {
		if err := h.cfg.DB.DropFromOutbox(ctx, m.MID); err != nil {
			return ErrDatabase
		}
	}
	isUnconfirmed := target.mayLackCopies
	if c.Kind == message.Edit {
		err := h.Refresh(ctx, m)
		if err != nil && h.archiver.IsShared() {
			return ErrDatabase
		}
		isUnconfirmed = isUnconfirmed || err != nil // the row may have a later revision
	}
	if stored := answer.Stored; isUnconfirmed && stored != nil {
		answer.Stored = func(bool) { stored(true) }
	}
	if m.Key != "" { // it may have a copy that still waits for a batch
		h.CatchUp(ctx, m.Channel)
	}
	if c.Kind == message.Edit { // subscribers may have edits that the row lacks, and ignore lower revisions
		raiseRevision(m, h.log.RemovedRevision(m.Position))
	}
	if err := h.apply(m, c, payload); err != nil {
		return err
	}
	h.applyToCopies(m, c, payload, target.copies...)
	isAwaited := answer.Stored != nil
	answer = h.confirmer.underAllIDs(applied{target: *m, change: *c, payload: payload}, answer)
	if answer.Stored == nil {
		return nil
	}
	switch {
	case !isAwaited: // no answer needs a confirmation
	case c.Kind == message.Edit:
		edit := confirmation{version: message.Message{Channel: m.Channel, MID: m.MID}, isEdit: true}
		answer = h.confirmer.confirmed(edit, answer)
	case m.IsDeleted(): // it was deleted before this request
		answer = h.confirmer.confirmed(confirmation{version: *m}, answer)
	}
	h.log.WhenEverywhere(h.answerFor(m.Channel, answer))
	return nil
}

// apply stores and delivers a change. It first updates m to the latest stored version. An edit that
// comes too late returns [ErrNotFound]: see [revisionFor].
func (h *History) apply(m *message.Message, c *message.Change, payload json.RawMessage) error {
	return h.store(m, c, payload, true)
}

// store is like [History.apply]. Pass false for isNews if the change only repeats one that is
// already reported, so that [Config.OnChange] gets it without isOwn.
func (h *History) store(m *message.Message, c *message.Change, payload json.RawMessage, isNews bool) (err error) {
	change := newChange(m, c, payload)
	e := &hub.Event{Channel: m.Channel}
	h.hub.DeliverStored(e, change.Recipients(), func() bool {
		isLogged := h.log.Update(m) // no other change can come between this and Append
		if c.Kind == message.Edit {
			h.applyDeletion(m)
		}
		rev, isInTime := revisionFor(m, c)
		if !isInTime {
			err = ErrNotFound
			return false
		}
		c.Rev = rev
		change.Change.Rev, change.Change.Position.At = c.Rev, time.Now().UnixMilli()
		if !replaces(&change, m) {
			if isLogged && c.Kind != message.Edit && c.Kind == m.Change.Kind {
				h.log.Append(&change, nil) // for gateways that the first deletion has not reached yet
			}
			return false
		}
		record, offset := h.log.Append(&change, nil)
		if record == nil {
			err = ErrStopping
			return false
		}
		if m.About == "" {
			h.touch(m.Channel, true)
		}
		change.SetEvent(e)
		e.Offset = offset
		h.changed(&change, e, isNews && !m.IsDeleted())
		return true
	})
	return err
}

// replaces reports whether one version of a message wins against another. It changes neither.
func replaces(version, other *message.Message) bool { return message.Apply(new(*other), version) }

// raiseRevision raises a message's revision to at least rev. If that is 3, the next edit gets 4.
func raiseRevision(m *message.Message, rev uint64) {
	if !m.IsDeleted() && rev > m.Change.Rev {
		m.Change.Kind, m.Change.Rev = message.Edit, rev
	}
}

// revisionFor returns the revision that a change gives a message. At revision 2, an edit gets 3,
// and a deletion keeps 2. An edit is too late if the message is deleted. If c.Rev is set, it must
// be 3, or 2 for an edit that competes with the current one.
func revisionFor(m *message.Message, c *message.Change) (rev uint64, isInTime bool) {
	next := m.Change.Rev + 1
	switch {
	case c.Kind != message.Edit:
		return m.Change.Rev, true
	case m.IsDeleted():
		return 0, false
	case c.Rev == 0 || c.Rev == next:
		return next, true
	}
	// Of two simultaneous edits, [message.Apply] chooses one. An opened message keeps the first.
	return c.Rev, c.Rev == m.Change.Rev && m.Growth == nil
}

// newChange returns the entry that applies a change to a message.
func newChange(m *message.Message, c *message.Change, payload json.RawMessage) message.Message {
	change := message.Message{
		Position: m.Position, Channel: m.Channel, Type: m.Type, MID: m.MID, From: m.From, Change: *c, IsChange: true,
		About: m.About, Growth: m.Growth,
	}
	if time.Since(time.UnixMilli(m.At)) < dedupe.TTL { // the change may be written before its message
		change.Key = m.Key
	}
	switch c.Kind {
	case message.Edit:
		change.Payload, change.Info = payload, m.Info
		if m.Except.Member != m.From {
			change.Except.Member = m.Except.Member
		}
	case message.Erase:
		change.From, change.Key = "", dedupe.ErasedKey(m.From, change.Key)
	}
	return change
}

// changed tells the parts of the gateway that must know of a change: the waiting ends, the replay
// cache, the table of deletions and [Config.OnChange].
func (h *History) changed(change *message.Message, e *hub.Event, isOwn bool) {
	if isOwn && isEnd(change) {
		h.ends.hold(change, h.log.Settle())
		isOwn = false
	}
	if change.IsDeleted() {
		h.ends.checkRival(change)
		h.replayed.clear()
	}
	if change.IsDeleted() && h.deletions != nil {
		kind := marks.Deletion(change.Change.Kind)
		if change.Logged().Boot == h.cfg.Boot {
			h.deletions.Move(change.MID, change.Channel, kind)
		} else {
			h.deletions.Learn(change.MID, change.Channel, kind)
		}
	}
	if h.cfg.OnChange != nil {
		h.cfg.OnChange(e, isOwn)
	}
}
