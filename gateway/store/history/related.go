package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// maxCounted is how many events of each type are counted for a message, and maxTypes how many
	// types are listed.
	maxCounted, maxTypes = 1000, 100
	// relateAtOnce limits the messages whose events are read before the page's size is checked.
	relateAtOnce = 50
	// fieldBytes is the size of a message's names and punctuation in a page, and countBytes that of a
	// count without its type.
	fieldBytes, countBytes = 64, 8
)

// relate returns the latest events about each message of a span, such as its reactions. It shortens
// the span until messages and events fit into the given bytes. If the last message left is still
// too large, it gets fewer events.
func (p *pager) relate(ctx context.Context, s *span, limit, bytes int) ([]postgres.Related, error) {
	if len(s.messages) == 0 {
		return nil, nil
	}
	recent, except, err := p.recentEvents(ctx, s.messages)
	if err != nil {
		return nil, fmt.Errorf("reading related events: %w", err)
	}
	// Messages are added from the center outwards.
	center := min(max(s.center, 0), len(s.messages)-1)
	order := make([]int, len(s.messages))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(max(i-center, center-i), max(j-center, center-j))
	})
	related, first, last := make([]postgres.Related, len(s.messages)), center, center
fill:
	for part := range slices.Chunk(order, relateAtOnce) {
		list := make([]*postgres.Related, len(part))
		for j, i := range part {
			related[i] = postgres.Related{MID: s.messages[i].MID, Count: maxCounted, Limit: limit}
			list[j] = &related[i]
		}
		if p.usesTable {
			if err := p.cfg.DB.Relate(ctx, p.all.Channel, except, list, bytes); err != nil {
				return nil, fmt.Errorf("reading related events: %w", err)
			}
		}
		for _, i := range part {
			r := &related[i]
			addRecent(r, recent[r.MID])
			bytes = fit(r, bytes-fieldBytes-s.messages[i].Size())
			if r.Cut && i != center {
				break fill
			}
			first, last = min(first, i), max(last, i)
			if r.Cut || bytes <= 0 {
				break fill
			}
		}
	}
	s.keep(first, last)
	return related[first : last+1], nil
}

// mayLackEvents reports whether the table may have events about a span that the memory lacks. A
// message from SQL can get reactions while it waits in the outbox. They leave the memory before it.
func (p *pager) mayLackEvents(s *span) bool {
	isFromSQL := func(m message.Message) bool { return dedupe.IsOutboxID(m.MID) }
	return !p.usesTable && p.IsKept(p.all.Channel) && slices.ContainsFunc(s.messages, isFromSQL)
}

// recentEvents returns the events in memory that are about some messages, newest first, by message
// ID. If the pager uses the table, it only returns unwritten ones. The table's query must then skip
// the messages of except: they would count twice, or are deleted.
func (p *pager) recentEvents(
	ctx context.Context, messages []message.Message,
) (events map[string][]log.Stored, except postgres.Tail, err error) {
	isWanted := func(about []byte) bool {
		if about != nil && events == nil { // many pages never need the map
			events = make(map[string][]log.Stored, len(messages))
			for i := range messages {
				events[messages[i].MID] = nil
			}
		}
		_, ok := events[string(about)]
		return ok
	}
	add := func(s log.Stored) bool {
		about := s.Record.About()
		if isWanted(about) && !s.IsDeleted && !s.IsChange {
			events[string(about)] = append(events[string(about)], s)
		}
		return true
	}
	if !p.usesTable {
		p.current.Backwards(message.Position{}, add)
		return events, except, nil
	}
	entries, token, err := p.unwritten(ctx, p.all.Channel)
	if err != nil {
		return nil, except, err
	}
	except.After = token
	entries = slices.DeleteFunc(entries, func(s log.Stored) bool {
		return !isWanted(s.Record.About()) || s.IsChange && !s.IsDeleted
	})
	if len(entries) == 0 {
		return events, except, nil
	}
	tail := make([]message.Message, len(entries))
	for i, s := range entries {
		tail[i] = s.Message()
	}
	written, err := p.cfg.DB.Written(ctx, postgres.Tail{Messages: tail})
	slices.Sort(written)
	for i, s := range entries {
		if _, isWritten := slices.BinarySearch(written, tail[i].MID); !isWritten || s.IsDeleted {
			except.Messages = append(except.Messages, tail[i])
			add(s)
		}
	}
	return events, except, err
}

// addRecent adds events from the memory, newest first, to those from the table.
func addRecent(r *postgres.Related, recent []log.Stored) {
	if r.Counts == nil && len(recent) > 0 {
		r.Counts = make(map[string]int)
	}
	for i, s := range recent {
		if typ := s.Record.Type(); r.Counts[string(typ)] < maxCounted {
			r.Counts[string(typ)]++
		}
		if i < r.Limit {
			r.Events = append(r.Events, s.Message())
		}
	}
	slices.SortFunc(r.Events, func(m, x message.Message) int { return x.Compare(m.Position) })
	r.Events = r.Events[:min(len(r.Events), r.Limit)]
}

// fit shrinks r to the counts of the most frequent types, and to the events that begin within the
// given bytes. It returns how many bytes are left, which can be negative.
func fit(r *postgres.Related, bytes int) int {
	if len(r.Counts) == 0 && len(r.Events) == 0 {
		return bytes
	}
	types := slices.SortedFunc(maps.Keys(r.Counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(r.Counts[b], r.Counts[a]), cmp.Compare(a, b))
	})
	for i, typ := range types {
		if i < maxTypes {
			bytes -= countBytes + 2*len(typ) // each character may be escaped
		} else {
			delete(r.Counts, typ)
		}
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
func (p *pager) attachment(r *postgres.Related) protocol.Related {
	a := protocol.Related{Counts: r.Counts}
	for i := range slices.Backward(r.Events) {
		m := &r.Events[i]
		p.refresh(m)
		isOmitted := m.IsDeleted() || p.omits(m)
		if !isOmitted {
			a.Events = append(a.Events, p.assembled(m).Item())
			continue
		}
		if a.Counts[m.Type] > 1 {
			a.Counts[m.Type]--
		} else {
			delete(a.Counts, m.Type)
		}
	}
	return a
}
