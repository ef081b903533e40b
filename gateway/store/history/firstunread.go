package history

import (
	"cmp"
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// FirstUnread returns the oldest message that counts as unread for a member, or "". It leaves out
// those up to a time in Unix milliseconds, and those of other types, if any are given. Without
// keep, it only looks at the latest 1,000.
func (h *History) FirstUnread(
	ctx context.Context, member, channel string, types []string, hiddenUntil int64,
) (string, error) {
	rows, err := h.storedReads(ctx, member, []string{channel})
	if err != nil {
		return "", err
	}
	row := rows[channel]
	row.Member, row.Channel = member, channel
	read := h.LatestRead(row)
	read.CaughtUp = max(read.CaughtUp, hiddenUntil)

	var inMemory string
	after, isReached, looked := read.UnreadAfter(), false, 0
	h.log.Backwards(channel, message.Position{}, func(s log.Stored) bool {
		isReached = s.Position.Compare(after) <= 0
		if isReached || s.Record.About() != nil {
			return !isReached
		}
		isWanted := len(types) == 0 || slices.Contains(types, string(s.Record.Type()))
		if from, mid, _ := s.Record.Skim(); isWanted && string(from) != member && !s.IsDeleted {
			inMemory = string(mid)
		}
		looked++
		return looked < unreadScan
	})
	if !h.IsKept(channel) || isReached && h.trustsMemory() {
		return inMemory, nil
	}
	inTable, err := h.cfg.DB.FirstUnread(ctx, read, types)
	return cmp.Or(inTable, inMemory), err
}
