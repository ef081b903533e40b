package transport

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/pending"
)

// Config configures a [Transport].
type Config struct {
	// Bind is the address and port for UDP and TCP. Port 0 picks a port that is free for both. The
	// zero Addr, 0.0.0.0 and :: bind all addresses. IPv6 zones are not supported.
	Bind netip.AddrPort
	// Streams has a handler for each first byte that is not memberlist's. The first byte has been
	// read. A handler must close the connection, and return soon after ctx is done.
	Streams map[byte]func(ctx context.Context, conn net.Conn)
	// OnDrop is called for each stream that the transport closes, except during shutdown. It must not
	// block. Optional.
	OnDrop func(reason DropReason, addr net.Addr)
	// FirstByteTimeout limits the wait for a stream's first byte. Default 5 s.
	FirstByteTimeout time.Duration
	// MaxPending limits the streams that have not sent their first byte, or that memberlist has not
	// accepted. Default 256.
	MaxPending int
	// Logger gets the errors of the port. Default: no logs.
	Logger *slog.Logger
}

// complete checks the configuration and fills in defaults.
func (c *Config) complete() error {
	for first := range c.Streams {
		if isMemberlist(first) {
			return fmt.Errorf("mesh transport: first byte %d is reserved for memberlist", first)
		}
	}
	if c.Bind.Addr().Zone() != "" {
		return fmt.Errorf("mesh transport: bind address %s must not have a zone", c.Bind)
	}
	if c.OnDrop == nil {
		c.OnDrop = func(DropReason, net.Addr) {}
	}
	if c.FirstByteTimeout <= 0 {
		c.FirstByteTimeout = 5 * time.Second
	}
	if c.MaxPending <= 0 {
		c.MaxPending = 256
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}

// A Transport is a [memberlist.NodeAwareTransport]. All methods are safe for concurrent use.
type Transport struct {
	tcp     *net.TCPListener
	udp     *net.UDPConn
	port    int
	cfg     Config
	pending *pending.Set
	// streams and packets are for memberlist.
	streams chan net.Conn
	packets chan *memberlist.Packet

	ctx    context.Context
	cancel context.CancelFunc
	// running counts the loops that read the port, and the goroutine of each stream.
	running  sync.WaitGroup
	shutdown sync.Once
}

var _ memberlist.NodeAwareTransport = (*Transport)(nil)

// New binds the port and starts to accept connections.
func New(cfg Config) (*Transport, error) {
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	t := &Transport{
		cfg: cfg, pending: pending.NewSet(cfg.MaxPending),
		streams: make(chan net.Conn), packets: make(chan *memberlist.Packet),
	}
	const attempts = 20 // a port that was picked for TCP may be taken for UDP
	err := t.listen()
	for i := 1; err != nil && cfg.Bind.Port() == 0 && i < attempts; i++ {
		err = t.listen()
	}
	if err != nil {
		return nil, fmt.Errorf("binding the mesh port on %s: %w", cfg.Bind, err)
	}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	t.running.Go(t.accept)
	t.running.Go(t.readPackets)
	return t, nil
}

// listen binds the port for TCP and UDP.
func (t *Transport) listen() (err error) {
	ip := t.cfg.Bind.Addr().Unmap().AsSlice() // nil means all addresses, IPv4 and IPv6
	t.tcp, err = net.ListenTCP("tcp", &net.TCPAddr{IP: ip, Port: int(t.cfg.Bind.Port())})
	if err != nil {
		return err
	}
	if bound, ok := t.tcp.Addr().(*net.TCPAddr); ok {
		t.port = bound.Port
	}
	t.udp, err = net.ListenUDP("udp", &net.UDPAddr{IP: ip, Port: t.port})
	if err != nil {
		return errors.Join(err, t.tcp.Close())
	}
	_ = t.udp.SetReadBuffer(2 << 20) // for bursts of gossip; the default works, too
	return nil
}

// pauseAfter logs an error of the port, such as too many open files, and gives it time to pass.
func (t *Transport) pauseAfter(err error) {
	if t.ctx.Err() == nil {
		t.cfg.Logger.Warn("mesh port failed", "error", err)
		sleep.For(t.ctx, 250*time.Millisecond)
	}
}

// Shutdown closes the port and all pending streams, cancels the handlers' contexts, and returns
// when all goroutines have ended. It may be called more than once.
func (t *Transport) Shutdown() error {
	var err error
	t.shutdown.Do(func() {
		t.cancel()
		t.pending.Close()
		err = errors.Join(t.tcp.Close(), t.udp.Close())
	})
	t.running.Wait()
	return err
}

// Addr returns the bound address and port, never port 0. The address is unspecified if the
// transport is bound to all addresses.
func (t *Transport) Addr() netip.AddrPort {
	addr := t.cfg.Bind.Addr().Unmap()
	if !addr.IsValid() {
		addr = netip.IPv6Unspecified()
	}
	return netip.AddrPortFrom(addr, uint16(t.port))
}

// FinalAdvertiseAddr implements [memberlist.Transport]. Without an ip, it returns the bound
// address. If that is unspecified, it prefers this machine's private addresses over public ones,
// and IPv4 over IPv6. Port 0 means the bound port.
func (t *Transport) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	if ip != "" {
		addr, err := netip.ParseAddr(ip)
		if err != nil {
			return nil, 0, fmt.Errorf("advertise address %q must be an IP address: %w", ip, err)
		}
		if port == 0 {
			port = t.port
		}
		return addr.Unmap().AsSlice(), port, nil
	}
	if bound := t.Addr(); !bound.Addr().IsUnspecified() {
		return bound.Addr().AsSlice(), int(bound.Port()), nil
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return nil, 0, fmt.Errorf("listing this machine's addresses: %w", err)
	}
	best, err := pickAdvertise(addrs)
	if err != nil {
		return nil, 0, err
	}
	return best.AsSlice(), t.port, nil
}

// pickAdvertise returns the first address with the highest rank.
func pickAdvertise(addrs []net.Addr) (netip.Addr, error) {
	var best netip.Addr
	bestRank := 0
	for _, a := range addrs {
		prefix, _ := netip.ParsePrefix(a.String()) // if it is invalid, its rank is 0
		addr := prefix.Addr().Unmap()
		if rank := advertiseRank(addr); rank > bestRank {
			best, bestRank = addr, rank
		}
	}
	if bestRank == 0 {
		return netip.Addr{}, errors.New("this machine has no address that peers can reach, set --mesh-advertise")
	}
	return best, nil
}

// advertiseRank returns 0 for addresses that peers cannot reach.
func advertiseRank(addr netip.Addr) int {
	switch {
	case !addr.IsGlobalUnicast():
		return 0
	case addr.IsPrivate() && addr.Is4():
		return 4
	case addr.Is4():
		return 3
	case addr.IsPrivate():
		return 2
	default:
		return 1
	}
}

// StreamCh implements [memberlist.Transport]. It yields memberlist's streams only.
func (t *Transport) StreamCh() <-chan net.Conn { return t.streams }
