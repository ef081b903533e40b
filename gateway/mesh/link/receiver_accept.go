package link

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// A Reason says why a connection was refused or closed. It is used as a metric label.
type Reason string

const (
	// ReasonPlaintext means that the peer does not speak TLS.
	ReasonPlaintext Reason = "plaintext"
	// ReasonBadKey means that the peer's certificate has expired or is not signed by a key of the
	// cluster.
	ReasonBadKey Reason = "bad_key"
	// ReasonNotAccepted means that the peer did not accept this side's certificate: it has other keys
	// or belongs to another cluster.
	ReasonNotAccepted Reason = "not_accepted"
	// ReasonWrongCluster means that the peer belongs to another cluster with the same key.
	ReasonWrongCluster Reason = "wrong_cluster"
	// ReasonWrongBoot means that the peer wants to reach a boot that used to have this address.
	ReasonWrongBoot Reason = "wrong_boot"
	// ReasonVersion means that there is no common protocol version.
	ReasonVersion Reason = "version"
	// ReasonBadHello means that the hello is malformed.
	ReasonBadHello Reason = "bad_hello"
	// ReasonRejected means that the handler refused the peer.
	ReasonRejected Reason = "rejected"
	// ReasonStale means that the same boot has a newer connection.
	ReasonStale Reason = "stale"
	// ReasonUnknownStream means that the sender has to start a new stream.
	ReasonUnknownStream Reason = "unknown_stream"
	// ReasonBusy means that the handler of the previous connection did not return in time.
	ReasonBusy Reason = "busy"
	// ReasonTooMany means that there are too many pending connections or peers.
	ReasonTooMany Reason = "too_many"
	// ReasonHandshake means that the connection ended or timed out before its hello.
	ReasonHandshake Reason = "handshake"
	// ReasonFrame means that a frame is malformed, too large, out of order or of an unknown kind.
	ReasonFrame Reason = "bad_frame"
	// ReasonHandler means that the handler could not apply a frame.
	ReasonHandler Reason = "handler"
	// ReasonStuck means that the handler repeatedly failed to apply a frame, so the sender has to
	// start a new stream.
	ReasonStuck Reason = "stuck"
)

// A refusal is the reason for refusing or closing a connection.
type refusal struct {
	reason Reason
	// code is sent to a peer that has sent its hello. Nothing is sent for codeOK.
	code code
	err  error
}

func (e *refusal) Error() string { return e.err.Error() }
func (e *refusal) Unwrap() error { return e.err }

// refusalf returns a refusal with a formatted error.
func refusalf(reason Reason, code code, format string, args ...any) error {
	return &refusal{reason: reason, code: code, err: fmt.Errorf(format, args...)}
}

// serve completes the handshake and receives frames until the connection ends. A refused connection
// stays pending while the peer reads the reason, so that the limit applies to it, too.
func (r *Receiver) serve(ctx context.Context, raw net.Conn) {
	defer func() { _ = raw.Close() }()
	// Reads and writes do not observe ctx, but end when the connection is closed.
	context.AfterFunc(ctx, func() { _ = raw.Close() })
	waiting := r.pending.Add(raw)
	defer waiting.Remove()
	watched := newWatchedConn(raw)
	secure := tls.Server(watched, r.cfg.TLS)
	s, err := r.accept(ctx, raw, watched, secure)
	switch {
	case err == nil:
		waiting.Remove()
		s.receive()
		return
	case ctx.Err() != nil:
		return
	case waiting.Evicted():
		err = refusalf(ReasonTooMany, codeOK, "too many pending connections")
	}
	r.refuse(raw, secure, err)
}

// accept completes the handshake, checks the hello and replaces the boot's previous connection.
func (r *Receiver) accept(ctx context.Context, raw net.Conn, watched *watchedConn, secure *tls.Conn) (*session, error) {
	if err := raw.SetDeadline(time.Now().Add(r.cfg.Timing.Handshake)); err != nil {
		return nil, fmt.Errorf("setting the handshake deadline: %w", err)
	}
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, handshakeRefusal(err)
	}
	h, err := readHello(secure)
	if err != nil {
		return nil, err
	}
	version, err := r.check(h, secure.ConnectionState())
	if err != nil {
		return nil, err
	}
	s := newSession(ctx, r, raw, secure, &Peer{
		Boot: h.Boot, Node: h.Node, Advertise: h.Advertise, AppVersion: h.AppVersion, Published: h.published,
		Addr: raw.RemoteAddr().String(), Version: version, Features: h.Features & r.cfg.Self.Features,
	})
	if err := r.cfg.Handler.OnHello(s.peer); err != nil {
		return nil, refusalf(ReasonRejected, codeRejected, "%w", err)
	}
	if err := r.takeOver(s, h); err != nil {
		return nil, err
	}
	// The keys may have changed since the handshake. From now on, Recheck finds this session.
	s.recheck()
	if err := s.begin(watched); err != nil {
		s.end(err)
		return nil, err
	}
	return s, nil
}

// handshakeRefusal returns the reason for a failed TLS handshake.
func handshakeRefusal(err error) error {
	reason := ReasonHandshake
	switch {
	case isPlaintext(err):
		reason = ReasonPlaintext
	case errors.Is(err, keyring.ErrWrongCluster):
		reason = ReasonWrongCluster
	case isUntrusted(err):
		reason = ReasonBadKey
	case isRemoteAlert(err):
		reason = ReasonNotAccepted
	}
	return refusalf(reason, codeOK, "TLS handshake: %w", err)
}

func readHello(secure io.Reader) (*hello, error) {
	b, err := readMessage(secure, helloMagic)
	if isRemoteAlert(err) {
		return nil, handshakeRefusal(err) // in TLS 1.3, the server's handshake ends first
	}
	var h *hello
	if err == nil {
		h, err = parseHello(b)
	}
	if err == nil {
		return h, nil
	}
	if errors.Is(err, errMalformed) {
		return nil, refusalf(ReasonBadHello, codeBadHello, "reading hello: %w", err)
	}
	return nil, fmt.Errorf("reading hello: %w", err)
}

// check compares the hello with this process and with the peer's certificate. It returns the common
// protocol version.
func (r *Receiver) check(h *hello, state tls.ConnectionState) (version uint16, err error) {
	self := &r.cfg.Self
	version, ok := self.Versions.common(h.Versions)
	if !ok {
		return 0, refusalf(ReasonVersion, codeVersion,
			"no common link version: the peer (release %q) speaks %s, this gateway %s", h.AppVersion, h.Versions, self.Versions)
	}
	if err := h.check(); err != nil {
		return 0, refusalf(ReasonBadHello, codeBadHello, "reading hello: %w", err)
	}
	if h.Cluster != self.Cluster {
		return 0, refusalf(ReasonWrongCluster, codeWrongCluster,
			"peer belongs to cluster %q, not %q", h.Cluster, self.Cluster)
	}
	proved, err := keyring.PeerBoot(state)
	if err != nil {
		return 0, refusalf(ReasonBadKey, codeBadHello, "%w", err)
	}
	if proved != h.Boot {
		return 0, refusalf(ReasonBadHello, codeBadHello,
			"peer claims to be boot %s, but its certificate is for %s", h.Boot, proved)
	}
	if h.receiver != self.Boot {
		return 0, refusalf(ReasonWrongBoot, codeWrongBoot, "peer wants to reach boot %s, this is %s", h.receiver, self.Boot)
	}
	return version, nil
}

// reply returns a reply that describes this process.
func (r *Receiver) reply(c code, text string) *reply {
	self := r.cfg.Self
	self.Features = 0
	return &reply{code: c, text: text, Self: self}
}

// refuse reports a refused connection and tells the peer why.
func (r *Receiver) refuse(raw net.Conn, secure *tls.Conn, err error) {
	why := &refusal{reason: ReasonHandshake, err: err}
	errors.As(err, &why)
	r.report(why.reason, raw.RemoteAddr(), err)
	if why.code != codeOK {
		_ = raw.SetDeadline(time.Now().Add(lingerTime))
		_, _ = secure.Write(r.reply(why.code, why.Error()).encode())
	}
	linger(raw)
}

// report counts and logs a refused or closed connection. It does not log port scans and probes, or
// refusals that are part of normal reconnects and restarts.
func (r *Receiver) report(reason Reason, addr net.Addr, err error) {
	r.cfg.OnRefused(reason, addr, err)
	switch reason {
	case ReasonHandshake, ReasonStale, ReasonUnknownStream, ReasonWrongBoot:
	default:
		r.logRefusal(reason, addr, err)
	}
}

const (
	// lingerTime is how long a peer may take to read why it was refused.
	lingerTime = time.Second
	// lingerBytes limits what is read during that time.
	lingerBytes = 256 << 10
)

// linger waits for the peer to close the connection. If this side closed it with unread data, the
// kernel would reset the connection, and the peer might not get the reason.
func linger(raw net.Conn) {
	_ = raw.SetDeadline(time.Now().Add(lingerTime))
	if half, ok := raw.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, io.LimitReader(raw, lingerBytes))
}

func (r *Receiver) logRefusal(reason Reason, addr net.Addr, err error) {
	host, _, splitErr := net.SplitHostPort(addr.String())
	if splitErr != nil {
		host = addr.String()
	}
	if r.refusals.IsDue(string(reason), host, time.Now()) {
		r.cfg.Logger.Warn("link refused", "reason", string(reason), "address", addr.String(), "error", err)
	}
}
