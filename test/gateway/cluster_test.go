package gateway_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/hub"
)

// ready waits until the gateway accepts clients.
func (s *server) ready() *server {
	s.t.Helper()
	eventually(s.t, func() bool { ready, _ := s.Ready(); return ready }, "ready")
	return s
}

func TestJoinReplyWaitsForInterest(t *testing.T) {
	cluster, use := newCluster()
	asked, applied := make(chan uint64, 1), make(chan struct{})
	cluster.interest = func(ctx context.Context, _ string, seq uint64) bool {
		asked <- seq
		select {
		case <-applied:
			return true
		case <-ctx.Done():
			return false
		}
	}
	s := serve(t, use).ready()
	p := s.member("ann")
	p.say(`{"type":"join","id":1,"payload":{"channel":"r"}}`)
	p.expect("presence:snapshot") // which does not wait
	require.NotZero(t, <-asked)
	p.say(`{"type":"ping"}`)
	close(applied)
	require.Nil(t, p.expect("reply").get(t, "partial"))
	p.expect("pong")

	p.say(`{"type":"join","payload":{"channel":"r","presence":"none"}}`)
	p.settle()
	require.Empty(t, asked, "requests without an id must not wait")
}

func TestJoinIsPartialWhenAPeerIsSlow(t *testing.T) {
	t.Parallel()
	cluster, use := newCluster()
	cluster.interest = func(ctx context.Context, _ string, _ uint64) bool { <-ctx.Done(); return false }
	s := serve(t, use).ready()
	p := s.member("ann")
	require.Equal(t, true, p.join("r").get(t, "partial"))
	s.metric(`starling_joins_partial_total 1`)
}

func TestPublisherWaitsForRoomOnLinks(t *testing.T) {
	cluster, use := newCluster()
	waiting := make(chan struct{})
	room, makeRoom := context.WithCancel(t.Context())
	defer makeRoom()
	cluster.room = func(context.Context) { close(waiting); <-room.Done() }
	s := serve(t, use).ready()
	p := s.member("ann")
	p.join("r")
	p.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":1,"except":"none"}}`)
	awaitSignal(t, waiting, "the publish waits")
	makeRoom()
	p.expect("m")
	p.expect("reply")
}

func TestKeysOfOtherGatewaysAreKnown(t *testing.T) {
	cluster, use := newCluster()
	s := serve(t, use).ready()
	first, duplicate := cluster.host.Remember("ann", "r", "k1", "mid-elsewhere")
	require.False(t, duplicate)
	require.Equal(t, "mid-elsewhere", first)
	p := s.member("ann")
	p.join("r")
	p.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":1,"key":"k1","except":"none"}}`)
	require.Equal(t, "mid-elsewhere", p.expect("reply").get(t, "mid"))
	p.settle()
	s.metric(`starling_publishes_deduplicated_total 1`)
}

func TestClientsAreRefusedBeforeReady(t *testing.T) {
	cluster := &fakeCluster{ready: make(chan struct{})}
	s := serve(t, cluster.use)
	status, body := s.get("/readyz")
	require.Equal(t, http.StatusServiceUnavailable, status)
	require.Equal(t, "waiting for gw-1\n", body)
	status, _ = s.get("/healthz")
	require.Equal(t, http.StatusOK, status)
	answer := s.refused("member=ann", nil)
	require.Equal(t, http.StatusServiceUnavailable, answer.StatusCode)
	require.NotEmpty(t, answer.Header.Get("Retry-After"))
	s.dialRaw("member=ann&handshake=close", nil).expectClose(protocol.CloseAtCapacity)

	close(cluster.ready)
	s.ready().member("ann")
	status, _ = s.get("/readyz")
	require.Equal(t, http.StatusOK, status)
}

// A gateway that others refuse accepts no clients until that has been over for 30 seconds, because
// the others may only be restarting.
func TestRefusedGatewayIsNotReady(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		cluster := &fakeCluster{ready: make(chan struct{})}
		cluster.refused.Store(true)
		g := embedded(t, cluster.use)
		expect := func(after time.Duration, want bool) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			ready, _ := g.Ready()
			require.Equal(t, want, ready)
		}
		expect(2*time.Minute, false)
		cluster.refused.Store(false)
		expect(29*time.Second, false)
		expect(time.Second, true)
	})
}

// A program may serve its registry before the gateway has started.
func TestMetricsCanBeReadDuringTheStart(t *testing.T) {
	registry := prometheus.NewRegistry()
	serve(t, func(_ *gateway.Config, o *gateway.Options) {
		cluster, _ := newCluster()
		o.Registry = registry
		o.NewCluster = func(gateway.ClusterHost) (gateway.Cluster, error) {
			_, err := registry.Gather()
			return cluster, err
		}
	}).metric("starling_connections 0")
}

func TestNewFailsWithItsCluster(t *testing.T) {
	cfg := gateway.DefaultConfig()
	cfg.Auth.Type = settings.Anonymous
	broken := errors.New("port is taken")
	_, err := gateway.New(cfg, gateway.Options{NewCluster: func(gateway.ClusterHost) (gateway.Cluster, error) {
		return nil, broken
	}})
	require.ErrorIs(t, err, broken)
	var opts gateway.Options
	cluster := &fakeCluster{startErr: broken}
	cluster.use(&cfg, &opts)
	_, err = gateway.New(cfg, opts)
	require.EqualError(t, err, "start mesh: port is taken")
	require.Error(t, cluster.ctx.Err(), "what has started must stop")
	_, err = cluster.hub.Join("r", "ann", idleConn{}, hub.JoinOptions{})
	require.ErrorIs(t, err, hub.ErrClosed)
}

// Other gateways learn from its load and its certificate whether a gateway accepts clients.
func TestReadinessIsAnnounced(t *testing.T) {
	for _, synced := range []bool{false, true} {
		withFakeClock(t, func(t *testing.T) {
			keys, err := keyring.New(keyring.Identity{Cluster: "default", Boot: 7}, keyring.Insecure("default"))
			require.NoError(t, err)
			cluster, want := &fakeCluster{ready: make(chan struct{})}, gateway.Load{Headroom: 20_000}
			g := embedded(t, cluster.use, func(_ *gateway.Config, o *gateway.Options) { o.Keys = keys })
			if synced {
				close(cluster.ready)
				want.AcceptPerSecond = 1000
			}
			synctest.Wait()
			require.Equal(t, want, cluster.host.Load())
			require.NoError(t, g.Close(t.Context()))
			config, err := keys.ServerConfig().GetConfigForClient(new(tls.ClientHelloInfo))
			require.NoError(t, err)
			chain, err := x509.ParseCertificates(config.Certificates[0].Certificate[0])
			require.NoError(t, err)
			_, serving := keyring.Claims(tls.ConnectionState{PeerCertificates: chain})
			require.Equal(t, synced, serving)
		})
	}
}

// A gateway that has missed the request learns of a renewal from the others.
func TestRenewalsAreShared(t *testing.T) {
	cluster, use := newCluster()
	edit, sign := tokens(t)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) { use(c, o); edit(c) }).ready()
	old := bearer(sign(jwt.MapClaims{"sub": "ann", "iat": 1}))
	ann := s.dialRaw("", old)
	ann.expect("welcome")
	ann.settle()
	cluster.host.States[0].(*marks.Table[marks.Renewal]).Move("ann", "", marks.Renewal(time.Now().UnixMilli()))
	ann.expect(protocol.TypeRenew)
	require.Equal(t, http.StatusUnauthorized, s.refused("", old).StatusCode)
}
