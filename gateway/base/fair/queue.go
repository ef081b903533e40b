package fair

import "container/list"

// A Queue has a line of items for each owner. However long one line is, the first item of another
// waits for only one of its items. The zero value is empty. It is not safe for concurrent use.
type Queue[T any] struct {
	lines map[string]*line[T]
	turns list.List // of lines
}

type line[T any] struct {
	owner string
	items []T
}

// A Verdict says what [Queue.Offer] does with an item.
type Verdict int

const (
	// Take removes the item. Its owner's next one is offered after those of the others.
	Take Verdict = iota
	// Skip passes the owner over. It keeps its place.
	Skip
	// Stop keeps the item, and ends the offers.
	Stop
)

// Push adds an item to the end of its owner's line.
func (q *Queue[T]) Push(owner string, item T) {
	l := q.lines[owner]
	if l == nil {
		if q.lines == nil {
			q.lines = make(map[string]*line[T])
		}
		l = &line[T]{owner: owner}
		q.lines[owner] = l
		q.turns.PushBack(l)
	}
	l.items = append(l.items, item)
}

func (q *Queue[T]) isEmpty() bool { return len(q.lines) == 0 }

// Offer passes the first item of each owner in turn to decide, round after round, until all are
// taken or skipped. decide must not use the queue.
func (q *Queue[T]) Offer(decide func(item T) Verdict) {
	for turn := q.turns.Front(); turn != nil; {
		switch decide(turn.Value.(*line[T]).items[0]) {
		case Take:
			turn = q.pop(turn)
		case Skip:
			turn = turn.Next()
		case Stop:
			return
		}
	}
}

// pop removes the first item of a line, and returns the next turn.
func (q *Queue[T]) pop(turn *list.Element) *list.Element {
	l, next := turn.Value.(*line[T]), turn.Next()
	clear(l.items[:1])
	l.items = l.items[1:]
	switch {
	case len(l.items) == 0:
		delete(q.lines, l.owner)
		q.turns.Remove(turn)
	case next == nil:
		return turn
	default:
		q.turns.MoveToBack(turn)
	}
	return next
}
