// Package discovery finds the other gateways of a cluster with memberlist (SWIM over UDP), which
// also detects crashes. Over gossip, gateways only exchange addresses and a few bytes of metadata.
//
// Memberlist hides why gateways cannot join each other. So the package also asks a gateway that
// answers but refuses this one for its reason, and decides which side must not accept clients.
//
// Files: memberlist.go has the configuration and callbacks, join.go looks for gateways, and
// refusals.go judges those that refuse this one.
package discovery

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/transport"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

// Config configures a [Discovery]. All fields except Join and Registerer are required.
type Config struct {
	// Node, Boot, Cluster and Version describe this gateway. History reports whether it stores
	// messages.
	Node    string
	Boot    hub.Boot
	Cluster string
	Version string
	History bool
	// Advertise is the address at which other gateways reach this one.
	Advertise netip.AddrPort
	// Join lists the addresses (host:port) of other gateways.
	Join []string
	Keys *keyring.Keyring
	// Transport carries memberlist's traffic, and Wrap can replace it in tests.
	Transport *transport.Transport
	Wrap      func(memberlist.NodeAwareTransport) memberlist.NodeAwareTransport
	// Dial opens a connection to another gateway.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Rejoin is how often the Join addresses are resolved and tried. Retry applies instead until
	// another gateway is found.
	Rejoin, Retry time.Duration
	// Alone is how long the Join addresses must resolve to this gateway only before it considers
	// itself alone.
	Alone time.Duration
	// PushPull is the interval of memberlist's full state exchange.
	PushPull   time.Duration
	Host       Host
	Refused    *prometheus.CounterVec
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// A Host gets what memberlist finds, and knows what the links say.
type Host interface {
	// Found and Died report changes to the gateways that memberlist considers alive.
	Found(boot hub.Boot, s roster.Sighting)
	Died(boot hub.Boot)
	// Gateways returns the other gateways that were found and not removed.
	Gateways() []Gateway
	// IsReady reports whether this gateway accepts clients.
	IsReady() bool
	// Changed is called when the refusals have changed.
	Changed()
}

// A Gateway is another gateway, as the links see it.
type Gateway struct {
	Boot    hub.Boot
	Address string
	// IsAlive is what memberlist says. IsHeard reports whether data arrives from the gateway, and
	// IsLinked whether both lanes to it work.
	IsAlive, IsHeard, IsLinked bool
	// Serving reports whether the gateway accepts clients.
	Serving bool
	// Err is why the link to the gateway is down.
	Err error
}

// A Discovery finds other gateways. All methods are safe for concurrent use.
type Discovery struct {
	cfg Config
	// members is set by Start.
	members *memberlist.Memberlist
	// gossipKeys are memberlist's copy of the keys.
	gossipKeys *memberlist.Keyring
	// refused limits the log of what others send, and failed that of what this gateway tries.
	refused, failed *link.RefusalLog
	// draining is the state last passed to Announce.
	draining atomic.Bool
	// joined is closed when another gateway was found, and alone when there is none.
	joined, alone chan struct{}

	mu sync.Mutex
	// refusals are the gateways that answer but cannot be joined.
	refusals []Refusal
	// unseen has the gateways that another one is connected to and this one is not.
	unseen map[hub.Boot][]hub.Boot
}

// New returns a discovery that has not started.
func New(cfg Config) (*Discovery, error) {
	d := &Discovery{
		cfg: cfg, refused: link.NewRefusalLog(), failed: link.NewRefusalLog(), unseen: make(map[hub.Boot][]hub.Boot),
		joined: make(chan struct{}), alone: make(chan struct{}),
	}
	keys := cfg.Keys.MemberlistKeys()
	ring, err := memberlist.NewKeyring(keys, keys[0])
	if err != nil {
		return nil, fmt.Errorf("making memberlist's keyring: %w", err)
	}
	d.gossipKeys = ring
	if cfg.Registerer != nil {
		cfg.Registerer.MustRegister(meter.Reader(d.scrape))
	}
	return d, nil
}

// Start starts memberlist. It does not join other gateways: see [Discovery.Run].
func (d *Discovery) Start() error {
	members, err := memberlist.Create(d.memberlistConfig())
	if err != nil {
		return fmt.Errorf("starting memberlist: %w", err)
	}
	d.members = members
	return nil
}

// Joined returns a channel that is closed when another gateway was found.
func (d *Discovery) Joined() <-chan struct{} { return d.joined }

// Alone returns a channel that is closed when there is no other gateway.
func (d *Discovery) Alone() <-chan struct{} { return d.alone }

// Announce tells the other gateways whether this one is draining, so that they do not send clients
// to it. It waits until memberlist has sent the update, at most a second.
func (d *Discovery) Announce(draining bool) error {
	d.draining.Store(draining)
	if err := d.members.UpdateNode(time.Second); err != nil {
		return fmt.Errorf("announcing to the mesh: %w", err)
	}
	return nil
}

// Leave tells the other gateways that this one leaves.
func (d *Discovery) Leave() {
	if d.members == nil {
		return
	}
	if err := d.members.Leave(time.Second); err != nil {
		// Memberlist could not reach enough nodes in time. The links have already sent close notices.
		d.cfg.Logger.Debug("leaving memberlist", "error", err)
	}
}

// Close stops memberlist, which also shuts down the transport.
func (d *Discovery) Close() error {
	if d.members == nil {
		return nil
	}
	if err := d.members.Shutdown(); err != nil {
		return fmt.Errorf("stopping memberlist: %w", err)
	}
	return nil
}
