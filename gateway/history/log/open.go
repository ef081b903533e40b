package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
)

// openMessages has the messages that still grow. Their pieces are entries, which can arrive before
// the message and in any order. They count for no rule and are not archived. Any change of the
// message removes them, and clients that lack them get the change instead.
type openMessages struct {
	byMID map[string]*growing
	// evicted were removed because the memory was full. They keep their items until they have ended.
	evicted      map[string]evicted
	evictedBytes int
}

type evicted struct {
	Opened
	channel string
	bytes   int
}

// evictedShare is the part of [Config.Bytes] that evicted messages may take in addition.
const evictedShare = 8

func (o *openMessages) forgetEvicted(mid string) {
	o.evictedBytes -= o.evicted[mid].bytes
	delete(o.evicted, mid)
}

// growing is what this gateway has of an open message.
type growing struct {
	position message.Position
	// opening is the message, or nil while it is not here.
	opening *entry
	// pieces are sorted by index. Of those without items, only the latest is kept, in empty.
	pieces  []piece
	empty   *entry
	appends int
	lease   time.Duration
	renewed time.Time
	// syncAt is set once the lease has run out. Until the watermark is there, a piece may be on its
	// way.
	syncAt int64
}

type piece struct {
	*entry
	index, length int
}

// Opened is an open message as it was when it was read.
type Opened struct {
	Stored
	// Pieces have its items up to the first hole, in order. They may overlap.
	Pieces []Stored
	// Appends counts the pieces that have arrived, including those without items.
	Appends int
}

// growingOf returns the open message that an entry is, or is a piece of, or nil.
func (l *Log) growingOf(e *entry) *growing {
	if len(l.open.byMID) == 0 || e.change && !e.piece {
		return nil
	}
	_, mid, _ := e.record.Skim()
	return l.open.byMID[string(mid)]
}

// grow records a new entry that opens a message, adds to one or ends one. It returns false for a
// piece of a message that has ended.
func (l *Log) grow(e *entry, m *message.Message) bool {
	g := l.open.byMID[m.MID]
	if !m.IsOpen() && !m.IsPiece() {
		if g != nil && g.position == m.Position {
			l.removePieces(m.MID, e.channel)
		}
		if m.Change.Kind != message.Original {
			l.open.forgetEvicted(m.MID)
		}
		return true
	}
	if m.IsPiece() && (l.changes.latest[m.Position] != nil || l.at(m.Position) != nil && (g == nil || g.opening == nil)) {
		return false
	}
	if g == nil {
		g = &growing{position: m.Position}
		l.open.byMID[m.MID] = g
	}
	g.renewed, g.syncAt = l.cfg.Now(), 0
	if m.IsOpen() {
		g.opening, g.lease = e, m.Growth.Lease
		l.cfg.Host.Wake()
		return true
	}
	if e.hidden = m.Growth.Length == m.Growth.Index; e.hidden {
		last := g.empty
		if g.empty = e; last != nil {
			l.supersede(last)
		}
	} else {
		i, _ := slices.BinarySearchFunc(g.pieces, m.Growth.Index+1, func(p piece, i int) int { return p.index - i })
		g.pieces = slices.Insert(g.pieces, i, piece{e, m.Growth.Index, m.Growth.Length})
	}
	g.appends++
	e.channel.pieces++
	return true
}

// removePieces removes the pieces of a message that has ended.
func (l *Log) removePieces(mid string, c *channel) {
	g := l.open.byMID[mid]
	c.moved++
	c.entries = slices.DeleteFunc(c.entries, func(e *entry) bool { return e.piece && l.growingOf(e) == g })
	delete(l.open.byMID, mid)
	for _, p := range append(g.pieces, piece{entry: g.empty}) {
		if p.entry != nil {
			l.forget(p.entry)
			p.record = nil // other gateways may still wait for the entry
		}
	}
}

// forgetOpen removes an entry from its open message, if it has one.
func (l *Log) forgetOpen(e *entry) {
	g := l.growingOf(e)
	switch {
	case g == nil:
		return
	case e == g.opening:
		g.opening = nil
	case e == g.empty:
		g.empty = nil
	default:
		g.pieces = slices.DeleteFunc(g.pieces, func(p piece) bool { return p.entry == e })
	}
	if g.opening == nil && g.empty == nil && len(g.pieces) == 0 {
		_, mid, _ := e.record.Skim()
		delete(l.open.byMID, string(mid))
	}
}

// isHeld reports whether rules must not remove an entry: one that the archive lacks, an open
// message, or a piece of one that is still on its way.
func (l *Log) isHeld(e *entry) bool {
	g := l.growingOf(e)
	if g == nil || g.opening != nil {
		return e.isWaiting() || g != nil
	}
	o := l.known(g.position.Boot)
	return o == nil && !l.whole() || o != nil && o.state < complete && o.has < g.position.Number
}

// noteEvicted saves an entry that is about to be removed for [Log.Lost], if it is an open message.
func (l *Log) noteEvicted(e *entry) {
	g := l.growingOf(e)
	if g == nil || g.opening != e || l.open.evictedBytes > l.cfg.Bytes/evictedShare {
		return
	}
	x := evicted{g.opened(len(g.pieces)), e.channel.name, e.size()}
	for _, p := range x.Pieces {
		x.bytes += entryBytes + len(p.Record)
	}
	_, mid, _ := e.record.Skim()
	l.open.evicted[string(mid)] = x
	l.open.evictedBytes += x.bytes
	l.cfg.Host.Wake()
}

// dropOpen forgets the open messages up to a time, in a channel or, if that is nil, in all, because
// another gateway has removed later entries. So they have ended, and the end may be among those
// entries. Ending them again as lost would replace it.
func (l *Log) dropOpen(c *channel, at int64) {
	for mid, g := range l.open.byMID {
		if g.opening != nil && g.position.At < at && (c == nil || c == g.opening.channel) {
			l.removePieces(mid, g.opening.channel)
		}
	}
	for mid, x := range l.open.evicted {
		if x.Position.At < at && (c == nil || c.name == x.channel) {
			l.open.forgetEvicted(mid)
		}
	}
}

// opened returns the message with its last pieces before the first hole, at most limit.
func (g *growing) opened(limit int) Opened {
	chain, length := make([]*entry, 0, min(limit, len(g.pieces))), 0
	for _, p := range g.pieces {
		if p.index <= length && p.length > length {
			if length = p.length; len(chain) == limit {
				chain = slices.Delete(chain, 0, 1)
			}
			chain = append(chain, p.entry)
		}
	}
	o := Opened{Stored: g.opening.stored(), Pieces: make([]Stored, len(chain)), Appends: g.appends}
	for i, e := range chain {
		o.Pieces[i] = e.stored()
	}
	return o
}

// Opened returns a message that is open and in memory. With onlyLast, it has at most one piece.
func (l *Log) Opened(channel, mid string, onlyLast bool) (_ Opened, found bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.open.byMID[mid]
	switch {
	case g == nil || g.opening == nil || g.opening.channel.name != channel:
		return Opened{}, false
	case onlyLast:
		return g.opened(1), true
	default:
		return g.opened(len(g.pieces)), true
	}
}

// Lost returns the open messages that this gateway must end now, because their lease has run out or
// they were evicted, and whether it has any that are open. Only one gateway gets them.
func (l *Log) Lost() (lost []Opened, anyOpen bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if anyOpen = len(l.open.byMID)+len(l.open.evicted) > 0; !anyOpen || !l.endsLeases() {
		return nil, anyOpen
	}
	for _, x := range l.open.evicted {
		lost = append(lost, x.Opened)
	}
	now, syncAt := l.cfg.Now(), int64(0)
	for _, g := range l.open.byMID {
		switch {
		case g.opening == nil || now.Sub(g.renewed) <= g.lease:
		case g.syncAt == 0:
			if syncAt == 0 {
				syncAt = l.sync()
			}
			g.syncAt = syncAt
		case l.isSynced(g.syncAt):
			lost = append(lost, g.opened(len(g.pieces)))
		}
	}
	slices.SortFunc(lost, func(a, b Opened) int { return a.Position.Compare(b.Position) })
	return lost, anyOpen
}

// endsLeases reports whether this gateway has the whole history, and the lowest boot of those that
// know pieces.
func (l *Log) endsLeases() bool {
	return l.replica && !l.givenUp && l.whole() && !slices.ContainsFunc(l.list, func(p *gateway) bool {
		return p.state == live && p.replica && p.lacks&Pieces == 0 && p.boot < l.self.boot
	})
}
