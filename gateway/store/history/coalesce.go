package history

import (
	"context"
	"sync"
	"time"
)

// After a read that several callers have shared, the next one waits pausePerCaller for each of
// them, and maxSharePause at most. So the larger a crowd is, the fewer reads it causes.
const pausePerCaller, maxSharePause = 5 * time.Millisecond, 100 * time.Millisecond

// shared lets callers with the same key share one read. They never share a read that has begun
// before their call, so each sees everything that was stored by then. The zero value is ready.
type shared[K comparable, V any] struct {
	mu    sync.Mutex
	lines map[K]*line[V]
}

// A line is the queue of the callers with one key. Those who arrive during a read share the next.
type line[V any] struct {
	// turn holds a value while the next read may begin: none is running, and the pause after the
	// last one is over. The caller that takes the value runs the read.
	turn chan struct{}
	// next is the read that has not begun yet, or nil.
	next *round[V]
}

// A round is one read.
type round[V any] struct {
	callers int
	done    chan struct{}
	value   V
	err     error
	// isAborted is set if the read has failed because the caller that ran it gave up. The others
	// then try again.
	isAborted bool
}

// do returns the result of read, or of the same read by another caller. Callers must not modify it.
func (s *shared[K, V]) do(ctx context.Context, key K, read func(context.Context) (V, error)) (none V, _ error) {
	for {
		l, r := s.enter(key)
		select {
		case <-r.done:
		case <-l.turn:
			s.run(ctx, key, l, r, read)
		case <-ctx.Done():
			s.leave(key, l, r)
			return none, ctx.Err()
		}
		if !r.isAborted || ctx.Err() != nil {
			return r.value, r.err
		}
	}
}

func (s *shared[K, V]) enter(key K) (*line[V], *round[V]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.lines[key]
	if l == nil {
		if s.lines == nil {
			s.lines = make(map[K]*line[V])
		}
		l = &line[V]{turn: make(chan struct{}, 1)}
		l.turn <- struct{}{}
		s.lines[key] = l
	}
	if l.next == nil {
		l.next = &round[V]{done: make(chan struct{})}
	}
	l.next.callers++
	return l, l.next
}

// leave removes a caller that has given up. A round that has not begun is dropped with its last
// caller.
func (s *shared[K, V]) leave(key K, l *line[V], r *round[V]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.callers--
	if r.callers > 0 || l.next != r {
		return
	}
	l.next = nil
	if len(l.turn) > 0 {
		delete(s.lines, key)
	}
}

// run does the read of a round, and then passes the turn on.
func (s *shared[K, V]) run(ctx context.Context, key K, l *line[V], r *round[V], read func(context.Context) (V, error)) {
	s.mu.Lock()
	isDue, callers := l.next == r, r.callers // otherwise, another caller has run it already
	if isDue {
		l.next = nil
	}
	s.mu.Unlock()
	if isDue {
		r.value, r.err = read(ctx)
		r.isAborted = r.err != nil && ctx.Err() != nil
		close(r.done)
	}
	if !isDue || callers == 1 {
		s.passOn(key, l)
		return
	}
	time.AfterFunc(min(time.Duration(callers)*pausePerCaller, maxSharePause), func() { s.passOn(key, l) })
}

func (s *shared[K, V]) passOn(key K, l *line[V]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.next != nil {
		l.turn <- struct{}{}
	} else if s.lines[key] == l {
		delete(s.lines, key)
	}
}
