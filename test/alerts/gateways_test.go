//go:build envtest

package alerts

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	kube "sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const room = "room"

// secretFile writes Secrets for --secrets, from alternating names and values.
func secretFile(t *testing.T, secrets ...string) (flag string) {
	t.Helper()
	folder := t.TempDir()
	for ; len(secrets) > 0; secrets = secrets[2:] {
		require.NoError(t, os.Mkdir(filepath.Join(folder, secrets[0]), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(folder, secrets[0], "key"), []byte(secrets[1]), 0o600))
	}
	return "--secrets=" + folder
}

// connect connects a client to a gateway, to which it also returns.
func connect(t *testing.T, g *gatewaytest.Node, member string) *client.Client {
	t.Helper()
	c, err := client.Connect(t.Context(), "ws://"+g.Address(), client.Options{
		Member: member, Backoff: client.Backoff{First: 100 * time.Millisecond, Max: time.Second},
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func join(t *testing.T, c *client.Client) *client.Channel {
	t.Helper()
	channel, err := c.Join(t.Context(), room, client.JoinOptions{})
	require.NoError(t, err)
	return channel
}

func fullCluster(t *testing.T, w *world) {
	const limit = 10
	c := w.cluster(t, "full", fmt.Sprintf(`{auth: {type: Anonymous}, capacity: {connections: %d}}`, limit))
	c.start(2)
	c.awaitReady(2)
	for _, g := range c.gateways {
		for i := range limit {
			connect(t, g, fmt.Sprint("member-", i))
		}
		// This one keeps trying.
		waiting, err := client.New("ws://"+g.Address(), client.Options{Member: "waiting"})
		require.NoError(t, err)
		t.Cleanup(func() { _ = waiting.Close() })
	}
	w.fires(t, "StarlingClusterFull", "namespace=full", "realtime_starling_dev_cluster=chat")
	w.fires(t, "StarlingConnectionsNearLimit", "namespace=full", "pod=chat-gateway-1")
	w.fires(t, "StarlingLimitHit", "namespace=full", "limit=capacity.connections")
	w.fires(t, "StarlingClusterFault", "namespace=full", "cluster=chat", "reason=ClusterFull")
	w.fires(t, "StarlingClusterDegraded", "namespace=full", "cluster=chat", "reason=ClusterFull")
}

func refusedClients(t *testing.T, w *world) {
	const key = "0123456789abcdef0123456789abcdef"
	c := w.cluster(t, "refused", `{auth: {type: JWT, jwt: {keys: [{name: first, secretRef: {name: jwt, key: key}}]}}}`)
	c.start(1, secretFile(t, "jwt", key))
	c.awaitReady(1)
	expired := raw.Token(key, "ann", map[string]any{"exp": time.Now().Add(-time.Hour).Unix()})
	background(t, func(ctx context.Context) {
		for ctx.Err() == nil {
			_, response, err := websocket.DefaultDialer.DialContext(ctx, "ws://"+c.gateways[0].Address()+"/ws",
				raw.Bearer(expired))
			if ctx.Err() == nil && (err == nil || response == nil || response.StatusCode != http.StatusUnauthorized) {
				t.Errorf("the reply to an expired token is %v, %v", response, err)
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.fires(t, "StarlingClientsRefused", "namespace=refused", "pod=chat-gateway-1")
	w.fires(t, "StarlingClusterFault", "namespace=refused", "cluster=chat", "reason=ClientsRefused")
}

// keyFile writes a file with new mesh keys, or with those of other files.
func keyFile(t *testing.T, of ...string) (path string) {
	t.Helper()
	random := make([]byte, 32)
	_, _ = rand.Read(random)
	text := base64.StdEncoding.EncodeToString(random) + "\n"
	if len(of) > 0 {
		text = ""
	}
	for _, other := range of {
		more, err := os.ReadFile(other)
		require.NoError(t, err)
		text += string(more)
	}
	path = filepath.Join(t.TempDir(), "mesh.keys")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// A gateway has another mesh key than the one that serves clients.
func wrongKey(t *testing.T, w *world) {
	c := w.cluster(t, "key", `{auth: {type: Anonymous}}`)
	first, second := c.add(), c.add()
	join := "--join=" + first.Mesh() + "," + second.Mesh()
	c.run(first, join, "--mesh-key-file="+keyFile(t))
	c.awaitReady(1)
	c.run(second, join, "--mesh-key-file="+keyFile(t))
	w.fires(t, "StarlingMeshRefused", "namespace=key", "pod=chat-gateway-2", "reason=bad_key")
	w.fires(t, "StarlingGatewayNotReady", "namespace=key", "pod=chat-gateway-2")
	w.fires(t, "StarlingClusterFault", "namespace=key", "cluster=chat", "reason=MeshRefused")
	w.fires(t, "StarlingClusterNotReady", "namespace=key", "cluster=chat")
}

// Two gateways have different mesh keys, and a third one has both.
func halfRotatedKeys(t *testing.T, w *world) {
	c := w.cluster(t, "rotation", `{replicas: 3, auth: {type: Anonymous}}`)
	one, two := keyFile(t), keyFile(t)
	all := []*gatewaytest.Node{c.add(), c.add(), c.add()}
	join := "--join=" + all[0].Mesh() + "," + all[1].Mesh() + "," + all[2].Mesh()
	for i, keys := range []string{one, keyFile(t, one, two), two} {
		c.run(all[i], join, "--mesh-key-file="+keys)
		c.awaitReady(i + 1)
	}
	w.fires(t, "StarlingPeersUnseen", "namespace=rotation")
}

// The ports between the gateways are closed: connections to them get no answer.
func closedPorts(t *testing.T, w *world) {
	wall, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = wall.Close() })
	c := w.cluster(t, "closed", `{auth: {type: Anonymous}}`)
	for range 2 {
		c.run(c.add(), "--join="+wall.Addr().String())
	}
	w.fires(t, "StarlingGatewayIsolated", "namespace=closed", "pod=chat-gateway-1") // takes 30 s
	w.fires(t, "StarlingMeshNotConverged", "namespace=closed", "cluster=chat")
}

func crash(t *testing.T, w *world) {
	c := w.cluster(t, "crash", `{auth: {type: Anonymous}}`)
	c.start(2)
	c.awaitReady(2)
	for i, g := range c.gateways {
		channel := join(t, connect(t, g, fmt.Sprint("member-", i)))
		_, err := channel.Publish(t.Context(), "hello", nil, client.PublishOptions{})
		require.NoError(t, err)
	}
	w.is(t, `count(starling_mesh_gaps_total{namespace="crash"} == 0)`, "2")
	require.NoError(t, c.gateways[0].Process().Signal(syscall.SIGKILL))
	w.fires(t, "StarlingMessagesLost", "namespace=crash", "pod=chat-gateway-2")
}

// One of two gateways is frozen, like on a node that has failed.
func frozen(t *testing.T, w *world) {
	c := w.cluster(t, "frozen",
		`{auth: {type: Anonymous}, capacity: {linkQueueBytes: 65536}, history: {rules: [{channels: ["stored:*"]}]}}`)
	c.start(2)
	c.awaitReady(2)
	join(t, connect(t, c.gateways[0], "reader"))
	writer := join(t, connect(t, c.gateways[1], "writer"))
	w.is(t, `count(starling_history_complete{namespace="frozen"} == 1)`, "2")
	c.failNodes()
	require.NoError(t, c.gateways[0].Process().Signal(syscall.SIGSTOP))
	text := strings.Repeat("x", 16<<10)
	for range 10 {
		_, err := writer.Publish(t.Context(), "text", text, client.PublishOptions{})
		require.NoError(t, err)
	}
	w.fires(t, "StarlingPublishSlow", "namespace=frozen", "realtime_starling_dev_cluster=chat")
	w.fires(t, "StarlingHistoryIncomplete", "namespace=frozen", "pod=chat-gateway-2")
	w.fires(t, "StarlingClusterFault", "namespace=frozen", "cluster=chat", "reason=GatewayLost")
}

// unusableURL lets a gateway start, but never connect.
const unusableURL = "postgres://db/chat?sslmode=verify-full&sslrootcert=/none"

func brokenArchive(t *testing.T, w *world) {
	c := w.cluster(t, "archive", "{auth: {type: Anonymous}, "+archiveSpec+"}")
	c.start(1, secretFile(t, "db", unusableURL))
	c.awaitReady(1)
	channel, err := connect(t, c.gateways[0], "ann").Join(t.Context(), "kept", client.JoinOptions{})
	require.NoError(t, err)
	_, err = channel.Publish(t.Context(), "text", "hello", client.PublishOptions{})
	require.NoError(t, err)
	w.returns(t, "StarlingArchiveBehind", []string{"namespace=archive", "realtime_starling_dev_cluster=chat"}, "> 30", "> 5")
	w.fires(t, "StarlingClusterDegraded", "namespace=archive", "cluster=chat", "reason=ArchiveFailing")
}

// The database comes back empty, and most of its messages are no longer in memory.
func emptiedArchive(t *testing.T, w *world) {
	db := postgrestest.Start(t)
	c := w.cluster(t, "emptied", "{auth: {type: Anonymous}, "+archiveSpec+"}")
	c.start(1, secretFile(t, "db", db.URL()))
	c.awaitReady(1)
	channel, err := connect(t, c.gateways[0], "ann").Join(t.Context(), "kept", client.JoinOptions{})
	require.NoError(t, err)
	publish := func() error {
		_, err := channel.Publish(t.Context(), "text", "hello", client.PublishOptions{})
		return err
	}
	for range 3 {
		eventually(t, publish)
	}
	w.is(t, `starling_archive_messages_total{namespace="emptied"} >= bool 3`, "1")
	eventually(t, publish)
	db.SQL("DROP SCHEMA starling CASCADE")
	eventually(t, publish)
	w.fires(t, "StarlingArchiveReset", "namespace=emptied", "realtime_starling_dev_cluster=chat")
	w.fires(t, "StarlingArchiveGap", "namespace=emptied", "realtime_starling_dev_cluster=chat")
	for _, reason := range []string{controllers.ReasonArchiveReset, controllers.ReasonArchiveGap} {
		eventually(t, func() error {
			var events corev1.EventList
			err := w.api.List(t.Context(), &events, kube.InNamespace("emptied"), kube.MatchingFields{"reason": reason})
			if err == nil && len(events.Items) == 0 {
				err = fmt.Errorf("no event %s", reason)
			}
			return err
		})
	}
}

// Nobody can join a room. The gateway finds out before anybody tries.
func revokedMemberships(t *testing.T, w *world) {
	db := postgrestest.Start(t)
	db.SQL("CREATE ROLE chat LOGIN PASSWORD 'chat'; CREATE SCHEMA starling AUTHORIZATION chat")
	c := w.cluster(t, "memberships", "{auth: {type: Anonymous}, "+archiveSpec+"}")
	c.start(1, secretFile(t, "db", "postgres://chat:chat@"+db.Address+"/postgres"))
	c.awaitReady(1)
	eventually(t, func() error {
		if db.SQL("SELECT to_regclass('starling.memberships') IS NULL")[0] == "t" {
			return errors.New("no tables")
		}
		return nil
	})
	db.SQL("REVOKE ALL ON starling.memberships FROM chat")
	w.fires(t, "StarlingClusterFault", "namespace=memberships", "cluster=chat", "reason=MembershipsFailing")
}

// A new gateway has a wrong URL for its checks, and there are no clients.
func wrongChecksURL(t *testing.T, w *world) {
	good, key := checksSpec(t, http.StatusOK)
	bad, _ := checksSpec(t, http.StatusNotFound)
	c := w.cluster(t, "typo", "{replicas: 1, auth: {type: Anonymous}, "+good+"}")
	secret := secretFile(t, "hook", key)
	c.start(1, secret)
	c.awaitReady(1)
	before, err := c.deployment()
	require.NoError(t, err)
	c.spec = "{replicas: 1, auth: {type: Anonymous}, " + bad + "}"
	patch, err := yaml.YAMLToJSON([]byte("spec: " + c.spec))
	require.NoError(t, err)
	c.patch(string(patch))
	eventually(t, func() error {
		d, err := c.deployment()
		if err == nil && d.Generation == before.Generation {
			err = errors.New("the Deployment has not changed")
		}
		return err
	})
	c.run(c.add(), secret, "--join="+c.gateways[0].Mesh())
	w.fires(t, "StarlingRolloutHeld", "namespace=typo", "cluster=chat")
	w.is(t, `starling_operator_condition{namespace="typo",condition="MeshConverged"}`, "1")
}

// The database has a message that is older than the rules allow.
func shorterKeep(t *testing.T, w *world) {
	db := postgrestest.Start(t)
	db.SQL(postgres.Script("starling"))
	db.SQL(`INSERT INTO starling.messages VALUES ('m', 'kept', now() - interval '30 days', 1, 1, 'm', NULL, NULL, '1', 0)`)
	c := w.cluster(t, "keep", "{auth: {type: Anonymous}, "+archiveSpec+"}")
	c.start(1, secretFile(t, "db", db.URL()))
	c.awaitReady(1)
	w.fires(t, "StarlingKeepShortened", "namespace=keep", "realtime_starling_dev_cluster=chat")
	w.fires(t, "StarlingClusterDegraded", "namespace=keep", "cluster=chat", "reason=KeepShortened")
}

func nearlyFullFiles(t *testing.T, w *world) {
	db := postgrestest.Start(t)
	db.SQL(postgres.Script("starling"))
	db.SQL(`INSERT INTO starling.file_state VALUES ('key', 0);
		INSERT INTO starling.files (id, channel, name, size, in_bucket) VALUES ('f', 'kept', 'film', 4100000000, false)`)
	c := w.cluster(t, "files", "{auth: {type: Anonymous}, "+strings.Replace(archiveSpec, "messages: 1", "files: true", 1)+"}")
	c.start(1, secretFile(t, "db", db.URL()))
	c.awaitReady(1)
	w.fires(t, "StarlingFilesNearLimit", "namespace=files", "realtime_starling_dev_cluster=chat")
}

// archiveSpec keeps the messages of a channel in a database, whose URL is in the Secret db.
const archiveSpec = "storage: {postgres: {urlSecretRef: {name: db, key: key}}}, " +
	"history: {rules: [{channels: [kept], keep: 1h, messages: 1}]}"

func stuckWebhook(t *testing.T, w *world) {
	endpoint := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.WriteHeader(http.StatusInternalServerError)
	}))
	t.Cleanup(endpoint.Close)
	c := w.cluster(t, "webhook", fmt.Sprintf("{auth: {type: Anonymous}, webhooks: [{url: %q, "+
		"secretRef: {name: hook, key: key}, allowPrivateNetworks: true, events: [member_added]}]}", endpoint.URL))
	c.start(1, secretFile(t, "hook", "whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 32))))
	c.awaitReady(1)
	join(t, connect(t, c.gateways[0], "ann"))
	w.returns(t, "StarlingWebhookDelayed", []string{"namespace=webhook", "pod=chat-gateway-1"}, "> 60", "> 5")
}

// checksSpec lets an endpoint check all messages. It responds with a status, and accepts one
// message. The key belongs into the Secret hook.
func checksSpec(t *testing.T, status int) (spec, key string) {
	endpoint := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.WriteHeader(status)
		_, _ = response.Write([]byte(`{"results":[{"accept":true}]}`))
	}))
	t.Cleanup(endpoint.Close)
	return fmt.Sprintf(`checks: {url: %q, secretRef: {name: hook, key: key}, allowPrivateNetworks: true, messages: ["*"]}`,
		endpoint.URL), "whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 32))
}

func failingChecks(t *testing.T, w *world) {
	spec, key := checksSpec(t, http.StatusBadGateway)
	c := w.cluster(t, "checks", "{auth: {type: Anonymous}, "+spec+"}")
	c.start(1, secretFile(t, "hook", key))
	c.awaitReady(1)
	channel := join(t, connect(t, c.gateways[0], "ann"))
	background(t, func(ctx context.Context) {
		for ctx.Err() == nil {
			_, _ = channel.Publish(ctx, "text", "hello", client.PublishOptions{}) // retries until it gives up
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.fires(t, "StarlingChecksFailing", "namespace=checks", "kind=message")
	eventually(t, func() error {
		var events corev1.EventList
		err := w.api.List(t.Context(), &events, kube.InNamespace("checks"),
			kube.MatchingFields{"reason": controllers.ReasonChecksFailing})
		if err == nil && len(events.Items) == 0 {
			err = fmt.Errorf("no event %s", controllers.ReasonChecksFailing)
		}
		return err
	})
}

// Clients join a channel and never read.
func slowClients(t *testing.T, w *world) {
	c := w.cluster(t, "slow", `{auth: {type: Anonymous}}`)
	c.start(1)
	c.awaitReady(1)
	g := c.gateways[0]
	dialer := websocket.Dialer{NetDialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err == nil {
			err = conn.(*net.TCPConn).SetReadBuffer(4096) // the kernel reads up to 6 MB otherwise
		}
		return conn, err
	}}
	for i := range 50 {
		conn := raw.ConnectWith(t, dialer, "ws://"+g.Address()+"/ws?member="+fmt.Sprint(i), nil)
		require.NoError(t, conn.Write(1, "join", map[string]any{"channel": room}))
	}
	writer := join(t, connect(t, g, "writer"))
	text := strings.Repeat("x", 32<<10)
	for range 100 {
		_, err := writer.Publish(t.Context(), "text", text, client.PublishOptions{})
		require.NoError(t, err)
	}
	w.returns(t, "StarlingSlowConsumers", []string{"namespace=slow", "pod=chat-gateway-1"}, "[5m]", "[20s]")
}

// Clients are asked to move to another gateway, but always return. By default, that takes minutes
// to notice.
func returningClients(t *testing.T, w *world) {
	c := w.cluster(t, "returning", `{auth: {type: Anonymous}}`)
	mesh := gatewaytest.StartMesh(t, 2, func(_ *gateway.Config, o *gateway.Options) {
		o.Logger = nil
		o.Rebalance = drain.RebalanceTuning{
			Every: 10 * time.Millisecond, Rest: time.Millisecond,
			Plan: rebalance.Options{Steady: 50 * time.Millisecond, Lag: 50 * time.Millisecond, Share: 1},
		}
	})
	for _, s := range mesh.Servers {
		addresses, err := freeport.PickForTest(1)
		require.NoError(t, err)
		listener, err := net.Listen("tcp", addresses[0])
		require.NoError(t, err)
		admin := httptest.NewUnstartedServer(s.AdminHandler())
		require.NoError(t, admin.Listener.Close())
		admin.Listener = listener
		admin.Start()
		t.Cleanup(admin.Close)
		c.pod(s.Name, addresses[0])
	}
	for i := range 80 {
		background(t, func(ctx context.Context) { remain(ctx, mesh.Servers[0].Address(), fmt.Sprint("member-", i)) })
	}
	w.fires(t, "StarlingRebalanceStopped", "namespace=returning", "pod=gw-0")
}

// remain connects a client to a gateway until ctx is done, again whenever it is asked to reconnect.
func remain(ctx context.Context, address, member string) {
	for ctx.Err() == nil {
		conn, err := raw.Dial(ctx, "ws://"+address+"/ws?member="+member, nil)
		if err != nil {
			continue
		}
		end := context.AfterFunc(ctx, func() { _ = conn.Close() })
		for {
			frame, err := conn.Read()
			if err != nil || frame.Type == "reconnect" {
				break
			}
		}
		end()
		_ = conn.Close()
	}
}

// The drained gateway's clients ignore its requests to reconnect.
func forcedDrain(t *testing.T, w *world) {
	c := w.cluster(t, "drain", `{auth: {type: Anonymous}, drain: {deregister: 5s, window: 1s, close: 20s}}`)
	c.start(2)
	c.awaitReady(2)
	for i := range 5 {
		raw.Connect(t, "ws://"+c.gateways[0].Address()+"/ws?member="+fmt.Sprint(i), nil)
	}
	require.NoError(t, c.gateways[0].Process().Signal(syscall.SIGTERM))
	w.fires(t, "StarlingDrainForced", "namespace=drain", "cluster=chat")
}
