package history

import (
	"context"
	"errors"
	"time"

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

// FindInTable is like [History.FindInMemory] for a message whose first attempt had some age. Call
// it afterwards, because a message only leaves the memory once it has its row. The result is only
// "" if the message was never stored. Otherwise, the error is [ErrTooLate] or that of the database.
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
