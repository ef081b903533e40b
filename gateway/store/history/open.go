package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// An open message ends as failed after MaxAppends or MaxOpen.
const (
	MaxAppends = 20_000
	MaxOpen    = time.Hour
)

// stopWait is how long a stop waits for pieces that other gateways have accepted.
const stopWait = 100 * time.Millisecond

// Errors of [History.Grow], besides those of changes.
var (
	// ErrNotOpened means that the message is an ordinary one.
	ErrNotOpened = errors.New("message was not opened")
	// ErrTooLarge means that the message has no room for the items.
	ErrTooLarge = errors.New("message is too large")
)

// An Addition adds items to an open message, ends it, or both.
type Addition struct {
	Channel, MID string
	// At is the index of the first item. The items must be valid JSON.
	At    int
	Items []json.RawMessage
	// End is the final state. Optional.
	End message.State
	// Final replaces all items if this addition ends the message. If a reader has stopped the
	// message first, it can still replace them once: End must then be "stopped", and At the number
	// of items. Optional.
	Final []json.RawMessage
	// By is the member who ends the message, or empty for a backend.
	By string
	// Bytes limits the final payload.
	Bytes int
}

// Grown is the result of an [Addition].
type Grown struct {
	State message.State
	// Length counts the items that this gateway has without a hole. It is 0 if the message has ended
	// and is no longer in memory.
	Length int
	// Partial is set if storing was not confirmed in time: see [Answer.Stored].
	Partial bool
}

// HasRoomToOpen is false while too many open messages were evicted, and have yet to end.
func (h *History) HasRoomToOpen() bool { return h.log.HasRoomToOpen() }

// IsOpen reports whether memory has a message that is open.
func (h *History) IsOpen(channel, mid string) bool {
	_, isOpen := h.log.Opened(channel, mid, true)
	return isOpen
}

// Grow applies an addition, and waits until it is stored. It skips known items. Nothing happens if
// earlier ones are missing, or if the message has ended. ctx only limits reading the archive.
func (h *History) Grow(ctx context.Context, a *Addition) (Grown, error) {
	if a.isStop() {
		return h.stop(ctx, a)
	}
	if len(a.Items) > a.Bytes/len("0,") { // counting their bytes would lock the channel for long
		return Grown{}, fmt.Errorf("%w: %d items do not fit into %d bytes", ErrTooLarge, len(a.Items), a.Bytes)
	}
	var (
		grown  Grown
		piece  message.Message
		err    error
		end    message.State
		stored = make(chan bool, 1)
		copied = func(_ uint64, partial bool) { stored <- partial }
	)
	e := &hub.Event{Channel: a.Channel}
	h.hub.DeliverStored(e, hub.PublishOptions{}, func() bool {
		o, found := h.log.Opened(a.Channel, a.MID, true)
		if !found {
			return false
		}
		m := o.Message()
		var last *message.Message
		grown.State = message.Open
		if len(o.Pieces) > 0 {
			last = new(o.Pieces[0].Message())
			grown.Length = last.Growth.Length
		}
		switch {
		case o.Appends >= MaxAppends || time.Since(time.UnixMilli(m.At)) > MaxOpen:
			end = message.Failed
			return false
		case a.At > grown.Length:
			return false
		}
		known := min(len(a.Items), grown.Length-a.At)
		next := m.Piece(last, a.Items[known:])
		size := len(m.Payload) + message.EndBytes + next.Growth.Size
		if size > a.Bytes {
			err = fmt.Errorf("%w: it would have %d bytes, over the limit of %d", ErrTooLarge, size, a.Bytes)
			return false
		}
		next.Change.Position.At = time.Now().UnixMilli()
		record, offset := h.log.Append(&next, copied)
		if record == nil {
			err = ErrStopping
			return false
		}
		piece, end = next, a.End
		grown.Length, e.Offset = next.Growth.Length, offset
		piece.SetEvent(e)
		hasNewItems := piece.Growth.Length > piece.Growth.Index
		return hasNewItems // otherwise, subscribers get no event
	})
	switch {
	case err != nil:
		return Grown{}, err
	case grown.State == "" || end != "":
		return h.finish(ctx, a, end)
	case piece.IsPiece():
		grown.Partial = <-stored // after a second at most
	}
	return grown, nil
}

// isStop reports whether an addition only stops a message, as a reader does.
func (a *Addition) isStop() bool { return a.End == message.Stopped && a.At == 0 && len(a.Items) == 0 }

// stop ends a message with the items that any gateway has confirmed so far.
func (h *History) stop(ctx context.Context, a *Addition) (Grown, error) {
	if h.IsOpen(a.Channel, a.MID) {
		wait, cancel := context.WithTimeout(ctx, stopWait)
		defer cancel()
		await(wait, h.log.Sync())
	}
	return h.finish(ctx, a, message.Stopped)
}

// finish ends a message with a state, unless state is "" or the message is no longer open. It
// returns how the message has ended. That can be another state, if another gateway has ended it at
// the same time.
func (h *History) finish(ctx context.Context, a *Addition, state message.State) (grown Grown, _ error) {
	isRepeated, ended := true, a.MID
	if o, isOpen := h.log.Opened(a.Channel, a.MID, false); isOpen && state != "" {
		o = h.copyWithWriter(o)
		isRepeated, ended = false, o.Message().MID
		if err := h.applyMissedEnd(ctx, o); err != nil {
			return Grown{}, err
		}
		if err := h.end(o, state, a); err != nil && !errors.Is(err, ErrNotFound) {
			return Grown{}, err
		}
	}
	m, err := h.Find(ctx, a.Channel, a.MID)
	switch {
	case err != nil:
		return Grown{}, err
	case m.Growth == nil:
		return Grown{}, ErrNotOpened
	case m.IsOpen():
		return h.growRow(ctx, m, a)
	}
	if err := h.replaceStopped(m, a); err != nil {
		return Grown{}, err
	}
	// A request that only appends returns at once, so that its writer learns of a stop quickly. One
	// that ends the message waits until the end is stored, even if it only repeats that.
	if a.End != "" {
		stored := make(chan bool, 1)
		answer := Answer{Stored: func(partial bool) { stored <- partial }}
		if isRepeated {
			answer = h.confirmer.confirmed(confirmation{version: *m}, answer)
		}
		h.log.WhenEverywhere(h.answerFor(a.Channel, answer))
		wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), log.AnswerAfter)
		defer cancel()
		isDecided := h.ends.await(wait, ended)
		isPartial := <-stored // after a few seconds at most
		grown.Partial = isPartial || !isDecided
		h.update(m)
	}
	grown.State, grown.Length = m.State(), m.Growth.Length
	return grown, nil
}

// growRow handles an addition to an open message that was not in memory. If an instance outside the
// mesh has opened it, it continues here without items, so its writer appends them again. A reader's
// stop must wait for that, or it would end the message without its text.
func (h *History) growRow(ctx context.Context, m *message.Message, a *Addition) (Grown, error) {
	if time.Since(time.UnixMilli(m.At)) > MaxOpen {
		return Grown{State: message.Lost}, nil
	}
	if !h.IsKept(a.Channel) { // it has only just arrived
		return Grown{}, ErrNotFound
	}
	isAdopted := !a.isStop() && m.MID == a.MID && h.log.Adopt(m)
	switch {
	case isAdopted:
		return h.Grow(ctx, a)
	case h.archiver.WasSharedWithin(m.Growth.Lease):
		return Grown{}, ErrBehind
	}
	return Grown{}, ErrNotFound
}

// applyMissedEnd applies an end of an open message that this gateway has missed: that of a copy or,
// if the memory may be stale, that in the row. Otherwise, this gateway would add a second end,
// which could replace one that was confirmed.
func (h *History) applyMissedEnd(ctx context.Context, o log.Opened) error {
	m := o.Message()
	other, found := h.endedCopy(&m)
	if !found && h.mayBeStale(&m) {
		err := h.rows.tryRead(ctx, func(ctx context.Context) error {
			return h.rows.withRow(ctx, &m, func(row *message.Message) { other = *row })
		})
		if err != nil && h.isIsolated() {
			return ErrDatabase
		}
	}
	// Only one copy has the writer. If the other one has ended as lost, that must not end this one.
	isLostCopy := other.MID != m.MID && other.State() == message.Lost
	if other.Change.Kind != message.Original && !isLostCopy {
		h.applyToCopy(m, &other.Change, other.Payload)
		if !found {
			h.applyToCopies(&m, &other.Change, other.Payload)
		}
	}
	return nil
}

// end makes an open message an edited one, or returns [ErrNotFound] if it has just ended.
func (h *History) end(o log.Opened, state message.State, a *Addition) error {
	m := o.Message()
	if !h.log.AllHaveHistory(m.Channel) {
		return ErrOtherRules
	}
	payload, length := assemble(&m, o, state)
	if state == a.End && a.Final != nil {
		var err error
		if payload, err = a.final(payload); err != nil {
			return err
		}
	}
	m.Growth = &message.Growth{Lease: m.Growth.Lease, Length: length}
	c := message.Change{Kind: message.Edit, Rev: 1, By: a.By}
	if err := h.apply(&m, &c, payload); err != nil {
		return err
	}
	h.applyToCopies(&m, &c, payload)
	return nil
}

// final replaces the items in the payload of an ended message with [Addition.Final].
func (a *Addition) final(payload json.RawMessage) (json.RawMessage, error) {
	payload = message.WithItems(payload, a.Final)
	if len(payload) > a.Bytes {
		return nil, fmt.Errorf("%w: it would have %d bytes, over the limit of %d", ErrTooLarge, len(payload), a.Bytes)
	}
	return payload, nil
}

// replaceStopped applies [Addition.Final] to a message that was stopped before its writer could end
// it. It never overwrites an edit: that has a later revision or, if it has ended the message, no
// length.
func (h *History) replaceStopped(m *message.Message, a *Addition) error {
	isAsked := a.Final != nil && a.End == message.Stopped && a.At > 0 && a.At == m.Growth.Length
	if !isAsked || m.IsDeleted() || m.Change.Rev != 1 || m.State() != message.Stopped {
		return nil
	}
	payload, err := a.final(m.Payload)
	if err != nil || bytes.Equal(payload, m.Payload) {
		return err
	}
	err = h.apply(m, &message.Change{Kind: message.Edit, Rev: 2, By: m.Change.By}, payload)
	if errors.Is(err, ErrNotFound) { // another change was faster
		return nil
	}
	return err
}

func assemble(m *message.Message, o log.Opened, state message.State) (payload json.RawMessage, length int) {
	pieces := make([]message.Message, len(o.Pieces))
	for i, s := range o.Pieces {
		pieces[i] = s.Message()
	}
	return m.Assemble(state, pieces)
}

// assembled gives an open message its items so far, as pages list it, and returns it.
func (h *History) assembled(m *message.Message) *message.Message {
	if !m.IsOpen() {
		return m
	}
	o, found := h.log.Opened(m.Channel, m.MID, false)
	h.update(m)
	switch {
	case !m.IsOpen(): // it has just ended
	case found:
		m.Payload, _ = assemble(m, o, message.Open)
	case time.Since(time.UnixMilli(m.At)) > MaxOpen:
		m.Payload, _ = m.Assemble(message.Lost, nil)
	}
	return m
}

// assembleOpen gives the open messages of a span their items, from its center outwards. Once the
// messages so far fill the given bytes, it drops the rest. It reports whether any were open.
func (h *History) assembleOpen(s *span, room int) (hasOpen bool) {
	if !slices.ContainsFunc(s.messages, func(m message.Message) bool { return m.IsOpen() }) {
		return false
	}
	center := min(max(s.center, 0), len(s.messages)-1)
	first, last := center, center
	for i := center; ; {
		room -= h.assembled(&s.messages[i]).Size()
		switch {
		case room > 0 && first > 0 && (center-first <= last-center || last == len(s.messages)-1):
			first--
			i = first
		case room > 0 && last < len(s.messages)-1:
			last++
			i = last
		default:
			s.keep(first, last)
			return true
		}
	}
}
