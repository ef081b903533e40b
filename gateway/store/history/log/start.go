package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A gateway starts with an empty memory and a new boot, even if it has run before. It first has to
// become a replica: a gateway that has the whole history, so that others can rely on it.
//
//  1. Discovery names the other gateways ([Log.Meet]), and says when it is done ([Log.Begin]).
//  2. As each one connects ([Log.Up]), this gateway asks it for its log, and for the logs of
//     stopped gateways: see feed.go. If a replica says that B has stopped, the new gateway believes
//     it, and tells B to restart if B is still connected.
//  3. It waits until every gateway has answered or stopped. A silent one counts as stopped after
//     10 seconds, if this gateway reaches a majority: see recovery.go.
//  4. If one of them is a replica, the copy is the history, and this gateway is a replica, too. If
//     a stopped gateway's log is still incomplete, it first waits until a replica has marked that
//     log as complete or broken.
//  5. If none is a replica, the whole cluster is starting. The gateway with the lowest boot begins
//     the history, and the others then get it from that one, as in step 4. A gateway that is alone
//     has the lowest boot.
//
// While it waits, it repeats its questions, so it soon learns of a closed log or a new replica.
//
// To begin the history, a gateway with kept channels first waits for the archiver to load their
// latest messages ([Log.NeedsPast], [Log.Restore]). What happens to the offsets that clients have
// saved depends on how the previous cluster has ended:
//
//   - Its last gateway has written everything and marked the archive as clean, and the same
//     channels are kept now. Offsets of kept channels still work, as far back as messages were
//     loaded. Those of other channels get a gap. This is a reset.
//   - In all other cases, all offsets get a gap. This is a break. For example, all gateways have
//     crashed, no channel is kept, or the database does not answer within 4 seconds. Earlier
//     messages then stay in the table, and clients can page through them once it answers.
//
// Even after a clean shutdown, there can be a break if another gateway stops before the history has
// begun: no replica knows which messages that gateway had.
//
// Before it accepts clients, the gateway copies the others' presence, and then waits to become a
// replica. Once it is ready, a deployment stops an old gateway, which could cut off the copy. So it
// waits while the copy keeps arriving. Two timeouts keep a broken peer from blocking the start:
//
//   - It stops waiting for the history if none arrives for 5 seconds: see History.AwaitReady.
//   - After 30 seconds in all, it accepts clients even without the others' presence. If the copy is
//     still arriving then, or the others reject its handshake (as for a wrong mesh key), it waits
//     until 30 seconds after that has ended: see readyFallback in gateway/readiness.go.
//
// So a gateway can be ready before it is a replica. Clients that return then get a gap. A publish
// waits up to a second, and is answered as partial if the gateway is still starting.
//
// limits.go has another wait of 30 seconds, which is unrelated. It only delays the removal of old
// messages during the copy, and never keeps clients out: see [Log.isCopying].

// start is the state of copying the history, or of loading it from the archive.
type start struct {
	// copiedAt is when the latest part of the copy arrived.
	copiedAt time.Time
	// isLoading is set while the gateway waits for [Log.Restore], and isRestored afterwards.
	isLoading, isRestored bool
	// isClean is set if the archive has everything of the previous cluster: see [Past.Clean].
	isClean bool
}

// IsReplica reports whether this gateway has finished its start. That never changes back.
func (l *Log) IsReplica() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cluster.replica
}

// IsCopyArriving reports whether this gateway is still starting, and has received part of the
// history within the given time.
func (l *Log) IsCopyArriving(within time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.cluster.replica && l.cfg.Now().Sub(l.start.copiedAt) < within
}

// noteCopied records that a part of origin's log has arrived. If origin still runs, only its first
// answer counts. Later ones bring new messages: if they counted, a busy peer could block the start.
func (l *Log) noteCopied(origin *gateway) {
	if origin.answers == 0 || origin.state == incomplete {
		l.start.copiedAt = l.cfg.Now()
	}
}

// finishStart takes step 4 or 5, after all gateways have answered. If it has to wait, it does
// nothing, and the next [Log.Work] calls it again.
func (l *Log) finishStart() {
	connected, stopped := l.cluster.inState(live), l.cluster.inState(incomplete)
	isReplica := func(p *gateway) bool { return p.replica }
	hasLowerBoot := func(p *gateway) bool { return p.boot < l.self.boot }
	switch {
	case slices.ContainsFunc(connected, isReplica):
		if len(stopped) == 0 {
			l.becomeReplica()
		}
	case slices.ContainsFunc(connected, hasLowerBoot):
		// That gateway begins the history.
	case l.rules.anyKept && !l.start.isRestored:
		l.requestPast()
	default:
		l.breakLogs(stopped) // no replica is left that could know what they had
		l.beginHistory()
		l.becomeReplica()
	}
}

func (l *Log) requestPast() {
	if !l.start.isLoading {
		l.start.isLoading = true
		l.cfg.Host.WakeArchiver()
	}
}

// beginHistory invalidates the offsets of the previous cluster that can no longer be served.
func (l *Log) beginHistory() {
	// Any unique ID will do, except for a boot: that would mark the gateway's log as broken.
	id := ^uint64(l.self.boot)
	if l.start.isClean {
		l.addReset(id)
	} else {
		l.addBreak(id, "the cluster began a new history")
	}
}

func (l *Log) becomeReplica() {
	for _, c := range l.memory.all {
		c.hideOldRetries(l.cfg.CopyWindow)
		l.noteHiddenByBroken(c)
	}
	l.cluster.replica = true
	l.newOffsets = true       // offsets issued during the start have no watermark
	l.start.isLoading = false // a replica may have connected while the archive was being read
	l.tellAll()
}

// A Past is what the archive has of the cluster's history, from before all gateways had stopped.
type Past struct {
	// Logs says how much the archive has of each earlier gateway's log.
	Logs []Progress
	// Clean reports whether the archive has everything, so that saved offsets can be used.
	Clean bool
	// Breaks and Lapses are those that the previous cluster knew.
	Breaks []uint64
	Lapses []Lapse
	// Messages are the newest messages and changes, in any order.
	Messages []message.Message
	// If the archive has messages from 8:00 to 10:00, and only those from 9:00 on were loaded, Since
	// is 9:00 and Newest is 10:00. Both are in Unix milliseconds.
	Since, Newest int64
}

// NeedsPast reports whether this gateway begins a history, and waits for [Log.Restore].
func (l *Log) NeedsPast() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.start.isLoading
}

// NoteLoaded records that some of the archive's messages have arrived, like a part of a copy.
func (l *Log) NoteLoaded() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.start.copiedAt = l.cfg.Now()
}

// Restore puts the archive's messages into memory, as complete logs of stopped gateways. Pass an
// empty past if the archive cannot be read.
//
// Unless [Log.NeedsPast] is true, it is too late for that, and the messages stay in the archive.
// Restore then only makes sure that new messages are sorted after them.
func (l *Log) Restore(p *Past) {
	slices.SortFunc(p.Messages, func(m, x message.Message) int { return m.Logged().Compare(x.Logged()) })
	isRetry := make([]bool, len(p.Messages))
	for i := range p.Messages {
		isRetry[i] = l.cfg.Host.IsRetry(&p.Messages[i])
	}
	l.mu.Lock()
	defer l.unlockAndConfirm()
	now := l.cfg.Now()
	l.cfg.Host.Wake()
	l.clock.follow(p.Newest+1, now)
	if !l.start.isLoading {
		return
	}
	l.start = start{isRestored: true, isClean: p.Clean, copiedAt: l.start.copiedAt}
	if p.Since > now.Add(-OffsetAge).UnixMilli() { // valid offsets could need messages that were not loaded
		l.memory.gone.evictedElsewhere = p.Since - 1
	}
	restored := l.openPastLogs(p.Logs)
	for i := range p.Messages {
		m := &p.Messages[i]
		origin := l.cluster.known(m.Logged().Boot)
		if restored[origin] != nil && m.Logged().Number > origin.has {
			l.add(l.channelOf(m.Channel), origin, m, m.Record(), isRetry[i])
			continue
		}
		// A gateway that the previous cluster did not know has no log here. It ran outside the mesh, or
		// was forgotten when a cluster started without the database.
		if origin == nil {
			l.memory.gone.evictedElsewhere = max(l.memory.gone.evictedElsewhere, m.Logged().At)
		}
		l.reportRemoved(m.Channel, Stored{m.Logged(), m.Record(), m.IsDeleted(), m.IsChange}, true)
	}
	l.closePastLogs(restored)
	for _, b := range p.Breaks {
		if p.Clean || l.cluster.others[hub.Boot(b)] != nil { // otherwise, the new break covers it
			l.addBreak(b, "reported by the previous cluster")
		}
	}
	for _, x := range p.Lapses {
		l.addLapse(x)
	}
}

// openPastLogs returns the earlier gateways whose logs can be taken from the archive. It leaves out
// those that may still run, or have had more entries than the archive has.
func (l *Log) openPastLogs(logs []Progress) map[*gateway]*Progress {
	restored := make(map[*gateway]*Progress)
	for i, x := range logs {
		l.clock.follow(x.Seen, l.cfg.Now())
		o := l.cluster.gateway(x.Boot)
		isOnlyHeardOf := o.state == incomplete && !o.met && o.reported <= x.Number
		if o.state == unknown || isOnlyHeardOf {
			restored[o] = &logs[i]
			o.archive.has = x.Number
		}
	}
	// New messages must be later than any saved offset, or their clients would seem to have them.
	l.clock.promised = max(l.clock.promised, l.clock.newest)
	return restored
}

// closePastLogs marks the logs from the archive as complete.
func (l *Log) closePastLogs(restored map[*gateway]*Progress) {
	for _, o := range l.cluster.list {
		if x := restored[o]; x != nil {
			o.has, o.reported = max(o.has, x.Number), max(o.reported, x.Number)
			l.setState(o, complete)
			o.stateSince = time.UnixMilli(x.Seen)
		}
	}
}
