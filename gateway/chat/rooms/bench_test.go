package rooms_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/proc"
)

const (
	secret = "0123456789abcdef0123456789abcdef0123456789abcdef"
	// settings has an assignment in each line.
	settings = `auth.type=JWT
auth.jwt.keys=[{name: k, secretRef: {name: s, key: jwt}}]
auth.rules=[{channels: ["chat:*"], allow: [join, publish, history], to: {type: Membership}}]
storage.postgres.urlSecretRef={name: s, key: url}
history.rules=[{channels: ["chat:*"], keep: 8760h}]
rateLimits.perConnection.joinsPerSecond=1000000
capacity.acceptPerSecond=100000
connection.heartbeat=5m
webhooks=[{url: %q, secretRef: {name: s, key: hook}, allowPrivateNetworks: true, ` +
		`events: [messages_unread], unreadAfter: 5s}]`
	// insert adds messages of 250 bytes, 10 ms apart, which end some time ago.
	insert = `INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT concat('%[1]s-', n), concat('chat:', %[2]s), now() - interval '%[3]s' - (%[4]d - n) * interval '10 ms', 1, n,
			'message', 'ben', to_json(repeat('x', 248)), 0 FROM generate_series(1, %[4]d) n`
)

// A world has gateways whose database has as many messages as memberships. Rooms have ten members,
// who have read nothing. Half of the messages are in the first 1,000 rooms.
type world struct {
	db       *postgrestest.Server
	gateways []string // their addresses
	rooms    int
	notices  atomic.Int64
	members  int
}

func newWorld(b *testing.B, rows int, start func(w *world, b *testing.B, secrets string, set []string)) *world {
	b.Helper()
	db := postgrestest.Start(b, "shared_buffers=128MB", "shared_preload_libraries=pg_stat_statements")
	w := &world{db: db, rooms: rows / 10}
	endpoint := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.notices.Add(int64(strings.Count(string(body), "messages_unread")))
	}))
	b.Cleanup(endpoint.Close)
	w.db.SQL("CREATE EXTENSION pg_stat_statements")
	secrets := b.TempDir()
	require.NoError(b, os.Mkdir(filepath.Join(secrets, "s"), 0o700))
	for name, text := range map[string]string{"url": w.db.URL(), "jwt": secret, "hook": "whsec_" + secret} {
		require.NoError(b, os.WriteFile(filepath.Join(secrets, "s", name), []byte(text), 0o600))
	}
	start(w, b, secrets, strings.Split(fmt.Sprintf(settings, endpoint.URL), "\n"))
	gatewaytest.Eventually(b, func() bool { return w.db.SQL("SELECT to_regclass('starling.memberships')")[0] != "" }, "tables")
	const step = 50_000
	for first := 0; first < rows; first += step {
		channel := fmt.Sprintf("(%d + n) / 2 %% CASE n %% 2 WHEN 0 THEN 1000 ELSE %d END", first, w.rooms)
		w.db.SQL(fmt.Sprintf(insert, strconv.Itoa(first), channel, fmt.Sprint(3600+(rows-first)/100, " s"), step))
		w.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships
			SELECT concat('chat:', n / 10), concat('member-', n * 7919::bigint %% %d), now() - interval '1 day'
			FROM generate_series(%d, %d) n`, w.rooms, first, first+step-1))
	}
	w.db.SQL("ANALYZE")
	return w
}

// startOne starts a gateway in this process.
func (w *world) startOne(b *testing.B, secrets string, set []string) {
	b.Helper()
	mesh := gatewaytest.StartMesh(b, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		var err error
		cfg.Settings, err = manifest.Settings([]byte("{}"), set...)
		require.NoError(b, err)
		cfg.Secrets, opts.Logger = secrets, nil
	})
	w.gateways = []string{mesh.Servers[0].Address()}
}

// launchThree starts gateways as processes, so that this one needs one open file for each client.
func (w *world) launchThree(b *testing.B, secrets string, set []string) {
	b.Helper()
	program := filepath.Join(b.TempDir(), "starling")
	output, err := exec.CommandContext(b.Context(), "go", "build", "-o", program, "../../../cmd/starling").CombinedOutput()
	require.NoError(b, err, "%s", output)
	flags := []string{"--secrets=" + secrets}
	for _, assignment := range set {
		flags = append(flags, "--set="+assignment)
	}
	var nodes []*gatewaytest.Node
	for i := range 3 {
		n := gatewaytest.NewNode(b, fmt.Sprint("gw-", i), program, flags...)
		gatewaytest.Launch(n)
		nodes, w.gateways, flags = append(nodes, n), append(w.gateways, n.Address()), append(flags, "--join="+n.Mesh())
	}
	gatewaytest.AwaitConnected(b, nodes...)
}

// connect connects a new member, who belongs to the first rooms. Members who read much take turns.
func (w *world) connect(b *testing.B, rooms int) (conn, string) {
	b.Helper()
	w.members++
	member := fmt.Sprint("ann-", w.members)
	w.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships
		SELECT concat('chat:', n), '%s', now() - interval '1 day' FROM generate_series(0, %d) n`, member, rooms-1))
	return w.dial(b, 0, member), member
}

func (w *world) dial(b *testing.B, index int, member string) conn {
	b.Helper()
	url := "ws://" + w.gateways[index] + "/ws"
	return conn{raw.Connect(b, url, raw.Bearer(raw.Token(secret, member, nil))), b}
}

// leave closes a connection, and removes its member.
func (w *world) leave(c conn, member string) {
	_ = c.Close()
	w.db.SQL("DELETE FROM starling.memberships WHERE member = '" + member + "'")
}

type conn struct {
	*raw.Client
	b *testing.B
}

// await returns the next frame of a type.
func (c conn) await(typ string) string {
	for {
		require.NoError(c.b, c.SetReadDeadline(time.Now().Add(gatewaytest.Patience)))
		_, frame, err := c.ReadMessage()
		require.NoError(c.b, err)
		if strings.HasPrefix(string(frame), `{"type":"`+typ+`"`) {
			return string(frame)
		}
		require.NotContains(c.b, string(frame), `"type":"error"`)
	}
}

func (c conn) send(typ, payload string) {
	require.NoError(c.b, c.WriteMessage(websocket.TextMessage, []byte(`{"type":"`+typ+`","id":1,"payload":`+payload+`}`)))
}

func (c conn) ask(typ, payload string) string {
	c.send(typ, payload)
	return c.await("reply")
}

// cpu returns the processor time of the gateway's database connections, and that of this process.
func (w *world) cpu(b *testing.B) (database, own time.Duration) {
	b.Helper()
	for _, text := range w.db.SQL("SELECT pid FROM pg_stat_activity WHERE application_name = 'starling'") {
		pid, _ := strconv.Atoi(text)
		usage, _ := proc.Read(pid) // the connection may have ended
		database += usage.CPU
	}
	usage, err := proc.Read(os.Getpid())
	if err != nil {
		b.Skip(err)
	}
	return database, usage.CPU
}

// measure runs an operation some times, and reports its median and slowest time. step returns the
// operation.
func measure(b *testing.B, step func() func()) {
	b.Helper()
	var times []time.Duration
	for b.Loop() {
		operation := step()
		begin := time.Now()
		operation()
		times = append(times, time.Since(begin))
	}
	slices.Sort(times)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(times[len(times)/2].Seconds()*1000, "median-ms")
	b.ReportMetric(times[len(times)-1].Seconds()*1000, "slowest-ms")
}

// BenchmarkRooms measures the rooms in docs/contributing/benchmarks.md. Use -benchtime 10x.
func BenchmarkRooms(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("rows=", rows), func(b *testing.B) {
			w := newWorld(b, rows, (*world).startOne)
			b.Run("first page of 1000", func(b *testing.B) { w.firstPage(b, 1000) })
			b.Run("first page of 5000", func(b *testing.B) { w.firstPage(b, 5000) })
			for _, rate := range []int{50, 300, 1000} {
				b.Run(fmt.Sprint("entries/s=", rate), func(b *testing.B) { w.entries(b, rate) })
			}
			b.Run("notices", w.pass)
			b.Run("update", w.update)
			b.Run("removal", w.removal)
			b.Run("pages of 5000", w.pages)
			b.Run("entry under 100000 reactions", w.reactions)
			for _, rooms := range []int{500, 5000} {
				b.Run(fmt.Sprint("add to rooms=", rooms), func(b *testing.B) { w.addToRooms(b, rooms) })
			}
			b.Run("during a backup", func(b *testing.B) {
				backup := postgrestest.Connect(b, w.db.URL())
				backup.SQL("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM starling.format")
				defer backup.SQL("ROLLBACK")
				b.Run("close a room of 50000", w.closeRoom)
				b.Run("removal", w.removal)
			})
			b.Run("after an import", func(b *testing.B) {
				w.importMembers(b, rows)
				b.Run("removal", w.removal)
			})
		})
	}
}

func (w *world) firstPage(b *testing.B, rooms int) {
	b.Helper()
	w.measureWork(b, func() func() {
		c, member := w.connect(b, rooms)
		b.Cleanup(func() { w.leave(c, member) })
		return func() { require.Equal(b, 50, strings.Count(c.ask("inbox", `{}`), `"last"`)) }
	})
}

// entries requests single entries of rooms whose messages are not in the gateway's memory, for a
// second. The requests are evenly spaced, which is the worst case for sharing statements.
func (w *world) entries(b *testing.B, rate int) {
	b.Helper()
	conns := make([]conn, 50)
	for i := range conns {
		c, member := w.connect(b, rate/len(conns))
		b.Cleanup(func() { w.leave(c, member) })
		c.ask("inbox", `{"channels":["chat:0"]}`)
		conns[i] = c
	}
	before, _ := w.cpu(b)
	for b.Loop() {
		begin := time.Now()
		for n := range rate {
			time.Sleep(time.Until(begin.Add(time.Duration(n) * time.Second / time.Duration(rate))))
			conns[n%len(conns)].send("inbox", fmt.Sprintf(`{"channels":["chat:%d"]}`, n/len(conns)))
		}
		for n := range rate {
			require.Contains(b, conns[n%len(conns)].await("reply"), `"last"`)
		}
	}
	after, _ := w.cpu(b)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(100*(after-before).Seconds()/float64(b.N), "database-core-%")
	b.ReportMetric(float64(b.N*rate)/b.Elapsed().Seconds(), "requests/s")
}

// pass sends the notices for 30 s with 100 messages a second, each in another room.
func (w *world) pass(b *testing.B) {
	const messages = 3000
	var database, own time.Duration
	for b.Loop() {
		w.db.SQL(fmt.Sprintf(insert, "new", fmt.Sprint("1000 + n * ", (w.rooms-1001)/messages), "30 s", messages))
		w.notices.Store(0)
		gatewaytest.Eventually(b, func() bool { // unless a pass is about to move it forward again
			return len(w.db.SQL(`UPDATE starling.membership_progress SET notices = now() - interval '10 min'
				WHERE notices > now() - interval '9 s' RETURNING true`)) > 0
		}, "the last pass")
		databaseBefore, ownBefore := w.cpu(b)
		require.Eventually(b, func() bool { return w.notices.Load() >= 10*messages },
			gatewaytest.Patience, 100*time.Millisecond)
		databaseAfter, ownAfter := w.cpu(b)
		database, own = database+databaseAfter-databaseBefore, own+ownAfter-ownBefore
		w.db.SQL("DELETE FROM starling.messages WHERE at > now() - interval '10 min'")
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(100*database.Seconds()/float64(30*b.N), "database-core-%")
	b.ReportMetric(100*own.Seconds()/float64(30*b.N), "gateway-core-%")
}

// update measures the time from a commit until the client has the entry, right after an event.
func (w *world) update(b *testing.B) {
	c, member := w.connect(b, 1000)
	defer w.leave(c, member)
	c.ask("inbox", `{}`)
	measure(b, func() func() {
		mid := w.db.SQL("SELECT starling.publish('chat:7', 'message', '1')")[0]
		return func() {
			c.await("starling:inbox")
			require.Contains(b, c.ask("inbox", `{"channels":["chat:7"]}`), mid)
		}
	})
}

// removal measures the time from a commit until the client has left, right after it was added.
func (w *world) removal(b *testing.B) {
	c, member := w.connect(b, 0)
	defer w.leave(c, member)
	w.measureWork(b, func() func() {
		w.db.SQL("SELECT starling.add_member('chat:7', '" + member + "')")
		c.ask("join", `{"channel":"chat:7","presence":"none"}`)
		w.db.SQL("SELECT starling.remove_member('chat:7', '" + member + "')")
		return func() { c.await("error") }
	})
}
