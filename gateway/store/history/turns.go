package history

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// A turn is an answer in an AI chat, stored as an open message. It can run tools, such as one that
// sends an email. So a key must not open a second turn, even after the key has expired, or if
// another member of the chat sends it.

// RepeatsTurn reports whether the memory has a turn that was opened with this key. An ordinary
// retry does not count: one from the same member, before the key has expired.
func (h *History) RepeatsTurn(channel, from, key string) bool {
	plain := []byte(dedupe.WithoutBody(key))
	list := h.log.Select(channel, func(_, other []byte) bool { return bytes.HasPrefix(other, plain) })
	return repeatsTurn(list, from, key)
}

// RepeatsStoredTurn is [History.RepeatsTurn] for the table, and for any of several keys. partial is
// set if the table has not answered.
func (h *History) RepeatsStoredTurn(ctx context.Context, channel, from string, keys ...string) (repeats, partial bool) {
	if !h.IsKept(channel) {
		return false, false
	}
	for _, key := range keys {
		err := h.rows.tryRead(ctx, func(ctx context.Context) error {
			rows, err := h.cfg.DB.TurnsWithKey(ctx, channel, key)
			repeats = repeatsTurn(rows, from, key)
			return err
		})
		if repeats || err != nil {
			return repeats, err != nil
		}
	}
	return false, false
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

func repeatsTurn(list []message.Message, from, key string) bool {
	return slices.ContainsFunc(list, func(m message.Message) bool {
		isRetry := m.From == from && m.Key == key && time.Since(time.UnixMilli(m.At)) < dedupe.TTL
		return m.IsTurn() && dedupe.IsSameKey(m.Key, key) && !isRetry
	})
}
