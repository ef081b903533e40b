package log

import (
	"cmp"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
)

// openMessages has the messages that still grow. Their pieces are entries, which can arrive before
// the message and in any order. They count for no rule and are not archived. Any change of the
// message removes them, and clients that lack them get the change instead.
type openMessages struct {
	byMID map[string]*growing
	// ends are the ends of open messages that were evicted before they were written. They are saved
	// here, or their rows would stay open.
	ends []*entry
	// savedBytes is the memory for evicted entries that are saved: the ends, and the evicted messages
	// with their pieces.
	savedBytes, maxSavedBytes int
}

const (
	// While saved entries take over an eighth of [Config.Bytes], no more pieces are saved, and no
	// message is opened.
	savedShare = 8
	// An open message lets its channel exceed [Rule.Bytes] by a sixteenth of [Config.Bytes].
	heldShare = 16
	// turnAfter is how much longer a gateway waits for a lease than the one with the next lower boot.
	turnAfter = time.Second
)

// growing is what this gateway has of an open message.
type growing struct {
	position message.Position
	// opening is the message, or nil while it is not here.
	opening *entry
	// pieces are sorted by index. A piece without items only renews the lease, so just the latest
	// such piece is stored, in the field empty.
	pieces  []piece
	empty   *entry
	appends int
	lease   time.Duration
	renewed time.Time
	// syncAt identifies the [Log.Sync] that began when the lease ran out. Until all gateways have
	// answered it, a piece may still be on its way.
	syncAt int64
	// isEvicted is set once the opening has left the log to make room. It stays here until the message
	// has ended, and so do the pieces that follow it. savedBytes is their size, or that of an opening
	// from [Log.Adopt].
	isEvicted  bool
	savedBytes int
}

// A piece adds items to an open message. If it adds 2 items to 5, index is 5 and length is 7.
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
	// Renewed is when the last one arrived, or else the message.
	Renewed time.Time
	// IsEvicted is set if the message must end to make room.
	IsEvicted bool
}

// growingOf returns the open message that an entry is, or is a piece of, or nil.
func (s *openMessages) growingOf(e *entry) *growing {
	if len(s.byMID) == 0 || e.change && !e.piece {
		return nil
	}
	_, mid, _ := e.record.Skim()
	return s.byMID[string(mid)]
}

// grow records a new entry that opens a message, adds to one or ends one. It returns false for a
// piece of a message that has ended.
func (l *Log) grow(e *entry, m *message.Message) bool {
	g := l.open.byMID[m.MID]
	if !m.IsOpen() && !m.IsPiece() {
		if g != nil && g.position == m.Position {
			l.removePieces(m.MID, e.channel.name)
		}
		return true
	}
	if m.IsPiece() && l.hasEnded(m.Position, g) {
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
	e.hidden = m.Growth.Length == m.Growth.Index
	if e.hidden {
		last := g.empty
		g.empty = e
		if last != nil {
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

// Adopt lets an open message from the archive grow here, if its opening will never arrive. The
// opening is in no log, so other gateways only get the pieces, and adopt it when they need it.
// Adopt returns false if it has changed nothing.
func (l *Log) Adopt(m *message.Message) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := cmp.Or(l.open.byMID[m.MID], &growing{position: m.Position})
	isForeign := l.cluster.replica && l.cluster.neverArrives(m.Boot, m.Number)
	if !isForeign || g.opening != nil || l.hasEnded(m.Position, g) || !l.open.hasRoomToSave() {
		return false
	}
	g.opening = &entry{
		channel: l.channelOf(m.Channel), origin: &gateway{boot: m.Boot}, number: m.Number, at: m.At, record: m.Record(),
	}
	g.lease, g.renewed = m.Growth.Lease, l.cfg.Now()
	g.savedBytes += g.opening.size()
	l.open.savedBytes += g.opening.size()
	l.open.byMID[m.MID] = g
	l.cfg.Host.Wake()
	return true
}

// hasEnded reports whether the message at a position has a change, or is here without being open. g
// may be nil.
func (l *Log) hasEnded(p message.Position, g *growing) bool {
	isOpen := g != nil && g.opening != nil
	return l.changes.latest[p] != nil || l.cluster.at(p) != nil && !isOpen
}

// removePieces removes the pieces of a message that has ended.
func (l *Log) removePieces(mid, channel string) {
	g := l.open.byMID[mid]
	if c := l.memory.channels[channel]; c != nil {
		c.moved++
		c.entries = slices.DeleteFunc(c.entries, func(e *entry) bool { return e.piece && l.open.growingOf(e) == g })
	}
	delete(l.open.byMID, mid)
	l.open.savedBytes -= g.savedBytes
	for _, p := range append(g.pieces, piece{entry: g.empty}) {
		if p.entry != nil && l.cluster.at(p.position()) == p.entry {
			l.removeFromLog(p.entry)
			p.record = nil // so that backlogs skip it
		}
	}
}

// forget removes an entry from its open message, if it has one.
func (s *openMessages) forget(e *entry) {
	g := s.growingOf(e)
	switch {
	case g == nil:
		return
	case g.isEvicted && (e == g.opening || e.piece && !e.hidden && s.hasRoomToSave()):
		g.savedBytes += e.size()
		s.savedBytes += e.size()
	case e == g.opening:
		g.opening = nil
	case e == g.empty:
		g.empty = nil
	default:
		g.pieces = slices.DeleteFunc(g.pieces, func(p piece) bool { return p.entry == e })
	}
	if g.opening == nil && g.empty == nil && len(g.pieces) == 0 {
		_, mid, _ := e.record.Skim()
		delete(s.byMID, string(mid))
		s.savedBytes -= g.savedBytes
	}
}

// noteEvicted saves an entry that is about to be removed, if it is still needed: an open message so
// that [Log.Lost] can end it, and an end so that the archive gets it.
func (l *Log) noteEvicted(e *entry) {
	if g := l.open.growingOf(e); g != nil && g.opening == e {
		g.isEvicted = true
		l.cfg.Host.Wake()
	}
	if !e.change || !e.isWaiting() || e.stored().Message().Growth == nil {
		return
	}
	// If the opening is written, its end is always saved: there are only so many open rows. Otherwise,
	// the opening may be in the batch that is being written, so its end is saved while there is room.
	opening := l.changes.targets[e]
	o := l.cluster.known(opening.Boot)
	isWritten := o != nil && opening.Number <= o.archive.has
	if isWritten || l.open.savedBytes+e.size() <= l.open.maxSavedBytes/2 {
		l.open.ends = append(l.open.ends, e)
		l.open.savedBytes += e.size()
	}
}

// savedEnds returns the evicted ends of a log that the archive lacks, up to a number.
func (s *openMessages) savedEnds(o *gateway, last uint64) (list []*entry) {
	for _, e := range s.ends {
		if e.belongsInBatch(o, last) {
			list = append(list, e)
		}
	}
	return list
}

func (s *openMessages) hasRoomToSave() bool { return s.savedBytes <= s.maxSavedBytes }

// HasRoomToOpen reports whether to accept new open messages. It is false while too many were
// evicted and have yet to end.
func (l *Log) HasRoomToOpen() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open.hasRoomToSave()
}

// openBeforeRemoved returns the IDs of the open messages that are older than a removed entry,
// sorted.
func (l *Log) openBeforeRemoved() (mids []string) {
	for mid, g := range l.open.byMID {
		if g.opening == nil {
			continue
		}
		if g.isEvicted || g.position.At < max(g.opening.channel.cutAt, l.memory.gone.evicted()) {
			mids = append(mids, mid)
		}
	}
	slices.Sort(mids)
	return mids
}

// dropOpen forgets the open messages from before a time, except for those that are still open at
// the sender of some records. An empty channel means all.
//
// The sender has removed entries up to that time, which this gateway never got. The ends of these
// messages may be among them. Ending the messages again, as lost, would replace their real ends.
func (l *Log) dropOpen(channel string, at int64, stillOpen []string) {
	for mid, g := range l.open.byMID {
		if g.opening != nil && g.position.At < at && (channel == "" || channel == g.opening.channel.name) &&
			!slices.Contains(stillOpen, mid) {
			l.removePieces(mid, g.opening.channel.name)
		}
	}
}

// opened returns the message with its pieces up to the first missing one. If the pieces 1, 2, 3 and
// 5 are here, those are 1 to 3. With a limit of 1, it only returns the last of them, 3.
func (g *growing) opened(limit int) Opened {
	chain, length := make([]*entry, 0, min(limit, len(g.pieces))), 0
	for _, p := range g.pieces {
		if p.index <= length && p.length > length {
			length = p.length
			if len(chain) == limit {
				chain = slices.Delete(chain, 0, 1)
			}
			chain = append(chain, p.entry)
		}
	}
	o := Opened{
		Stored: g.opening.stored(), Pieces: make([]Stored, len(chain)), Appends: g.appends, Renewed: g.renewed,
		IsEvicted: g.isEvicted,
	}
	for i, e := range chain {
		o.Pieces[i] = e.stored()
	}
	return o
}

// Opened returns an open message from memory. If onlyLast is set, it leaves out all pieces but the
// last of [Opened.Pieces].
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
// they were evicted, and whether it has any that are open. The gateway with the lowest boot gets
// them first. The others follow one by one, because it may have started after an eviction.
func (l *Log) Lost() (lost []Opened, anyOpen bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	anyOpen = len(l.open.byMID) > 0
	if !anyOpen || !l.cluster.replica || l.cluster.givenUp || !l.cluster.hasAllLogs() {
		return nil, anyOpen
	}
	now, wait, syncAt := l.cfg.Now(), l.turn(), int64(0)
	for _, g := range l.open.byMID {
		switch {
		case g.isEvicted && wait == 0:
			lost = append(lost, g.opened(len(g.pieces)))
		case g.opening == nil || now.Sub(g.renewed) <= g.lease+wait: // not due
		case g.syncAt == 0:
			if syncAt == 0 {
				syncAt = l.sync()
			}
			g.syncAt = syncAt
		case l.clock.isSynced(g.syncAt):
			lost = append(lost, g.opened(len(g.pieces)))
		}
	}
	slices.SortFunc(lost, func(a, b Opened) int { return a.Position.Compare(b.Position) })
	return lost, anyOpen
}

// turn returns how long this gateway waits after a lease has run out: a second for each replica
// with a lower boot. So normally, only the first of them ends the message.
func (l *Log) turn() (wait time.Duration) {
	for _, p := range l.cluster.list {
		if p.state == live && p.replica && p.boot < l.self.boot {
			wait += turnAfter
		}
	}
	return wait
}
