package history

import (
	"context"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// clockSlack is how much older than its client says a message may be.
const clockSlack = 24 * time.Hour

// ErrTooLate means that nobody can tell any more whether a message was published.
var ErrTooLate = errors.New("too late to tell whether the message was published")

// FindInMemory returns the ID of a member's message with a key, or "".
func (h *History) FindInMemory(channel, member, key string) (mid string) {
	list := h.log.Select(channel, func(from, other []byte) bool { return string(other) == key && string(from) == member })
	if len(list) == 0 {
		return ""
	}
	return list[0].MID
}

// MayHaveLost reports whether a channel's messages may have left the memory without having a row,
// as after a failover. Gateways still know the keys of such messages.
func (h *History) MayHaveLost(channel string) bool { return h.IsKept(channel) && h.log.HasLost() }

// FindInTable is like [History.FindInMemory] for a message whose first attempt had some age. Call
// it afterwards, because a message only leaves the memory once it has its row. The result is only
// "" if the message is not stored. Otherwise, the error is [ErrTooLate] or that of the database.
func (h *History) FindInTable(ctx context.Context, channel, member, key string, age time.Duration) (string, error) {
	if !h.IsKept(channel) || age > postgres.LateRetries-clockSlack/2 {
		return "", ErrTooLate
	}
	if h.IsArchiveDown() {
		return "", ErrDatabase
	}
	if err := h.AwaitLostRows(ctx); err != nil {
		return "", err
	}
	sent := postgres.Sent{Channel: channel, Member: member, Key: key, Since: time.Now().Add(-age - clockSlack)}
	mid, mayBeErased, err := h.cfg.DB.FindSent(ctx, sent)
	h.archiver.Count(err)
	mayHaveExpired := age >= h.log.Rule(channel).Keep-time.Minute
	if err == nil && mid == "" && (mayBeErased || mayHaveExpired) {
		return "", ErrTooLate
	}
	return mid, err
}

// Lost is a message that was accepted, but that no gateway and no row has any more.
type Lost struct {
	MID string
	// hasEvents is set if reactions or replies have outlived it.
	hasEvents bool
}

// FindLost returns nil unless the message that was accepted under an ID is lost. If it was deleted
// before that, the error is [ErrTooLate].
func (h *History) FindLost(ctx context.Context, channel, mid string) (*Lost, error) {
	if _, err := h.Find(ctx, channel, mid); !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	if h.IsDeleted(channel, mid) {
		return nil, ErrTooLate
	}
	_, hasEvents, err := h.fromTable(ctx, postgres.Query{Channel: channel, About: &mid})
	if err != nil {
		return nil, err
	}
	return &Lost{mid, hasEvents}, nil
}

// Restored records that a lost message was published again. If it already has reactions or replies,
// subscribers get a gap, because only a page attaches those.
func (h *History) Restored(m *Lost) {
	if m.hasEvents {
		h.log.Miss([]uint64{xxhash.Sum64String(m.MID)}, "a lost message was restored")
	}
}
