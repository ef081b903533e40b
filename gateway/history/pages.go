package history

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/history/log"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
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
}

// A pager reads one page. The memory has a channel's latest messages, and the archive the others.
type pager struct {
	*History
	// all selects the channel's messages, from anywhere and without limits.
	all archive.Query
	// current hides what arrives while the page is read.
	current *log.Replay
	// hasWaited is set once the archive was asked. Messages may have been changed in the meantime.
	hasWaited bool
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

// Page returns a page of messages. If the message [Query.Before] is no longer stored, there are
// none; for the other IDs of positions, the error is [ErrNotFound]. Pages continue in the archive
// where the memory ends. It returns an error if the archive cannot be read.
func (h *History) Page(ctx context.Context, q Query) (page Page, err error) {
	h.CatchUp(ctx, q.Channel)
	p := &pager{History: h, all: archive.Query{Channel: q.Channel, Deleted: q.Deleted}}
	p.current = h.log.Latest(q.Channel, 0)
	if page.Offset = p.current.Offset(); q.About != "" || q.Related != nil {
		p.all.About = &q.About
	}
	var s span
	if q.AfterMID != "" || q.Around != "" {
		s, err = p.around(ctx, &q)
	} else {
		s, err = p.before(ctx, &q)
	}
	p.assembleOpen(&s, q.Bytes)
	var related []*archive.Related
	if err == nil && q.Related != nil {
		related, err = p.relate(ctx, &s, *q.Related, q.Bytes)
	}
	if err != nil {
		return Page{}, err
	}
	for i := range s.messages {
		if m := &s.messages[i]; p.refresh(m) || q.Deleted {
			if page.Messages = append(page.Messages, m.Item()); related != nil {
				page.Related = append(page.Related, p.attachment(related[i]))
			}
		}
	}
	if page.More = s.older; q.Selection != (protocol.Selection{}) {
		page.Newer = &s.newer
	}
	return page, nil
}

// refresh applies recent changes to a message, and reports whether it is undeleted.
func (p *pager) refresh(m *message.Message) bool {
	if p.hasWaited {
		p.update(m)
	}
	return !m.IsDeleted()
}

// before returns the latest messages, or those before [Query.Before].
func (p *pager) before(ctx context.Context, q *Query) (s span, err error) {
	rest := p.from(message.Position{}, q.Limit, q.Bytes)
	if q.Before != "" {
		if m, found := p.log.Find(q.Channel, q.Before); found {
			rest.From = m.Position
		} else {
			rest.FromMID = q.Before
		}
	}
	if s.messages, s.older, err = p.older(ctx, rest); err != nil {
		return s, err
	}
	s.center = len(s.messages) - 1
	if q.Before != "" && q.Selection != (protocol.Selection{}) {
		var last message.Position
		if len(s.messages) > 0 {
			last = s.messages[s.center].Position
		}
		_, s.newer, err = p.newer(ctx, p.from(last, 0, 0))
		s.newer = s.newer || err != nil // the client's next request will tell
	}
	return s, nil
}

// around returns the messages after [protocol.Selection.AfterMID], or around the other ID.
func (p *pager) around(ctx context.Context, q *Query) (s span, err error) {
	m, err := p.Find(ctx, q.Channel, q.AfterMID+q.Around)
	if err != nil {
		return s, err
	}
	through := p.from(m.Position, 0, q.Bytes/2)
	through.From.Number++
	isShown := q.Around != "" && p.selects([]byte(m.About), m.IsDeleted())
	if q.Around != "" {
		through.Limit = q.Limit / 2
	}
	if isShown {
		through.Limit = min(through.Limit+1, q.Limit)
	}
	if s.messages, s.older, err = p.older(ctx, through); err != nil && through.Limit > 0 {
		return s, err
	}
	s.older = s.older || err != nil
	// Only a change is left of the message, and the following ones may be gone, too.
	if oldest := p.oldest(); !p.Archives(q.Channel) && (oldest == message.Position{} || m.Compare(oldest) < 0) {
		return s, ErrNotFound
	}
	rest := p.from(m.Position, q.Limit-len(s.messages), q.Bytes)
	for i := range s.messages {
		rest.Bytes -= s.messages[i].Size()
	}
	if s.center = len(s.messages); isShown {
		s.center--
	}
	later, more, err := p.newer(ctx, rest)
	s.messages, s.newer = append(s.messages, later...), more
	return s, err
}

// oldest returns the position of the first message in memory, or zero.
func (p *pager) oldest() (first message.Position) {
	p.current.Backwards(message.Position{}, func(s log.Stored) bool {
		first = s.Position
		return true
	})
	return first
}

func (p *pager) from(position message.Position, limit, bytes int) archive.Query {
	q := p.all
	q.From, q.Limit, q.Bytes = position, limit, bytes
	return q
}

// selects reports whether pages like this one have a message.
func (p *pager) selects(about []byte, isDeleted bool) bool {
	return (p.all.Deleted || !isDeleted) && (p.all.About == nil || *p.all.About == string(about))
}

// older returns the messages before a position, oldest first, and whether there are more. If the
// archive fails, the error is only returned if the memory has none.
func (p *pager) older(ctx context.Context, rest archive.Query) (list []message.Message, more bool, err error) {
	var stored []log.Stored
	if rest.FromMID == "" {
		p.current.Backwards(rest.From, func(s log.Stored) bool {
			if rest.From = s.Position; !p.selects(s.Record.About(), s.IsDeleted) {
				return true
			}
			if more = rest.Limit <= 0 || rest.Bytes <= 0; !more {
				stored, rest.Limit, rest.Bytes = append(stored, s), rest.Limit-1, rest.Bytes-len(s.Record)
			}
			return !more
		})
	}
	if !more && p.Archives(rest.Channel) {
		p.hasWaited = true
		if list, more, err = p.archived(ctx, rest, p.current); err != nil && len(stored) == 0 {
			return nil, false, err
		}
		slices.Reverse(list)
		more = more || err != nil // the client's next request will tell
	}
	list = slices.Grow(list, len(stored))
	for _, s := range slices.Backward(stored) {
		list = append(list, s.Message())
	}
	return list, more, nil
}

// newer returns the messages after a position, oldest first, and whether there are more.
func (p *pager) newer(ctx context.Context, rest archive.Query) (list []message.Message, more bool, err error) {
	// The memory is read first, because messages leave it while the archive is read.
	var (
		stored  []log.Stored
		oldest  message.Position
		reached bool
	)
	p.current.Backwards(message.Position{}, func(s log.Stored) bool {
		oldest, reached = s.Position, s.Position.Compare(rest.From) <= 0
		if !reached && p.selects(s.Record.About(), s.IsDeleted) {
			stored = append(stored, s)
		}
		return !reached
	})
	if !reached && p.Archives(rest.Channel) && (rest.Limit > 0 || len(stored) == 0) {
		p.hasWaited, rest.Forward = true, true
		if list, more, err = p.archived(ctx, rest, p.current); err != nil {
			return nil, false, err
		}
		isInMemory := func(m message.Message) bool { return oldest != message.Position{} && m.Compare(oldest) >= 0 }
		if i := slices.IndexFunc(list, isInMemory); i >= 0 {
			list = list[:i]
		} else if more {
			return list, true, nil
		}
		for i := range list {
			rest.Limit, rest.Bytes = rest.Limit-1, rest.Bytes-len(list[i].Payload)
		}
	}
	for _, s := range slices.Backward(stored) {
		if rest.Limit <= 0 || rest.Bytes <= 0 {
			return list, true, nil
		}
		list, rest.Limit, rest.Bytes = append(list, s.Message()), rest.Limit-1, rest.Bytes-len(s.Record)
	}
	return list, false, nil
}

// archived returns messages of the archive in its order, and whether more follow. Those that have
// arrived in the meantime, after the current ones, are left out.
func (h *History) archived(
	ctx context.Context, q archive.Query, current *log.Replay,
) (list []message.Message, more bool, err error) {
	for {
		page, err := h.cfg.Archive.Page(ctx, q)
		if errors.Is(err, archive.ErrUnknown) {
			return nil, false, nil
		}
		if err != nil {
			return nil, false, fmt.Errorf("reading older messages: %w", err)
		}
		for _, m := range page.Messages {
			if h.update(&m); (q.Deleted || !m.IsDeleted()) && !current.Follows(m.Position) {
				list = append(list, m)
			}
		}
		if len(list) > 0 || len(page.Messages) == 0 || !page.More {
			return list, page.More, nil
		}
		// A page without messages would be taken for the last one.
		q.From, q.FromMID = page.Messages[len(page.Messages)-1].Position, ""
	}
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
		if more = rest; cut {
			return nil, "", false
		}
		for _, s := range stored {
			if len(list) == q.Limit {
				return list, offset, true
			}
			offset = s.Offset
			if m := s.Message(); q.Deleted && !m.IsPiece() || !m.IsChange && !m.IsDeleted() {
				list = append(list, h.assembled(&m).Item())
			}
		}
	}
	return list, replay.Offset(), true
}
