package presence

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A changeLog is the log of this boot's entries, which only this boot writes. It keeps no
// history: changes go to the followers whose bucket is in sync, and the others get the whole bucket
// later. Lock order: a hub's channel, the log, a link.
type changeLog struct {
	mu        sync.Mutex
	seq       uint64
	digest    hub.Digest
	followers map[*follower]struct{}
	// pastResyncs counts the resyncs of removed followers.
	pastResyncs uint64
	// applied is closed when a follower has applied something. It is nil if nobody is waiting.
	// awaited is the earliest change that anybody waits for.
	applied chan struct{}
	awaited uint64
	// busyUntil measures the rate of changes: each one moves it by calmPause.
	busyUntil time.Time
}

const (
	// A gateway sends calmBurst changes at once, and then one per calmPause. More of them are a storm.
	// While a join waits, a change counts overlap times, because a batch would serve several clients.
	calmBurst, calmPause, overlap = 256, 10 * time.Millisecond, 5
	// In a storm, changes wait for a batch: stormStep for each peer beyond two, at most stormBatch.
	stormStep, stormBatch = 5 * time.Millisecond, 50 * time.Millisecond
)

// pace counts a change, and returns how long it may wait. The lock is held.
func (l *changeLog) pace() link.Pace {
	batch := min(stormBatch, time.Duration(len(l.followers)-2)*stormStep)
	if batch <= 0 {
		return link.Pace{}
	}
	now, cost := time.Now(), calmPause
	if l.applied != nil {
		cost *= overlap
	}
	busy := min(max(0, l.busyUntil.Sub(now))+cost, calmBurst*calmPause+2*stormBatch)
	if l.busyUntil = now.Add(busy); busy <= calmBurst*calmPause {
		return link.Pace{}
	}
	return link.Pace{Batch: batch}
}

func newChangeLog() *changeLog {
	return &changeLog{followers: make(map[*follower]struct{})}
}

// append records a change and sends it to the followers. The channel's lock is held.
func (l *changeLog) append(d hub.Delta) uint64 {
	bucket := hub.Bucket(d.Channel)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seq++
	l.digest = l.digest.Toggle(d)
	var body []byte
	pace := l.pace()
	for f := range l.followers {
		if !f.buckets[bucket].inSync {
			continue
		}
		if body == nil {
			body = encodeDelta(l.seq, d)
		}
		f.sendDelta(bucket, l.seq, deltaKind(d), body, pace)
	}
	return l.seq
}

// position returns the log's current position and digest.
func (l *changeLog) position() checkpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	return checkpoint{l.seq, l.digest}
}

func (l *changeLog) follow(f *follower) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.followers[f] = struct{}{}
}

func (l *changeLog) unfollow(f *follower) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := l.followers[f]; ok {
		delete(l.followers, f)
		l.pastResyncs += f.resyncs
	}
	l.wakeWaiters()
}

// sendBucket sends the current entries of a bucket. Later changes follow separately. The lock of
// the bucket's channels is held, so no change can come in between.
func (l *changeLog) sendBucket(f *follower, bucket int, state hub.BucketState) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.stale {
		return nil
	}
	var linkSeq uint64
	for _, part := range bucketParts(bucket, l.seq, state) {
		var err error
		if linkSeq, err = f.sender.EnqueueForced(link.ClassState, wire.KindBucket, part.encode()); err != nil {
			return err
		}
		if !f.noteSent(linkSeq) {
			return nil
		}
	}
	b := &f.buckets[bucket]
	if !b.inSync {
		b.inSync = true
		f.outOfSync--
	}
	b.linkSeq, b.logSeq = linkSeq, l.seq
	return nil
}

// sendInSync tells the peer that the full sync is complete, if it is. It reports whether there is
// nothing left to send.
func (l *changeLog) sendInSync(f *follower) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.stale {
		return true
	}
	if f.outOfSync > 0 {
		return false
	}
	// Do not force this frame: it could become the first frame of a new stream, ahead of all
	// buckets. If there is no room, [Peer.Run] tries again later.
	f.inSyncAt = 0
	if seq, err := f.sender.Enqueue(link.ClassState, wire.KindInSync, checkpoint{l.seq, l.digest}.encode()); err == nil {
		f.inSyncAt, f.lastLink = seq, seq
	}
	return true
}

// sendCheckpoint sends a checkpoint if the peer should hold everything.
func (l *changeLog) sendCheckpoint(f *follower) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.outOfSync > 0 || f.inSyncAt == 0 {
		return
	}
	// If there is no room, skip this checkpoint and wait for the next one.
	body, pace := checkpoint{l.seq, l.digest}.encode(), link.Pace{Unawaited: true}
	if seq, err := f.sender.EnqueuePaced(link.ClassState, wire.KindCheckpoint, body, pace); err == nil {
		f.lastLink = seq
	}
}

// answerQuery answers the peer's last query after all changes sent before. While a bucket is out of
// sync it does nothing, and [Peer.Run] tries again later.
func (l *changeLog) answerQuery(f *follower) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.query == 0 || f.stale || f.outOfSync > 0 {
		return
	}
	body := binary.AppendUvarint(nil, f.query)
	if seq, err := f.sender.EnqueuePaced(link.ClassState, wire.KindEcho, body, link.Pace{Unawaited: true}); err == nil {
		f.lastLink, f.query = seq, 0
	}
}

// wakeWaiters wakes everyone who waits for followers to apply something. The lock is held.
func (l *changeLog) wakeWaiters() {
	if l.applied != nil {
		close(l.applied)
		l.applied = nil
	}
}

// waitChannel returns a channel that is closed when all followers may have applied a change. The
// lock is held.
func (l *changeLog) waitChannel(seq uint64) <-chan struct{} {
	if l.applied == nil {
		l.applied, l.awaited = make(chan struct{}), seq
	}
	l.awaited = min(l.awaited, seq)
	return l.applied
}

// isStillAwaited reports whether all waiters need another acknowledgement. The lock is held.
func (l *changeLog) isStillAwaited() bool {
	for f := range l.followers {
		if l.applied == nil || f.isApplying(l.awaited) {
			return true
		}
	}
	return false
}

// resyncs returns how many buckets fell out of sync because a change did not fit into the queue.
func (l *changeLog) resyncs() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.pastResyncs
	for f := range l.followers {
		n += f.resyncs
	}
	return n
}

// peers returns the gateways that follow the log.
func (l *changeLog) peers() []*Peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := make([]*Peer, 0, len(l.followers))
	for f := range l.followers {
		list = append(list, f.peer)
	}
	return list
}

// isAlone reports whether no gateway follows the log.
func (l *changeLog) isAlone() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.followers) == 0
}
