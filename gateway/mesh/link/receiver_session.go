package link

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// A streamState is what the receiver knows about a stream. It survives broken connections.
type streamState struct {
	id uint64
	// applied is the last frame that the handler has applied, and failures is how often it failed to
	// apply the next one. Only the current session changes them.
	applied  atomic.Uint64
	failures int
	// abandoned says that the stream must not continue. The receiver's lock protects it.
	abandoned bool
}

// continues reports whether a sender can resume the stream: it must have sent the applied frames,
// and still have all others.
func (t *streamState) continues(h *hello) bool {
	applied := t.applied.Load()
	return t.id == h.stream && !t.abandoned && applied+1 >= h.first && applied < h.next
}

// A session is a connection whose hello was accepted.
type session struct {
	r      *Receiver
	raw    net.Conn
	tls    *tls.Conn
	peer   *Peer
	source *source
	stream *streamState
	// resumed and replaces are for [Stream].
	resumed, replaces bool

	// ctx ends when no more frames may be applied. Its cause is the reason.
	ctx    context.Context
	cancel context.CancelCauseFunc
	// done is closed after the last call of the handler.
	done chan struct{}

	// isReading is set while the session waits for frames.
	isReading atomic.Bool
	// query is the number of the last [Receiver.Query].
	query atomic.Uint64
	// ackNow wakes writeAcks, and acking waits for it.
	ackNow chan struct{}
	acking sync.WaitGroup
	header [headerBytes]byte
}

func newSession(ctx context.Context, r *Receiver, raw net.Conn, secure *tls.Conn, peer *Peer) *session {
	s := &session{r: r, raw: raw, tls: secure, peer: peer, done: make(chan struct{}), ackNow: make(chan struct{}, 1)}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	return s
}

// stop closes the connection without waiting. The first error is the cause.
func (s *session) stop(err error) {
	s.cancel(err)
	_ = s.raw.Close()
}

// recheck closes the connection if the current keys do not accept the peer's certificate.
func (s *session) recheck() {
	if err := checkKey(s.r.cfg.TLS, s.tls); err != nil {
		s.stop(fmt.Errorf("%w: %w", errKeyRemoved, err))
	}
}

// lockHandling waits until the handler has returned for the previous session.
func (s *session) lockHandling() error {
	limit := s.r.cfg.Timing.Replace
	select {
	case s.source.handling <- struct{}{}:
		return nil
	case <-time.After(limit):
		return refusalf(ReasonBusy, codeBusy, "still applying a frame of the previous connection after %s", limit)
	case <-s.ctx.Done():
		return refusalf(ReasonStale, codeStale, "%w", context.Cause(s.ctx))
	}
}

// begin announces the stream to the handler, and tells the sender where it continues.
func (s *session) begin(watched *watchedConn) error {
	applied := s.stream.applied.Load()
	s.r.cfg.Handler.OnStream(s.peer, Stream{ID: s.stream.id, Fresh: !s.resumed, Replaces: s.replaces, Applied: applied})
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	answer := s.r.reply(codeOK, "")
	answer.version, answer.Features = s.peer.Version, s.peer.Features
	answer.resumed, answer.applied = s.resumed, applied
	if _, err := s.tls.Write(answer.encode()); err != nil {
		return fmt.Errorf("replying to hello: %w", err)
	}
	// Report activity at least at every heartbeat, but not for each of many small reads.
	watched.onRead, watched.interval = s.active, min(100*time.Millisecond, s.r.cfg.Timing.Heartbeat/2)
	if err := watched.watch(s.r.cfg.Timing.Silence); err != nil {
		return fmt.Errorf("clearing the handshake deadline: %w", err)
	}
	return nil
}

func (s *session) active() { s.r.cfg.Handler.OnActivity(s.peer.Boot) }

// receive applies frames until the connection breaks or the session is stopped.
func (s *session) receive() {
	// Read this first: frames may be applied before the goroutine runs.
	acked := s.stream.applied.Load()
	s.acking.Go(func() { s.writeAcks(acked) })
	err := s.apply()
	var why *refusal
	if errors.As(err, &why) && s.ctx.Err() == nil {
		s.r.report(why.reason, s.raw.RemoteAddr(), err)
		s.sendError(err)
	}
	s.end(err)
}

// end stops the session, calls the handler for the last time and releases the handling lock.
func (s *session) end(err error) {
	s.stop(err)
	s.acking.Wait()
	s.r.cfg.Handler.OnEOF(s.peer.Boot, context.Cause(s.ctx))
	s.r.mu.Lock()
	s.source.current = nil
	s.r.mu.Unlock()
	close(s.done)
	<-s.source.handling
	s.r.unregister(s)
}

// apply passes frames to the handler until there is an error.
func (s *session) apply() error {
	// seen is the last frame for which writeAcks was woken.
	last, seen := Kind(0), s.stream.applied.Load()
	frames := newFrameReader(s.tls, bufferBytes, func() {
		s.isReading.Store(true)
		if applied := s.stream.applied.Load(); applied != seen && last != kindUnawaited {
			seen = applied
			s.wakeAcks()
		}
	})
	for {
		h, body, err := frames.next()
		if last = h.kind; s.isReading.Load() {
			s.isReading.Store(false)
		}
		switch {
		case err != nil:
			return readError(err, s.r.cfg.Timing.Silence)
		case !h.kind.isControl():
			err = s.applyFrame(h, body, frames.isAtEnd())
		case h.kind != kindHeartbeat && !h.kind.IsOptional():
			err = refusalf(ReasonFrame, codeOK, "unknown control frame of kind %s", h.kind)
		}
		if err != nil {
			return err
		}
	}
}

// applyFrame applies a frame of the stream.
func (s *session) applyFrame(h header, body []byte, isLast bool) error {
	if next := s.stream.applied.Load() + 1; h.seq != next {
		return refusalf(ReasonFrame, codeOK, "received frame %d of kind %s instead of frame %d", h.seq, h.kind, next)
	}
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	switch {
	case s.r.cfg.Handler.Knows(h.kind):
		if err := s.r.cfg.Handler.OnFrame(s.peer, Frame{Kind: h.kind, Seq: h.seq, Body: body, IsLast: isLast}); err != nil {
			return s.handlerFailed(h, err)
		}
	case !h.kind.IsOptional():
		return refusalf(ReasonFrame, codeOK, "frame %d has kind %s, which this release does not know", h.seq, h.kind)
	}
	s.stream.applied.Store(h.seq)
	s.stream.failures = 0
	return nil
}

const (
	// maxFailures is how often the handler may fail to apply the same frame.
	maxFailures = 5
	// abandonInterval is the minimum time between two abandoned streams of a boot, because each new
	// stream starts with a full sync.
	abandonInterval = 30 * time.Second
)

// handlerFailed returns the reason to close the connection after the handler returned an error. The
// sender then sends the frame again. After too many failures the stream is abandoned, because a
// frame that can never be applied would block all frames behind it.
func (s *session) handlerFailed(h header, err error) error {
	s.stream.failures++
	if s.stream.failures < maxFailures || !s.abandonStream() {
		return refusalf(ReasonHandler, codeOK, "applying frame %d of kind %s: %w", h.seq, h.kind, err)
	}
	return refusalf(ReasonStuck, codeOK, "stream abandoned after %d failures to apply frame %d of kind %s: %w",
		s.stream.failures, h.seq, h.kind, err)
}

// abandonStream returns false if another stream of the boot was abandoned a moment ago.
func (s *session) abandonStream() bool {
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	if last := s.source.abandonedAt; last.IsZero() || time.Since(last) >= abandonInterval {
		s.source.abandonedAt, s.stream.abandoned = time.Now(), true
	}
	return s.stream.abandoned
}

// wakeAcks wakes writeAcks. It never blocks.
func (s *session) wakeAcks() {
	select {
	case s.ackNow <- struct{}{}:
	default:
	}
}

// writeAcks acknowledges awaited frames when the session waits for more, and all at each heartbeat.
// It has its own goroutine, so that writing never delays frames, and so that a slow handler does
// not look like a dead connection. acked is the last frame that the reply to hello acknowledged.
func (s *session) writeAcks(acked uint64) {
	tick := time.NewTimer(sleep.ToBeat(s.r.cfg.Timing.Heartbeat))
	defer tick.Stop()
	seen, queried := acked, uint64(0)
	for {
		heartbeat := false
		select {
		case <-s.ackNow:
		case <-s.ctx.Done():
			return
		case <-tick.C:
			tick.Reset(sleep.ToBeat(s.r.cfg.Timing.Heartbeat))
			heartbeat = true
			// While the handler is busy the session may not read anything, but it is still active.
			if applied := s.stream.applied.Load(); applied != seen {
				if seen = applied; !s.isReading.Load() {
					s.active()
				}
			}
		}
		if query := s.query.Load(); query != queried {
			if s.writeControl(kindQuery, query) != nil {
				return
			}
			queried, heartbeat = query, false
		}
		applied := s.stream.applied.Load()
		if applied == acked && !heartbeat {
			continue
		}
		if s.writeControl(kindAck, applied) != nil {
			return // but frames that have arrived are still applied
		}
		acked = applied
	}
}

// writeControl must not be called concurrently.
func (s *session) writeControl(kind Kind, seq uint64) error {
	header{kind: kind, seq: seq}.put(&s.header)
	_, err := s.tls.Write(s.header[:])
	return err
}

// sendError acknowledges the applied frames and tells the peer why the connection is closed.
func (s *session) sendError(err error) {
	// A peer that does not read must not keep its next connection waiting for the handling lock.
	_ = s.raw.SetWriteDeadline(time.Now().Add(500 * time.Millisecond))
	s.cancel(err)
	s.acking.Wait()
	if s.writeControl(kindAck, s.stream.applied.Load()) != nil {
		return
	}
	text := clip(err.Error(), maxReplyText)
	header{length: len(text), kind: kindError}.put(&s.header)
	if _, err := s.tls.Write(append(s.header[:], text...)); err == nil {
		linger(s.raw)
	}
}
