package history

import (
	"context"
	"errors"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// A pager reads one page, either from the memory or from the table.
type pager struct {
	*History
	// all selects the channel's messages, from anywhere and without limits.
	all postgres.Query
	// current marks where the channel ended when the pager was made. It gives the page its offset,
	// and hides the messages that arrive in memory afterwards.
	current   *log.Replay
	usesTable bool
	// isShort is set if a page from the memory has reached the oldest message there, and the table
	// may have older ones.
	isShort bool
	// isAhead is set if the table has returned rows from after the page's offset. omitsAhead makes
	// the page leave those out.
	isAhead, omitsAhead bool
}

// errNotInMemory means that only the table can answer.
var errNotInMemory = errors.New("not in memory")

// A span is a part of a channel, oldest first, and whether there are messages on either side.
type span struct {
	messages     []message.Message
	older, newer bool
	// center is the index of the message that the client wants most: the newest one, or the one at
	// the ID that it has named. A page that is too large shrinks towards it.
	center int
}

// keep shortens the span to the messages between two indexes, inclusive.
func (s *span) keep(first, last int) {
	s.older, s.newer = s.older || first > 0, s.newer || last < len(s.messages)-1
	s.messages, s.center = s.messages[first:last+1], s.center-first
}

func (h *History) newPager(q *Query, usesTable bool) *pager {
	p := &pager{History: h, usesTable: usesTable, current: h.log.Latest(q.Channel, 0)}
	p.all = postgres.Query{Channel: q.Channel, Deleted: q.Deleted}
	if q.About != "" || q.Related != nil {
		p.all.About = &q.About
	}
	return p
}

// read returns the page. anchor is the message that the query names, or nil if there is none.
func (p *pager) read(ctx context.Context, q *Query, anchor *message.Message) (page Page, err error) {
	// The anchor may be a copy whose row has another position. The page must begin at the row.
	if p.usesTable && anchor != nil && (dedupe.IsOutboxID(anchor.MID) || q.Around != "" && anchor.Key != "") {
		if anchor, err = p.rows.atRowPosition(ctx, anchor); err != nil {
			return Page{}, err
		}
	}
	if !p.usesTable && anchor != nil {
		anchor = p.listedCopy(anchor)
	}
	var s span
	if q.AfterMID != "" || q.Around != "" {
		s, err = p.around(ctx, q, anchor)
	} else {
		s, err = p.before(ctx, q, anchor)
	}
	if p.mayDifferFromTable(&s) {
		return Page{}, errNotInMemory
	}
	hasOpen := p.assembleOpen(&s, q.Bytes)
	var related []postgres.Related
	if err == nil && q.Related != nil {
		related, err = p.relate(ctx, &s, *q.Related, q.Bytes)
		page.Partial = p.mayLackEvents(&s)
	}
	if err != nil {
		return Page{}, err
	}
	// The table can be ahead of this gateway. It has no pieces, so the offset must not skip any.
	for i := 0; i < len(s.messages) && p.usesTable && !hasOpen; i++ {
		p.current.Include(s.messages[i].Position)
	}
	page.Messages, page.Related = slices.Grow(page.Messages, len(s.messages)), slices.Grow(page.Related, len(related))
	for i := range s.messages {
		m := &s.messages[i]
		p.refresh(m)
		if m.IsDeleted() && !q.Deleted {
			continue
		}
		isOmitted := p.omits(m)
		if isOmitted && i > 0 { // an empty page would be taken for the last one
			continue
		}
		page.Messages = append(page.Messages, m.Item())
		if related != nil {
			page.Related = append(page.Related, p.attachment(&related[i]))
		}
	}
	page.Offset, page.More, page.isFromTable = p.current.Offset(), s.older, p.usesTable
	if q.Selection != (protocol.Selection{}) {
		page.Newer = &s.newer
	}
	return page, nil
}

// mayDifferFromTable reports whether a span from the memory reaches back to a message with two
// copies. The table may list the other one, so the next page could repeat or skip the message.
func (p *pager) mayDifferFromTable(s *span) bool {
	channel := p.all.Channel
	return !p.usesTable && p.IsKept(channel) && len(s.messages) > 0 && p.log.HasCopies(channel, s.messages[0].At)
}

// omits reports whether the page leaves out a row, because it comes after the page's offset. It
// also records that there was such a row.
func (p *pager) omits(m *message.Message) bool {
	follows := p.usesTable && p.current.Follows(m.Position)
	p.isAhead = p.isAhead || follows
	return follows && p.omitsAhead
}

// refresh applies the changes to a message that came while the table was read.
func (p *pager) refresh(m *message.Message) {
	if p.usesTable {
		p.update(m)
	}
}

// before returns the latest messages, or those before [Query.Before].
func (p *pager) before(ctx context.Context, q *Query, anchor *message.Message) (s span, err error) {
	switch {
	case q.Before == "":
		s.messages, s.older, err = p.older(ctx, p.queryFrom(message.Position{}, q.Limit, q.Bytes))
	case anchor != nil:
		s.messages, s.older, err = p.older(ctx, p.queryFrom(anchor.Position, q.Limit, q.Bytes))
		s.messages = withoutRow(s.messages, anchor, s.older)
	}
	s.center = len(s.messages) - 1
	if err != nil || q.Before == "" || q.Selection == (protocol.Selection{}) {
		return s, err
	}
	var last message.Position
	if len(s.messages) > 0 {
		last = s.messages[s.center].Position
	}
	_, s.newer, err = p.newer(ctx, p.queryFrom(last, 0, 0))
	return s, err
}

// around returns the messages after [protocol.Selection.AfterMID], or around
// [protocol.Selection.Around]. m is the message with that ID.
func (p *pager) around(ctx context.Context, q *Query, m *message.Message) (s span, err error) {
	through := p.queryFrom(m.Position, 0, q.Bytes/2)
	through.From.Number++ // so that m itself is included
	isShown := q.Around != "" && selects(&p.all, m.About, m.IsDeleted())
	if q.Around != "" {
		through.Limit = q.Limit / 2
	}
	if isShown {
		through.Limit = min(through.Limit+1, q.Limit)
	}
	if s.messages, s.older, err = p.older(ctx, through); err != nil {
		return s, err
	}
	// Only a change is left of the message, and the following ones may be gone, too.
	if !p.IsKept(q.Channel) && !p.reachesBack(m.Position) {
		return s, ErrNotFound
	}
	rest := p.queryFrom(m.Position, q.Limit-len(s.messages), q.Bytes)
	for i := range s.messages {
		rest.Bytes -= s.messages[i].Size()
	}
	s.center = len(s.messages)
	if isShown {
		s.center--
	}
	later, more, err := p.newer(ctx, rest)
	s.messages = append(s.messages, withoutRow(later, m, more)...)
	s.newer = more
	return s, err
}

// withoutRow removes the row of m from a list. The client has m already, but would not recognize
// the row of a copy, which has another ID and position. The row stays if it is the only one and
// more follow, because an empty page would be taken for the last one.
func withoutRow(list []message.Message, m *message.Message, more bool) []message.Message {
	if m.Key == "" || len(list) == 1 && more {
		return list
	}
	i, found := indexOf(list).find(m)
	if found {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// reachesBack reports whether the memory has all messages from a position on.
func (p *pager) reachesBack(from message.Position) (reached bool) {
	p.current.Backwards(message.Position{}, func(s log.Stored) bool {
		reached = s.Position.Compare(from) <= 0
		return !reached
	})
	return reached
}

// queryFrom returns a query for the pager's messages beyond a position.
func (p *pager) queryFrom(position message.Position, limit, bytes int) postgres.Query {
	q := p.all
	q.From, q.Limit, q.Bytes = position, limit, bytes
	return q
}

// older returns the messages before a position, oldest first, and whether there are more.
func (p *pager) older(ctx context.Context, rest postgres.Query) (list []message.Message, more bool, err error) {
	if p.usesTable {
		list, more, err = p.fromTable(ctx, rest)
		slices.Reverse(list)
		return list, more, err
	}
	var stored []log.Stored
	p.current.Backwards(rest.From, func(s log.Stored) bool {
		if !selects(&rest, string(s.Record.About()), s.IsDeleted) {
			return true
		}
		more = rest.Limit <= 0 || rest.Bytes <= 0
		if !more {
			stored = append(stored, s)
			rest.Limit, rest.Bytes = rest.Limit-1, rest.Bytes-len(s.Record)
		}
		return !more
	})
	if !more && p.IsKept(rest.Channel) {
		p.isShort, more = true, true // the client's next request will tell
		if len(stored) == 0 && rest.Limit > 0 {
			return nil, false, errNotInMemory
		}
	}
	list = make([]message.Message, 0, len(stored))
	for _, s := range slices.Backward(stored) {
		list = append(list, s.Message())
	}
	return list, more, nil
}

// newer returns the messages after a position, oldest first, and whether there are more.
func (p *pager) newer(ctx context.Context, rest postgres.Query) (list []message.Message, more bool, err error) {
	if p.usesTable {
		rest.Forward = true
		return p.fromTable(ctx, rest)
	}
	var (
		stored  []log.Stored
		reached bool
	)
	p.current.Backwards(message.Position{}, func(s log.Stored) bool {
		reached = s.Position.Compare(rest.From) <= 0
		if !reached && selects(&rest, string(s.Record.About()), s.IsDeleted) {
			stored = append(stored, s)
		}
		return !reached
	})
	if !reached && p.IsKept(rest.Channel) && (rest.Limit > 0 || len(stored) == 0) {
		return nil, false, errNotInMemory
	}
	for _, s := range slices.Backward(stored) {
		if rest.Limit <= 0 || rest.Bytes <= 0 {
			return list, true, nil
		}
		list = append(list, s.Message())
		rest.Limit, rest.Bytes = rest.Limit-1, rest.Bytes-len(s.Record)
	}
	return list, false, nil
}
