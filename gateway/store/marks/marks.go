// Package marks replicates values that only move forward, such as how far a member has read a
// channel. Gateways can merge them in any order.
//
// A move is a change of a mark, as when Ann reads on in "room". Each gateway numbers the moves in
// the order in which it learns of them, so "all after move 70" is what has changed since then.
//
// A gateway sends all of its marks to a gateway that connects, then an empty frame, and then the
// moves that it makes itself.
package marks

import (
	"cmp"
	"slices"
	"sync"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/hub"
)

// A Key identifies a mark.
type Key struct {
	// Name is a member's id, unless the value says otherwise.
	Name, Channel string
}

// A Mark is a value with its key.
type Mark[V any] struct {
	Key
	Value V
}

// A Table has the marks of one kind. All methods are safe for concurrent use.
type Table[V Value[V]] struct {
	limit  int
	onMove func(Mark[V])
	wake   chan struct{}

	mu     sync.Mutex
	others replica.Peers // nil for a standalone gateway
	marks  map[Key]*entry[V]
	// log has the marks in the order of their last move, and stale entries for earlier moves.
	log   []logged[V]
	last  uint64 // the number of the last move
	bytes int
	peers map[hub.Boot]*peer
	// hasSentAll is false for a gateway that is still sending all of its marks to this one, and true
	// once its empty frame has arrived.
	hasSentAll map[hub.Boot]bool
}

type entry[V Value[V]] struct {
	Mark[V]
	// first and move are the numbers of its first and last move, or 0 if the mark was removed.
	first, move uint64
	// own is set if this gateway has made the last move.
	own bool
}

type logged[V Value[V]] struct {
	move uint64
	*entry[V]
}

func (l logged[V]) isStale() bool { return l.entry.move != l.move }

// entryBytes is the approximate memory for a mark besides its text.
const entryBytes = 200

func (e *entry[V]) size() int { return entryBytes + len(e.Name) + len(e.Channel) + e.Value.size() }

// New returns an empty table. When its size exceeds bytes, it forgets the marks that were moved
// longest ago. onMove is optional. It is called whenever any gateway moves a mark, but not for
// [Table.Learn]. It must not block or call the table.
func New[V Value[V]](bytes int, onMove func(Mark[V])) *Table[V] {
	return &Table[V]{
		limit: bytes, onMove: onMove, wake: make(chan struct{}, 1), marks: make(map[Key]*entry[V]),
		peers: make(map[hub.Boot]*peer), hasSentAll: make(map[hub.Boot]bool),
	}
}

// Get returns the value of a mark.
func (t *Table[V]) Get(name, channel string) (v V, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.marks[Key{name, channel}]; e != nil {
		return e.Value, true
	}
	return v, false
}

// HasSince reports whether the table has had a mark ever since a move. For a mark that move 60 has
// created, that is true of move 70, and false of move 50.
func (t *Table[V]) HasSince(name, channel string, move uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.marks[Key{name, channel}]
	return e != nil && e.first <= move
}

// Move moves a mark forward and tells the other gateways. It returns the mark's value, which stays
// as it is if it is already further.
func (t *Table[V]) Move(name, channel string, v V) V {
	t.mu.Lock()
	defer t.mu.Unlock()
	e, moved := t.merge(Mark[V]{Key{name, channel}, v}, true)
	if moved {
		t.notify(e.Mark)
	}
	if moved && len(t.peers) > 0 {
		sleep.Wake(t.wake)
	}
	return e.Value
}

// Adopt is like Move, but always counts as a new move of this gateway. If Ann is at message 9 and
// marks 7 as read, 9 is sent and saved again: another gateway or the database may have lost it.
func (t *Table[V]) Adopt(name, channel string, v V) V {
	v = t.Move(name, channel, v)
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.marks[Key{name, channel}]; e != nil {
		t.last++
		e.move, e.own = t.last, true
		t.log = append(t.log, logged[V]{t.last, e})
		t.trim()
		sleep.Wake(t.wake)
	}
	return v
}

// Learn is like Move, but does not tell the connected gateways or call onMove. Use it for what each
// gateway finds out itself, such as a deletion that all of them get with the history.
func (t *Table[V]) Learn(name, channel string, v V) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.merge(Mark[V]{Key{name, channel}, v}, false)
}

// Named returns the values of all marks with a name, by channel.
func (t *Table[V]) Named(name string) map[string]V {
	t.mu.Lock()
	defer t.mu.Unlock()
	values := make(map[string]V)
	for k, e := range t.marks {
		if k.Name == name {
			values[k.Channel] = e.Value
		}
	}
	return values
}

// Forget removes all marks with a name from this gateway.
func (t *Table[V]) Forget(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for k, e := range t.marks {
		if k.Name == name {
			t.remove(e)
		}
	}
}

func (t *Table[V]) notify(m Mark[V]) {
	if t.onMove != nil {
		t.onMove(m)
	}
}

// merge stores a mark, unless the table has one that is as far or further. own says that this
// gateway has made the move.
func (t *Table[V]) merge(m Mark[V], own bool) (e *entry[V], moved bool) {
	e = t.marks[m.Key]
	if e != nil && e.Value.compare(m.Value) >= 0 {
		return e, false
	}
	if e == nil {
		e = &entry[V]{}
		t.marks[m.Key] = e
	} else {
		t.bytes -= e.size()
	}
	t.last++
	*e = entry[V]{Mark: m, first: cmp.Or(e.first, t.last), move: t.last, own: own}
	t.log = append(t.log, logged[V]{t.last, e})
	t.bytes += e.size()
	t.trim()
	return e, true
}

func (t *Table[V]) remove(e *entry[V]) {
	t.bytes -= e.size()
	delete(t.marks, e.Key)
	*e = entry[V]{}
}

// trim forgets the oldest marks while there are too many, but not the newest one.
func (t *Table[V]) trim() {
	for t.isOverfull() && len(t.marks) > 1 {
		if oldest := t.log[0]; !oldest.isStale() {
			t.remove(oldest.entry)
		}
		t.log[0] = logged[V]{}
		t.log = t.log[1:]
	}
	if len(t.log) > 2*len(t.marks)+64 {
		t.log = slices.DeleteFunc(t.log, logged[V].isStale)
	}
}

// isOverfull reports whether the table must forget a mark. It allows twice the limit while another
// gateway sends all of its marks, as after its start or a split. If this table has already
// forgotten the first of them, that one would push out the second just before it arrives, and so
// on, until the newest marks were gone.
func (t *Table[V]) isOverfull() bool {
	if t.bytes <= t.limit {
		return false
	}
	for _, isDone := range t.hasSentAll {
		if !isDone {
			return t.bytes > 2*t.limit
		}
	}
	return true
}

// Last returns the number of the last move. Moves are numbered from 1.
func (t *Table[V]) Last() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

// After returns the marks that have changed since a move, oldest first, until their size reaches
// bytes. If own is set, it only returns those that this gateway has moved last. If it returns the
// moves 71 to 80, next is 80: pass that to get the following ones.
func (t *Table[V]) After(move uint64, bytes int, own bool) (list []Mark[V], next uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if own {
		return t.after(move, bytes, 0)
	}
	return t.after(move, bytes, t.last)
}

// after is [Table.After]. Other gateways' moves are only included up to the number othersUpTo.
func (t *Table[V]) after(move uint64, bytes int, othersUpTo uint64) (list []Mark[V], next uint64) {
	for _, l := range t.log[t.index(move):] {
		if l.isStale() || l.move > othersUpTo && !l.own {
			continue
		}
		if bytes <= 0 {
			return list, move
		}
		list = append(list, l.Mark)
		move = l.move
		bytes -= l.size()
	}
	return list, t.last
}

// index returns the index in the log of the first move with a higher number.
func (t *Table[V]) index(move uint64) int {
	i, _ := slices.BinarySearchFunc(t.log, move+1, func(l logged[V], n uint64) int { return cmp.Compare(l.move, n) })
	return i
}

// IsFullSince reports whether the table is about to forget marks that have changed since a move,
// such as the last one that was saved. That is so if the table is over three quarters full, and the
// later moves reach into the oldest eighth of its log.
func (t *Table[V]) IsFullSince(move uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.bytes > t.limit/4*3 && t.index(move) <= len(t.log)/8
}
