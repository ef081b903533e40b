package gateway_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// startMovable starts two gateways that keep "chat:1". move changes their URL.
func startMovable(t *testing.T, db *postgrestest.Server, url string) (o *outboxTest, move func(url string)) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "uri")
	move = func(url string) {
		require.NoError(t, os.WriteFile(file+".new", []byte(url), 0o600))
		require.NoError(t, os.Rename(file+".new", file))
	}
	move(url)
	return startOutboxIn(t, db, "", 2, func(cfg *gateway.Config, _ *gateway.Options) {
		configure(cfg, "storage.postgres.urlSecretRef="+secret(cfg, file))
	}, "chat:1"), move
}

// exchange publishes n from the database and n+1 through a gateway. Readers must get both once, and
// the database must then have all numbers from 1.
func (o *outboxTest) exchange(n int) {
	o.t.Helper()
	o.publish(fmt.Sprint(n), fmt.Sprint(n))
	o.gws[0].publishNumbers("chat:1", n+1, n+1)
	for _, p := range o.readers {
		require.JSONEq(o.t, fmt.Sprint(n+1), string(p.expect("n").Payload))
	}
	o.awaitEmpty()
	o.await("SELECT count(*) FROM starling.messages", fmt.Sprint(n+1))
	require.Equal(o.t, numbers(1, n+1), o.gws[1].all("chat:1"))
	require.Empty(o.t, o.SQL("SELECT since FROM starling.gaps"))
}

// subscribe copies a server's tables to another one, and keeps them up to date.
func subscribe(to, from *postgrestest.Server) {
	to.SQL(postgres.Script("starling"))
	from.SQL("CREATE PUBLICATION move FOR ALL TABLES")
	to.SQL("CREATE SUBSCRIPTION move CONNECTION $url$" + from.URL() + "$url$ PUBLICATION move")
}

// The new server has lower numbers for transactions and sequences, and lacks the last changes.
func TestMoveByLogicalReplication(t *testing.T) {
	t.Parallel()
	old := postgrestest.Start(t, "wal_level=logical", "fsync=off")
	old.SQL("DO $$ BEGIN FOR i IN 1..500 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$")
	o, move := startMovable(t, old, old.URL())
	for n := 1; n < 10; n += 2 { // more than remain in memory
		o.exchange(n)
	}
	o.Server = postgrestest.Start(t, "wal_retrieve_retry_interval=50ms", "fsync=off")
	fresh := o.Server
	subscribe(fresh, old)
	o.await("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel", "t")

	// The new server gets a row of the outbox, but not its deletion, nor the next message.
	old.SQL("ALTER PUBLICATION move SET (publish = 'insert, update')")
	o.Server = old
	o.exchange(11)
	o.Server = fresh
	o.await("SELECT count(*) FROM starling.messages", "12")
	o.await("SELECT count(*) FROM starling.outbox", "1")
	fresh.SQL("DROP SUBSCRIPTION move")
	o.Server = old
	o.exchange(13)

	o.Server = fresh
	move(fresh.URL())
	o.exchange(15)
	for _, g := range o.gws {
		g.metric("starling_archive_resets_total 0")
	}
}

// awaitTypo waits until all gateways report why they keep their previous URL.
func (o *outboxTest) awaitTypo(cause string) {
	o.t.Helper()
	for _, g := range o.gws {
		eventually(o.t, func() bool {
			got := g.awaitDependency("keyFiles", true)
			require.Equal(o.t, "SecretInvalid", got.Reason)
			require.NotContains(o.t, got.Error, "hunter2")
			return strings.Contains(got.Error, cause)
		}, cause)
	}
}

// awaitUser waits until the gateways report no typo, and all their connections are a user's.
func (o *outboxTest) awaitUser(user string) {
	o.t.Helper()
	for _, g := range o.gws {
		g.awaitDependency("keyFiles", false)
	}
	o.await("SELECT string_agg(DISTINCT usename, ',') FROM pg_stat_activity WHERE application_name = 'starling'", user)
}

const disconnectGateways = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'starling'"

func TestATypoInTheDatabaseURLIsSurvived(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	db.SQL("CREATE ROLE guest LOGIN PASSWORD 'hunter2'")
	empty, staging := postgrestest.Start(t), postgrestest.Start(t)
	staging.SQL(postgres.Script("starling"))
	staging.SQL("DELETE FROM starling.format")
	staging.SQL("INSERT INTO starling.format (version, needs, cluster) VALUES (1, 1, 'staging')")
	o, move := startMovable(t, db, db.URL())
	o.exchange(1)
	for i, typo := range []struct{ url, cause string }{
		{"postgres://postgres:hunter2@" + db.Address + "/postgres", "password authentication failed"},
		{"postgres://postgres:hunter2@127.0.0.1:port/postgres", "invalid database URL"},
		{strings.Repeat("hunter2", reload.MaxBytes), "reading the database URL"},
		{"postgres://guest:hunter2@" + db.Address + "/postgres", "permission denied"},
		{staging.URL(), `belongs to cluster "staging"`},
		{empty.URL(), "is empty at the new URL"},
	} {
		move(typo.url)
		o.awaitTypo(typo.cause)
		db.SQL(disconnectGateways) // new connections use the previous URL, too
		o.exchange(3 + 2*i)
	}
	require.Empty(t, empty.SQL("SELECT nspname FROM pg_namespace WHERE nspname = 'starling'"))
	move(db.URL())
	o.awaitUser("postgres")
}

func TestTheDatabasePasswordCanBeRotatedInEitherOrder(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	db.SQL("CREATE ROLE chat SUPERUSER LOGIN PASSWORD 'first'")
	with := func(password string) string { return "postgres://chat:" + password + "@" + db.Address + "/postgres" }
	o, move := startMovable(t, db, with("first"))
	o.exchange(1)

	move(with("second"))
	o.awaitTypo("password authentication failed")
	db.SQL("ALTER ROLE chat PASSWORD 'second'")
	o.awaitUser("chat")
	db.SQL(disconnectGateways)
	o.exchange(3)

	db.SQL("ALTER ROLE chat PASSWORD 'third'")
	db.SQL(disconnectGateways)
	move(with("third"))
	o.exchange(5)
}

// Storing and the outbox use the host that accepts writes, also when that changes.
func TestFailoverWithinAURL(t *testing.T) {
	t.Parallel()
	const readOnly = "ALTER SYSTEM SET default_transaction_read_only = "
	first, second := postgrestest.Start(t), postgrestest.Start(t)
	set := func(db *postgrestest.Server, value string) {
		db.SQL("SET default_transaction_read_only = off") // for this session
		db.SQL(readOnly + value)
		db.SQL("SELECT pg_reload_conf()")
	}
	set(first, "on")
	o, _ := startMovable(t, second, strings.Replace(second.URL(), second.Address, first.Address+","+second.Address, 1))
	o.exchange(1)

	set(second, "on") // its connections remain
	first.SQL(string(second.Dump("starling")))
	set(first, "off")
	o.Server = first
	o.exchange(3)

	second.SQL("DROP SCHEMA starling CASCADE")
	second.SQL(string(first.Dump("starling")))
	set(second, "off")
	first.Pause() // as if its machine had vanished
	o.Server = second
	o.exchange(5)
}

// Two gateways share PgBouncer's only connection to the server.
func TestPoolOfOne(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	o, _ := startMovable(t, db, db.StartPooler(1).URL)
	for n := 1; n < 10; n += 2 {
		o.exchange(n)
	}
	o.gws[1].api("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	o.await("SELECT count(payload) FROM starling.messages", "0")
}
