package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
)

// A clock gives messages their times, and knows up to which time all of them are here. All times
// are in Unix milliseconds.
//
// A watermark of 10:00 is a gateway's promise that all its future entries will be later than 10:00.
// It travels on each link behind that gateway's earlier entries, and a gateway that hears it makes
// the same promise. Once all gateways have promised 10:00, everything up to then is here, however
// wrong the clocks or slow the links are. Watermarks only move while there are messages.
type clock struct {
	cluster *cluster
	// started is when this gateway started.
	started int64
	// newest is the time of the latest entry of any gateway. newestSeen is when this gateway got it,
	// by its own clock.
	newest, newestSeen int64
	// promised is this gateway's own watermark. The next [Log.Work] sends it.
	promised int64
	// watermark is the lowest of all gateways' watermarks: everything up to then is here.
	watermark int64
	// sync is the watermark of the last [Log.Sync]. The others send it back as an echo. Their own
	// watermark would prove nothing: a gateway whose clock is ahead may have sent it before the call.
	sync int64
}

const (
	// maxLead is how many milliseconds a message's time may be ahead of the clock to keep a channel in
	// order.
	maxLead = 100
	// maxSkew is how far ahead a time may be for this gateway to follow it. Otherwise, one broken
	// clock would set the time of all messages for years.
	maxSkew = 24 * time.Hour
	// watermarkPause is the most milliseconds between two watermarks while there are messages.
	watermarkPause = 60_000
)

// stamp returns the time of a new entry, which is after everything that this gateway has seen.
func (k *clock) stamp(c *channel, m *message.Message) int64 {
	now := m.Logged().At
	at := max(now, k.newest, k.promised+1)
	if m.IsChange { // it comes after its message, so that it is never removed before it
		at = max(at, m.At+1)
	}
	// Entries with the same time are sorted by boot, which could put a reply before its question. One
	// more millisecond prevents that.
	var last *entry
	if len(c.entries) > 0 {
		last = c.entries[len(c.entries)-1]
	}
	breaksTie := last != nil && last.at == at && last.origin.boot > k.cluster.self.boot && at < now+maxLead
	// If another gateway's clock is ahead, so are all times. They then advance by 1 ms every 2 ms, so
	// that this gateway's clock reaches them.
	isSetBack := now < k.newestSeen-maxLead // a smaller step back can be a request that waited for the lock
	isStepDue := at == k.newest && at > now && (now-k.newestSeen >= 2 || isSetBack)
	if breaksTie || isStepDue {
		at++
	}
	if at > k.newest || isSetBack {
		k.newest, k.newestSeen = at, now
	}
	return at
}

// follow records the time of another gateway's message, so that this one's come after it.
func (k *clock) follow(at int64, now time.Time) {
	if at > k.newest && at < now.Add(maxSkew).UnixMilli() {
		k.newest, k.newestSeen = at, now.UnixMilli()
	}
}

// observe records the time of an entry that another gateway has sent. It is normally later than the
// watermark. isPast is set if it is earlier because it is from before this gateway's start.
// Subscribers don't get such an entry.
func (l *Log) observe(o *gateway, at int64, now time.Time) (isPast bool) {
	l.clock.follow(at, now)
	switch {
	case at > l.clock.watermark || o.state == broken:
	case l.clock.isPast(at):
		return true
	default:
		// Its gateway accepted it before it knew this one, and so had promised nothing. Offsets that
		// were issued here wrongly include it, so they must become invalid.
		l.clock.watermark = at - 1
		l.addBreak(scramble(uint64(o.boot)), "a gateway accepted messages before it knew this one")
		l.tellAll()
	}
	return false
}

func (k *clock) isPast(at int64) bool { return at <= k.watermark && at < k.started }

// hearWatermark makes the same promise as the sender of an inventory. It only relies on the
// sender's promise if the entries before it have arrived.
func (l *Log) hearWatermark(p *gateway, h *Inventory) {
	if h.Watermark > l.clock.promised && h.Watermark < l.cfg.Now().Add(maxSkew).UnixMilli() {
		l.clock.promised = h.Watermark
		l.cfg.Host.Wake()
	}
	if h.Sync > p.sync {
		p.sync = h.Sync
		l.cfg.Host.Wake()
	}
	p.isHeard = true
	if h.Watermark == 0 || p.has < h.Logs[0].Has {
		return
	}
	p.echo = max(p.echo, h.Echo)
	if h.Watermark > p.watermark {
		p.watermark = h.Watermark
		l.clock.mergeWatermarks()
	}
}

// raiseWatermark moves this gateway's promise up to the newest entry, in two cases.
func (l *Log) raiseWatermark() {
	k := &l.clock
	// Offsets must stay well ahead of the forgotten channels. If those are only 80 seconds behind the
	// newest entry, the watermark moves every 10 seconds instead of every minute.
	remembered := max(0, k.newest-l.soonForgotten())
	isOld := k.newest-k.promised > min(watermarkPause, remembered/8)
	// After a quiet minute, offsets need not name the gateways of the last entries any more.
	isQuiet := k.newest > k.promised && l.cfg.Now().UnixMilli()-k.newestSeen > watermarkPause
	if isOld || isQuiet {
		k.promised = k.newest
	}
	l.self.watermark = k.promised
}

// tellWatermark sends this gateway's watermark to another one that has all its messages.
func (l *Log) tellWatermark(p *gateway) {
	isUpToDate := p.toldWatermark >= l.self.watermark && p.toldEcho >= p.sync
	if p.state != live || p.isBehind || p.hasExited || isUpToDate {
		return
	}
	h := l.ownInventory()
	h.Echo = p.sync
	_, isSent := l.cfg.Host.Send(p.boot, &h)
	if isSent {
		p.toldWatermark, p.toldEcho = h.Watermark, h.Echo
	}
}

// mergeWatermarks finds the time up to which all logs are here.
func (k *clock) mergeWatermarks() {
	lowest := k.cluster.self.watermark
	for _, o := range k.cluster.list {
		if o.state > unknown && o.state < complete {
			lowest = min(lowest, o.watermark)
		}
	}
	if k.cluster.replica {
		k.watermark = max(k.watermark, lowest)
	}
}

// answeredUntil returns the time up to which all answered publishes are here. Unlike the watermark,
// it does not wait for gateways that are starting.
func (k *clock) answeredUntil() int64 {
	if !k.cluster.replica {
		return k.watermark
	}
	lowest := k.cluster.self.watermark
	for _, o := range k.cluster.list {
		if o.state > unknown && o.state < complete && !k.cluster.isStarting(o) {
			lowest = min(lowest, o.watermark)
		}
	}
	return max(k.watermark, lowest)
}

// Watermark returns the time up to which this gateway has all messages, and the time of the latest
// message in a channel that it has forgotten, or soon may. A subscriber whose offset has the
// watermark 10:00 needs a new offset before the second time passes 10:00.
func (l *Log) Watermark() (watermark, forgotten int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clock.watermark, l.soonForgotten()
}

// Sync asks all gateways for a new watermark. The result reports whether everything that they have
// accepted until now is here. It does not wait for gateways that are starting.
func (l *Log) Sync() (isSynced func() bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at := l.sync()
	return func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.clock.isSynced(at)
	}
}

// Settle is like Sync, but first waits until all gateways have what this one has accepted so far.
// If this gateway has just ended an open message, and B has also ended it without knowing that, B's
// end is here once the result returns true.
func (l *Log) Settle() (isSettled func() bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	number, at := l.self.has, int64(0)
	l.hurry()
	return func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		if !slices.ContainsFunc(l.cluster.list, func(p *gateway) bool { return p.state > unknown && p.state < complete }) {
			return true
		}
		if at == 0 && l.cluster.isEverywhere(number) {
			at = l.sync()
		}
		return at > 0 && l.clock.isSynced(at)
	}
}

// sync begins a [Log.Sync], and returns the watermark that all gateways must answer.
func (l *Log) sync() (at int64) {
	l.clock.promised = max(l.clock.promised+1, l.clock.newest, l.cfg.Now().UnixMilli())
	l.clock.sync = l.clock.promised
	l.cfg.Host.Wake()
	return l.clock.sync
}

// isSynced reports whether all gateways have answered a call of sync.
func (k *clock) isSynced(at int64) bool {
	return k.answeredUntil() >= at && !slices.ContainsFunc(k.cluster.list, func(o *gateway) bool {
		return o.isHeard && o.echo < at && o.state < complete && !k.cluster.isStarting(o)
	})
}
