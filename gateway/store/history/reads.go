package history

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// MaxUnread is where counts of unread messages stop.
	MaxUnread = 100
	// unreadScan is how many messages in memory are read for each channel to find those of other
	// members.
	unreadScan = 1000
	// justNow is how old a message may be for [History.MarkJustRead].
	justNow = 2 * time.Second
)

// MarkRead records that a member has read a channel up to a message. It returns the member's
// position, which only moves forward. In a kept channel, it waits until the table has it. If that
// fails, partial is set: the gateways save it later, and the table may have a further one. The
// error is one of [History.Find], or [ErrDatabase]. Any read ends a mark as unread.
func (h *History) MarkRead(ctx context.Context, member, channel, mid string) (read marks.Read, partial bool, _ error) {
	m, err := h.locate(ctx, channel, mid)
	if err != nil {
		return read, false, err
	}
	read = marks.Read{MID: m.MID, Position: m.Position}
	if !h.IsKept(channel) {
		return h.reads.Adopt(member, channel, read), false, nil
	}
	if !h.archiver.HasRoomForReads() {
		return marks.Read{}, false, ErrDatabase
	}
	if m.Key != "" && (dedupe.IsOutboxID(m.MID) || h.mayBeStale(m)) { // its row may come later
		_ = h.rows.tryRead(ctx, func(ctx context.Context) error {
			row, err := h.rows.atRowPosition(ctx, m)
			if row.Compare(read.Position) > 0 || dedupe.IsOutboxID(m.MID) {
				read.Position = row.Position
			}
			return err
		})
	}
	var rows []postgres.Read
	err = ErrDatabase
	if h.archiver.IsWorking() {
		rows, err = h.cfg.DB.Reads(ctx, member, []string{channel})
		h.archiver.Count(err)
	}
	isMarkLeft := h.endMark(ctx, rows) != nil
	isTableFurthest := len(rows) > 0 && rows[0].Compare(read.Position) >= 0 && h.LatestRead(rows[0]) == rows[0]
	if isTableFurthest {
		return marks.Read{MID: rows[0].MID, Position: rows[0].Position}, isMarkLeft, nil
	}
	read.IsUnchecked = err != nil && h.mayBeBehind(member, channel, read)
	read = h.reads.Adopt(member, channel, read)
	if err == nil {
		read, err = h.saveRead(ctx, member, channel, read)
	}
	if err != nil {
		h.reads.Send()
	}
	return read, err != nil, nil
}

// EndMark ends a member's mark as unread in a kept channel, for a read that moves no position.
func (h *History) EndMark(ctx context.Context, member, channel string) error {
	rows, err := h.cfg.DB.Reads(ctx, member, []string{channel})
	if err != nil {
		return err
	}
	return h.endMark(ctx, rows)
}

// endMark takes the result of [postgres.DB.Reads] for one channel.
func (h *History) endMark(ctx context.Context, rows []postgres.Read) error {
	if len(rows) == 0 || !rows[0].HasMark {
		return nil
	}
	m := postgres.Membership{Channel: rows[0].Channel, Member: rows[0].Member}
	_, err := h.cfg.DB.SetState(ctx, m, message.StateChange{MarkedUnread: new(false)})
	return err
}

// AwaitRead waits until the table has the position that a member has in memory. Call it before
// marking a room as unread, or an earlier read would end the mark. h may be nil.
func (h *History) AwaitRead(ctx context.Context, member, channel string) error {
	if !h.IsKept(channel) {
		return nil
	}
	read := h.LatestRead(postgres.Read{Member: member, Channel: channel})
	if read.MID == "" {
		return nil
	}
	_, err := h.archiver.SaveSoon(read).Wait(ctx, read)
	return err
}

// saveRead saves a position that this gateway has adopted. If another gateway has moved it further
// in the meantime, it adopts and saves that position, too: SaveOwn only saves this gateway's moves.
func (h *History) saveRead(ctx context.Context, member, channel string, read marks.Read) (marks.Read, error) {
	for {
		err := h.archiver.SaveOwn(ctx)
		latest, _ := h.reads.Get(member, channel)
		if err != nil || latest.Compare(read.Position) <= 0 {
			return read, err
		}
		read = h.reads.Adopt(member, channel, latest)
	}
}

// mayBeBehind reports whether the table may have a further position for the member than the new
// one, without the memory knowing of it.
func (h *History) mayBeBehind(member, channel string, read marks.Read) bool {
	return h.isIsolated() || !h.archiver.KnowsRead(member, channel) && !h.log.IsPastWritten(channel, read.Position)
}

// readMoved calls [Config.OnRead], unless the table may have a further position. The member's
// devices could then jump back.
func (h *History) readMoved(m marks.Mark[marks.Read]) {
	if h.cfg.OnRead != nil && !m.Value.IsUnchecked {
		h.cfg.OnRead(m)
	}
}

// A Saving waits until the table has a read position. Its results are those of [History.MarkRead].
type Saving func(ctx context.Context) (read marks.Read, partial bool)

// MarkJustRead is [History.MarkRead] for a message of a kept channel that has just arrived. A
// further position would be even more recent, and so be in memory. The position therefore moves
// without reading the table. For all other messages, and if the position would not move, it does
// nothing and returns nil.
func (h *History) MarkJustRead(member, channel, mid string) Saving {
	if !h.IsKept(channel) {
		return nil
	}
	m, found := h.log.Find(channel, mid)
	at := time.UnixMilli(m.At)
	if !found || time.Since(at) > justNow || at.Before(h.began) || dedupe.IsOutboxID(m.MID) {
		return nil
	}
	if !h.log.IsInMemory(m.Position) || h.mayBeStale(&m) || !h.archiver.IsWorking() {
		return nil
	}
	if own, ok := h.reads.Get(member, channel); ok && own.Compare(m.Position) >= 0 {
		return nil // only the table knows whether a mark as unread must end
	}
	moved := h.reads.Move(member, channel, marks.Read{MID: m.MID, Position: m.Position})
	read := postgres.Read{Member: member, Channel: channel, MID: moved.MID, Position: moved.Position}
	commit := h.archiver.SaveSoon(read)
	return func(ctx context.Context) (marks.Read, bool) {
		stored, err := commit.Wait(ctx, read)
		if err != nil {
			h.reads.Send()
		}
		return marks.Read{MID: stored.MID, Position: stored.Position}, err != nil
	}
}

// Unread returns the number of messages that a member has not read, without its own and at most
// [MaxUnread], and the message up to which it has read, by channel. Channels may be repeated.
// Counts continue in the archive where the memory ends. In both, they only look at the latest 1,000
// messages of a channel. Unread also returns how many it looked at in all, or an error if the
// archive cannot be read.
func (h *History) Unread(
	ctx context.Context, member string, channels []string,
) (unread map[string]int, read map[string]string, scanned int, err error) {
	channels = slices.Compact(slices.Sorted(slices.Values(channels)))
	rows, err := h.storedReads(ctx, member, channels)
	if err != nil {
		return nil, nil, 0, err
	}
	read, positions := make(map[string]string), make([]postgres.Read, len(channels))
	for i, channel := range channels {
		row := rows[channel]
		row.Member, row.Channel = member, channel
		positions[i] = h.LatestRead(row)
		if positions[i].MID != "" {
			read[channel] = positions[i].MID
		}
	}
	if len(channels) > 0 {
		h.CatchUp(ctx, channels...)
	}
	counts, err := h.countAfter(ctx, member, positions, h.HasKeptChannels() && h.trustsMemory())
	unread = make(map[string]int, len(channels))
	for i, n := range counts {
		unread[channels[i]] = n.Unread
		scanned += n.Scanned
	}
	return unread, read, scanned, err
}

// countAfter counts the messages after a member's positions. It returns a count for each, even with
// an error. If isTrusted is false, it counts kept channels in the table only.
func (h *History) countAfter(
	ctx context.Context, member string, positions []postgres.Read, isTrusted bool,
) ([]postgres.Counted, error) {
	counts := make([]postgres.Counted, len(positions))
	var (
		// older has the ranges that the table must count, and unfinished the count to add each to.
		older      []postgres.Range
		unfinished []*postgres.Counted
	)
	for i, position := range positions {
		channel := position.Channel
		// rest is what remains to be counted. Each unread message in memory lowers its limit.
		rest := position.Unread(MaxUnread)
		reached, looked := false, 0
		skipsMemory := h.IsKept(channel) && (!isTrusted || h.log.HasCopies(channel, position.At))
		h.log.Backwards(channel, message.Position{}, func(s log.Stored) bool {
			if skipsMemory {
				return false
			}
			rest.From = s.Position
			if s.Record.About() == nil { // reactions don't count, or many of them would hide messages
				looked++
			}
			reached = s.Position.Compare(rest.After) <= 0 || looked > unreadScan
			if reached {
				return false
			}
			from, _, _ := s.Record.Skim()
			if string(from) != member && !s.IsDeleted && s.Record.About() == nil {
				rest.Limit--
			}
			return rest.Limit > 0
		})
		counts[i] = postgres.Counted{Unread: MaxUnread - rest.Limit, Scanned: looked}
		if !reached && rest.Limit > 0 && h.IsKept(channel) {
			older = append(older, rest)
			unfinished = append(unfinished, &counts[i])
		}
	}
	if len(older) == 0 {
		return counts, nil
	}
	archived, err := h.cfg.DB.CountFor(ctx, member, older)
	for i, n := range archived {
		if unfinished[i].Unread > 0 && h.mayRepeatMemory(older[i], n) {
			return h.countAfter(ctx, member, positions, false)
		}
		unfinished[i].Unread += n.Unread
		unfinished[i].Scanned += n.Scanned
	}
	return counts, err
}

// mayRepeatMemory reports whether the rows of a count may be copies of later messages in memory. A
// gateway accepts a retry if the original has its row, but has not arrived yet.
func (h *History) mayRepeatMemory(r postgres.Range, rows postgres.Counted) bool {
	if rows.Unread == 0 {
		return false
	}
	isOnItsWay := !h.log.Has(rows.Newest) && !h.log.NeverArrives(rows.Newest)
	return isOnItsWay || h.log.HasCopies(r.Channel, r.After.At)
}

// storedReads returns a member's positions in the table, by channel. While the database is away, it
// returns none and no error, if the memory has had all of them since before the outage.
func (h *History) storedReads(ctx context.Context, member string, channels []string) (map[string]postgres.Read, error) {
	kept := slices.DeleteFunc(slices.Clone(channels), func(channel string) bool { return !h.IsKept(channel) })
	rows := make(map[string]postgres.Read, len(kept))
	if len(kept) == 0 {
		return rows, nil
	}
	isMissing := func(channel string) bool { return !h.archiver.KnowsRead(member, channel) }
	isInMemory := h.trustsMemory() && !slices.ContainsFunc(kept, isMissing)
	if isInMemory && h.rows.isAway() {
		return rows, nil
	}
	if err := h.AwaitLostRows(ctx); err != nil {
		return nil, err
	}
	list, err := h.cfg.DB.Reads(ctx, member, kept)
	for _, r := range list {
		rows[r.Channel] = r
	}
	return rows, err
}
