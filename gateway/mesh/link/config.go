package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"
	"unicode/utf8"

	"github.com/starling-realtime/starling/hub"
)

// Self describes this process to its peers. Cluster and Boot are required. Strings may have up to
// 255 bytes.
type Self struct {
	// Cluster must be the same on both sides.
	Cluster string
	// Boot identifies this run of the process.
	Boot hub.Boot
	// Node is the node's name, for display.
	Node string
	// Advertise is the mesh address, host:port, at which peers reach this process.
	Advertise string
	// AppVersion is this release, for display.
	AppVersion string
	// Versions is the range of supported protocol versions. Default [SupportedVersions].
	Versions VersionRange
	// Features has one bit for each optional feature. Links use the features that both sides have.
	Features uint64
}

// complete checks the fields and fills in the versions.
func (s *Self) complete() error {
	if s.Versions == (VersionRange{}) {
		s.Versions = SupportedVersions()
	}
	if err := s.Versions.check(); err != nil {
		return err
	}
	if s.Cluster == "" {
		return errors.New("cluster must not be empty")
	}
	if s.Boot == 0 {
		return errors.New("boot must not be zero")
	}
	for name, text := range map[string]string{
		"cluster": s.Cluster, "node name": s.Node, "advertised address": s.Advertise, "app version": s.AppVersion,
	} {
		if len(text) > maxText || !utf8.ValidString(text) {
			return fmt.Errorf("%s has %d bytes, must be valid UTF-8 with at most %d bytes", name, len(text), maxText)
		}
	}
	return nil
}

// A VersionRange is a range of protocol versions. Both ends are included, and Min is at least 1.
type VersionRange struct{ Min, Max uint16 }

// SupportedVersions returns the protocol versions that this release supports.
func SupportedVersions() VersionRange { return VersionRange{Min: 1, Max: 1} }

// String returns the range, such as "1 to 3".
func (v VersionRange) String() string { return fmt.Sprintf("%d to %d", v.Min, v.Max) }

func (v VersionRange) check() error {
	if v.Min < 1 || v.Max < v.Min {
		return fmt.Errorf("versions %s: must be 1 <= min <= max", v)
	}
	return nil
}

// common returns the highest version that is in both ranges, or false if there is none.
func (v VersionRange) common(w VersionRange) (uint16, bool) {
	highest := min(v.Max, w.Max)
	return highest, highest >= v.Min && highest >= w.Min
}

// A Peer describes the other side of a connection. It is immutable.
type Peer struct {
	// Boot is verified by the peer's certificate. The other fields are what the peer claims.
	Boot hub.Boot
	// Node, Advertise and AppVersion are as in [Self].
	Node, Advertise, AppVersion string
	// Published is the peer's [SenderConfig.Published]. It is only known for senders.
	Published bool
	// Addr is the connection's remote address.
	Addr string
	// Version is the protocol version of this connection.
	Version uint16
	// Features are the optional features that both sides have.
	Features uint64
}

// Timing has the intervals and timeouts of a link. Zero fields get their defaults.
type Timing struct {
	// Heartbeat is the longest time between two writes, in either direction. Default 1 s.
	Heartbeat time.Duration
	// Silence is how long a connection may receive nothing before it is closed. Default 3 s.
	Silence time.Duration
	// Dial limits the time to dial. Default 2 s.
	Dial time.Duration
	// Handshake limits the time for the first byte, TLS and hello together. Default 5 s.
	Handshake time.Duration
	// BackoffMin and BackoffMax limit the wait between two dials, which doubles each time and is
	// jittered. Default 20 ms and 500 ms.
	BackoffMin, BackoffMax time.Duration
	// Replace is how long a new connection waits for the handler of the previous connection from that
	// boot to return. After that, the new connection is refused, and the sender tries again. It must
	// be well below Handshake. Default 2 s.
	Replace time.Duration
}

// WithDefaults returns t with defaults for its zero fields.
func (t Timing) WithDefaults() Timing {
	return Timing{
		Heartbeat:  cmp.Or(t.Heartbeat, time.Second),
		Silence:    cmp.Or(t.Silence, 3*time.Second),
		Dial:       cmp.Or(t.Dial, 2*time.Second),
		Handshake:  cmp.Or(t.Handshake, 5*time.Second),
		BackoffMin: cmp.Or(t.BackoffMin, 20*time.Millisecond),
		BackoffMax: cmp.Or(t.BackoffMax, 500*time.Millisecond),
		Replace:    cmp.Or(t.Replace, 2*time.Second),
	}
}

// SenderConfig configures a [Sender]. Self, Peer, Dial and TLS are required.
type SenderConfig struct {
	Self   Self
	Timing Timing
	Events SenderEvents
	// Peer is the boot to send to.
	Peer hub.Boot
	// PeerName is the peer's name in logs.
	PeerName string
	// FirstByte is sent first. It selects one of the peer's receivers. Default [FirstByte].
	FirstByte byte
	// Dial connects to the peer. The sender then writes the first byte and starts TLS.
	Dial func(ctx context.Context) (net.Conn, error)
	// TLS returns the keyring's ClientConfig for Peer. It is called for each connection, because keys
	// can change.
	TLS func() *tls.Config
	// Published reports whether this boot accepted publishes before the current stream began, which
	// the receiver may have missed. Default: false.
	Published func() bool
	// StateBudget and PublishBudget limit the unacknowledged bytes of each [Class], including
	// [FrameOverhead] for each frame. Default 16 MiB each.
	StateBudget, PublishBudget int
	// Logger gets changes of the link's state. Default: no logs.
	Logger *slog.Logger
}

// FirstByte is the default first byte of a connection. It lets links share a port with other
// protocols.
const FirstByte = 0xD7

// complete checks the configuration and fills in defaults.
func (c *SenderConfig) complete() error {
	if err := c.Self.complete(); err != nil {
		return fmt.Errorf("link sender: %w", err)
	}
	if c.Peer == 0 || c.Dial == nil || c.TLS == nil {
		return errors.New("link sender: Peer, Dial and TLS are required")
	}
	if c.Published == nil {
		c.Published = func() bool { return false }
	}
	c.FirstByte = cmp.Or(c.FirstByte, FirstByte)
	c.StateBudget = cmp.Or(c.StateBudget, 16<<20)
	c.PublishBudget = cmp.Or(c.PublishBudget, 16<<20)
	c.Timing = c.Timing.WithDefaults()
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return nil
}

// SenderEvents are callbacks of a [Sender], all optional. They run one at a time and without locks,
// and the link waits for them. They must not call the sender's Close or Flush.
type SenderEvents struct {
	// OnLinked is called when a connection is ready to send frames. If the stream was reset, OnReset
	// is called first.
	OnLinked func(Linked)
	// OnAck is called when the receiver has applied the current stream's frames up to acked.
	OnAck func(acked uint64)
	// OnQuery is called for each [Receiver.Query]. After a reconnect the last one may be repeated.
	OnQuery func(n uint64)
	// OnReset is called when the stream was discarded. Until it returns, only EnqueueForced can queue
	// frames for the new stream, and Enqueue returns [ErrReset].
	OnReset func(Reset)
	// OnDown is called when a linked connection has ended, but not after Stop or Close.
	OnDown func(err error)
	// OnGone is called once per outage when the peer's boot is gone: its port refuses connections,
	// or another boot answers there.
	OnGone func(err error)
}

// Linked describes a new connection.
type Linked struct {
	// Resumed says that the receiver knows the stream from an earlier connection.
	Resumed bool
	// Acked is the last frame that the receiver has applied.
	Acked uint64
	// Peer is the receiver.
	Peer Peer
}

// Reset describes a discarded stream.
type Reset struct {
	// Reason is for logs.
	Reason string
	// LostState and LostPublish count the discarded frames of each [Class]. The receiver may have
	// applied some of them.
	LostState, LostPublish int
}

// ReceiverConfig configures a [Receiver]. Self, TLS and Handler are required.
type ReceiverConfig struct {
	Self    Self
	Timing  Timing
	Handler Handler
	// TLS is the keyring's ServerConfig.
	TLS *tls.Config
	// OnRefused is called for each connection that is refused or closed because of an error. It must
	// not block. Optional.
	OnRefused func(reason Reason, addr net.Addr, err error)
	// MaxPending limits the connections that have not completed their handshake. At the limit, a new
	// connection closes the oldest pending one. Default 128.
	MaxPending int
	// MaxPeers limits the boots whose streams are remembered. Default 1024.
	MaxPeers int
	// Logger gets refusals, but the same reason and address only every 10 minutes. Default: no logs.
	Logger *slog.Logger
}

// complete checks the configuration and fills in defaults.
func (c *ReceiverConfig) complete() error {
	if err := c.Self.complete(); err != nil {
		return fmt.Errorf("link receiver: %w", err)
	}
	if c.TLS == nil || c.Handler == nil {
		return errors.New("link receiver: TLS and Handler are required")
	}
	if c.OnRefused == nil {
		c.OnRefused = func(Reason, net.Addr, error) {}
	}
	c.MaxPending = cmp.Or(c.MaxPending, 128)
	c.MaxPeers = cmp.Or(c.MaxPeers, 1024)
	c.Timing = c.Timing.WithDefaults()
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return nil
}

// A Handler applies the frames that peers send. OnStream, OnFrame and OnEOF run one at a time for
// each boot, and concurrently for different boots. The other methods may run at any time.
type Handler interface {
	// OnHello may refuse a peer. The text of the error is sent to the peer.
	OnHello(peer *Peer) error
	// OnStream is called when a connection is accepted, before its first frame. OnEOF follows.
	OnStream(peer *Peer, s Stream)
	// Knows reports whether OnFrame can apply frames of a kind. See [Kind] for what happens to others.
	Knows(kind Kind) bool
	// OnFrame applies a frame. If it returns an error, the connection is closed and the frame is sent
	// again. After five errors for the same frame the sender has to start a new stream. OnFrame should
	// not block, because the peer's next frames wait.
	OnFrame(peer *Peer, f Frame) error
	// OnActivity is called when data from a boot arrives or its frames are applied: at least at every
	// heartbeat, and rarely more than ten times a second.
	OnActivity(boot hub.Boot)
	// OnEOF is called when a connection has ended, after the last OnFrame. err is never nil.
	OnEOF(boot hub.Boot, err error)
}

// A Stream describes the stream of a new connection.
type Stream struct {
	// ID is the stream's random id.
	ID uint64
	// Fresh says that the stream starts with this connection. Otherwise it continues after Applied.
	Fresh bool
	// Replaces says that the same boot had another stream, whose last frames may be lost. It is only
	// set together with Fresh.
	Replaces bool
	// Applied is the last frame that was applied.
	Applied uint64
}
