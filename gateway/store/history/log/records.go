package log

import (
	"cmp"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// Records are a frame with a part of a log, for a gateway that lacks it: see feed.go. Each entry
// that the receiver lacks reaches it in one of three ways: in Messages if the sender still has it,
// as a cut if it was removed, or as the floor if even its channel was forgotten.
type Records struct {
	// Origin is the gateway whose log this is. With the entries 6 to 9, From is 5 and To is 9.
	Origin   hub.Boot
	From, To uint64
	// Floor is the number of the log's last entry in any channel that the sender has forgotten.
	Floor    uint64
	Cuts     []Cut
	Messages []message.Record
	Times    Times
	// Open has the IDs of messages that are still open, although later entries were removed.
	Open []string
	// Retried has the numbers of the messages that a second gateway may have accepted, too: see
	// retries.go.
	Retried []uint64
	// Missed is set if the frame has cuts or a floor.
	Missed *Missed
}

// Missed describes the entries of a log that were removed before the archive got them. It is zero
// if there are none, or if the archive has recorded their gap.
type Missed struct {
	// Last is the number of the last one.
	Last uint64
	Gap
}

// A Cut says that a log's entries in a channel were removed, up to a number.
type Cut struct {
	Channel string
	// Last is the number of the last removed entry.
	Last uint64
	// At is the time of the log's last entry in the channel, whether that was removed or not.
	At int64
}

// Times are the times that belong to [Records], in Unix milliseconds. They are apart from the cuts
// and messages, because they come last in the frame.
type Times struct {
	// Forgotten is the time up to which the sender may lack messages of channels that it does not
	// know.
	Forgotten int64
	// Evicted is the time of the newest entry that the sender lacks because a memory was full.
	Evicted int64
	// Cuts has the time of each cut's last removed entry.
	Cuts []int64
	// Vouched has the result of [Log.vouchFor] for the channel of each cut, and then of each message.
	Vouched []int64
}

// notVouched is the time in [Times.Vouched] if the sender cannot vouch for the channel.
const notVouched = -1

// ReceiveRecords stores a part of a log that another gateway has sent. It keeps using the memory of
// the messages.
func (l *Log) ReceiveRecords(from hub.Boot, r *Records) error {
	messages := make([]message.Message, len(r.Messages))
	for i, record := range r.Messages {
		var err error
		if messages[i], err = record.Decode(r.Origin); err != nil {
			return err
		}
	}
	origin, err := l.beginRecords(from, r)
	if origin == nil {
		return err
	}
	defer origin.arriving.Add(-1)
	// The log is not locked here, because each step must lock its channel first.
	var channels []string
	for i, cut := range r.Cuts {
		l.cfg.Host.Gap(cut.Channel, func() bool { return l.applyCut(origin, r, i, from != r.Origin) })
		channels = append(channels, cut.Channel)
	}
	for i := range messages {
		l.deliver(origin, &messages[i], r.Messages[i])
		channels = append(channels, messages[i].Channel)
	}
	l.noteRetried(messages, r.Retried)
	l.endRecords(origin, r, channels)
	return nil
}

// beginRecords applies what records say about all channels. It returns the gateway whose log they
// continue, or nil if they are ignored. It increments [gateway.arriving], and the caller must
// decrement that once the records are stored.
func (l *Log) beginRecords(from hub.Boot, r *Records) (origin *gateway, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sender := l.cluster.gateway(from)
	origin = l.cluster.known(r.Origin)
	if origin == nil { // it is too old to matter, or so new that no inventory has listed it
		sender.ignore(r.Origin)
		return nil, nil
	}
	if sender == origin && l.mustRefuse(origin, r.To) {
		return nil, ErrGivenUp
	}
	if !l.wants(r, origin, sender) {
		if sender != origin {
			sender.ignore(r.Origin)
		}
		return nil, nil
	}
	if !l.cluster.replica {
		l.memory.gone.evictedElsewhere = max(l.memory.gone.evictedElsewhere, r.Times.Evicted)
		l.noteCopied(origin)
	}
	if r.Missed != nil && r.Missed.Last > origin.has && l.rules.anyKept {
		origin.archive.miss(r.Missed.Last, r.Missed.Gap, true)
	}
	if r.Floor > max(origin.has, origin.floor) {
		l.applyFloor(origin, r)
	}
	origin.arriving.Add(1)
	return origin, nil
}

// wants reports whether to store records. A gateway's log comes from that gateway while it can be
// heard, and from the others after that.
func (l *Log) wants(r *Records, origin, sender *gateway) bool {
	switch {
	case origin == l.self || origin.has < r.From: // in the second case, earlier entries are missing
		return false
	case sender == origin:
		return origin.state < incomplete
	}
	isHeard := origin.state == live && !origin.isSuspected(l.cfg.Now())
	return !isHeard && origin.state != complete && !sender.ignored[r.Origin]
}

// ignore skips a log for the rest of the answer that o is sending. The frame that was just skipped
// may have had the cuts, and without them, messages would be missing without notice.
func (o *gateway) ignore(origin hub.Boot) {
	if o.ignored == nil {
		o.ignored = make(map[hub.Boot]bool)
	}
	o.ignored[origin] = true
}

// applyFloor records that entries will never arrive, and that nobody knows their channels. All
// subscribers get a gap.
func (l *Log) applyFloor(origin *gateway, r *Records) {
	origin.floor = r.Floor
	l.memory.gone.forgottenElsewhere = max(l.memory.gone.forgottenElsewhere, r.Times.Forgotten)
	l.clock.follow(r.Times.Forgotten, l.cfg.Now())
	l.sendGapSoon("this gateway fell behind")
	if !l.cluster.replica {
		return
	}
	// This gateway was running, and has fallen behind. The lost entries may have deleted or ended its
	// older messages, in any channel. So those must go, too: see [channel.beginsBeforeAHole].
	l.dropOpen("", r.Times.Evicted, r.Open)
	for _, c := range l.memory.all {
		c.isVouchedFor = false
		c.cutAt = max(c.cutAt, r.Times.Evicted)
	}
}

// applyCut records that the entries of a frame's cut will never arrive. It reports whether the
// channel's subscribers need a gap. isBorrowed says that the frame is not from the log's gateway.
func (l *Log) applyCut(origin *gateway, r *Records, i int, isBorrowed bool) (needsGap bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	cut, cutAt := r.Cuts[i], r.Times.Cuts[i]
	c := l.channelOf(cut.Channel)
	share := c.share(origin)
	if share.at > 0 && cut.Last <= share.last { // they had arrived here before the sender removed them
		return false
	}
	// A gateway that has fallen behind may know of a failover that the sender had not noticed yet.
	if c.rule.Keep > 0 && l.cluster.replica {
		isLost := isBorrowed && cut.At >= l.clock.started // the sender may not keep the channel
		origin.archive.miss(cut.Last, Gap{Since: min(cmp.Or(share.at, cut.At), cut.At), Until: cut.At}, isLost)
	}
	isPast := l.observe(origin, cutAt, l.cfg.Now())
	share.last, share.at = max(share.last, cut.Last), max(share.at, cut.At)
	share.cut, share.cutAt = max(share.cut, cut.Last), cutAt
	origin.cut = max(origin.cut, share.cut)
	c.cutAt = max(c.cutAt, cutAt)
	l.dropOpen(c.name, cutAt, r.Open)
	l.trim(c)
	return !isPast && origin.state != broken // a broken log has caused a gap already
}

// endRecords records how far the log is now. A gateway that is starting also records from when on
// the sender vouches for the channels.
func (l *Log) endRecords(origin *gateway, r *Records, channels []string) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	if origin.state != complete {
		origin.has = max(origin.has, r.To)
	}
	if l.cluster.replica {
		return
	}
	for i, name := range channels {
		if c := l.memory.channels[name]; c != nil && r.Times.Vouched[i] > notVouched {
			c.unknownUntil = max(c.unknownUntil, r.Times.Vouched[i])
			c.isVouchedFor = true
		}
	}
}
