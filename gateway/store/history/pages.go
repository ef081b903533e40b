package history

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// A Page is a part of a channel's messages.
type Page struct {
	protocol.Page
	// Offset is the channel's current offset, after the latest message.
	Offset string
}

// A Query selects messages of a channel.
type Query struct {
	Channel string
	// Before is the ID of the message before which a page ends, or empty for the latest messages.
	// After is an offset, only for [History.After].
	Before, After string
	// Selection is only for [History.Page].
	protocol.Selection
	// Limit is the maximum number of messages, and Bytes roughly their size.
	Limit, Bytes int
	// Deleted includes deleted messages and, for [History.After], earlier ones that have changed
	// since.
	Deleted bool
	// Admit may wait before the table is read, and leave is called afterwards. Requests that share
	// a read only call one of theirs. Optional.
	Admit func(context.Context) (leave func())

	// mustFind makes an unknown Before an error. Otherwise, that message counts as expired.
	mustFind bool
}

// anchorID returns the message ID that the query names, or "" for the latest page.
func (q *Query) anchorID() string { return q.Before + q.AfterMID + q.Around }

func admit(ctx context.Context, fn func(context.Context) (leave func())) (leave func()) {
	if fn == nil {
		return func() {}
	}
	return fn(ctx)
}

// A pager reads one page, either from the memory or from the table.
type pager struct {
	*History
	// all selects the channel's messages, from anywhere and without limits.
	all postgres.Query
	// current is the channel's end at the start. It hides what arrives in memory afterwards.
	current   *log.Replay
	usesTable bool
	// isShort is set if the page ends early, because the memory of a kept channel does.
	isShort bool
	// isAhead is set if the page has rows from after its offset. With omitsAhead, it leaves them out.
	isAhead, omitsAhead bool
}

// errNotInMemory means that only the table can answer.
var errNotInMemory = errors.New("not in memory")

// A pageKey is a [Query] that can be compared.
type pageKey struct {
	channel, before, about, afterMID, around string
	limit, bytes, related                    int
	deleted, mustFind                        bool
}

// A span is a part of a channel, oldest first, and whether there are messages on either side.
type span struct {
	messages     []message.Message
	older, newer bool
	// center is the index of the message that remains if the page is too large.
	center int
}

// keep shortens the span to the messages between two indexes, inclusive.
func (s *span) keep(first, last int) {
	s.older, s.newer = s.older || first > 0, s.newer || last < len(s.messages)-1
	s.messages, s.center = s.messages[first:last+1], s.center-first
}

// Page returns a page of messages. If the message [Query.Before] has expired, there are none. If
// it may have been lost, and for the other IDs of positions, the error is [ErrNotFound]. Other
// errors mean that this gateway cannot know the page now. Callers must not modify the result.
//
// An unknown ID from starling.publish may still be in the outbox, so Page waits for that first.
func (h *History) Page(ctx context.Context, q Query) (Page, error) {
	q.mustFind = h.isFromOutbox(q.anchorID())
	page, err := h.publishedPage(ctx, q)
	if !q.mustFind || !errors.Is(err, ErrNotFound) {
		return page, err
	}
	if err := h.awaitOutbox(ctx, q.Channel); err != nil {
		return Page{}, err
	}
	q.mustFind = false
	return h.publishedPage(ctx, q)
}

// publishedPage is [History.Page] without the outbox.
func (h *History) publishedPage(ctx context.Context, q Query) (Page, error) {
	if !h.IsKept(q.Channel) {
		return h.readPage(ctx, &q)
	}
	key := pageKey{q.Channel, q.Before, q.About, q.AfterMID, q.Around, q.Limit, q.Bytes, -1, q.Deleted, q.mustFind}
	if q.Related != nil {
		key.related = *q.Related
	}
	return h.pages.do(ctx, key, func(ctx context.Context) (Page, error) {
		defer admit(ctx, q.Admit)()
		return h.readPage(ctx, &q)
	})
}

// readPage reads a kept channel from the table. If that fails, the memory stands in for it, once it
// has everything that the other gateways have.
func (h *History) readPage(ctx context.Context, q *Query) (page Page, err error) {
	switch {
	case !h.IsKept(q.Channel) && q.Limit > 0:
		err = h.gather(ctx)
	case q.Related != nil && *q.Related == 0: // counts don't show whether they are ahead of the offset
		_ = h.gather(ctx)
	default:
		h.CatchUp(ctx, q.Channel)
	}
	if err != nil {
		return Page{}, err
	}
	var anchor *message.Message
	mid := q.anchorID()
	if mid != "" {
		anchor, err = h.locate(ctx, q.Channel, mid)
		// A message that is gone was the oldest one, unless it was lost on its way to the table.
		isEnd := q.Before != "" && errors.Is(err, ErrNotFound) && (!h.IsKept(q.Channel) || !h.log.HasLost())
		if err != nil && (!isEnd || q.mustFind) {
			return Page{}, err
		}
	}
	memory := h.newPager(q, false)
	page, err = memory.read(ctx, q, anchor)
	if !h.IsKept(q.Channel) {
		return page, err
	}
	canDoWithout := err == nil && !memory.isShort && !page.Partial && h.trustsMemory()
	readTable := func(p *pager) (page Page, err error) {
		if !canDoWithout {
			return p.read(ctx, q, anchor)
		}
		err = h.tryRead(ctx, func(ctx context.Context) (err error) {
			page, err = p.read(ctx, q, anchor)
			return err
		})
		return page, err
	}
	first := h.newPager(q, true)
	page, err = readTable(first)
	// The table had rows that have not reached this gateway. After a sync, any such row is newer than
	// the request, so the page can leave it out.
	canBeExact := err == nil && first.isAhead && h.sync(ctx) == nil
	if canBeExact {
		second := h.newPager(q, true)
		second.omitsAhead = true
		if exact, err := readTable(second); err == nil {
			page = exact
		}
	}
	if err == nil || errors.Is(err, ErrBehind) || h.archiver.IsShared() {
		return page, err
	}
	return h.readWithoutTable(ctx, q, anchor, err)
}

// readWithoutTable reads a page of a kept channel from the memory, because the table has failed. If
// the memory cannot answer either, it returns the table's error.
func (h *History) readWithoutTable(
	ctx context.Context, q *Query, anchor *message.Message, failure error,
) (Page, error) {
	if err := h.sync(ctx); err != nil {
		return Page{}, failure
	}
	page, err := h.newPager(q, false).read(ctx, q, anchor)
	if err != nil || slices.ContainsFunc(page.Messages, h.mayRepeatARow) {
		return Page{}, failure
	}
	return page, nil
}

// mayRepeatARow reports whether a message may be the retry of one that only the table has. That
// happens right after a cluster has started without its database. An older page would then have
// the message again.
func (h *History) mayRepeatARow(e *hub.Event) bool {
	at := time.UnixMilli(e.UnixMilli)
	if at.Sub(h.began) >= dedupe.CopyWindow || !h.archiver.LackedPast(at) {
		return false
	}
	m, _ := h.log.Find(e.Channel, e.MID)
	isWritten, _ := h.log.IsArchived([]message.Position{m.Position})
	return m.Key != "" && !isWritten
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
		if anchor, err = p.placed(ctx, anchor); err != nil {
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
	var related []*postgres.Related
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
			page.Related = append(page.Related, p.attachment(related[i]))
		}
	}
	page.Offset, page.More = p.current.Offset(), s.older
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
		s.messages, s.older, err = p.older(ctx, p.from(message.Position{}, q.Limit, q.Bytes))
	case anchor != nil:
		s.messages, s.older, err = p.older(ctx, p.from(anchor.Position, q.Limit, q.Bytes))
		s.messages = without(s.messages, anchor, s.older)
	}
	s.center = len(s.messages) - 1
	if err != nil || q.Before == "" || q.Selection == (protocol.Selection{}) {
		return s, err
	}
	var last message.Position
	if len(s.messages) > 0 {
		last = s.messages[s.center].Position
	}
	_, s.newer, err = p.newer(ctx, p.from(last, 0, 0))
	return s, err
}

// around returns the messages after [protocol.Selection.AfterMID], or around the other ID.
func (p *pager) around(ctx context.Context, q *Query, m *message.Message) (s span, err error) {
	through := p.from(m.Position, 0, q.Bytes/2)
	through.From.Number++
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
	rest := p.from(m.Position, q.Limit-len(s.messages), q.Bytes)
	for i := range s.messages {
		rest.Bytes -= s.messages[i].Size()
	}
	s.center = len(s.messages)
	if isShown {
		s.center--
	}
	later, more, err := p.newer(ctx, rest)
	s.messages, s.newer = append(s.messages, without(later, m, more)...), more
	return s, err
}

// without removes the row of m from a list. The client has m already, but a copy's row has another
// ID and position. It keeps the row if that is the only one and there are more, because an empty
// page would be taken for the last one.
func without(list []message.Message, m *message.Message, more bool) []message.Message {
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

func (p *pager) from(position message.Position, limit, bytes int) postgres.Query {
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

// After waits until this gateway has everything in a channel after an offset, or until ctx is done.
// It returns these messages, oldest first, and the offset after the last one. If some of them may
// be missing, recovered is false, and there are none.
func (h *History) After(ctx context.Context, q Query) (list []*hub.Event, offset string, recovered bool) {
	h.CatchUp(ctx, q.Channel)
	replay := h.resume(ctx, q.Channel, q.After)
	if replay == nil {
		return nil, "", false
	}
	offset = replay.Offset()
	// A result without messages would be taken for the last one.
	for more := true; more && len(list) == 0; {
		stored, rest, cut := replay.Next(q.Bytes)
		more = rest
		if cut {
			return nil, "", false
		}
		for _, s := range stored {
			if len(list) == q.Limit {
				return list, offset, true
			}
			offset = s.Offset
			m := s.Message()
			if q.Deleted && !m.IsPiece() || !m.IsChange && !m.IsDeleted() {
				list = append(list, h.assembled(&m).Item())
			}
		}
	}
	return list, replay.Offset(), true
}
