// Package coalesce lets concurrent callers share one read of the database.
package coalesce

import (
	"context"
	"sync"
	"time"
)

const (
	// After a read that several callers have shared, the next one waits pausePerCaller for each of
	// them. So the larger a crowd is, the fewer reads it causes.
	pausePerCaller = 5 * time.Millisecond
	// MaxPause limits that wait.
	MaxPause = 100 * time.Millisecond
)

// A Group lets callers with the same key share one read. They never share a read that has begun
// before their call, so each sees everything that was stored by then. The zero value is ready.
type Group[K comparable, V any] struct {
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

// Do returns the result of read, or of the same read by another caller. Callers must not modify it.
func (g *Group[K, V]) Do(ctx context.Context, key K, read func(context.Context) (V, error)) (none V, _ error) {
	for {
		l, r := g.enter(key)
		select {
		case <-r.done:
		case <-l.turn:
			g.run(ctx, key, l, r, read)
		case <-ctx.Done():
			g.leave(key, l, r)
			return none, ctx.Err()
		}
		if !r.isAborted || ctx.Err() != nil {
			return r.value, r.err
		}
	}
}

func (g *Group[K, V]) enter(key K) (*line[V], *round[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.lines[key]
	if l == nil {
		if g.lines == nil {
			g.lines = make(map[K]*line[V])
		}
		l = &line[V]{turn: make(chan struct{}, 1)}
		l.turn <- struct{}{}
		g.lines[key] = l
	}
	if l.next == nil {
		l.next = &round[V]{done: make(chan struct{})}
	}
	l.next.callers++
	return l, l.next
}

// leave removes a caller that has given up. A round that has not begun is dropped with its last
// caller.
func (g *Group[K, V]) leave(key K, l *line[V], r *round[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	r.callers--
	if r.callers > 0 || l.next != r {
		return
	}
	l.next = nil
	if len(l.turn) > 0 {
		delete(g.lines, key)
	}
}

// run does the read of a round, and then passes the turn on.
func (g *Group[K, V]) run(ctx context.Context, key K, l *line[V], r *round[V], read func(context.Context) (V, error)) {
	g.mu.Lock()
	isDue, callers := l.next == r, r.callers // otherwise, another caller has run it already
	if isDue {
		l.next = nil
	}
	g.mu.Unlock()
	if isDue {
		r.value, r.err = read(ctx)
		r.isAborted = r.err != nil && ctx.Err() != nil
		close(r.done)
	}
	if !isDue || callers == 1 {
		g.passOn(key, l)
		return
	}
	time.AfterFunc(min(time.Duration(callers)*pausePerCaller, MaxPause), func() { g.passOn(key, l) })
}

func (g *Group[K, V]) passOn(key K, l *line[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if l.next != nil {
		l.turn <- struct{}{}
	} else if g.lines[key] == l {
		delete(g.lines, key)
	}
}
