package log

import (
	"slices"
	"time"
)

// A Lapse is a time in which a gateway with other rules was connected. If it only had history in
// "chat:*", nobody has stored what it published in "news". So offsets of "news" from before the end
// of the lapse get a gap.
type Lapse struct {
	Patterns []string
	// Until is in Unix milliseconds.
	Until int64
}

// isOver reports whether all offsets from before the lapse have expired.
func (x Lapse) isOver(now time.Time) bool {
	return now.Sub(time.UnixMilli(x.Until)) > OffsetAge+futureOffset
}

type lapse struct {
	Lapse
	covers func(channel string) bool
}

// A lapseList has the latest lapse for each list of patterns.
type lapseList struct {
	list []lapse
	// offsetsAt is the end of the latest lapse, or 0. Once the watermark is there, offsets work again,
	// and subscribers get new ones.
	offsetsAt int64
}

// add returns false if a lapse is known already, or too far in the past or the future. compile is
// [Config.Compile].
func (s *lapseList) add(x Lapse, now time.Time, compile func([]string) func(string) bool) bool {
	i := slices.IndexFunc(s.list, func(y lapse) bool { return slices.Equal(x.Patterns, y.Patterns) })
	switch {
	case x.isOver(now) || x.Until > now.Add(maxSkew).UnixMilli() || i >= 0 && s.list[i].Until >= x.Until:
		return false
	case i >= 0:
		s.list[i].Until = x.Until
	case len(x.Patterns) == 0:
		s.list = append(s.list, lapse{x, func(string) bool { return false }})
	default:
		s.list = append(s.list, lapse{x, compile(x.Patterns)})
	}
	s.offsetsAt = max(s.offsetsAt, x.Until)
	return true
}

func (s *lapseList) all() (list []Lapse) {
	for _, x := range s.list {
		list = append(list, x.Lapse)
	}
	return list
}

// advance forgets old lapses. It returns true once, when the watermark has passed the latest one.
func (s *lapseList) advance(watermark int64, now time.Time) (needsOffsets bool) {
	s.list = slices.DeleteFunc(s.list, func(x lapse) bool { return x.isOver(now) })
	needsOffsets = s.offsetsAt > 0 && watermark >= s.offsetsAt
	if needsOffsets {
		s.offsetsAt = 0
	}
	return needsOffsets
}

// affects reports whether a channel may have had messages after an offset that nobody stored.
func (s *lapseList) affects(channel string, p *offset) bool {
	at := p.watermark
	if p.version == 1 {
		at = p.time().UnixMilli()
	}
	return slices.ContainsFunc(s.list, func(x lapse) bool { return at < x.Until && !x.covers(channel) })
}

func (l *Log) addLapse(x Lapse) {
	isNew := l.lapses.add(x, l.cfg.Now(), l.cfg.Compile)
	if isNew {
		l.clock.promised = max(l.clock.promised, x.Until)
		l.cfg.Host.Wake()
	}
}

// endLapse records that a gateway with other patterns is no longer connected.
func (l *Log) endLapse(patterns []string) {
	until := l.sync()
	l.addLapse(Lapse{Patterns: patterns, Until: until})
	l.tellAll() // others may never have met it
}

// Lapses returns the lapses of the last day.
func (l *Log) Lapses() []Lapse {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lapses.all()
}
