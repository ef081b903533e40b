package history

import (
	"context"
	"errors"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// A Page is a part of a channel's messages.
type Page struct {
	protocol.Page
	// Offset is the channel's current offset, after the latest message.
	Offset string

	isFromTable bool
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

	// mustFind makes it an error if [Query.Before] names an unknown message. Otherwise, that
	// message counts as expired.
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

// A PageKey is a [Query] that can be compared. Concurrent queries with the same key share a read.
type PageKey struct {
	channel, before, about, afterMID, around string
	limit, bytes, related                    int
	deleted, mustFind                        bool
}

// Key returns the key of a query for [History.Page].
func (q *Query) Key() PageKey {
	key := PageKey{q.Channel, q.Before, q.About, q.AfterMID, q.Around, q.Limit, q.Bytes, -1, q.Deleted, q.mustFind}
	if q.Related != nil {
		key.related = *q.Related
	}
	return key
}

// Page returns a page of messages, which callers must not modify. If the message [Query.Before] has
// expired, the page is empty. If it may have been lost, or if AfterMID or Around names an unknown
// message, the error is [ErrNotFound]. Other errors mean that this gateway cannot know the page
// now. For an unknown ID from starling.publish, it first waits for the outbox.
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
	return h.pages.Do(ctx, q.Key(), func(ctx context.Context) (Page, error) {
		leave := admit(ctx, q.Admit)
		defer leave()
		page, err := h.readPage(ctx, &q)
		if err == nil && h.Hints(q.Channel).Quotes {
			h.addQuoted(ctx, &q, &page)
		}
		return page, err
	})
}

// readPage reads a page from the memory or, in a kept channel, from the table. If the table fails,
// the memory stands in for it, once it has everything that the other gateways have.
func (h *History) readPage(ctx context.Context, q *Query) (page Page, err error) {
	switch {
	case !h.IsKept(q.Channel) && q.Limit > 0:
		err = h.barrier.gather(ctx)
	case q.Related != nil && *q.Related == 0: // counts don't show whether they are ahead of the offset
		_ = h.barrier.gather(ctx)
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
		isExpired := q.Before != "" && errors.Is(err, ErrNotFound) && (!h.IsKept(q.Channel) || !h.log.HasLost())
		if err != nil && (!isExpired || q.mustFind) {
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
		err = h.rows.tryRead(ctx, func(ctx context.Context) (err error) {
			page, err = p.read(ctx, q, anchor)
			return err
		})
		return page, err
	}
	first := h.newPager(q, true)
	page, err = readTable(first)
	// If the table had rows that have not reached this gateway, the page is ahead of its offset. So
	// wait for the other gateways, and read again. Any row that is still ahead is newer than the
	// request, and can be left out.
	canBeExact := false
	if err == nil && first.isAhead {
		syncErr := h.barrier.sync(ctx)
		canBeExact = syncErr == nil
	}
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
	if err := h.barrier.sync(ctx); err != nil {
		return Page{}, failure
	}
	page, err := h.newPager(q, false).read(ctx, q, anchor)
	if err != nil {
		return Page{}, failure
	}
	return page, nil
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
			isPlain := !m.IsChange && !m.IsDeleted()
			if isPlain || q.Deleted && !m.IsPiece() {
				list = append(list, h.assembled(&m).Item())
			}
		}
	}
	return list, replay.Offset(), true
}
