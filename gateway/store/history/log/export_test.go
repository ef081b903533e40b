package log

import (
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/hub"
)

type Safeguard = safeguard

const (
	GuardAck        = guardAck
	GuardEverybody  = guardEverybody
	GuardTwo        = guardTwo
	GuardBreaks     = guardBreaks
	GuardMajority   = guardMajority
	GuardReplica    = guardReplica
	GuardUnreached  = guardUnreached
	GuardReported   = guardReported
	GuardWait       = guardWait
	GuardSplitBrain = guardSplitBrain
)

// NewWithout returns a log that leaves out a part of the protocol.
func NewWithout(cfg Config, without Safeguard) *Log {
	cfg.without = without
	return New(cfg)
}

// WatermarkOf returns the watermark of a valid offset.
func WatermarkOf(offset string) int64 {
	p, _ := parseOffset(offset)
	return p.watermark
}

// WholeLogs returns the last number of each log that is neither incomplete nor broken.
func (l *Log) WholeLogs() map[hub.Boot]uint64 {
	last := make(map[hub.Boot]uint64)
	for _, o := range l.cluster.logs() {
		if (o == l.self || o.state == live || o.state == complete) && !slices.Contains(l.Breaks(), uint64(o.boot)) {
			last[o.boot] = o.has
		}
	}
	return last
}

// CheckTotals returns what is wrong with the totals of a log, or an empty text.
func (l *Log) CheckTotals() string {
	type totals struct{ bytes, messages, changes int }
	var all totals
	idle := make(map[*channel]int)
	for _, c := range l.memory.empty {
		idle[c]++
	}
	for name, c := range l.memory.channels {
		if idle[c] > 1 || c.isListed != (idle[c] == 1) {
			return fmt.Sprintf("%q is listed as idle %d times", name, idle[c])
		}
		var here totals
		retries := 0
		for _, e := range c.entries {
			here.bytes += e.size()
			if e.change {
				here.changes++
			}
			if e.hidden && !e.change {
				retries++
			}
			if l.cluster.at(e.position()) != e {
				return fmt.Sprintf("message %d of %s in %q is not in its log", e.number, e.origin.boot, name)
			}
		}
		if retries != c.retries {
			return fmt.Sprintf("%q has %d retries, counted as %d", name, retries, c.retries)
		}
		if here.bytes != c.bytes || here.changes != c.changes {
			return fmt.Sprintf("%q has %+v, counted as %d bytes and %d changes", name, here, c.bytes, c.changes)
		}
		all.bytes += here.bytes + channelBytes + len(name)
		all.messages += len(c.entries)
		all.changes += here.changes
	}
	logged := 0
	for _, o := range l.cluster.logs() {
		holes := 0
		for _, x := range o.log {
			if x.entry == nil {
				holes++
			}
		}
		if holes != o.holes || holes > len(o.log)/2 {
			return fmt.Sprintf("the log of %s has %d holes in %d, counted as %d", o.boot, holes, len(o.log), o.holes)
		}
		logged += len(o.log) - holes
	}
	want := []int{all.bytes, all.messages, all.messages, all.changes, all.changes, len(l.memory.channels)}
	counted := []int{
		l.memory.bytes, l.memory.messages, logged, len(l.changes.latest), len(l.changes.targets), len(l.memory.all),
	}
	if !slices.Equal(want, counted) {
		return fmt.Sprintf("counted %v instead of %v", counted, want)
	}
	return ""
}
