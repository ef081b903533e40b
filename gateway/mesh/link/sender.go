package link

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// A Sender sends one stream to one boot. All methods are safe for concurrent use.
//
// One goroutine connects, reads acknowledgements and calls the callbacks. A second one writes to
// the connection. The stream is only reset when there is no connection.
type Sender struct {
	cfg SenderConfig
	// instance is a random id for the receiver: see [hello].
	instance uint64
	// wake wakes the writer at once, and batchDue when frames have waited for their batch.
	wake     chan struct{}
	batchDue *time.Timer

	ctx    context.Context
	cancel context.CancelFunc
	// done is closed when run has returned.
	done chan struct{}

	mu      sync.Mutex
	started bool
	stopped bool
	budgets [numClasses]int
	stream  stream
	// resetting is true from the end of a stream until OnReset returns.
	resetting bool
	attempts  uint64
	conn      *senderConn // nil unless linked
	status    Status
	stats     SenderStats
}

// NewSender returns a sender that accepts frames, but does not connect before Start.
func NewSender(cfg SenderConfig) (*Sender, error) {
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	wake := make(chan struct{}, 1)
	s := &Sender{
		cfg:      cfg,
		instance: randomID(),
		wake:     wake,
		batchDue: time.NewTimer(time.Hour),
		done:     make(chan struct{}),
		budgets:  [numClasses]int{ClassState: cfg.StateBudget, ClassPublish: cfg.PublishBudget},
		stream:   newStream(wake),
		status:   Status{State: StateConnecting, Since: time.Now()},
	}
	s.batchDue.Stop()
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, nil
}

// Start starts to connect. Further calls do nothing.
func (s *Sender) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started || s.stopped {
		return
	}
	s.started = true
	go func() {
		defer close(s.done)
		s.run()
	}()
}

// Recheck closes the connection if the peer's certificate is no longer valid because its key was
// removed. The stream resumes on a new connection.
func (s *Sender) Recheck() {
	s.mu.Lock()
	conn := s.conn
	s.mu.Unlock()
	if conn != nil {
		conn.recheck()
	}
}

// Stop stops the sender without waiting for running callbacks, so callbacks may call it.
func (s *Sender) Stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return
	}
	s.stopped = true
	s.setState(StateClosed, ErrClosed)
	s.stream.end()
	s.cancel()
}

// Close stops the sender and waits for its callbacks and goroutines to end.
func (s *Sender) Close() {
	s.Stop()
	s.mu.Lock()
	started := s.started
	s.mu.Unlock()
	if started {
		<-s.done
	}
}

// run connects, and reconnects after each failure, until the sender is stopped.
func (s *Sender) run() {
	var down outage
	for failures := 1; s.ctx.Err() == nil; failures++ {
		conn, err := s.connect()
		linked := err == nil
		if linked {
			var useful bool
			if useful, err = conn.serve(); useful {
				failures = 1
			}
			down = outage{}
		}
		s.report(linked, err, &down)
		if errors.Is(err, errUnknownStream) {
			s.reset(err.Error())
		}
		sleep.For(s.ctx, sleep.Jitter(sleep.Backoff(s.cfg.Timing.BackoffMin, s.cfg.Timing.BackoffMax, failures)))
	}
}

// An outage lasts until the sender is linked again. It notes what has been reported already.
type outage struct {
	refused bool
	logged  [StateClosed + 1]bool
}

// report records and reports why an attempt to connect failed or, if it was linked, why it ended.
func (s *Sender) report(linked bool, err error, down *outage) {
	if s.ctx.Err() != nil {
		return
	}
	state := stateOf(err)
	s.mu.Lock()
	if !s.stopped {
		s.setState(state, err)
	}
	s.mu.Unlock()
	if !down.logged[state] {
		down.logged[state] = true
		s.cfg.Logger.Info("link down", "peer", s.cfg.PeerName, "boot", s.cfg.Peer, "state", state.String(), "error", err)
	}
	if linked {
		notify(s, s.cfg.Events.OnDown, err)
	}
	if (state == StateRefused || state == StateWrongBoot) && !down.refused {
		down.refused = true
		notify(s, s.cfg.Events.OnGone, err)
	}
}

// reset discards the stream and starts a new one, which OnReset may fill.
func (s *Sender) reset(reason string) {
	s.mu.Lock()
	lost := Reset{Reason: reason, LostState: s.stream.count[ClassState], LostPublish: s.stream.count[ClassPublish]}
	s.stream.end()
	s.stream = newStream(s.wake)
	s.resetting = true
	s.stats.Resets++
	s.mu.Unlock()
	notify(s, s.cfg.Events.OnReset, lost)
	s.mu.Lock()
	s.resetting = false
	s.mu.Unlock()
}

// notify calls a callback, if there is one and the sender has not been stopped.
func notify[T any](s *Sender, callback func(T), event T) {
	s.mu.Lock()
	stopped := s.stopped
	s.mu.Unlock()
	if callback != nil && !stopped {
		callback(event)
	}
}

// Status describes what a sender is doing.
type Status struct {
	State State
	// Since is when the sender was last linked or lost its link, or else when it was created.
	Since time.Time
	// Err is why the last connection or attempt failed. It is nil while linked.
	Err error
	// Peer is the last linked peer, or the zero Peer.
	Peer Peer
}

// SenderStats counts linked connections and discarded streams.
type SenderStats struct{ Connections, Resets uint64 }

// Status returns the sender's status.
func (s *Sender) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status
}

// Stats returns totals since the sender was created.
func (s *Sender) Stats() SenderStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stats
}

// setState is called with the lock held.
func (s *Sender) setState(state State, err error) {
	if (state == StateLinked) != (s.status.State == StateLinked) {
		s.status.Since = time.Now()
	}
	s.status.State, s.status.Err = state, err
}

// State is what a [Sender] is doing. Between two attempts to connect, it says why the last one
// failed.
type State uint8

const (
	// StateConnecting means that the sender is connecting, or that the last failure may be temporary.
	StateConnecting State = iota
	// StateLinked means that the sender can send frames.
	StateLinked
	// StateRefused means that the peer's port refuses connections.
	StateRefused
	// StateWrongBoot means that another boot answers at the peer's address.
	StateWrongBoot
	// StateUntrusted means that one side does not accept the other's certificate, because they have
	// different keys or clusters.
	StateUntrusted
	// StateVersionMismatch means that there is no common protocol version.
	StateVersionMismatch
	// StateRejected means that the peer refused the hello for any other reason.
	StateRejected
	// StateClosed means that the sender was stopped.
	StateClosed
)

// String returns the state as it appears in statuses and metrics.
func (s State) String() string {
	switch s {
	case StateConnecting:
		return "connecting"
	case StateLinked:
		return "linked"
	case StateRefused:
		return "refused"
	case StateWrongBoot:
		return "wrong_boot"
	case StateUntrusted:
		return "untrusted"
	case StateVersionMismatch:
		return "version_mismatch"
	case StateRejected:
		return "rejected"
	case StateClosed:
		return "closed"
	default:
		return "unknown"
	}
}

// RefusalReason returns why a sender's last attempt was refused, or "" if the cause may be
// temporary. The error can also come from a TLS handshake with the same keyring.
func RefusalReason(err error) Reason {
	var refused *refusedError
	switch {
	case errors.As(err, &refused):
		return refused.reason()
	case errors.Is(err, keyring.ErrWrongCluster):
		return ReasonWrongCluster
	case isUntrusted(err):
		return ReasonBadKey
	case isRemoteAlert(err):
		return ReasonNotAccepted
	case isPlaintext(err):
		return ReasonPlaintext
	default:
		return ""
	}
}

// stateOf returns the state after an attempt that ended with err.
func stateOf(err error) State {
	var refused *refusedError
	switch {
	case errors.As(err, &refused):
		return refused.state()
	case errors.Is(err, syscall.ECONNREFUSED):
		return StateRefused
	case errors.Is(err, keyring.ErrWrongBoot):
		return StateWrongBoot
	case isUntrusted(err), isRemoteAlert(err), isPlaintext(err):
		return StateUntrusted
	default:
		return StateConnecting
	}
}

// A refusedError reports that the receiver refused the hello.
type refusedError struct {
	code code
	text string
}

func (e *refusedError) Error() string { return "peer refused the link: " + e.text }

func (e *refusedError) reason() Reason {
	switch e.state() {
	case StateVersionMismatch:
		return ReasonVersion
	case StateUntrusted:
		return ReasonWrongCluster
	case StateRejected:
		return ReasonRejected
	default:
		return ""
	}
}

func (e *refusedError) state() State {
	switch e.code {
	case codeVersion:
		return StateVersionMismatch
	case codeWrongBoot:
		return StateWrongBoot
	case codeWrongCluster:
		return StateUntrusted
	case codeStale, codeBusy: // temporary
		return StateConnecting
	default:
		return StateRejected
	}
}

// isUntrusted reports whether this side rejected the other side's certificate.
func isUntrusted(err error) bool {
	return errors.Is(err, keyring.ErrUntrusted) || errors.Is(err, keyring.ErrWrongCluster) ||
		errors.Is(err, keyring.ErrExpired) || errors.Is(err, keyring.ErrNoIdentity)
}

// isRemoteAlert reports whether the other side ended TLS with an alert, such as for a certificate
// that it does not accept.
func isRemoteAlert(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// isPlaintext reports whether the other side does not speak TLS.
func isPlaintext(err error) bool {
	var header tls.RecordHeaderError
	return errors.As(err, &header)
}
