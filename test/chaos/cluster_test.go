package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const (
	historyBytes = 2 << 20
	tableRows    = 100_000
	secret       = "0123456789abcdef0123456789abcdef0123456789abcdef" // the API key, and that of tokens
	// patience limits waits for what must happen. Clients give up after timeout, which breaks nothing.
	patience, timeout = 3 * time.Minute, 20 * time.Second
)

// A cluster has gateways, which reach each other and PgBouncer through a network.
type cluster struct {
	record
	t            *testing.T
	report       *report
	program, dir string
	logs         string
	rules        []object // of the history
	gateways     []*gateway
	outsider     *gateway // only runs during its fault
	net          network
	db           *postgrestest.Server
	pooler       *postgrestest.Pooler
	sql          database // for the test's goroutine
	http         *http.Client
	endpoint     *endpoint
	ids          atomic.Int64
	gaps         map[[2]string]bool // the rows of starling.gaps so far
	// failedOver is when the last failover ended, or never during one.
	failedOver atomic.Int64
	// hadExternalWriter is set if a gateway may have stored messages without the others since the last
	// calm.
	hadExternalWriter atomic.Bool
}

func startCluster(t *testing.T, r *report, program string, size int) *cluster {
	c := &cluster{
		t: t, report: r, program: program, dir: t.TempDir(), logs: t.ArtifactDir(), db: postgrestest.Start(t),
		http: &http.Client{Timeout: timeout, Transport: &http.Transport{MaxIdleConnsPerHost: 16}},
		gaps: map[[2]string]bool{},
	}
	c.endpoint = newEndpoint()
	t.Cleanup(c.endpoint.Close)
	c.pooler, c.sql.url = c.db.StartPooler(20), c.db.URL()
	for _, k := range roomKinds {
		rule := object{"channels": []string{k.name + ":*"}, "messages": k.capacity, "seconds": 3600, "bytes": 1 << 20}
		if k.kept {
			rule["keep"], rule["notify"], rule["search"] = "8760h", true, true
		}
		c.rules = append(c.rules, rule)
	}
	c.start = time.Now()
	databaseURL := c.wire(size)
	require.NoError(t, os.Mkdir(filepath.Join(c.dir, "s"), 0o700))
	for name, text := range map[string]string{
		"s/url": databaseURL, "s/jwt": secret, "s/keys": "test " + secret, "s/hook": "whsec_" + secret,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
	}
	c.writeManifest()
	t.Cleanup(func() {
		c.net.heal()
		c.stop(syscall.SIGKILL, c.net.nodes...)
		c.sql.close()
	})
	c.run(c.gateways...)
	c.await("the gateways create the tables", func() bool {
		return c.sql.try("SELECT FROM starling.messages, starling.outbox LIMIT 1")
	})
	c.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT 'large-' || n, 'kept:large-' || n %% 5000, now() - interval '30 days' + n * interval '1 s', 1, n, 'm',
			'member-' || n %% 1000, to_json(repeat('x', 100)), 0
		FROM generate_series(1, %d) n; ANALYZE starling.messages`, tableRows))
	return c
}

// writeManifest writes the file that gateways read when they start.
func (c *cluster) writeManifest() {
	text := fmt.Sprintf(manifest, historyBytes, marshal(c.rules), c.endpoint.URL)
	require.NoError(c.t, os.WriteFile(filepath.Join(c.dir, "cluster.yaml"), []byte(text), 0o600))
}

// wire creates the gateways and their network. It returns their URL of the database.
func (c *cluster) wire(size int) string {
	addresses, err := freeport.PickForTest(size + 1)
	require.NoError(c.t, err)
	proxies, spare := addresses[1:], addresses[0]
	add := func(name, advertised string, flags ...string) *gateway {
		flags = append(flags, "-f", filepath.Join(c.dir, "cluster.yaml"), "--secrets", c.dir)
		g := &gateway{Node: gatewaytest.NewNode(c.t, name, c.program, flags...), advertised: advertised}
		g.Log = filepath.Join(c.logs, name+".log")
		c.net.nodes = append(c.net.nodes, g)
		return g
	}
	for i, proxy := range proxies {
		flags := []string{"--mesh-advertise", proxy, "--join", strings.Join(proxies, ",")}
		if size == 1 {
			flags = nil
		}
		c.gateways = append(c.gateways, add(fmt.Sprint("gw", i), proxy, flags...))
	}
	c.outsider = add("outsider", "")

	var gossiping sync.WaitGroup
	c.t.Cleanup(gossiping.Wait)
	for _, g := range c.gateways {
		socket, err := net.ListenPacket("udp", g.advertised)
		require.NoError(c.t, err)
		c.t.Cleanup(func() { _ = socket.Close() })
		gossiping.Go(func() { c.net.gossip(socket, g) })
	}
	pooler, err := url.Parse(c.pooler.URL)
	require.NoError(c.t, err)
	target := pooler.Host
	stop, err := c.net.proxy(spare, theDatabase, func() string { return target })
	require.NoError(c.t, err)
	c.t.Cleanup(stop)
	pooler.Host = spare
	return pooler.String()
}

const manifest = `
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata: {name: chaos}
spec:
  auth:
    type: JWT
    jwt: {keys: [{name: k, secretRef: {name: s, key: jwt}}]}
    apiKeysSecretRef: {name: s, key: keys}
    rules: [{channels: ["kept*"], allow: [join, publish, history], to: {type: Membership}}]
  storage: {postgres: {urlSecretRef: {name: s, key: url}}}
  capacity: {historyBytes: %d, sendQueueBytes: 16777216}
  history: {rules: %s}
  webhooks:
    - {url: "%[3]s/ends", secretRef: {name: s, key: hook}, allowPrivateNetworks: true,
      channels: ["kept:answer-*"], events: [message_edited]}
    - {url: "%[3]s/notices", secretRef: {name: s, key: hook}, allowPrivateNetworks: true,
      channels: ["kept:notice-*"], events: [messages_unread], unreadAfter: 5s}
  rateLimits: {perAPIKey: {requestsPerSecond: 1000000}, perConnection: {joinsPerSecond: 1000000}}
  drain: {deregister: 100ms, window: 300ms, close: 2s}
  rebalance: {policy: "Off"}
`

// judge returns one for a promise that is checked on the spot.
func (c *cluster) judge(promise string) judge { return judge{report: c.report, promise: promise} }

// await waits for something that must happen. Only the test's goroutine may call it.
func (c *cluster) await(what string, happened func() bool) {
	begin := c.now()
	ok := eventually(patience, func() bool {
		c.revive()
		return happened()
	})
	if c.now()-begin > timeout {
		c.t.Logf("%s waited until %s", span{begin, c.now()}, what)
	}
	c.judge(healing).that(ok, nil, "at %s, the test has waited %s until %s", seconds(c.now()), patience, what)
	if !ok {
		c.t.FailNow()
	}
}

func eventually(limit time.Duration, happened func() bool) bool {
	for begin := time.Now(); !happened(); time.Sleep(50 * time.Millisecond) {
		if time.Since(begin) > limit {
			return false
		}
	}
	return true
}

// api sends a request to the HTTP API. key is an Idempotency-Key, or empty.
func (c *cluster) api(g *gateway, method, path, key string, body any) (r reply) {
	request, _ := http.NewRequest(method, "http://"+g.Address()+"/v1/"+path, http.NoBody)
	if body != nil {
		request, _ = http.NewRequest(method, request.URL.String(), bytes.NewReader(marshal(body)))
		request.Header.Set("Content-Type", "application/json")
	}
	request.Header.Set("Authorization", "Bearer "+secret)
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return reply{Code: noAnswer}
	}
	defer response.Body.Close()
	if json.NewDecoder(response.Body).Decode(&r) != nil {
		return reply{Code: noAnswer}
	}
	c.checkCode(method+" "+path, r)
	r.More = r.More || r.Next != ""
	return r
}

func (c *cluster) checkCode(request string, r reply) {
	expected := []string{"", "unavailable", notFound, "not_joined", keyReused}
	c.judge(validRequests).that(slices.Contains(expected, r.Code), nil, "%s got %s: %s%s", request, r.Code, r.Detail, r.Message)
}

// fill publishes to n new channels, half of which are kept.
func (c *cluster) fill(g *gateway, n int) {
	const payloadBytes = 1000
	var messages []object
	for range n {
		id := c.ids.Add(1)
		channel := fmt.Sprint([]string{"kept", "memory"}[id%2], ":filler-", id)
		messages = append(messages, object{"channel": channel, "type": "m", "payload": strings.Repeat("x", payloadBytes)})
	}
	sent := c.now()
	c.api(g, "POST", "publish", "", object{"messages": messages})
	c.loaded(sent, n*(payloadBytes+2*writeBytes))
}

// writeBytes is more than a short message, a change or a channel takes in memory.
const writeBytes = 400

func (c *cluster) loaded(sent moment, size int) {
	c.note(func() { c.loads = append(c.loads, load{span{sent, c.now()}, size}) })
}

// fillUp publishes until the memory is exhausted.
func (c *cluster) fillUp() {
	g := c.gateways[0]
	c.await("the memory is full", func() bool {
		free := historyBytes - int(metric(c.get(g, "/metrics"), "history_bytes"))
		for n := free / 1500; free > historyBytes/20 && n > -100; n -= 100 {
			c.fill(g, 100)
		}
		return free <= historyBytes/20
	})
}

// calm waits until all gateways and the database have everything that was answered before. It sends
// a message and a read position through each gateway, because these follow the earlier ones.
func (c *cluster) calm() {
	begin := c.now()
	for _, g := range c.gateways {
		c.await(g.Name+" has the messages of all others", func() bool {
			page := c.get(g, "/metrics")
			return metric(page, "history_complete") == 1 && int(metric(page, "mesh_peers_in_step")) == len(c.gateways)-1
		})
	}
	var last [][]string
	c.await("the database answers", func() (ok bool) {
		last, ok = c.sql.query("SELECT coalesce(max(id), 0) FROM starling.outbox")
		return ok
	})
	c.await("the outbox is published", func() bool {
		rows, ok := c.sql.query("SELECT 1 FROM starling.outbox WHERE id <= " + last[0][0] + " LIMIT 1")
		return ok && len(rows) == 0
	})
	c.awaitProbes(begin)
	if c.hadExternalWriter.Swap(false) && !c.report.isSeveral.Load() {
		c.awaitLastGap()
	}
	c.note(func() { c.calms = append(c.calms, span{begin, c.now()}) })
}

// awaitProbes waits until all gateways confirm writes. They are connected and the database answers,
// so that must be soon. A slow machine takes long, but needs few tries.
func (c *cluster) awaitProbes(begin moment) {
	const manyTries, longWait = 30, 30 * time.Second
	tries, first := 0, c.now()
	c.await("messages and read positions reach all gateways and the database", func() bool {
		var probes sync.WaitGroup
		var failed atomic.Bool
		for _, g := range c.gateways {
			probes.Go(func() { failed.CompareAndSwap(false, !c.probe(g, begin)) })
		}
		probes.Wait()
		tries++
		return !failed.Load()
	})
	c.judge(healing).that(tries < manyTries || c.now()-first < longWait, nil,
		"in %s, a healed cluster needed %d tries to confirm writes", span{first, c.now()}, tries)
}

// awaitLastGap waits until the mesh has noticed that a gateway outside of it no longer writes.
func (c *cluster) awaitLastGap() {
	time.Sleep(time.Second) // the archiver looks for other writers this often, before it writes
	c.await("the archiver writes", func() bool { return c.probe(c.gateways[0], 0) })
	for _, g := range c.gateways {
		c.await(g.Name+" lets clients recover again", func() bool { return c.canRecover(g) })
	}
}

// canRecover reports whether a client can resume a kept channel on a gateway.
func (c *cluster) canRecover(g *gateway) bool {
	conn := c.connect(g, "returner", func(event) {})
	defer conn.close()
	request := object{"channel": fmt.Sprint("kept:returned-", c.ids.Add(1)), "presence": "none"}
	request["after"] = conn.ask("join", request).Offset
	conn.ask("leave", object{"channel": request["channel"]})
	return conn.ask("join", request).Recovered
}

func (c *cluster) probe(g *gateway, begin moment) bool {
	member := fmt.Sprint("probe-", c.ids.Add(1))
	conn, sql := c.connect(g, member, func(event) {}), database{url: c.sql.url}
	defer conn.close()
	defer sql.close()
	defer c.loaded(c.now(), 4*writeBytes)
	for _, channel := range []string{"kept:" + member, "memory:" + member} {
		r := c.api(g, "POST", "channels/"+channel+"/publish", "", object{"type": "m"})
		if r.outcome() != done || conn.ask("read", object{"channel": channel, "mid": r.MID}).Code != "" {
			return false
		}
	}
	channel, unread := "memory:"+member, object{"channels": []string{"memory:" + member}}
	hasArrived := func() bool {
		rows, _ := sql.query("SELECT 1 FROM starling.reads WHERE member = '" + member + "'")
		return len(rows) > 0 && !slices.ContainsFunc(c.gateways, func(other *gateway) bool {
			return len(c.api(other, "GET", "channels/"+channel+"/history", "", nil).Messages) == 0 ||
				len(c.api(other, "POST", "members/"+member+"/unread", "", unread).Read) == 0
		})
	}
	return eventually(3*time.Second, hasArrived) &&
		metric(c.get(g, "/metrics"), "archive_behind_seconds") < (c.now()-begin).Seconds()
}

// A database is a direct connection to PostgreSQL, which is opened again after an error.
type database struct {
	url  string
	conn *pgconn.PgConn
}

// query runs statements and returns the rows of the last one. NULL is empty.
func (d *database) query(sql string) (rows [][]string, ok bool) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if d.conn == nil {
		if d.conn, _ = pgconn.Connect(ctx, d.url); d.conn == nil {
			return nil, false
		}
	}
	results, err := d.conn.Exec(ctx, sql).ReadAll()
	if err != nil {
		d.close()
		return nil, false
	}
	for _, values := range results[len(results)-1].Rows {
		var row []string
		for _, value := range values {
			row = append(row, string(value))
		}
		rows = append(rows, row)
	}
	return rows, true
}

func (d *database) try(sql string) bool {
	_, ok := d.query(sql)
	return ok
}

func (d *database) close() {
	if d.conn != nil {
		_ = d.conn.Close(context.Background())
		d.conn = nil
	}
}
