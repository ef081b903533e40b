package gateway_test

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// An outboxTest has gateways with a reader each, who joined all channels.
type outboxTest struct {
	*postgrestest.Server
	t        *testing.T
	gws      []*server
	readers  []*peer
	channels []string
}

func startOutbox(t *testing.T, n int, edit func(*gateway.Config, *gateway.Options), channels ...string) *outboxTest {
	t.Helper()
	db := postgrestest.Start(t)
	return startOutboxIn(t, db, db.Pool(), n, edit, channels...)
}

func startOutboxIn(
	t *testing.T, db *postgrestest.Server, url string, n int, edit func(*gateway.Config, *gateway.Options),
	channels ...string,
) *outboxTest {
	t.Helper()
	o := &outboxTest{Server: db, t: t, channels: channels}
	keep := keepIn(t, url)
	o.gws = serveCluster(t, n, func(cfg *gateway.Config, opts *gateway.Options) {
		keep(cfg, opts)
		edit(cfg, opts)
	})
	for i, g := range o.gws {
		p := g.ready().member(fmt.Sprint("reader", i))
		for _, c := range channels {
			p.say(`{"type":"join","id":1,"payload":{"channel":%q,"presence":"none"}}`, c)
			p.expect("reply")
		}
		o.readers = append(o.readers, p)
	}
	o.await("SELECT to_regclass('starling.outbox') IS NOT NULL", "t")
	return o
}

// await waits until a query returns a value.
func (o *outboxTest) await(query, value string) {
	o.t.Helper()
	eventually(o.t, func() bool { return o.SQL(query)[0] == value }, query)
}

// publish publishes from the database to each channel, and checks that each reader gets it.
func (o *outboxTest) publish(payload, want string) {
	o.t.Helper()
	for _, c := range o.channels {
		mid := o.SQL(fmt.Sprintf(`SELECT starling.publish('%s', 'state', '%s', 'ann')`, c, payload))[0]
		for _, p := range o.readers {
			got := p.expect("state")
			require.Equal(o.t, []string{c, mid, "ann", want}, []string{got.Channel, got.MID, got.From, string(got.Payload)})
		}
	}
}

// awaitEmpty waits until the outbox is empty, and checks that nobody has got anything else.
func (o *outboxTest) awaitEmpty() {
	o.t.Helper()
	o.await("SELECT count(*) FROM starling.outbox", "0")
	for _, p := range o.readers {
		p.settle()
	}
}

// Messages arrive after a commit, once, and never after a rollback, in channels with and without
// history. They also do if gateways stop before they have deleted them.
func TestOutbox(t *testing.T) {
	t.Parallel()
	o := startOutbox(t, 3, func(*gateway.Config, *gateway.Options) {}, "order:42", "chat:42")
	o.SQL(`BEGIN; SELECT starling.publish('order:42', 'state', '"lost"'); ROLLBACK`)
	o.publish("1", "1")
	o.awaitEmpty()
	o.Kill()
	o.Start()
	o.publish("2", "2")

	o.SQL(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no'; END $$;
		CREATE TRIGGER refuse BEFORE DELETE ON starling.outbox FOR EACH ROW EXECUTE FUNCTION refuse()`)
	o.publish("3", "3")
	for i := range 2 {
		require.NoError(t, o.readers[i].Close())
		o.gws[i].Stop()
	}
	o.readers = o.readers[2:]
	o.publish("4", "4")
	o.SQL("DROP TRIGGER refuse ON starling.outbox")
	o.awaitEmpty()
	require.Equal(t, numbers(1, 4), o.gws[2].all("chat:42"))
	require.Equal(t, []string{"4"}, o.SQL("SELECT count(*) FROM starling.messages"))
}

// The outbox works with storage.postgres alone. Messages that gateways refuse are deleted, and do
// not block the others. /status says why the outbox cannot be read.
func TestOutboxWithoutHistory(t *testing.T) {
	t.Parallel()
	var book logBook
	log := logged(t, &book, slog.LevelInfo)
	cluster, use := newCluster()
	o := startOutbox(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		use(cfg, opts)
		cfg.History.Rules = nil
		log(cfg, opts)
	}, "order:42")
	const tooDeep = 11_000 // for Go
	o.SQL(`SET max_stack_depth = '7MB'; INSERT INTO starling.outbox (channel, type, payload) VALUES
		('c', 'join', '1'), ('c', 'x', to_json(repeat('x', 70000))),
		('c', 'x', '` + strings.Repeat("[", tooDeep) + strings.Repeat("]", tooDeep) + `')`)
	o.publish(`"\u0000\ud800 🐦"`, `"\u0000\ufffd 🐦"`)
	o.awaitEmpty()
	require.Contains(t, cluster.noted(), "flush", "other gateways must have a message before it is deleted")
	o.gws[0].metric("starling_outbox_refused_total 3")
	require.Len(t, book.lines("message in the outbox refused and deleted"), 3)

	status := func() overview.Archive { return *view[overview.Gateway](t, o.gws[0], "/status").Stored.Archive }
	works := func() bool { return status() == overview.Archive{} }
	eventually(t, works, "the end of the deletion")
	o.SQL("ALTER TABLE starling.outbox RENAME TO away")
	eventually(t, func() bool { s := status(); return s.Reason == "not_prepared" && s.BehindSeconds > 1 }, "the reason")
	o.SQL("ALTER TABLE starling.away RENAME TO outbox")
	eventually(t, works, "the outbox after a failure")
	require.NotEmpty(t, book.lines("outbox failed"))
}

// asChat creates the gateways' role as the manual does, and returns its URL.
func asChat(db *postgrestest.Server, options string) string {
	db.SQL("CREATE ROLE chat LOGIN PASSWORD 'chat' " + options + "; CREATE SCHEMA starling AUTHORIZATION chat")
	return "postgres://chat:chat@" + db.Address + "/postgres"
}

func withoutHistory(cfg *gateway.Config, _ *gateway.Options) { cfg.History.Rules = nil }

// One connection is enough to publish and store, also with short timeouts and a strict isolation.
func TestOutboxWithOneConnection(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	url := asChat(db, "CONNECTION LIMIT 1")
	for _, setting := range []string{
		"statement_timeout = 500", "lock_timeout = 1", "idle_in_transaction_session_timeout = 1",
		"default_transaction_isolation = serializable",
	} {
		db.SQL("ALTER ROLE chat SET " + setting)
	}
	o := startOutboxIn(t, db, url, 1, func(*gateway.Config, *gateway.Options) {}, "order:42", "chat:42")
	o.publish("1", "1")
	o.awaitEmpty()
	require.Equal(t, []string{"1"}, o.SQL("SELECT count(*) FROM starling.messages"))
}

// One gateway keeps a connection, and it continues on another server, where transactions have
// lower numbers. The backend has moved first.
func TestOutboxMovesToAnotherServer(t *testing.T) {
	t.Parallel()
	old, fresh, file := postgrestest.Start(t), postgrestest.Start(t), filepath.Join(t.TempDir(), "uri")
	old.SQL("DO $$ BEGIN FOR i IN 1..500 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$")
	require.NoError(t, os.WriteFile(file, []byte(old.URL()), 0o600))
	o := startOutboxIn(t, old, "", 3, func(cfg *gateway.Config, opts *gateway.Options) {
		withoutHistory(cfg, opts)
		configure(cfg, "storage.postgres.urlSecretRef="+secret(cfg, file))
	}, "order:42")
	// Only one of the three gateways goes on using connections: for the outbox, and for changed
	// memberships. Those that were only needed at the start stay open for a minute.
	o.await(`SELECT count(*) BETWEEN 1 AND 2 FROM pg_stat_activity
		WHERE application_name = 'starling' AND pid <> pg_backend_pid() AND state_change > now() - interval '1 s'`, "t")
	o.publish("1", "1")
	o.awaitEmpty()

	fresh.SQL(string(old.Dump("starling")))
	fresh.SQL("SELECT starling.publish('order:42', 'early', '2')")
	require.NoError(t, os.WriteFile(file, []byte(fresh.URL()), 0o600))
	for _, p := range o.readers {
		p.expect("early")
	}
	o.Server = fresh
	o.publish("3", "3")
	o.awaitEmpty()
}

// The page's statements work as printed, with the roles that it describes.
func TestTransactionsPage(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/transactions.md")
	require.NoError(t, err)
	recipes := regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	require.Len(t, recipes, 3)
	pay, grant, trigger := recipes[0][1], recipes[1][1], recipes[2][1]

	db := postgrestest.Start(t)
	o := startOutboxIn(t, db, asChat(db, ""), 1, withoutHistory, "orders", "order:42")
	as := func(role, sql string) { o.SQL("SET ROLE " + role + "; " + sql + "; RESET ROLE") }
	o.SQL("CREATE ROLE shop; CREATE ROLE clerk; GRANT CREATE ON SCHEMA public TO shop")
	as("chat", grant)
	as("shop", "CREATE TABLE orders (id int, state text); GRANT ALL ON orders TO clerk;"+trigger)
	as("clerk", "INSERT INTO orders VALUES (42, 'new')")
	as("shop", pay)
	as("clerk", "DELETE FROM orders")
	for _, want := range [][2]string{
		{"insert", `{"id":42,"state":"new"}`},
		{"update", `{"id":42,"state":"paid"}`},
		{"state", `{"state":"paid"}`},
		{"delete", `{"id":42,"state":"paid"}`},
	} {
		require.JSONEq(t, want[1], string(o.readers[0].expect(want[0]).Payload))
	}
}

// In a held rollout, the new gateway has a typo in a pattern, and the lowest boot.
func TestATypoAtOneGatewayLosesNoRowOfTheOutbox(t *testing.T) {
	t.Parallel()
	o := &outboxTest{Server: postgrestest.Start(t), t: t}
	keep, api := keepIn(t, o.URL()), withAPI(t)
	boot, pattern := hub.Boot(2), "chat*"
	mesh := gatewaytest.StartMesh(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		api(cfg, opts)
		keep(cfg, opts)
		opts.Boot, cfg.History.Rules[0].Channels = boot, []string{pattern}
	})
	old := newServer(t, mesh.Servers[0])
	eventually(t, func() bool { return !old.store("chat", 1) }, "the database works")
	old.awaitDependency("storage.postgres/keep", false)

	boot, pattern = 1, "chta*"
	mesh.Add(1)
	newServer(t, mesh.Servers[1]).ready().awaitDependency("storage.postgres/keep", true)
	for range 5 {
		o.SQL("SELECT starling.publish('chat', 'state', 1)")
		o.await("SELECT count(*) FROM starling.outbox", "0")
	}
	require.Equal(t, []string{"5"}, o.SQL("SELECT count(*) FROM starling.messages WHERE type = 'state'"))
}

// The rows are still there when a new gateway takes over, as in a rollout during a bulk publish.
// Their messages have left the history by then.
func TestANewGatewayPublishesNoRowAgain(t *testing.T) {
	t.Parallel()
	o := &outboxTest{Server: postgrestest.Start(t), t: t}
	keep, api, boot := keepIn(t, o.URL()), withAPI(t), hub.Boot(2)
	mesh := gatewaytest.StartMesh(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		api(cfg, opts)
		keep(cfg, opts)
		configure(cfg, `history.rules=[{channels: [chat], keep: 720h}, {channels: [memory], messages: 2}]`)
		opts.Boot = boot
	})
	old := newServer(t, mesh.Servers[0])
	eventually(t, func() bool { return !old.store("chat", 1) }, "the database works")
	o.SQL(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''not yet''; END';
		CREATE TRIGGER refuse BEFORE DELETE ON starling.outbox EXECUTE FUNCTION refuse();
		SELECT starling.publish('memory', 'n', n) FROM generate_series(1, 4) n`)
	eventually(t, func() bool { return old.history("memory", "").payloads(t) == "3 4" }, "the old gateway publishes")

	boot = 1 // it becomes the archiver, which polls
	mesh.Add(1)
	old.Stop()
	o.SQL("DROP TRIGGER refuse ON starling.outbox")
	o.awaitEmpty()
	require.Equal(t, "3 4", newServer(t, mesh.Servers[1]).history("memory", "").payloads(t))
}
