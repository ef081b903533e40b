package presence

import (
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A Sender sends frames to a gateway. It is a [link.Sender].
type Sender interface {
	Enqueue(class link.Class, kind link.Kind, body []byte) (seq uint64, err error)
	EnqueuePaced(class link.Class, kind link.Kind, body []byte, pace link.Pace) (seq uint64, err error)
	EnqueueForced(class link.Class, kind link.Kind, body []byte) (seq uint64, err error)
	Pending(class link.Class) int
	Status() link.Status
}

// A follower tracks one peer's copy of the log. Its fields are protected by the log's lock.
type follower struct {
	log     *changeLog
	peer    *Peer
	sender  Sender
	buckets [hub.Buckets]followedBucket
	// outOfSync is the number of buckets that are not in sync.
	outOfSync int
	// inSyncAt is the link sequence number of the stream's last in-sync frame, or 0 if there is
	// none. lastLink is that of the last frame of any kind sent by the log.
	inSyncAt, lastLink uint64
	// stale is set when the link has discarded its stream but not reported it yet. Until it does,
	// acknowledgements are ignored.
	stale bool
	// sent holds the log positions of unacknowledged changes and their link sequence numbers.
	// The wait for the first of them began at since.
	sent  []sentDelta
	since time.Time
	// ackedLink and ackedLog are the last frame and the last change that the peer has applied.
	ackedLink, ackedLog uint64
	// skipped is set when a join was answered without waiting for the peer, which was gone.
	// skippedAt is the last change that it missed.
	skipped   bool
	skippedAt uint64
	// resyncs counts the buckets that were sent again because a change did not fit into the queue.
	resyncs uint64
	// query is the peer's last unanswered query, or 0.
	query uint64
	// work holds a token while [Peer.Run] has work to do.
	work chan struct{}
}

// A followedBucket tracks a peer's copy of one bucket.
type followedBucket struct {
	// inSync reports whether the bucket and every change since were sent.
	inSync bool
	// linkSeq is the frame that carried the bucket, and logSeq the last change included in it.
	linkSeq, logSeq uint64
}

type sentDelta struct{ linkSeq, logSeq uint64 }

func newFollower(l *changeLog, p *Peer, s Sender) *follower {
	return &follower{log: l, peer: p, sender: s, outOfSync: hub.Buckets, work: make(chan struct{}, 1)}
}

// queried records a peer's query, which is answered once everything currently in the log was sent.
func (f *follower) queried(n uint64) {
	f.log.mu.Lock()
	f.query = n
	f.log.mu.Unlock()
	f.log.answerQuery(f)
}

// sendDelta sends a change. If it does not fit into the queue, the whole bucket is sent later. The
// lock is held.
func (f *follower) sendDelta(bucket int, seq uint64, kind link.Kind, body []byte, pace link.Pace) {
	linkSeq, err := f.sender.EnqueuePaced(link.ClassState, kind, body, pace)
	if err != nil {
		f.buckets[bucket].inSync = false
		f.outOfSync++
		f.resyncs++
		f.wake()
		return
	}
	f.lastLink = linkSeq
	if len(f.sent) == 0 {
		f.since = time.Now()
	}
	f.sent = append(f.sent, sentDelta{linkSeq, seq})
}

// noteSent records the sequence number of a frame that was queued unconditionally. It reports
// whether the frame belongs to the current stream: a lower number means that the link has started a
// new stream and not reported it yet. The lock is held.
func (f *follower) noteSent(linkSeq uint64) bool {
	if linkSeq <= max(f.lastLink, f.ackedLink) {
		f.forget()
		f.stale = true
		return false
	}
	f.lastLink = linkSeq
	return true
}

// reset records that a new stream has started and that the peer holds nothing yet.
func (f *follower) reset() {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	f.forget()
	f.stale = false
	f.wake()
}

// forget marks everything as not sent. The lock is held.
func (f *follower) forget() {
	for i := range f.buckets {
		f.buckets[i] = followedBucket{}
	}
	f.outOfSync = hub.Buckets
	f.sent = nil
	f.inSyncAt, f.lastLink, f.ackedLink, f.ackedLog = 0, 0, 0, 0
}

// resync sends every bucket again in the same stream.
func (f *follower) resync() {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	for i := range f.buckets {
		f.buckets[i].inSync = false
	}
	f.outOfSync = hub.Buckets
	f.wake()
}

// acked records that the peer has applied all frames up to linkSeq. It reports whether the peer has
// now caught up after being skipped.
func (f *follower) acked(linkSeq uint64) (caughtUp bool) {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	if f.stale {
		return false
	}
	f.ackedLink = linkSeq
	n := 0
	for n < len(f.sent) && f.sent[n].linkSeq <= linkSeq {
		f.ackedLog = f.sent[n].logSeq
		n++
	}
	if f.sent = f.sent[n:]; len(f.sent) == 0 {
		f.sent = nil
	} else {
		f.since = time.Now()
	}
	if !f.log.isStillAwaited() {
		f.log.wakeWaiters()
	}
	if f.outOfSync > 0 || f.inSyncAt == 0 || f.query != 0 { // they may have waited for room
		f.wake()
	}
	if !f.skipped || !f.holds(f.skippedAt) {
		return false
	}
	f.skipped = false
	return true
}

// skip records that a join does not wait for the peer to apply the current log. The lock is held.
func (f *follower) skip() { f.skipped, f.skippedAt = true, f.log.seq }

// holds reports whether the peer has applied every change up to seq, in every bucket. The lock is
// held.
func (f *follower) holds(seq uint64) bool {
	if f.outOfSync > 0 || len(f.sent) > 0 && f.sent[0].logSeq <= seq {
		return false
	}
	for i := range f.buckets {
		if f.buckets[i].linkSeq > f.ackedLink {
			return false
		}
	}
	return true
}

// wake makes [Peer.Run] check for work.
func (f *follower) wake() {
	select {
	case f.work <- struct{}{}:
	default:
	}
}

// nextOutOfSync returns the next bucket to send, or -1.
func (f *follower) nextOutOfSync(after int) int {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	if f.outOfSync == 0 || f.stale {
		return -1
	}
	for i := range hub.Buckets {
		bucket := (after + 1 + i) % hub.Buckets
		if !f.buckets[bucket].inSync {
			return bucket
		}
	}
	return -1
}

// hasApplied reports whether the peer has applied every change to the bucket up to seq. The lock is
// held.
func (f *follower) hasApplied(bucket int, seq uint64) bool {
	b := f.buckets[bucket]
	return b.inSync && b.linkSeq <= f.ackedLink && (b.logSeq >= seq || f.ackedLog >= seq)
}

// isApplying reports whether the peer lacks a change that it was sent, and can be expected to
// acknowledge it soon. The lock is held.
func (f *follower) isApplying(seq uint64) bool {
	return len(f.sent) > 0 && f.sent[0].logSeq <= seq && !f.peer.gateway.IsGone() && time.Since(f.since) < wire.Patience
}

// isSyncSent reports whether an in-sync frame was sent in this stream and nothing has fallen out of
// sync since.
func (f *follower) isSyncSent() bool {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	return f.inSyncAt > 0 && f.outOfSync == 0
}

// inSync reports whether the peer has applied everything up to the last in-sync frame.
func (f *follower) inSync() bool {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	return f.inSyncAt > 0 && f.inSyncAt <= f.ackedLink && f.outOfSync == 0
}
