package mesh

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/messages"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

// MaxMessageBytes is the largest payload that can be sent to other gateways. A gateway must not
// accept larger ones.
const MaxMessageBytes = 1 << 20

// Config configures a [Mesh]. Node, Boot, Cluster, Bind, Keys, Local and Load are required.
type Config struct {
	// Node is the gateway's human-readable name. Its name in memberlist is Node, a dash and the
	// boot.
	Node string
	// Boot identifies this run of the process. It must not be zero.
	Boot hub.Boot
	// Cluster names the cluster. Gateways of different clusters never connect.
	Cluster string
	// Bind is the address and port for UDP and TCP. Port 0 picks a free one.
	Bind netip.AddrPort
	// Advertise is the address and port that peers dial. Default: the bound address.
	Advertise netip.AddrPort
	// Join lists the addresses (host:port) used to find other gateways. Names are resolved again
	// regularly.
	Join []string
	// Keys authenticate the gateway to its cluster. They must be created for the same Cluster and
	// Boot.
	Keys *keyring.Keyring
	// AppVersion is the release, for display only.
	AppVersion string

	// NodeGrace is how long members stay present after their gateway was last heard, if its process
	// has ended but its host still answers. SilentGrace applies if nothing answers; clients then
	// notice later. It is at least NodeGrace.
	NodeGrace, SilentGrace time.Duration
	// DisconnectGrace is how long the members of a gateway stay present after an orderly shutdown.
	DisconnectGrace time.Duration

	// Local has what the mesh needs from its gateway besides the hub.
	messages.Local
	// Load returns the gateway's current load, to be sent to its peers. It is called about once a
	// second and must be cheap.
	Load func() Load
	// Answers handle the questions of other gateways, by kind: see [messages.Messages.Ask].
	Answers ask.Handlers

	// States are what all gateways have, such as the history. They leave in this order. Optional.
	States []replica.State

	// PublishBudget and StateBudget limit the queues of each peer, in bytes. All peers together use
	// at most four times as much, or [minShare] each if that is more. Default 16 MiB each.
	PublishBudget, StateBudget int

	// Timing holds the links' intervals and Tuning the mesh's own. Zero fields use their defaults.
	Timing link.Timing
	Tuning Tuning

	// Tracer traces sampled publishes. Nil disables tracing.
	Tracer *telemetry.Tracer
	// Logger receives the mesh's log. Default: discard it.
	Logger *slog.Logger
	// Registerer registers the mesh's metrics. Optional.
	Registerer prometheus.Registerer

	// began is when the mesh was created.
	began time.Time
}

// Tuning holds intervals that only tests need to change. Zero fields use their defaults.
type Tuning struct {
	// Checkpoint is the time between two checkpoints on a link. Default 5 s.
	Checkpoint time.Duration
	// Watch is how often the state of each peer is checked while one is suspected. Default 100 ms.
	Watch time.Duration
	// Rejoin is how often the Join addresses are resolved and tried. Retry applies instead until
	// another gateway is found. Default 10 s and 500 ms.
	Rejoin, Retry time.Duration
	// Alone is how long the Join addresses must resolve to this gateway only before it considers
	// itself alone. Default 5 s.
	Alone time.Duration
	// InterestTimeout limits how long [Mesh.AwaitInterest] waits. Default 1 s.
	InterestTimeout time.Duration
	// Pause limits how long publishers wait for a link that is over its budget. Default 1 s.
	Pause time.Duration
	// Load is how often this gateway sends its load to its peers. Default 1 s.
	Load time.Duration
	// PushPull is the interval of memberlist's full state exchange. Default 15 s.
	PushPull time.Duration
	// Network connects to other gateways. Tests replace it to simulate failures. Default: the real
	// network.
	Network Network
}

// A Network connects to other gateways.
type Network interface {
	// Dial opens a connection to a peer's address (host:port).
	Dial(ctx context.Context, address string) (net.Conn, error)
	// Wrap returns the transport for memberlist: t itself or a wrapper around it.
	Wrap(t memberlist.NodeAwareTransport) memberlist.NodeAwareTransport
}

// realNetwork is the real network.
type realNetwork struct{}

func (realNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", address)
}

func (realNetwork) Wrap(t memberlist.NodeAwareTransport) memberlist.NodeAwareTransport { return t }

const defaultBudget = 16 << 20

func (c Config) withDefaults() Config {
	setDefault(&c.PublishBudget, defaultBudget)
	setDefault(&c.StateBudget, defaultBudget)
	setDefault(&c.Tuning.Checkpoint, 5*time.Second)
	setDefault(&c.Tuning.Watch, 100*time.Millisecond)
	setDefault(&c.Tuning.Rejoin, 10*time.Second)
	setDefault(&c.Tuning.Retry, 500*time.Millisecond)
	setDefault(&c.Tuning.Alone, 5*time.Second)
	setDefault(&c.Tuning.InterestTimeout, time.Second)
	setDefault(&c.Tuning.Pause, time.Second)
	setDefault(&c.Tuning.Load, time.Second)
	setDefault(&c.Tuning.PushPull, 15*time.Second)
	if c.began.IsZero() {
		c.began = time.Now()
	}
	c.Timing = c.Timing.WithDefaults()
	c.SilentGrace = max(c.SilentGrace, c.NodeGrace)
	setDefault[Network](&c.Tuning.Network, realNetwork{})
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// roster returns the time limits for the state of each peer.
func (c Config) roster() roster.Config {
	return roster.Config{
		Silence: c.Timing.Silence, NodeGrace: c.NodeGrace, SilentGrace: c.SilentGrace, DisconnectGrace: c.DisconnectGrace,
		Began: c.began,
	}
}

func (c Config) validate() error {
	switch {
	case c.Node == "":
		return errors.New("node: must not be empty")
	case c.Boot == 0:
		return errors.New("boot: must not be zero")
	case c.Keys == nil:
		return errors.New("keys: must be set")
	case c.Remember == nil || c.ClientsLag == nil || c.AwaitClients == nil || c.Load == nil,
		c.Cork == nil || c.Uncork == nil:
		return errors.New("local functions: must be set")
	case !c.Bind.IsValid():
		return errors.New("bind: must be a valid address")
	case c.NodeGrace < 0 || c.DisconnectGrace < 0:
		return errors.New("grace periods must not be negative")
	}
	return nil
}
