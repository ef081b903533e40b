package discovery

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/transport"
)

// dialKeys connects in memory to the links of a gateway with the given keys.
func dialKeys(keys *keyring.Keyring) func(context.Context, string) (net.Conn, error) {
	return func(context.Context, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			_, _ = far.Read(make([]byte, 1))
			_, _ = io.Copy(io.Discard, tls.Server(far, keys.ServerConfig()))
		}()
		return near, nil
	}
}

// A deadEnd is a transport on which nobody answers memberlist. It counts the attempts to join.
type deadEnd struct {
	memberlist.NodeAwareTransport
	joins atomic.Int32
}

func (d *deadEnd) DialAddressTimeout(memberlist.Address, time.Duration) (net.Conn, error) {
	d.joins.Add(1)
	return nil, syscall.ECONNREFUSED
}

const ownAddress, otherAddress = "10.0.0.1:7946", "10.0.0.2:7946"

// newIsolated returns an instance without sockets, for simulated time.
func newIsolated(t *testing.T) (*instance, *deadEnd) {
	t.Helper()
	closed, err := transport.New(transport.Config{Bind: netip.MustParseAddrPort("127.0.0.1:0")})
	require.NoError(t, err)
	require.NoError(t, closed.Shutdown())
	i, network := newInstance(t, 1), &deadEnd{NodeAwareTransport: closed}
	i.cfg.Transport, i.cfg.Advertise = closed, netip.MustParseAddrPort(ownAddress)
	i.cfg.Retry, i.cfg.Alone, i.cfg.Rejoin, i.cfg.PushPull = time.Second, 3*time.Second, 5*time.Second, time.Hour
	i.cfg.Wrap = func(memberlist.NodeAwareTransport) memberlist.NodeAwareTransport { return network }
	i.cfg.Dial = func(context.Context, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED }
	require.NoError(t, i.Start())
	t.Cleanup(func() { require.NoError(t, i.Close()) })
	return i, network
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// A gateway tries its join addresses every second while that may make it ready, and otherwise every
// five. It is only alone if all of them lead to itself.
func TestLookingForGateways(t *testing.T) {
	heard := Gateway{Boot: 3, Address: "10.0.0.3:7946", IsAlive: true, IsHeard: true}
	for name, tt := range map[string]struct {
		join            string
		known           Gateway
		starting, ready bool
		// The results after 9.5 seconds.
		joins         int
		joined, alone bool
	}{
		"no addresses":     {},
		"only itself":      {join: ownAddress, alone: true},
		"unresolved":       {join: "no-port"},
		"nobody answers":   {join: otherAddress, joins: 10},
		"dead":             {join: otherAddress, known: Gateway{Address: otherAddress}, joins: 10},
		"alive":            {join: otherAddress, known: Gateway{Address: otherAddress, IsAlive: true}},
		"another is heard": {join: otherAddress, known: heard, joins: 2, joined: true},
		"held":             {join: otherAddress, known: heard, starting: true, joins: 10, joined: true},
		"already ready":    {join: otherAddress, known: heard, starting: true, ready: true, joins: 2, joined: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				i, network := newIsolated(t)
				i.cfg.Join, i.host.gateways, i.host.ready = strings.Fields(tt.join), []Gateway{tt.known}, tt.ready
				if tt.starting {
					i.cfg.Dial = dialKeys(newInstance(t, 2).cfg.Keys)
				}
				go i.Run(t.Context())
				time.Sleep(2500 * time.Millisecond)
				require.False(t, isClosed(i.Alone()))
				time.Sleep(7 * time.Second)
				synctest.Wait()
				require.Equal(t, []bool{tt.joined, tt.alone}, []bool{isClosed(i.Joined()), isClosed(i.Alone())})
				require.Equal(t, tt.starting, len(i.Refusals()) > 0)
				require.Equal(t, tt.joins, strings.Count(i.log.String(), "no gateway at join address"))

				require.NoError(t, i.cfg.Keys.Set(keyring.Insecure("test")))
				synctest.Wait()
				require.EqualValues(t, tt.joins+min(tt.joins, 1), network.joins.Load(), "new keys are tried at once")
			})
		})
	}
}

// Only a gateway that has found nobody changes its primary key for one that lacks it.
func TestPrimaryKeyStaysOnceJoined(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := newIsolated(t)
		own, common := keyring.NewKey(), keyring.Insecure("test")[0]
		require.NoError(t, i.cfg.Keys.Set([]keyring.Key{own, common}))
		i.cfg.Dial = dialKeys(newInstance(t, 2).cfg.Keys)
		other := []netip.AddrPort{netip.MustParseAddrPort(otherAddress)}
		i.joinAll(t.Context(), other, true)
		require.Equal(t, own.ID(), i.cfg.Keys.IDs()[0])
		i.joinAll(t.Context(), other, false)
		require.Equal(t, common.ID(), i.cfg.Keys.IDs()[0])
	})
}

// An address that accepts connections but never reads does not stop the search.
func TestProbeHasATimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, began := newInstance(t, 1), time.Now()
		conn, _ := net.Pipe()
		i.cfg.Dial = func(context.Context, string) (net.Conn, error) { return conn, nil }
		r, there := i.probe(t.Context(), netip.MustParseAddrPort(otherAddress), false)
		require.False(t, there)
		require.Contains(t, r.Error, "writing the first byte")
		require.Equal(t, 2*time.Second, time.Since(began))
	})
}

func TestMemberlistIsConfigured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := newIsolated(t)
		require.Equal(t, ownAddress, i.members.LocalNode().Address())
		require.NoError(t, i.Announce(true))
		i.Leave()
		require.NotContains(t, i.log.String(), "leaving memberlist")

		c := i.memberlistConfig()
		suspicion := c.ProbeInterval * time.Duration(c.SuspicionMult*c.SuspicionMaxTimeoutMult)
		require.LessOrEqual(t, suspicion, 1500*time.Millisecond, "crashes are detected soon")
		require.LessOrEqual(t, c.GossipInterval, 250*time.Millisecond, "and others learn of them soon")
		require.GreaterOrEqual(t, float64(c.GossipNodes)/c.GossipInterval.Seconds(), 30.0, "also in a large cluster")
		require.LessOrEqual(t, c.TCPTimeout, probeTimeout, "a silent address delays all others")
		require.Equal(t, i.cfg.PushPull, c.PushPullInterval)
		require.Equal(t, []bool{true, true}, []bool{c.GossipVerifyIncoming, c.GossipVerifyOutgoing})
		c.Logger.Print("[ERR] memberlist: Decrypt packet failed")
		require.Contains(t, i.log.String(), `msg="gossip refused" reason=bad_key`)

		i.cfg.Advertise = netip.AddrPort{}
		require.ErrorContains(t, i.Start(), "starting memberlist")
	})
}
