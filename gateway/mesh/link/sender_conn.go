package link

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// errUnknownStream means that the sender has to start a new stream.
var errUnknownStream = errors.New("peer does not know the stream")

// A senderConn is a connection that is ready to send frames.
type senderConn struct {
	s       *Sender
	raw     net.Conn
	tls     *tls.Conn
	peer    Peer
	resumed bool
	// ctx ends with the connection, and its cause is the reason. cancel closes the connection.
	ctx    context.Context
	cancel context.CancelCauseFunc
}

// connect dials the peer, completes the handshake and finds out where the stream continues.
func (s *Sender) connect() (*senderConn, error) {
	dialCtx, cancel := context.WithTimeout(s.ctx, s.cfg.Timing.Dial)
	defer cancel()
	raw, err := s.cfg.Dial(dialCtx)
	if err != nil {
		return nil, fmt.Errorf("dialing: %w", err)
	}
	c := &senderConn{s: s, raw: raw}
	c.ctx, c.cancel = context.WithCancelCause(s.ctx)
	// Reads and writes do not observe ctx, but end when the connection is closed.
	context.AfterFunc(c.ctx, func() { _ = raw.Close() })
	if err := c.handshake(); err != nil {
		c.cancel(err)
		return nil, err
	}
	return c, nil
}

func (c *senderConn) handshake() error {
	cfg := &c.s.cfg
	if err := c.raw.SetDeadline(time.Now().Add(cfg.Timing.Handshake)); err != nil {
		return fmt.Errorf("setting the handshake deadline: %w", err)
	}
	if _, err := c.raw.Write([]byte{cfg.FirstByte}); err != nil {
		return fmt.Errorf("writing the first byte: %w", err)
	}
	watched := newWatchedConn(c.raw)
	// Another boot at the address is normal after a restart. A TLS alert would look like a wrong key
	// there, so it gets the hello, which names the boot.
	var wrongBoot error
	config := cfg.TLS().Clone()
	if verify := config.VerifyConnection; verify != nil {
		config.VerifyConnection = func(state tls.ConnectionState) error {
			err := verify(state)
			if errors.Is(err, keyring.ErrWrongBoot) {
				wrongBoot, err = err, nil
			}
			return err
		}
	}
	c.tls = tls.Client(watched, config)
	if err := c.tls.HandshakeContext(c.ctx); err != nil {
		return fmt.Errorf("TLS handshake: %w", err)
	}
	h := c.s.hello()
	_, err := c.tls.Write(h.encode())
	if wrongBoot != nil {
		return fmt.Errorf("TLS handshake: %w", wrongBoot)
	}
	if err != nil {
		return fmt.Errorf("writing hello: %w", err)
	}
	r, err := readReply(c.tls)
	if err != nil {
		return err
	}
	if err := r.check(h); err != nil {
		return err
	}
	if err := c.s.resumeAt(h, r); err != nil {
		return err
	}
	c.resumed = r.resumed
	c.peer = Peer{
		Boot: r.Boot, Node: r.Node, Advertise: r.Advertise, AppVersion: r.AppVersion,
		Addr: c.raw.RemoteAddr().String(), Version: r.version, Features: r.Features & h.Features,
	}
	if err := watched.watch(cfg.Timing.Silence); err != nil {
		return fmt.Errorf("clearing the handshake deadline: %w", err)
	}
	return nil
}

// hello returns the hello for a new connection.
func (s *Sender) hello() *hello {
	published := s.cfg.Published()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attempts++
	t := &s.stream
	return &hello{
		Self: s.cfg.Self, receiver: s.cfg.Peer, published: published, instance: s.instance, attempt: s.attempts,
		stream: t.id, first: t.first, next: t.next(), fresh: t.sent == 0,
	}
}

func readReply(r io.Reader) (*reply, error) {
	b, err := readMessage(r, replyMagic)
	if isRemoteAlert(err) {
		return nil, fmt.Errorf("peer did not accept this gateway's certificate, check keys, cluster and clocks: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the reply to hello: %w", err)
	}
	p, err := parseReply(b)
	if err != nil {
		return nil, fmt.Errorf("reading the reply to hello: %w", err)
	}
	return p, nil
}

// check returns an error if the reply refuses the hello or does not match it.
func (r *reply) check(h *hello) error {
	switch {
	case r.code == codeUnknownStream:
		return errUnknownStream
	case r.code == codeVersion:
		return &refusedError{r.code, fmt.Sprintf("it speaks link versions %s, this gateway %s", r.Versions, h.Versions)}
	case r.code != codeOK:
		return &refusedError{r.code, r.text}
	case r.Boot != h.receiver:
		return &refusedError{codeWrongBoot, fmt.Sprintf("it is boot %s, not %s", r.Boot, h.receiver)}
	case r.version < h.Versions.Min || r.version > h.Versions.Max:
		return &refusedError{codeVersion, fmt.Sprintf("it chose link version %d, must be %s", r.version, h.Versions)}
	}
	return nil
}

// resumeAt sets the stream to continue after the last frame that the receiver has applied.
func (s *Sender) resumeAt(h *hello, r *reply) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := &s.stream
	switch {
	case !r.resumed && !h.fresh:
		return errUnknownStream
	case !r.resumed:
		t.taken = 0
	case r.applied+1 < t.first || r.applied > t.sent:
		return fmt.Errorf("%w: last applied frame %d must be %d to %d", errUnknownStream, r.applied, t.first-1, t.sent)
	default:
		t.taken = r.applied
	}
	return nil
}

// serve sends frames until the connection breaks, and returns why. The connection was useful if the
// receiver acknowledged a frame, or if it lasted for a while.
func (c *senderConn) serve() (useful bool, err error) {
	s, start := c.s, time.Now()
	applied, acked := s.linked(c)
	// The keys may have changed since the handshake. From now on, Recheck finds this connection.
	c.recheck()
	var writing sync.WaitGroup
	writing.Go(c.write)
	s.cfg.Logger.Info("link up", "peer", s.cfg.PeerName, "boot", s.cfg.Peer, "resumed", c.resumed, "applied", applied)
	notify(s, s.cfg.Events.OnLinked, Linked{Resumed: c.resumed, Acked: applied, Peer: c.peer})
	if acked {
		notify(s, s.cfg.Events.OnAck, applied)
	}
	ackedMore, err := c.read()
	c.cancel(err)
	writing.Wait()
	s.unlinked()
	return acked || ackedMore || time.Since(start) > s.cfg.Timing.BackoffMax, context.Cause(c.ctx)
}

// recheck closes the connection if the current keys do not accept the peer's certificate.
func (c *senderConn) recheck() {
	if err := checkKey(c.s.cfg.TLS(), c.tls); err != nil {
		// Hide the type of err: the peer is not untrusted, and the next connection can use another key.
		c.cancel(fmt.Errorf("%w: %v", errKeyRemoved, err)) //nolint:errorlint // see above
	}
}

// checkKey verifies the peer's certificate of an open connection again. Its dates only matter for
// the handshake, because a connection can last longer than a certificate.
func checkKey(cfg *tls.Config, conn *tls.Conn) error {
	err := cfg.VerifyConnection(conn.ConnectionState())
	if errors.Is(err, keyring.ErrExpired) {
		return nil
	}
	return err
}

// linked records the connection. It returns the last frame that the receiver has applied, and
// whether the receiver had not acknowledged that frame before.
func (s *Sender) linked(c *senderConn) (applied uint64, acked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	applied = s.stream.taken
	if s.stopped {
		return applied, false
	}
	s.setState(StateLinked, nil)
	s.status.Peer, s.conn = c.peer, c
	s.stats.Connections++
	return applied, s.stream.acknowledge(applied)
}

func (s *Sender) unlinked() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn = nil
}

// write writes frames and heartbeats until the connection breaks.
func (c *senderConn) write() {
	s, w := c.s, &frameWriter{bw: bufio.NewWriterSize(c.tls, bufferBytes)}
	heartbeat := time.NewTimer(sleep.ToBeat(s.cfg.Timing.Heartbeat))
	defer heartbeat.Stop()
	batch := make([]entry, 0, 256)
	for isHeartbeatDue := false; ; {
		if err := c.writeQueued(w, batch, isHeartbeatDue); err != nil {
			c.cancel(fmt.Errorf("writing: %w", err))
			return
		}
		isHeartbeatDue = false
		select {
		case <-s.wake:
		case <-s.batchDue.C:
		case <-heartbeat.C:
			heartbeat.Reset(sleep.ToBeat(s.cfg.Timing.Heartbeat))
			isHeartbeatDue = true
		case <-c.ctx.Done():
			return
		}
	}
}

// writeQueued writes all queued frames, including those that could wait for a batch.
func (c *senderConn) writeQueued(w *frameWriter, batch []entry, isHeartbeatDue bool) error {
	for {
		taken, seq, isAwaited := c.s.take(batch)
		if len(taken) == 0 {
			return w.flush(isAwaited, isHeartbeatDue)
		}
		if err := w.frames(taken, seq); err != nil {
			return err
		}
		clear(taken) // lets the garbage collector free the bodies
	}
}

// take returns the next frames to write, the number of the first one, and whether anybody waits for
// an acknowledgement.
func (s *Sender) take(batch []entry) (taken []entry, seq uint64, isAwaited bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := &s.stream
	if t.holding {
		t.holding = false
		s.batchDue.Stop()
	}
	seq = t.taken + 1
	return t.take(batch, bufferBytes), seq, t.awaited >= t.first
}

// read handles the receiver's control frames until the connection breaks, and returns why. acked
// says that the receiver acknowledged a frame.
func (c *senderConn) read() (acked bool, err error) {
	events := &c.s.cfg.Events
	r := newFrameReader(c.tls, 4<<10, func() {})
	for {
		h, body, err := r.next()
		if err != nil {
			return acked, readError(err, c.s.cfg.Timing.Silence)
		}
		switch {
		case h.kind == kindAck:
			more, err := c.s.acked(h.seq)
			if err != nil {
				return acked, err
			}
			if more {
				acked = true
				notify(c.s, events.OnAck, h.seq)
			}
		case h.kind == kindQuery:
			notify(c.s, events.OnQuery, h.seq)
		case h.kind == kindError:
			return acked, fmt.Errorf("peer closed the link: %s", clip(string(body), maxReplyText))
		case !h.kind.IsOptional():
			return acked, fmt.Errorf("peer sent a frame of unknown kind %s", h.kind)
		}
	}
}

// acked handles an acknowledgement, and reports whether it was for any new frames.
func (s *Sender) acked(seq uint64) (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.stopped:
		return false, ErrClosed
	case seq > s.stream.taken:
		return false, fmt.Errorf("peer acknowledged frame %d, but the last one sent was %d", seq, s.stream.taken)
	}
	return s.stream.acknowledge(seq), nil
}
