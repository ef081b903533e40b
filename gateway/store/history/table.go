package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// The table decides what a kept channel has. Readers add its tail: the messages in memory that are
// not written yet. They read the tail first, so a message that is written meanwhile is among the
// rows.

// fromTable returns messages of a kept channel in the order of a query, and whether more follow.
func (h *History) fromTable(ctx context.Context, q postgres.Query) (list []message.Message, more bool, err error) {
	for {
		part, end, err := h.readPart(ctx, q)
		if err != nil {
			return nil, false, fmt.Errorf("reading messages: %w", err)
		}
		if list == nil { // filter in place, because there is rarely another part
			list = part[:0]
		}
		for i := range part {
			m := &part[i]
			h.update(m)
			if m.IsDeleted() && !q.Deleted {
				continue
			}
			if q.Limit <= 0 || q.Bytes <= 0 {
				return list, true, nil
			}
			list = append(list, *m)
			q.Limit, q.Bytes = q.Limit-1, q.Bytes-len(m.Payload)-len(m.Info)
		}
		if end == nil || q.Limit <= 0 || q.Bytes <= 0 {
			return list, end != nil, nil
		}
		q.From = *end // the page is not full, because some rows were deleted a moment ago
	}
}

// readPart returns the next rows together with the next messages of the tail. If either has more,
// the result stops at the position end, where the next part begins. Otherwise, end is nil.
func (h *History) readPart(
	ctx context.Context, q postgres.Query,
) (list []message.Message, end *message.Position, err error) {
	order := func(p, x message.Position) int { return x.Compare(p) }
	var entries []log.Stored
	entries, q.Tail.After, err = h.unwritten(ctx, q.Channel)
	if err != nil {
		return nil, nil, err
	}
	if q.Forward {
		order = message.Position.Compare
		slices.Reverse(entries)
	}
	var tail []message.Message
	for _, s := range entries {
		isBeyond := q.From == message.Position{} || order(s.Position, q.From) > 0
		if s.IsChange || !isBeyond || !selects(&q, string(s.Record.About()), s.IsDeleted) {
			continue
		}
		if len(tail) > max(q.Limit, 0) {
			end = &tail[len(tail)-1].Position
			break
		}
		tail = append(tail, s.Message())
	}
	q.Tail.Messages = tail
	page, err := h.cfg.DB.Page(ctx, q)
	if err != nil {
		return nil, nil, err
	}
	h.rows.notePage()
	h.keys.learnKeysOf(page.Messages)
	if page.More && len(page.Messages) == 0 { // the query only asks whether there are any
		return nil, &q.From, nil
	}
	if page.More {
		last := page.Messages[len(page.Messages)-1].Position
		if end == nil || order(last, *end) < 0 {
			end = &last
		}
	}
	list = withTail(page.Messages, tail, page.Written)
	slices.SortFunc(list, func(m, x message.Message) int { return order(m.Position, x.Position) })
	isPastEnd := func(m message.Message) bool { return end != nil && order(m.Position, *end) > 0 }
	return slices.DeleteFunc(list, isPastEnd), end, nil
}

// withTail appends to rows the messages of a tail that are neither written nor among them.
func withTail(rows, tail []message.Message, written []string) []message.Message {
	if len(tail) == 0 {
		return rows
	}
	index := indexOf(rows)
	for i := range tail {
		if _, isRow := index.find(&tail[i]); !isRow && !slices.Contains(written, tail[i].MID) {
			rows = append(rows, tail[i])
		}
	}
	return rows
}

// A rowIndex finds the row of a message in memory. If two gateways have accepted one publish, the
// row can have another ID, but it has the same key.
type rowIndex struct {
	rows         []message.Message
	byMID, byKey map[string]int
}

func indexOf(rows []message.Message) rowIndex {
	index := rowIndex{rows, make(map[string]int, len(rows)), make(map[string]int)}
	for i := range rows {
		index.byMID[rows[i].MID] = i
		if rows[i].Key != "" {
			index.byKey[rows[i].From+" "+rows[i].Key] = i
		}
	}
	return index
}

func (x rowIndex) find(m *message.Message) (i int, found bool) {
	i, found = x.byMID[m.MID]
	if found || m.Key == "" {
		return i, found
	}
	i, found = x.byKey[m.From+" "+m.Key]
	return i, found && isCopy(m, &x.rows[i])
}

// selects reports whether a message passes a query's filters. It ignores the query's position and
// limits.
func selects(q *postgres.Query, about string, isDeleted bool) bool {
	return (q.Deleted || !isDeleted) && (q.About == nil || *q.About == about)
}
