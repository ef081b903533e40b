// Package queue has tests with known gaps.
package queue

type Queue struct {
	length, dropped int
	closed          bool
}

func (q *Queue) Push(n int) {
	if q.closed || q.length+n > 10 {
		q.dropped++
		return
	}
	q.length += n
}

func (q *Queue) Clear() {
	for q.length != 0 {
		q.length--
	}
}
