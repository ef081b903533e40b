package history

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/dedupe"
	"github.com/starling-realtime/starling/gateway/history/log"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// maxCounted is how many events about a message are counted.
	maxCounted = 1000
	// relateAtOnce limits the messages whose events are read before the page's size is checked.
	relateAtOnce = 50
	// fieldBytes is the size of a message's names and punctuation in a page, and countBytes that of a
	// count without its type.
	fieldBytes, countBytes = 64, 8
)

// KeepsAbout reports whether all connected gateways would keep the about of a channel's messages.
func (h *History) KeepsAbout(channel string) bool { return h.log.Supports(log.About, channel) }

// relate returns the latest events about each message of a span. It shortens the span until all fit
// into a size. If only one message is left, it has fewer events.
func (p *pager) relate(ctx context.Context, s *span, limit, bytes int) ([]*archive.Related, error) {
	if len(s.messages) == 0 {
		return nil, nil
	}
	recent, oldest := p.recentEvents(s.messages)
	// Messages are added from the center outwards.
	center, order := min(max(s.center, 0), len(s.messages)-1), make([]int, len(s.messages))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(max(i-center, center-i), max(j-center, center-j))
	})
	related, first, last := make([]*archive.Related, len(s.messages)), center, center
fill:
	for part := range slices.Chunk(order, relateAtOnce) {
		var older []*archive.Related
		needsArchive := false
		for _, i := range part {
			m := &s.messages[i]
			related[i] = relatedOf(m.MID, recent[m.MID], limit)
			// Events follow their message, so the memory has them all if it has the message. Only a message
			// from the outbox can be overtaken, which is too rare to fail the page if the archive is away.
			isOld := oldest == message.Position{} || m.Compare(oldest) < 0
			if related[i].Count > 0 && p.Archives(m.Channel) && (isOld || dedupe.IsDraftID(m.MID)) {
				older, needsArchive = append(older, related[i]), needsArchive || isOld
			}
		}
		if len(older) > 0 {
			p.hasWaited = true
			if err := p.cfg.Archive.Relate(ctx, p.all.Channel, oldest, older, bytes); err != nil && needsArchive {
				return nil, fmt.Errorf("reading related events: %w", err)
			}
		}
		for _, i := range part {
			r := related[i]
			bytes = fit(r, bytes-fieldBytes-s.messages[i].Size())
			if r.Cut && i != center {
				break fill
			}
			if first, last = min(first, i), max(last, i); r.Cut || bytes <= 0 {
				break fill
			}
		}
	}
	s.keep(first, last)
	return related[first : last+1], nil
}

// recentEvents returns the events in memory about some messages, newest first, and the position of
// the first message in memory, or zero.
func (p *pager) recentEvents(messages []message.Message) (events map[string][]log.Stored, oldest message.Position) {
	events = make(map[string][]log.Stored, len(messages))
	for i := range messages {
		events[messages[i].MID] = nil
	}
	p.current.Backwards(message.Position{}, func(s log.Stored) bool {
		oldest = s.Position
		if about := s.Record.About(); about != nil && !s.IsDeleted {
			if list, isWanted := events[string(about)]; isWanted && len(list) < maxCounted {
				events[string(about)] = append(list, s)
			}
		}
		return true
	})
	return events, oldest
}

// relatedOf returns the events in memory, and how many the archive may add.
func relatedOf(mid string, recent []log.Stored, limit int) *archive.Related {
	r := &archive.Related{MID: mid, Count: maxCounted - len(recent), Limit: limit, Counts: make(map[string]int)}
	for _, s := range recent {
		m := s.Message()
		if r.Counts[m.Type]++; r.Limit > 0 {
			r.Events, r.Limit = append(r.Events, m), r.Limit-1
		}
	}
	return r
}

// fit removes the events after the one that reaches a size, and returns what is left of the size.
func fit(r *archive.Related, bytes int) int {
	for typ := range r.Counts {
		bytes -= countBytes + len(typ)
	}
	for i := range r.Events {
		if bytes <= 0 {
			r.Events, r.Cut = r.Events[:i], true
			break
		}
		bytes -= fieldBytes + r.Events[i].Size()
	}
	return bytes
}

// attachment returns events as pages have them, without those that were deleted a moment ago.
func (p *pager) attachment(r *archive.Related) protocol.Related {
	a := protocol.Related{Counts: r.Counts}
	for _, m := range slices.Backward(r.Events) {
		if p.refresh(&m) {
			a.Events = append(a.Events, p.assembled(&m).Item())
		} else if a.Counts[m.Type]--; a.Counts[m.Type] == 0 {
			delete(a.Counts, m.Type)
		}
	}
	return a
}
