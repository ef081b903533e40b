package history

import (
	"bytes"
	"context"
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

func repeatsTurn(list []message.Message, from, key string) bool {
	return slices.ContainsFunc(list, func(m message.Message) bool {
		isRetry := m.From == from && m.Key == key && time.Since(time.UnixMilli(m.At)) < dedupe.TTL
		return m.IsTurn() && dedupe.IsSameKey(m.Key, key) && !isRetry
	})
}
