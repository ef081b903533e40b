package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// RepeatsTurn reports whether memory has a turn that was opened with this key, unless the key is
// that of a retry. Its tools must not run again, although the key has expired or another member of
// the chat has used it.
func (h *History) RepeatsTurn(channel, from, key string) bool {
	plain := []byte(dedupe.WithoutBody(key))
	list := h.log.Select(channel, func(_, other []byte) bool { return bytes.HasPrefix(other, plain) })
	return repeatsTurn(list, from, key)
}

// RepeatsStoredTurn is [History.RepeatsTurn] for the table, and for any of several keys. partial is
// set if the table has not answered, or may have lost the turn in a failover.
func (h *History) RepeatsStoredTurn(ctx context.Context, channel, from string, keys ...string) (repeats, partial bool) {
	if !h.IsKept(channel) {
		return false, false
	}
	mayBeLost := len(keys) > 0 && h.mayLackRows() && h.isApart()
	for _, key := range keys {
		err := h.tryRead(ctx, func(ctx context.Context) error {
			rows, err := h.cfg.DB.TurnsWithKey(ctx, channel, key)
			repeats = repeatsTurn(rows, from, key)
			return err
		})
		if repeats || err != nil {
			return repeats, err != nil
		}
	}
	return false, mayBeLost
}

// HasAllSince reports whether memory has a message, and so all later ones of its channel.
func (h *History) HasAllSince(channel, mid string) (hasAll bool) {
	m, found := h.log.Find(channel, mid)
	if !found {
		return false
	}
	// Only an edit of it may be left.
	h.log.Backwards(channel, message.Position{}, func(s log.Stored) bool {
		hasAll = s.Position == m.Position
		return !hasAll
	})
	return hasAll
}

// GatewayCount is [log.Log.GatewayCount].
func (h *History) GatewayCount() int { return h.log.GatewayCount() }

func repeatsTurn(list []message.Message, from, key string) bool {
	return slices.ContainsFunc(list, func(m message.Message) bool {
		isRetry := m.From == from && m.Key == key && time.Since(time.UnixMilli(m.At)) < dedupe.TTL
		return m.IsTurn() && dedupe.IsSameKey(m.Key, key) && !isRetry
	})
}

// final returns an ended payload with the items of [Addition.Final].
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
