package log

import (
	"slices"

	"github.com/starling-realtime/starling/hub"
)

// This file sends another gateway the entries that it lacks. records.go receives them.
//
// Normally, each new entry is queued for all gateways as it is accepted: see replicate.go. That
// stops while a gateway is behind, because it is new, its link has dropped frames, or its queue was
// full. If B is behind, A brings it up to date like this:
//
//  1. B asks with an [Inventory]: "I have your log up to 5, and that of C up to 7."
//  2. A lists what B lacks, as a backlog for each log. A sends its own log, and those of stopped
//     gateways. If C still runs, C sends its log itself, unless B cannot hear it: see borrow.go.
//  3. A sends the backlogs as [Records], whenever the link has room. First come the cuts, which say
//     what A has removed, and then the entries. Before the cuts, A's archiver says which entries
//     are written. Otherwise, B would record the removed ones as lost.
//  4. A repeats steps 2 and 3 for the entries that have come meanwhile. Once nothing is left, it
//     ends the answer with its own inventory, and B gets new entries directly again.
//
// If only A's queue was full, or B was silent, B need not ask. A knows where it stopped, and begins
// with step 2, for its own log only.

const (
	// recordsBytes limits the entries in one frame, so that other frames never wait long. A larger
	// entry has its own frame.
	recordsBytes = 64 << 10
	// recordsCuts limits the cuts in one frame.
	recordsCuts = 500
)

// A feed is the state of sending to one other gateway, the receiver. Each [gateway] embeds one.
type feed struct {
	// isBehind is set while the receiver lacks entries that are not queued for it yet.
	isBehind bool
	// queued has the number of the last entry of each log that the receiver has, or is about to get.
	// It is nil until the receiver has asked, and only up to date while the receiver is behind.
	queued map[hub.Boot]uint64
	// unheard lists the gateways that the receiver could not reach when it asked.
	unheard []hub.Boot
	// isAnswerDue is set from the receiver's question until the end of the answer is sent.
	isAnswerDue bool
	// backlogs are what remains to be sent, one for each log.
	backlogs []*backlog
	// needsProgress is set while the backlogs wait for [Log.ToldProgress].
	needsProgress bool
	// toldWatermark and toldEcho are the [Inventory.Watermark] and [Inventory.Echo] last sent.
	toldWatermark, toldEcho int64

	// unacked has the frames with this gateway's own entries that the receiver has yet to acknowledge.
	// acked is the number of the last own entry that the receiver has.
	unacked []sentFrame
	acked   uint64
}

// A sentFrame says that the link's frame seq contains this gateway's log up to a number.
type sentFrame struct {
	seq, number uint64
	// isAwaited is set if a publisher may wait for the acknowledgement.
	isAwaited bool
}

// noteSent records a frame. It replaces the previous one unless somebody waits for that, because an
// acknowledgement covers all earlier frames.
func (f *feed) noteSent(frame sentFrame) {
	if n := len(f.unacked); n > 0 && !f.unacked[n-1].isAwaited {
		f.unacked = f.unacked[:n-1]
	}
	f.unacked = append(f.unacked, frame)
}

// lastSent returns the number of this gateway's last entry that was queued for the receiver.
func (f *feed) lastSent() uint64 {
	if n := len(f.unacked); n > 0 {
		return max(f.acked, f.unacked[n-1].number)
	}
	return f.acked
}

// A backlog is the part of one log that a receiver lacks. If it has 5 of 9 entries, from is 5 and
// last is 9.
type backlog struct {
	origin     *gateway
	from, last uint64
	// cuts stand for the entries that were removed, and entries are the others.
	cuts    []channelCut
	entries []logged
}

type channelCut struct {
	channel *channel
	share
}

// beginAnswer records the receiver's question. [Log.sendMissing] answers it.
func (f *feed) beginAnswer(question *Inventory) {
	f.queued, f.unheard = make(map[hub.Boot]uint64, len(question.Logs)), nil
	for _, x := range question.Logs {
		f.queued[x.Boot] = x.Has
		if question.Replica && (x.State == silent || x.State == incomplete) {
			f.unheard = append(f.unheard, x.Boot)
		}
	}
	f.isBehind, f.isAnswerDue, f.backlogs = true, true, nil
}

// fallBehind records that the entries of a log after a number were not queued.
func (f *feed) fallBehind(origin hub.Boot, number uint64) {
	f.isBehind = true
	f.queued[origin] = number
}

// Dropped records that frames to a gateway may be lost. It gets nothing until it asks.
func (l *Log) Dropped(boot hub.Boot) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	o := l.cluster.gateway(boot)
	o.asking = false
	o.absences++
	o.feed = feed{isBehind: true, acked: o.acked}
}

// Withholds reports whether some of this gateway's entries are not queued for another gateway yet,
// because that one is behind or silent. That gateway may not know that it lacks them.
func (l *Log) Withholds(from hub.Boot) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.cluster.others[from]
	if p == nil || p.state == unknown {
		return false // it keeps no history
	}
	return p.lastSent() < l.self.has
}

// sendMissing sends a gateway what it lacks, as long as its link has room.
func (l *Log) sendMissing(to *gateway) {
	// A gateway that has given this one up would refuse its entries, and drop the frames behind them.
	mayRefuse := to.isOverdue && !to.isAnswerDue
	if mayRefuse || l.cluster.isUndecided(to) {
		return
	}
	for to.isBehind && to.queued != nil && !to.hasExited && !to.needsProgress && l.cfg.Host.HasRoom(to.boot) {
		if len(to.backlogs) == 0 {
			to.backlogs = l.backlogsFor(to)
			to.unheard = nil // their logs may keep growing, so they are only sent once
			mayArchive := l.rules.anyKept && to.state < incomplete
			if mayArchive && slices.ContainsFunc(to.backlogs, (*backlog).hasWrittenCuts) {
				to.needsProgress = true
				to.absences++ // makes the archiver send its progress
				return
			}
		}
		if len(to.backlogs) == 0 {
			l.endAnswer(to)
			return
		}
		isSent := l.sendNextFrame(to, to.backlogs[0])
		if !isSent {
			return
		}
	}
}

// hasWrittenCuts reports whether the archive may have some of the backlog's removed entries.
func (b *backlog) hasWrittenCuts() bool { return len(b.cuts) > 0 && b.origin.archive.has > b.from }

// ToldProgress records that p was sent the archive's progress, for which its backlog may be
// waiting: see step 3 above. Whenever [Log.View] shows a new [Peer.Absences], read the progress,
// send it, and then call ToldProgress.
func (l *Log) ToldProgress(p Peer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := l.cluster.others[p.Boot]
	if o != nil && o.needsProgress && o.absences == p.Absences {
		o.needsProgress = false
		l.cfg.Host.Wake()
	}
}

// endAnswer lets a gateway get new entries directly again. If it has asked, it is first told that
// the answer is complete.
func (l *Log) endAnswer(to *gateway) {
	if to.isAnswerDue {
		end := l.inventory()
		end.Answers = true
		_, isSent := l.cfg.Host.Send(to.boot, &end)
		if !isSent {
			return
		}
		to.toldWatermark, to.toldEcho = end.Watermark, 0
		to.isInformed = true
	}
	to.isBehind, to.isAnswerDue = false, false
}

// backlogsFor returns what a gateway lacks of the logs that this one has to send.
func (l *Log) backlogsFor(to *gateway) (list []*backlog) {
	byOrigin, lacksRemoved := make(map[*gateway]*backlog), false
	for _, o := range l.cluster.logs() {
		from := to.queued[o.boot]
		mustSend := o == l.self || to.isAnswerDue && (o.state >= incomplete || o.isLentTo(to))
		if !mustSend || o.has <= from {
			continue
		}
		b := &backlog{origin: o, from: from, last: o.has, entries: slices.Clone(o.log[o.after(from):])}
		byOrigin[o] = b
		list = append(list, b)
		lacksRemoved = lacksRemoved || o.cut > from
	}
	if lacksRemoved {
		l.memory.collectCuts(byOrigin)
	}
	return list
}

// collectCuts adds to each backlog the channels in which some of its entries were removed.
func (m *memory) collectCuts(byOrigin map[*gateway]*backlog) {
	for _, c := range m.all {
		for _, share := range c.shares {
			if b := byOrigin[share.origin]; b != nil && share.cut > b.from && share.cutAt > 0 { // 0: nothing was removed
				b.cuts = append(b.cuts, channelCut{c, share})
			}
		}
	}
}

// sendNextFrame sends the next cuts of a backlog or, after the last cut, its next entries. It
// returns false if the link has no room.
func (l *Log) sendNextFrame(to *gateway, b *backlog) bool {
	from := to.queued[b.origin.boot]
	r := &Records{
		Origin: b.origin.boot, From: from, To: from, Floor: b.origin.floor,
		Times: Times{Forgotten: l.memory.gone.latest(), Evicted: l.memory.gone.evicted()},
	}
	if len(b.cuts) > 0 || r.Floor > r.From {
		r.Open, r.Missed = l.openBeforeRemoved(), new(b.origin.archive.unrecorded())
	}
	cuts, entries := b.cuts, b.entries
	if len(cuts) > 0 {
		cuts = l.fillWithCuts(r, cuts)
	} else {
		entries = l.fillWithEntries(r, entries)
	}
	isLast := len(cuts) == 0 && len(entries) == 0
	if isLast {
		r.To = max(r.To, b.last) // the last entries may have been removed
	}
	seq, isSent := l.cfg.Host.Send(to.boot, r)
	if !isSent {
		return false
	}
	b.cuts, b.entries = cuts, entries
	to.queued[r.Origin] = r.To
	if b.origin == l.self {
		to.noteSent(sentFrame{seq: seq, number: r.To, isAwaited: true})
	}
	if isLast {
		to.backlogs = to.backlogs[1:]
	}
	return true
}

// fillWithCuts adds as many cuts to a frame as fit, and returns the rest.
func (l *Log) fillWithCuts(r *Records, cuts []channelCut) (rest []channelCut) {
	n := min(len(cuts), recordsCuts)
	for _, x := range cuts[:n] {
		r.Cuts = append(r.Cuts, Cut{Channel: x.channel.name, Last: x.cut, At: x.at})
		r.Times.Cuts = append(r.Times.Cuts, x.cutAt)
		r.Times.Vouched = append(r.Times.Vouched, l.vouchFor(x.channel))
	}
	return cuts[n:]
}

// fillWithEntries adds as many entries to a frame as fit, and returns the rest.
func (l *Log) fillWithEntries(r *Records, entries []logged) (rest []logged) {
	bytes := 0
	for i, x := range entries {
		if x.entry == nil || x.record == nil { // it was removed, or a newer change has replaced it
			continue
		}
		bytes += len(x.record)
		if bytes > recordsBytes && len(r.Messages) > 0 {
			return entries[i:]
		}
		r.Messages = append(r.Messages, x.record)
		r.Times.Vouched = append(r.Times.Vouched, l.vouchFor(x.channel))
		if x.at <= x.channel.retriedUntil {
			r.Retried = append(r.Retried, x.number)
		}
		r.To = x.number
	}
	return nil
}

// vouchFor returns a time after which no forgotten message can have been in a channel, or
// notVouched while this gateway's own copy is incomplete: see [memory.unknownUntil].
func (l *Log) vouchFor(c *channel) int64 {
	if !l.cluster.replica {
		return notVouched
	}
	// This gateway has known the channel since 8:00, but has removed its messages up to 9:00. Another
	// gateway may have forgotten those together with the channel. So it can only vouch from 9:00 on.
	hasAllAfter := max(l.memory.unknownUntil(c), c.cutAt)
	// But if no channel with a message after 8:30 was forgotten at all, 8:30 is safe, too.
	return min(hasAllAfter, l.memory.gone.latest())
}
