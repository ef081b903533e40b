package archiver

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// readsEvery is the time between two commits of a busy gateway's read positions.
const readsEvery = 250 * time.Millisecond

// A Save is a commit that read positions share.
type Save struct {
	// reads has the furthest position of each member and channel.
	reads map[marks.Key]postgres.Read
	// further has the table's position for those who had read more already, as on another device.
	further map[marks.Key]postgres.Read
	// done is closed after the commit, or when it has failed.
	done chan struct{}
	err  error
}

func keyOf(r postgres.Read) marks.Key { return marks.Key{Name: r.Member, Channel: r.Channel} }

// Wait waits for the commit of a position. It returns that one, or the table's if it is further.
func (s *Save) Wait(ctx context.Context, r postgres.Read) (postgres.Read, error) {
	select {
	case <-s.done:
	case <-ctx.Done():
	}
	select {
	case <-s.done: // counts even if ctx is done, too
	default:
		return r, ctx.Err()
	}
	if stored, ok := s.further[keyOf(r)]; ok {
		r = stored
	}
	return r, s.err
}

// saves has the next [Save], once it has a position.
type saves struct {
	wake chan struct{}

	mu   sync.Mutex
	next *Save
}

// SaveSoon adds a read position to the next commit, and returns that.
func (a *Archiver) SaveSoon(r postgres.Read) *Save {
	q := &a.saves
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next == nil {
		q.next = &Save{reads: make(map[marks.Key]postgres.Read), done: make(chan struct{})}
		sleep.Wake(q.wake)
	}
	if r.Compare(q.next.reads[keyOf(r)].Position) > 0 {
		q.next.reads[keyOf(r)] = r
	}
	return q.next
}

// forget removes a member's positions from the next commit.
func (q *saves) forget(member string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next != nil {
		maps.DeleteFunc(q.next.reads, func(k marks.Key, _ postgres.Read) bool { return k.Name == member })
	}
}

func (q *saves) take() *Save {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := q.next
	q.next = nil
	return s
}

// runSaves makes the commits of [Archiver.SaveSoon] until ctx is done.
func (a *Archiver) runSaves(ctx context.Context) {
	pace := sleep.Pace{Every: readsEvery}
	for pace.Wait(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-a.saves.wake:
		}
		_ = a.inTurn(ctx, func() error { // or the commit could bring back an erased position
			s := a.saves.take()
			pace.Begin(len(s.reads))
			a.commit(ctx, s)
			return nil
		})
	}
}

func (a *Archiver) commit(ctx context.Context, s *Save) {
	defer close(s.done)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	further, err := a.saveReads(ctx, slices.Collect(maps.Values(s.reads)))
	a.Count(err)
	s.further, s.err = make(map[marks.Key]postgres.Read, len(further)), err
	for _, r := range further {
		s.further[keyOf(r)] = r
	}
}
