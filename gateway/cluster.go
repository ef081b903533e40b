package gateway

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/hub"
)

// A Cluster connects a gateway to the others. All methods are safe for concurrent use. The methods
// of [hub.Replicator] may be called before Start.
type Cluster interface {
	hub.Replicator
	ask.Cluster

	// Start begins to find other gateways and applies their changes to the hub. It returns once the
	// listeners are open, without waiting for other gateways. It is called once.
	Start(ctx context.Context, h *hub.Hub) error

	// Ready returns a channel that is closed once the gateway has fully synced with the peers it
	// found at start, or knows that there are none.
	Ready() <-chan struct{}

	// AwaitInterest waits until every connected peer forwards the channel's messages to this
	// gateway: see [hub.JoinResult]. It returns false if ctx is done first.
	AwaitInterest(ctx context.Context, channel string, seq uint64) (complete bool)

	// CatchUp waits until this gateway has the messages of some channels that wait for a batch at its
	// peers. IsCurrent reports whether there are none, because it has subscribers in the channel.
	CatchUp(ctx context.Context, channels ...string)
	IsCurrent(channel string) bool

	// AwaitRoom waits while the publish queue to a peer is full, for a second at most. It is called
	// before every publish, so it must be cheap when there is room.
	AwaitRoom(ctx context.Context)

	// Announce tells the peers whether this gateway is draining.
	Announce(draining bool)

	// Flush waits until the connected peers have received everything that was forwarded to them.
	Flush(ctx context.Context) error

	// Close leaves the cluster, as gracefully as ctx allows, and releases all resources.
	Close(ctx context.Context) error

	// Status returns the state of the other gateways as this one sees them.
	Status() ClusterStatus
}

// A ClusterHost is what a gateway provides to its [Cluster].
type ClusterHost struct {
	Config Config
	// Boot identifies this run of the gateway. NodeName is its display name.
	Boot     hub.Boot
	NodeName string
	// Keys authenticate the gateways. Nil if the program provided none.
	Keys     *keyring.Keyring
	Logger   *slog.Logger
	Registry prometheus.Registerer
	// Tracer is nil if tracing is off.
	Tracer *telemetry.Tracer
	// Lagging reports whether this gateway's clients cannot keep up. AwaitRoom waits while they
	// cannot, for a second at most, so that links can apply backpressure to peers.
	Lagging   func() bool
	AwaitRoom func(ctx context.Context)
	// Call Cork before a delivery and Uncork after it to save a wake-up. Don't block in between.
	Cork, Uncork func()
	// Load returns the current load and capacity. It is cheap.
	Load func() Load
	// Answers has the handlers for questions from other gateways.
	Answers ask.Handlers
	// States are what all gateways have: the history, and what they know of members.
	States []replica.State
	// Remember records the idempotency key and message ID of a publish on another gateway, so that
	// a retry here is not published again. If the key is known, it returns the first message ID and
	// true.
	Remember func(member, channel, key, mid string) (first string, duplicate bool)
}

// A Reply is a gateway's reply to a question: see [ask.Cluster].
type Reply = ask.Reply

// ClusterStatus is the state of the other gateways as this one sees them.
type ClusterStatus = mesh.Status

// PeerStatus is the state of another gateway, as shown by /status.
type PeerStatus = overview.Peer

// A Refusal describes a gateway that this one cannot connect to, as shown by /status.
type Refusal = overview.Refusal

// Load is a gateway's load and capacity, as announced to the others.
type Load = mesh.Load

// NewMesh connects a gateway to the others as its config describes. Use it as [Options.NewCluster].
//
// A program that uses it must do what [Run] would:
//   - Choose a new random [Options.Boot] for each start.
//   - Load [Options.Keys], and keep them up to date with a [keyring.Follower].
//   - Call [Gateway.Drain] before [Gateway.Close], so that clients move without an interruption.
//   - Restart when /healthz of [Gateway.Handler] or [Gateway.AdminHandler] fails. The other
//     gateways have then not heard from this one for 10 seconds, and it has moved its clients.
func NewMesh(host ClusterHost) (Cluster, error) {
	cfg, err := meshConfig(host)
	if err != nil {
		return nil, err
	}
	m, err := mesh.New(cfg)
	if err != nil {
		return nil, err
	}
	return m, nil
}

func meshConfig(host ClusterHost) (mesh.Config, error) {
	c := host.Config
	bind, err := parseBind(c.meshListen())
	if err != nil {
		return mesh.Config{}, fmt.Errorf("--mesh-listen: %w", err)
	}
	advertise, err := parseAdvertise(c.MeshAdvertise, bind.Port())
	if err != nil {
		return mesh.Config{}, fmt.Errorf("--mesh-advertise: %w", err)
	}
	return mesh.Config{
		Remember: host.Remember, ClientsLag: host.Lagging, AwaitClients: host.AwaitRoom,
		Cork: host.Cork, Uncork: host.Uncork,
		Load: host.Load, Answers: host.Answers, States: host.States,
		Node: host.NodeName, Boot: host.Boot, Cluster: c.Cluster, Bind: bind, Advertise: advertise, Join: c.Join,
		Keys: host.Keys, AppVersion: buildinfo.Version(),
		NodeGrace: c.Presence.NodeGrace.Duration(), DisconnectGrace: c.Presence.DisconnectGrace.Duration(),
		// Clients notice after two heartbeats that their gateway is gone.
		SilentGrace:   2*c.Connection.Heartbeat.Duration() + c.Presence.DisconnectGrace.Duration(),
		PublishBudget: *c.Capacity.LinkQueueBytes, StateBudget: *c.Capacity.LinkQueueBytes,
		Logger: host.Logger, Registerer: host.Registry, Tracer: host.Tracer,
	}, nil
}

// parseBind parses the listen address. Without a host, it means all addresses.
func parseBind(s string) (netip.AddrPort, error) {
	if strings.HasPrefix(s, ":") {
		s = "0.0.0.0" + s
	}
	return resolve(s)
}

// parseAdvertise parses a host or host:port. It may be empty.
func parseAdvertise(s string, port uint16) (netip.AddrPort, error) {
	if s == "" {
		return netip.AddrPort{}, nil
	}
	if _, _, err := net.SplitHostPort(s); err != nil {
		s = net.JoinHostPort(s, strconv.Itoa(int(port)))
	}
	return resolve(s)
}

// resolve resolves host:port to a single address.
func resolve(s string) (netip.AddrPort, error) {
	found, err := net.ResolveTCPAddr("tcp", s)
	if err == nil && found.IP == nil {
		err = errors.New("must have a host")
	}
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("resolve %q: %w", s, err)
	}
	return netip.AddrPortFrom(found.AddrPort().Addr().Unmap(), uint16(found.Port)), nil
}
