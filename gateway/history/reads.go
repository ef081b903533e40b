package history

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/history/log"
	"github.com/starling-realtime/starling/gateway/marks"
	"github.com/starling-realtime/starling/gateway/message"
)

const (
	// MaxUnread is where counts of unread messages stop.
	MaxUnread = 100
	// unreadScan is how many messages in memory are read for each channel to find those of other
	// members.
	unreadScan = 1000
)

// MarkRead records that a member has read a channel up to a message. It returns the member's
// position, which only moves forward. In a kept channel, it waits until the archive has it, unless
// that fails: then the gateways save it later. The error is [ErrNotFound] if the message is not
// stored, or that of the archive.
func (h *History) MarkRead(ctx context.Context, member, channel, mid string) (read marks.Read, err error) {
	m, err := h.Find(ctx, channel, mid)
	if err != nil {
		return read, err
	}
	read = marks.Read{MID: mid, Position: m.Position}
	if !h.Archives(channel) {
		return h.reads.Move(member, channel, read), nil
	}
	if !h.archiver.HasRoomForReads() {
		return marks.Read{}, ErrArchive
	}
	isWorking := h.archiver.IsWorking()
	if isWorking { // the archive may have a later position
		isWorking = h.tryRead(ctx, func(ctx context.Context) error { return h.learnReads(ctx, member, []string{channel}) })
	}
	read = h.reads.Move(member, channel, read)
	if !isWorking || h.archiver.SaveOwn(ctx) != nil {
		h.reads.Send()
	}
	return read, nil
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
	if err := h.learnReads(ctx, member, channels); err != nil {
		return nil, nil, 0, err
	}
	read, positions := make(map[string]string), make([]archive.Read, len(channels))
	for i, channel := range channels {
		if positions[i] = h.LatestRead(archive.Read{Member: member, Channel: channel}); positions[i].MID != "" {
			read[channel] = positions[i].MID
		}
	}
	counts, err := h.CountUnread(ctx, positions)
	unread = make(map[string]int, len(channels))
	for i, n := range counts {
		unread[channels[i]], scanned = n.Unread, scanned+n.Scanned
	}
	return unread, read, scanned, err
}

// CountUnread is like [History.Unread] for positions of any members. It returns a count for each,
// even with an error.
func (h *History) CountUnread(ctx context.Context, positions []archive.Read) ([]archive.Counted, error) {
	channels := make([]string, len(positions))
	for i := range positions {
		channels[i] = positions[i].Channel
	}
	if len(channels) > 0 {
		h.CatchUp(ctx, channels...)
	}
	counts := make([]archive.Counted, len(positions))
	var (
		older   []archive.Range
		partial []*archive.Counted
	)
	for i, position := range positions {
		member, channel := position.Member, position.Channel
		rest := archive.Range{Member: member, Channel: channel, After: position.Position, Limit: MaxUnread}
		reached, looked := false, 0
		h.log.Backwards(channel, message.Position{}, func(s log.Stored) bool {
			rest.From = s.Position
			looked++
			if reached = s.Position.Compare(position.Position) <= 0 || looked > unreadScan; reached {
				return false
			}
			if from, _, _ := s.Record.Skim(); string(from) != member && !s.IsDeleted && s.Record.About() == nil {
				rest.Limit--
			}
			return rest.Limit > 0
		})
		counts[i] = archive.Counted{Unread: MaxUnread - rest.Limit, Scanned: looked}
		if !reached && rest.Limit > 0 && h.Archives(channel) {
			older, partial = append(older, rest), append(partial, &counts[i])
		}
	}
	if len(older) == 0 {
		return counts, nil
	}
	archived, err := h.cfg.Archive.Count(ctx, older)
	for i, n := range archived {
		partial[i].Unread += n.Unread
		partial[i].Scanned += n.Scanned
	}
	return counts, err
}

// learnReads loads the member's positions that are not in memory.
func (h *History) learnReads(ctx context.Context, member string, channels []string) error {
	var unknown []string
	for _, channel := range channels {
		if _, ok := h.reads.Get(member, channel); !ok && h.Archives(channel) {
			unknown = append(unknown, channel)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	found, err := h.cfg.Archive.Reads(ctx, member, unknown)
	for _, r := range found {
		h.reads.Learn(member, r.Channel, marks.Read{MID: r.MID, Position: r.Position})
	}
	return err
}
