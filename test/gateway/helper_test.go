package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// patience is the timeout of every wait. Only failing tests reach it.
const patience = gatewaytest.Patience

// A server is a gateway with its own listeners.
type server struct {
	*gatewaytest.Server
	t             *testing.T
	client, admin *httptest.Server
}

// serve starts an anonymous gateway for the duration of the test, whose members leave at once. edit
// changes its config.
func serve(t *testing.T, edit func(*gateway.Config, *gateway.Options)) *server {
	t.Helper()
	return newServer(t, gatewaytest.Start(t, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Presence.DisconnectGrace = "0s"
		if edit != nil {
			edit(cfg, opts)
		}
	}))
}

// embedded starts a gateway without listeners, which also works in [withFakeClock].
func embedded(t *testing.T, edits ...func(*gateway.Config, *gateway.Options)) *gateway.Gateway {
	t.Helper()
	cfg, opts := valid(), gateway.Options{}
	for _, edit := range edits {
		edit(&cfg, &opts)
	}
	g, err := gateway.New(cfg, opts)
	require.NoError(t, err)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		require.NoError(t, g.Close(ctx))
	})
	return g
}

func newServer(t *testing.T, s *gatewaytest.Server) *server {
	return &server{Server: s, t: t, client: s.Client, admin: s.Admin}
}

// set returns an edit for [serve] that changes settings, as --set does.
func set(assignments ...string) func(*gateway.Config, *gateway.Options) {
	return func(c *gateway.Config, _ *gateway.Options) { configure(c, assignments...) }
}

func configure(c *gateway.Config, assignments ...string) {
	text, err := json.Marshal(c.Settings)
	if err == nil {
		c.Settings, err = manifest.Settings(text, assignments...)
	}
	if err != nil {
		panic(err)
	}
}

// secret makes a file the Secret NAME/KEY of the config, and returns the value of a secretRef. All
// files must be in folders next to each other, as those of [testing.T.TempDir] are.
func secret(c *gateway.Config, path string) string {
	folder := filepath.Dir(path)
	c.Secrets = filepath.Dir(folder)
	return fmt.Sprintf("{name: %q, key: %q}", filepath.Base(folder), filepath.Base(path))
}

// secretWith is like [secret] for a new file with a text.
func secretWith(t *testing.T, c *gateway.Config, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return secret(c, path)
}

// useKeys makes a gateway verify tokens with keys from files. Without rules, it opens all channels.
func useKeys(c *gateway.Config, paths ...string) {
	keys := make([]string, len(paths))
	for i, path := range paths {
		algorithm, file, found := strings.Cut(path, ":")
		if !found {
			algorithm, file = "", path
		}
		keys[i] = fmt.Sprintf("{name: key-%d, secretRef: %s}", i, secret(c, file))
		if found {
			keys[i] = strings.Replace(keys[i], "{", "{algorithm: "+algorithm+", ", 1)
		}
	}
	configure(c, "auth.type=JWT", "auth.jwt.keys=["+strings.Join(keys, ", ")+"]",
		`auth.rules?=[{channels: ["*"], allow: [join, publish, presence, typing, history], to: {type: Everyone}}]`)
}

func (s *server) url(query string) string {
	return "ws" + strings.TrimPrefix(s.client.URL, "http") + "/ws?" + query
}

// A peer is a client with the steps of these tests.
type peer struct {
	*raw.Client
	t       *testing.T
	welcome frame
	// ignored is a type of frames that next skips.
	ignored string
	// followsRoles makes next return the events about permissions and members, which come at any time.
	followsRoles bool
}

type frame raw.Frame

// get returns a field of the payload.
func (f frame) get(t *testing.T, name string) any {
	t.Helper()
	var fields map[string]any
	require.NoError(t, json.Unmarshal(f.Payload, &fields), "%s", f.Payload)
	return fields[name]
}

// dial connects and reads the welcome message.
func (s *server) dial(query string) *peer {
	s.t.Helper()
	p := s.dialRaw(query, nil)
	p.welcome = p.expect("welcome")
	return p
}

// member connects an anonymous member.
func (s *server) member(name string) *peer {
	s.t.Helper()
	return s.dial("member=" + url.QueryEscape(name))
}

func (s *server) dialRaw(query string, header http.Header) *peer {
	s.t.Helper()
	c := gatewaytest.Connect(s.t, s.client, query, header)
	c.Checker = apitest.NewConversation(s.t)
	return &peer{Client: c, t: s.t}
}

// refused connects, which must fail, and returns the response.
func (s *server) refused(query string, header http.Header) *http.Response {
	s.t.Helper()
	dialer := websocket.Dialer{HandshakeTimeout: patience}
	_, response, err := dialer.Dial(s.url(query), header)
	require.ErrorIs(s.t, err, websocket.ErrBadHandshake)
	return response
}

// say sends a text frame.
func (p *peer) say(format string, args ...any) {
	p.t.Helper()
	p.Say(format, args...)
}

// next reads the next frame.
func (p *peer) next() frame {
	p.t.Helper()
	f := frame(p.Next())
	isAboutRoles := f.Type == protocol.TypeAllowed || f.Type == protocol.TypeMemberships
	if p.ignored != "" && f.Type == p.ignored || isAboutRoles && !p.followsRoles {
		return p.next()
	}
	return f
}

// expect reads the next frame, which must have this type.
func (p *peer) expect(typ string) frame {
	p.t.Helper()
	f := p.next()
	require.Equal(p.t, typ, f.Type, "%s", f.Payload)
	return f
}

// expectError reads the next frame, which must be an error with this code, and returns its message.
func (p *peer) expectError(code protocol.ErrorCode) string {
	p.t.Helper()
	f := p.expect("error")
	require.Equal(p.t, string(code), f.get(p.t, "code"), "%s", f.Payload)
	return f.get(p.t, "message").(string)
}

// expectClose reads until the connection is closed with this code, and returns the reason.
func (p *peer) expectClose(code protocol.CloseCode) string {
	p.t.Helper()
	return p.AwaitClose(int(code))
}

// join joins a channel and reads the snapshot and the reply.
func (p *peer) join(channel string) frame {
	p.t.Helper()
	p.say(`{"type":"join","id":"j","payload":{"channel":%q}}`, channel)
	p.expect("presence:snapshot")
	return p.expect("reply")
}

// settle waits until the server has handled all requests, and checks that no other frame has
// arrived.
func (p *peer) settle() {
	p.t.Helper()
	p.say(`{"type":"ping","payload":"settle"}`)
	require.Equal(p.t, `"settle"`, string(p.expect("pong").Payload))
}

// eventually waits for a condition, which it checks less and less often.
func eventually(t *testing.T, condition func() bool, message string) {
	t.Helper()
	pause := time.Millisecond
	for begin := time.Now(); !condition(); pause = min(2*pause, 64*time.Millisecond) {
		require.Less(t, time.Since(begin), patience, message)
		time.Sleep(pause)
	}
}

// eventuallyStable is a cheaper [eventually] for a condition that takes many seconds, and then
// stays true.
func eventuallyStable(t *testing.T, condition func() bool, message string) {
	t.Helper()
	for begin := time.Now(); !condition(); time.Sleep(500 * time.Millisecond) {
		require.Less(t, time.Since(begin), patience, message)
	}
}

// awaitSignal waits for a value from a channel, or until it is closed.
func awaitSignal(t *testing.T, signal <-chan struct{}, message string) {
	t.Helper()
	select {
	case <-signal:
	case <-time.After(patience):
		require.FailNow(t, "timed out", message)
	}
}

// withFakeClock is [synctest.Test] on one thread, for tests that are not parallel. On several, the
// race detector can crash: https://github.com/golang/go/issues/78156.
func withFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	threads := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(threads)
	synctest.Test(t, test)
}

// newPatientMesh is like [gateway.NewMesh], but never takes a slow gateway for one that has failed.
// Many gateways in one process can be silent for seconds on a busy machine, which causes gaps.
func newPatientMesh(host gateway.ClusterHost) (gateway.Cluster, error) {
	c := host.Config
	cfg := mesh.Config{
		Remember: host.Remember, ClientsLag: host.Lagging, AwaitClients: host.AwaitRoom,
		Cork: host.Cork, Uncork: host.Uncork,
		Load: host.Load, Answers: host.Answers, States: host.States,
		Node: host.NodeName, Boot: host.Boot, Cluster: c.Cluster, Keys: host.Keys,
		Bind: netip.MustParseAddrPort(c.MeshListen), Join: c.Join,
		NodeGrace: c.Presence.NodeGrace.Duration(), DisconnectGrace: c.Presence.DisconnectGrace.Duration(),
		PublishBudget: *c.Capacity.LinkQueueBytes, StateBudget: *c.Capacity.LinkQueueBytes,
		Logger: host.Logger, Registerer: host.Registry,
	}
	cfg.Timing.Silence, cfg.Timing.Dial, cfg.Timing.Handshake = 5*time.Minute, time.Minute, time.Minute
	return mesh.New(cfg)
}
