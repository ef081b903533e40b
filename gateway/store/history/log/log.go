package log

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// ErrGivenUp is the error for messages from a gateway that this one treats as stopped.
var ErrGivenUp = errors.New("gateway was silent for too long and must restart")

// A Host connects a log to the other gateways and to this gateway's clients. Only IsRetry, Deliver,
// Gap, GapAll and OffsetAll may call the log: it is locked during the other calls.
type Host interface {
	// Send queues a frame for a gateway: an [Inventory] or [Records]. Frames arrive in order, unless
	// [Log.Dropped] is called. Send returns the number that [Log.Acked] reports, or false if there is
	// no room.
	Send(to hub.Boot, frame any) (seq uint64, ok bool)
	// Forward is like Send for a new entry of a channel.
	Forward(to hub.Boot, channel string, r message.Record, u Urgency) (seq uint64, ok bool)
	// Hurry makes all entries that are queued for a gateway [Awaited].
	Hurry(to hub.Boot)
	// HasRoom reports whether it makes sense to send more missing messages to a gateway.
	HasRoom(to hub.Boot) bool
	// IsRetry reports whether another gateway's message repeats one that is here already, which hides
	// it from clients and the archive. It is called for all messages that this gateway has not
	// accepted itself.
	IsRetry(m *message.Message) bool
	// Deliver calls store while the message's channel is locked. If store returns true, local
	// subscribers get the message with the offset. If an edit has arrived before its message, store
	// puts the new text into m.
	Deliver(m *message.Message, store func() (offset string, ok bool))
	// Gap calls apply while the channel is locked. If it returns true, local subscribers are told that
	// they may have missed messages.
	Gap(channel string, apply func() (missed bool))
	// OffsetAll sends the subscribers of all channels with history their current offset.
	OffsetAll()
	// GapAll tells the subscribers of all channels with history that they may have missed messages.
	GapAll(cause string)
	// Wake makes the owner call [Log.Work] soon.
	Wake()
	// WakeArchiver makes the owner call [Log.Unarchived] and [Log.NeedsPast] soon.
	WakeArchiver()
	// GivenUp is called when the other gateways treat this one as stopped. It must restart.
	GivenUp()
}

// Config configures a [Log]. Self, Host, Now and Compile are required.
type Config struct {
	Self hub.Boot
	Host Host
	// Now returns the current time.
	Now func() time.Time
	// Rules select the channels with history. The first rule that matches applies.
	Rules []Rule
	// Compile returns a function that reports whether any of the patterns matches a channel.
	Compile func(patterns []string) func(channel string) bool
	// Bytes limits the memory for all messages.
	Bytes int
	// CopyWindow is the time within which two gateways' messages with one key are the same message.
	CopyWindow time.Duration
	// OnRemove is called, while the log is locked, with each message or change that a limit removes
	// (except for pieces and hidden retries) or [Log.Restore] leaves out. age is how much older it is
	// than the newest entry. isUnsent is set if this gateway had to send it to another one, which may
	// now never get it. Optional.
	OnRemove func(channel string, s Stored, age time.Duration, isUnsent bool)
	// ReplaceKey is called with the key of a message that the cluster has lost, while the log is
	// locked. retryMID is the ID of its retry, or empty if none is here yet. Optional.
	ReplaceKey func(member, channel, key, lostMID, retryMID string)

	without safeguard // for tests
}

// A Log holds the logs of all gateways and keeps them in step with the others. All methods are safe
// for concurrent use. Lock order: a hub's channel, the archiver, the log, a link.
type Log struct {
	cfg Config

	mu sync.Mutex
	// self is this gateway, and cluster has all of them.
	self    *gateway
	cluster *cluster
	// gapCause and newOffsets make the next [Log.Work] send all subscribers a gap, or a new offset.
	gapCause   string
	newOffsets bool
	// hurried is the number of the last entry that all gateways were asked to acknowledge.
	hurried uint64
	// borrowed is when [Log.Borrow] last asked.
	borrowed time.Time
	// idleTicks counts the calls of [Log.Rest] since something happened.
	idleTicks int

	acks    ackQueue
	rules   rules
	lapses  lapseList
	clock   clock
	memory  memory
	changes changes
	open    openMessages
	losses  losses
	swaps   swaps
	start   start
	stats   Stats
}

// New returns an empty log.
func New(cfg Config) *Log {
	now := cfg.Now().UnixMilli()
	gateways := newCluster(cfg.Self, cfg.Now)
	gateways.without = cfg.without
	return &Log{
		cfg: cfg, self: gateways.self, cluster: gateways, rules: newRules(&cfg),
		clock:   clock{cluster: gateways, started: now, promised: now - 1},
		memory:  memory{channels: make(map[string]*channel)},
		changes: newChanges(gateways, cfg.Bytes/replacedShare),
		open:    openMessages{byMID: make(map[string]*growing), maxSavedBytes: cfg.Bytes / savedShare},
		losses:  losses{hiddenByBroken: make(map[*entry]bool)},
		swaps:   swaps{entries: make(map[*entry]swapped)},
	}
}

// Append stores a message or a change that this gateway has accepted, and sends it to the others.
// The channel must be locked, and m must have the current time. Append gives m its position, and
// returns the record and the channel's new offset, or nil if this gateway is about to stop. copied
// is optional, and is called as in [Log.WhenCopied].
func (l *Log) Append(m *message.Message, copied func(number uint64, partial bool)) (r message.Record, offset string) {
	return l.AppendFor(m, copied, nil)
}

// AppendFor is like Append, but only sends the entry at once to the gateways that need it, to the
// one that writes the archive, and to at least one. The others get it with the next batch. If needs
// is nil, all need it.
func (l *Log) AppendFor(
	m *message.Message, copied func(number uint64, partial bool), needs func(hub.Boot) bool,
) (r message.Record, offset string) {
	r = m.Record()
	l.mu.Lock()
	defer l.unlockAndConfirm()
	if l.cluster.givenUp || l.cluster.closed {
		return nil, ""
	}
	c := l.channelOf(m.Channel)
	n := l.self.has + 1
	at := l.clock.stamp(c, m)
	m.Place(message.Position{At: at, Boot: l.self.boot, Number: n}, r)
	l.add(c, l.self, m, r, false)
	isAwaited := copied != nil || c.rule.Keep > 0
	l.broadcast(c, r, isAwaited, needs)
	if copied != nil {
		l.acks.awaitOne(unconfirmed{number: n, copied: copied}, l.cfg.Now())
	}
	return r, l.offset(m.Channel, l.cfg.Now())
}

// Receive stores a message that arrived directly from the gateway that accepted it, and retains its
// record.
func (l *Log) Receive(m *message.Message, r message.Record) error {
	l.mu.Lock()
	o := l.cluster.gateway(m.Logged().Boot)
	if o.state == unknown || o.state == silent {
		l.up(o)
	}
	n, has, givenUp := m.Logged().Number, o.has, o.state >= incomplete
	if !givenUp && n > has+1 { // entries in between were lost
		o.synced = false
		l.ask(o)
	}
	mustRefuse := l.mustRefuse(o, n)
	o.arriving.Add(1)
	defer o.arriving.Add(-1)
	l.unlockAndConfirm()
	switch {
	case mustRefuse:
		return ErrGivenUp
	case !givenUp && n == has+1:
		l.deliver(o, m, r)
	}
	return nil
}

// mustRefuse reports whether to reject a frame in which o sends its own log up to a number. If o
// was given up, its entry 9 is not stored here, but an acknowledgement would make o answer that
// publish as safe. There is no such risk if 9 is here already, or if this gateway is starting. An
// error would then only block o's last frames.
func (l *Log) mustRefuse(o *gateway, number uint64) bool {
	return o.state >= incomplete && number > o.has && l.cluster.replica
}

// deliver stores a message from another gateway and passes it on to local subscribers.
//
// After a long partition, old frames can arrive before the news that this gateway was given up.
// Their messages may have been erased without it, so subscribers get a gap instead of the text and
// the author. They also get a gap instead of a text that may be outdated: see
// [changes.isOvertaken].
//
// The rest of a broken log can arrive at any time. Subscribers only get its changes. They got a gap
// when it broke, and may have loaded its messages from the archive since. They get another gap if
// one of its messages hides a retry.
func (l *Log) deliver(o *gateway, m *message.Message, r message.Record) {
	releasedKeys := l.losses.releasedKeys.Load()
	hidden := l.cfg.Host.IsRetry(m)
	var needsGap, mustAskAgain bool
	l.cfg.Host.Deliver(m, func() (string, bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		p, now := m.Logged(), l.cfg.Now()
		if p.Number <= o.has || o.state == complete {
			return "", false // another gateway was faster
		}
		mustAskAgain = hidden && releasedKeys != l.losses.releasedKeys.Load()
		if mustAskAgain {
			return "", false // its first attempt may just have been discarded
		}
		isPast := l.observe(o, p.At, now)
		isOvertaken := l.changes.isOvertaken(o, m)
		isNew := l.add(l.channelOf(m.Channel), o, m, r, hidden && !isPast)
		if isOvertaken && m.IsChange && l.cluster.at(p) != nil {
			l.changes.outdated[l.cluster.at(p)] = true
		}
		if o.state == broken && !m.IsChange && !hidden {
			return "", false
		}
		isDue := isNew && !hidden && !isPast
		needsGap = isDue && (isOvertaken || o.isOverdue && o.state < incomplete)
		if hidden {
			needsGap = l.losses.hiddenByBroken[l.cluster.at(p)]
		}
		if needsGap && !m.IsDeleted() {
			return "", false
		}
		if needsGap { // a deletion is still delivered, but its author may have been erased
			m.From = ""
		}
		return l.offset(m.Channel, now), isDue
	})
	if mustAskAgain {
		l.deliver(o, m, r)
	}
	if needsGap {
		l.cfg.Host.Gap(m.Channel, func() (missed bool) { return true })
	}
}

// Work does everything that is due. Call it after [Host.Wake], and every 100 ms unless [Log.Rest]
// allows a longer pause.
func (l *Log) Work() {
	l.mu.Lock()
	now := l.cfg.Now()
	l.raiseWatermark()
	if l.acks.isLate(now) { // a slow gateway must not delay answers
		l.hurry()
	}
	l.completeLogs(now)
	l.askLenders(now)
	for _, p := range l.cluster.list {
		l.sendMissing(p)
		l.tellWatermark(p)
	}
	l.clock.mergeWatermarks()
	needsOffsets := l.lapses.advance(l.clock.watermark, now)
	l.open.ends = forgetWritten(l.open.ends, &l.open.savedBytes)
	l.changes.replaced = forgetWritten(l.changes.replaced, &l.changes.replacedBytes)
	l.sweep(now)
	gapCause, offsets := l.gapCause, l.newOffsets || needsOffsets
	l.gapCause, l.newOffsets = "", false
	l.unlockAndConfirm()
	l.repeatDiscarded()
	if gapCause != "" {
		l.cfg.Host.GapAll(gapCause)
	} else if offsets {
		l.cfg.Host.OffsetAll()
	}
}

// idleAfterTicks is how many calls of [Log.Rest] without any activity still report a busy log. With
// a call every 100 ms, the log is idle after two seconds.
const idleAfterTicks = 20

// Rest reports whether the log is idle, so that [Log.Work] can wait a second or until [Host.Wake].
// Call it once for each pause.
func (l *Log) Rest() (isIdle bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	isBehind := slices.ContainsFunc(l.cluster.list, func(p *gateway) bool { return p.state == live && p.isBehind })
	l.idleTicks++
	if isBehind || !l.cluster.replica || !l.cluster.hasAllLogs() {
		l.idleTicks = 0
	}
	return l.idleTicks > idleAfterTicks
}

// markActive records that the log is not idle.
func (l *Log) markActive() {
	if l.idleTicks > idleAfterTicks {
		l.cfg.Host.Wake()
	}
	l.idleTicks = 0
}

// Stats are totals of a log.
type Stats struct {
	// Bytes, Messages and Channels are what is stored now.
	Bytes, Messages, Channels int
	// Complete reports whether this gateway has everything that any gateway has accepted.
	Complete bool
	// Breaks counts the breaks in the history.
	Breaks int
	// These count the entries that were removed because of [Rule.Messages], [Rule.Age], [Rule.Bytes]
	// and [Config.Bytes].
	EvictedMessages, EvictedAge, EvictedBytes, EvictedTotal uint64
}

// Stats returns the log's totals.
func (l *Log) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	st := l.stats
	st.Bytes, st.Messages, st.Channels = l.memory.bytes, l.memory.messages, len(l.memory.channels)
	st.Complete, st.Breaks = l.cluster.hasAllLogs(), len(l.losses.breaks.ids)
	return st
}
