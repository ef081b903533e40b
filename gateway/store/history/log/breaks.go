package log

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/starling-realtime/starling/hub"
)

// losses are the points from which earlier offsets cannot be used: see the package's terms.
type losses struct {
	breaks, resets idSet
	// brokenAt is when a log last became broken, in Unix milliseconds.
	brokenAt int64
	// hiddenByBroken has the hidden messages whose shown copy is in a broken log.
	hiddenByBroken map[*entry]bool
	// releasedKeys counts the discarded messages with a key. When it grows, replays get a gap.
	releasedKeys atomic.Int64
}

// An idSet is a sorted set with a checksum.
type idSet struct {
	ids []uint64
	sum uint64
}

// add returns false if the set already has the id. It copies the list, which frames may still use.
func (s *idSet) add(id uint64) bool {
	i, found := slices.BinarySearch(s.ids, id)
	if !found {
		s.ids = slices.Insert(slices.Clip(s.ids), i, id)
		s.sum ^= scramble(id)
	}
	return !found
}

// scramble spreads a number over all bits.
func scramble(x uint64) uint64 {
	x ^= x >> 32
	x *= 0x9E3779B97F4A7C15
	x ^= x >> 29
	x *= 0xBF58476D1CE4E5B9
	return x ^ x>>32
}

// addBreak records that no offset from before this moment can be used. If the id is a gateway's
// boot, its log is broken. The cause is for the operator.
func (l *Log) addBreak(id uint64, cause string) {
	isNew := l.losses.breaks.add(id)
	if isNew {
		l.sendGapSoon(cause)
	}
	// This gateway may have heard of the break first.
	if o := l.cluster.others[hub.Boot(id)]; o != nil && o.state != broken {
		l.setState(o, broken)
		l.losses.brokenAt = max(l.cfg.Now().UnixMilli(), l.clock.newest)
		for _, c := range l.memory.all {
			l.noteHiddenByBroken(c)
		}
	}
}

// sendGapSoon makes the next [Log.Work] send all subscribers a gap. The first cause counts.
func (l *Log) sendGapSoon(cause string) {
	l.gapCause = cmp.Or(l.gapCause, cause)
	l.cfg.Host.Wake()
}

// addReset is like [Log.addBreak] for the channels that the archive does not keep.
func (l *Log) addReset(id uint64) {
	isNew := l.losses.resets.add(id)
	if isNew {
		l.newOffsets = true
		l.cfg.Host.Wake()
	}
}

// Breaks returns the ids of all breaks. The caller must not modify them.
func (l *Log) Breaks() []uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.losses.breaks.ids
}
