package gateway_test

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/freeport"
)

// valid returns a config that [gateway.Config.Validate] accepts.
func valid() gateway.Config {
	c := gateway.DefaultConfig()
	c.Auth.Type, c.MeshListen = settings.Anonymous, "127.0.0.1:0"
	return c
}

func TestDefaultsRequireAuthenticationAndMeshKey(t *testing.T) {
	c := gateway.DefaultConfig()
	err := c.Validate()
	require.ErrorContains(t, err, "spec.auth: is required")
	require.ErrorContains(t, err, "--mesh-key-file is required")
	c = valid()
	c.MeshAdvertise = "127.0.0.1"
	require.NoError(t, c.Validate())
}

func TestValidateNamesTheFlag(t *testing.T) {
	for want, edit := range map[string]func(*gateway.Config){
		`--listen is "8080": must be host:port`: func(c *gateway.Config) { c.Listen = "8080" },
		`--admin-listen is ":http": port must`:  func(c *gateway.Config) { c.AdminListen = ":http" },
		`--mesh-listen is ":gossip": port must`: func(c *gateway.Config) { c.MeshListen = ":gossip" },
		`got ":7946"`:                           func(c *gateway.Config) { c.MeshListen = ":7946" },
		"--mesh-advertise is a loopback":        func(c *gateway.Config) { c.MeshAdvertise = "10.1.2.3" },
		`--mesh-advertise is "127.0.0.1:99999"`: func(c *gateway.Config) { c.MeshAdvertise = "127.0.0.1:99999" },
		`--join has "gateways"`:                 func(c *gateway.Config) { c.Join = []string{"gateways"} },
		"--cluster: cluster name":               func(c *gateway.Config) { c.Cluster = "" },
		"--node-name is":                        func(c *gateway.Config) { c.NodeName = strings.Repeat("x", 101) },
		`--node-name is "a\n"`:                  func(c *gateway.Config) { c.NodeName = "a\n" },
		`--log-format is "xml": must be text`:   func(c *gateway.Config) { c.LogFormat = "xml" },
		"spec.capacity.connections: must be 1":  func(c *gateway.Config) { c.Capacity.Connections = new(0) },
	} {
		c := valid()
		edit(&c)
		require.ErrorContains(t, c.Validate(), want)
	}
}

// A program that embeds a gateway gets the same errors as one that reads a manifest, and those
// about Secrets.
func TestNewNamesTheField(t *testing.T) {
	for want, edit := range map[string]func(*gateway.Config){
		"spec.typing.ttl: invalid value":                func(c *gateway.Config) { c.Typing.TTL = "soon" },
		`spec.trustedProxies[0]: must be a network`:     func(c *gateway.Config) { c.TrustedProxies = []string{"10.0.0.0/33"} },
		"spec.auth.apiKeysSecretRef: --secrets is":      func(c *gateway.Config) { c.Auth.APIKeysSecretRef = &settings.SecretKeyReference{Name: "a", Key: "b"} },
		"spec.auth.jwt: keys[0]: --secrets is required": func(c *gateway.Config) { useKeys(c, "/a/b/c"); c.Secrets = "" },
		"spec.auth.jwt.keys[0].secretRef: stat":         func(c *gateway.Config) { useKeys(c, "/no/such/file") },
		"set Options.Authenticator":                     func(c *gateway.Config) { c.Auth.Type = "" },
		"spec.auth.allowedOrigins":                      func(c *gateway.Config) { c.Auth.AllowedOrigins = []string{"https://[::::]"} },
		"urlSecretRef: --secrets is":                    func(c *gateway.Config) { keepIn(t, "")(c, nil); c.Secrets = "" },
		"spec.pusher.apps[0].secretRef: --secrets is": func(c *gateway.Config) {
			configure(c, "pusher.apps=[{id: '1', key: k, secretRef: {name: a, key: b}}]")
		},
		"spec.observability.tracing: ": func(c *gateway.Config) {
			configure(c, "observability.tracing={endpoint: 'http://127.0.0.1:1', headersSecretRef: "+secretWith(t, c, "x")+"}")
		},
		"headersSecretRef: --secrets is": func(c *gateway.Config) {
			ref := &settings.SecretKeyReference{Name: "a", Key: "b"}
			c.Observability.Tracing = settings.Tracing{Endpoint: "http://tempo:4318", HeadersSecretRef: ref}
		},
	} {
		c := valid()
		edit(&c)
		_, err := gateway.New(c, gateway.Options{})
		require.ErrorContains(t, err, want)
	}
}

// With an authenticator, nothing else must be configured.
func TestDefaultsOfAnEmbeddedGateway(t *testing.T) {
	host, err := os.Hostname()
	require.NoError(t, err)
	own := func(c *gateway.Config, o *gateway.Options) {
		*c, o.Authenticator = gateway.DefaultConfig(), auth.Anonymous{}
	}
	first, second := embedded(t, own).Status(), embedded(t, own).Status()
	require.Equal(t, host, first.Node)
	require.NotEqual(t, first.Boot, second.Boot)
	require.NotNil(t, first.Peers, "an empty list is not null")
}

func TestMeshKeyAllowsEveryAddress(t *testing.T) {
	c := valid()
	c.MeshListen, c.MeshAdvertise, c.MeshKeyFile = ":7946", "10.1.2.3:7946", "keys"
	c.Join, c.LogFormat = []string{"gateways.example.com:7946", "[::1]:7946"}, "json"
	c.NodeName = strings.Repeat("x", 100)
	require.NoError(t, c.Validate())
}

func TestFlags(t *testing.T) {
	var c gateway.Config
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	c.BindFlags(fs)
	fs.VisitAll(func(f *pflag.Flag) { require.NoError(t, fs.Set(f.Name, cmp.Or(f.NoOptDefVal, "--"+f.Name))) })
	require.Equal(t, gateway.Config{
		Secrets: "--secrets", Listen: "--listen", AdminListen: "--admin-listen", MeshListen: "--mesh-listen",
		MeshAdvertise: "--mesh-advertise", Join: []string{"--join"}, NodeName: "--node-name", Cluster: "--cluster",
		Namespace: "--namespace", SecretsFromEnv: true, PathPrefix: "--path-prefix",
		MeshKeyFile: "--mesh-key-file", MeshOldKeyFiles: []string{"--mesh-old-key-files"}, LogFormat: "--log-format",
	}, c)
	require.NoError(t, gateway.ListenAddress{Address: &c.Listen, Host: "::1"}.Set("80"))
	require.Equal(t, "[::1]:80", c.Listen)
}

func TestEnvironmentSetsFlagsNotOnTheCommandLine(t *testing.T) {
	env := map[string]string{
		"STARLING_LISTEN": "127.0.0.1:1", "STARLING_JOIN": "a:1,b:2", "STARLING_CLUSTER": "", "STARLING_ADMIN_LISTEN": "127.0.0.1:2",
	}
	lookup := func(name string) (string, bool) { v, ok := env[name]; return v, ok }
	c := gateway.DefaultConfig()
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	c.BindFlags(fs)
	require.NoError(t, fs.Parse([]string{"--listen", "127.0.0.1:9", "--mesh-listen", "7", "--node-name", "gw"}))
	require.NoError(t, gateway.ReadEnvironment(fs, lookup))
	want := gateway.DefaultConfig()
	want.Listen, want.AdminListen, want.Join = "127.0.0.1:9", "127.0.0.1:2", []string{"a:1", "b:2"}
	want.MeshListen, want.NodeName = ":7", "gw"
	require.Equal(t, want, c)

	fs.Int("level", 0, "")
	fs.Bool("quiet", false, "")
	env["STARLING_LEVEL"], env["STARLING_QUIET"] = "high", "very"
	err := gateway.ReadEnvironment(fs, lookup)
	require.ErrorContains(t, err, "STARLING_LEVEL")
	require.ErrorContains(t, err, "STARLING_QUIET")
}

// A gateway that cannot start says why, and releases its ports.
func TestRunRefusesBadSettings(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	free, err := freeport.PickForTest(2)
	require.NoError(t, err)
	for want, edit := range map[string]func(*gateway.Config){
		"--log-format":                     func(c *gateway.Config) { c.LogFormat = "" },
		"--mesh-key-file: .*/no/such/file": func(c *gateway.Config) { c.MeshKeyFile = "/no/such/file" },
		"--listen: ":                       func(c *gateway.Config) { c.Listen = taken.Addr().String() },
		"--admin-listen: ":                 func(c *gateway.Config) { c.AdminListen = taken.Addr().String() },
		"mesh: .*in use":                   func(c *gateway.Config) { c.MeshListen = taken.Addr().String() },
	} {
		c := valid()
		c.Listen, c.AdminListen = free[0], free[1]
		edit(&c)
		err := gateway.Run(t.Context(), c, slog.New(slog.DiscardHandler))
		require.Regexp(t, want, fmt.Sprint(err))
		for _, address := range free {
			listener, err := net.Listen("tcp", address)
			require.NoError(t, err, want)
			require.NoError(t, listener.Close())
		}
	}
}

func TestNewMeshRefusesBadSettings(t *testing.T) {
	for want, edit := range map[string]func(*gateway.Config){
		"--mesh-listen: ":                      func(c *gateway.Config) { c.MeshListen = "7946" },
		`--mesh-advertise: resolve "no..host:`: func(c *gateway.Config) { c.MeshAdvertise = "no..host" },
		"create mesh: ":                        func(*gateway.Config) {}, // without keys
	} {
		c := valid()
		edit(&c)
		_, err := gateway.New(c, gateway.Options{NewCluster: gateway.NewMesh})
		require.ErrorContains(t, err, want)
	}
}

func TestRunServesUntilCanceled(t *testing.T) {
	c, book := valid(), new(logBook)
	c.Listen, c.AdminListen, c.Drain.Deregister = "127.0.0.1:0", "127.0.0.1:0", "0s"
	var opts gateway.Options
	withAPI(t)(&c, &opts)
	logged(t, book, slog.LevelInfo)(&c, &opts)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- gateway.Run(ctx, c, opts.Logger) }()
	started := book.await("gateway started")
	address := started["clients"].(string)
	s := &server{
		t: t, client: &httptest.Server{URL: "http://" + address},
		admin: &httptest.Server{URL: fmt.Sprint("http://", started["admin"])},
	}
	s.metric("starling_ready 1")
	require.Equal(t, started["boot"], view[gateway.Status](t, s, "/status").Boot)

	// Connections are pending, so that others may displace them, until they show a valid key.
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer conn.Close()
	s.metric("starling_pending_connections 1")
	const publish = "POST /v1/channels/r/publish HTTP/1.1\r\nHost: x\r\nContent-Length: 12\r\n" +
		"Content-Type: application/json\r\nAuthorization: Bearer "
	_, err = io.WriteString(conn, publish+shopKey+"\r\n\r\n")
	require.NoError(t, err)
	s.metric("starling_pending_connections 0")
	_, err = io.WriteString(conn, `{"type":"x"}`)
	require.NoError(t, err)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode)

	ann := s.member("ann")
	ann.settle() // so that the drain does not find a client that is still being accepted
	cancel()
	ann.expectClose(protocol.CloseGoingAway)
	require.NoError(t, <-done)
	require.Contains(t, book.text(), `"reason":"shutdown"`, "it drains first")
	require.Empty(t, book.lines("drain timed out"))
}

func TestRunFollowsItsKeyFile(t *testing.T) {
	t.Parallel()
	c := valid()
	c.Listen, c.AdminListen, c.MeshListen = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	c.MeshKeyFile = filepath.Join(t.TempDir(), "keys")
	old, next := keyring.NewKey(), keyring.NewKey()
	require.NoError(t, os.WriteFile(c.MeshKeyFile, []byte(old.Encode()), 0o600))
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	runs, changed := make(chan struct{}), make(chan struct{})
	log := io.MultiWriter(signalOn{runs, "gateway started"},
		signalOn{changed, "accepted=\"[" + next.ID() + " " + old.ID()})
	done := make(chan error, 1)
	go func() { done <- gateway.Run(ctx, c, slog.New(slog.NewTextHandler(log, nil))) }()
	awaitSignal(t, runs, "the start") // otherwise it could start with the new key
	require.NoError(t, os.WriteFile(c.MeshKeyFile+".new", []byte(next.Encode()), 0o600))
	require.NoError(t, os.Rename(c.MeshKeyFile+".new", c.MeshKeyFile))
	awaitSignal(t, changed, "the new key")
	cancel()
	require.NoError(t, <-done)
}

// signalOn closes a channel when a text is logged. That must happen only once.
type signalOn struct {
	seen chan struct{}
	text string
}

func (w signalOn) Write(p []byte) (int, error) {
	if strings.Contains(string(p), w.text) {
		close(w.seen)
	}
	return len(p), nil
}
