package postgres_test

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A gate counts the connections to a server, and lets each in when it gets a permit.
type gate struct {
	url     string
	logins  atomic.Int64
	permits chan struct{}
	// isFull refuses new connections, as Supabase's pooler does at its limit.
	isFull atomic.Bool
}

func newGate(t *testing.T, server *postgrestest.Server) *gate {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	url := strings.Replace(server.URL(), server.Address, listener.Addr().String(), 1)
	g := &gate{url: url, permits: make(chan struct{})}
	var running sync.WaitGroup
	t.Cleanup(func() { _ = listener.Close(); running.Wait() })
	forward := func(client net.Conn) {
		defer client.Close()
		if g.isFull.Load() {
			pooler := pgproto3.NewBackend(client, client)
			_, _ = pooler.ReceiveStartupMessage()
			pooler.Send(&pgproto3.ErrorResponse{
				Severity: "FATAL", Code: "XX000", Message: "(EMAXCONNSESSION) max clients reached in session mode",
			})
			_ = pooler.Flush()
			return
		}
		select {
		case <-g.permits:
		case <-t.Context().Done():
			return
		}
		conn, err := net.Dial("tcp", server.Address)
		if err != nil {
			return
		}
		defer conn.Close()
		running.Go(func() { _, _ = io.Copy(client, conn); _ = client.Close() })
		_, _ = io.Copy(conn, client)
	}
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			g.logins.Add(1)
			running.Go(func() { forward(client) })
		}
	})
	return g
}

func TestOverloadEnds(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	server := postgrestest.Start(t)
	for name, test := range map[string]func(t *testing.T, s *store, g *gate){
		"timeouts":     testTimeoutsCauseNoLogins,
		"writer first": testOneLoginServesTheWriterFirst,
		"silence":      testSilentStatementsEnd,
	} {
		t.Run(name, func(t *testing.T) {
			prepared := open(t, postgres.Config{URL: fixed(server.URL()), Schema: name})
			_, err := prepared.Write(t.Context(), &postgres.Batch{Messages: messages("c", 3)})
			require.NoError(t, err)
			g := newGate(t, server)
			cfg := postgres.Config{URL: fixed(g.url), Schema: name, Cluster: "chat"}
			a, err := postgres.Open(cfg)
			require.NoError(t, err)
			defer a.Close()
			test(t, &store{a, server, cfg}, g)
		})
	}
}

// impatiently reads a page and loads the past, and gives up quickly.
func (s *store) impatiently(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	var calls sync.WaitGroup
	calls.Go(func() { _, _ = s.Load(ctx, postgres.Limits{Bytes: 1000}, nil) })
	for range 5 {
		calls.Go(func() { _, _ = s.Page(ctx, postgres.Query{Channel: "c", Limit: 1}) })
	}
	calls.Wait()
}

const lockWaits = "SELECT pid FROM pg_locks WHERE NOT granted"

func testTimeoutsCauseNoLogins(t *testing.T, s *store, g *gate) {
	close(g.permits)
	other := postgrestest.Connect(t, s.server.URL())
	for range 3 {
		other.SQL(s.named("BEGIN; LOCK $.messages"))
		eventually(t, func() bool { s.impatiently(t); return len(s.sql(lockWaits)) == 3 })
		s.impatiently(t)
		other.SQL("COMMIT")
		require.Len(t, s.all(t, "c"), 3)
	}
	require.EqualValues(t, 3, g.logins.Load(), "two for pages, and one for loading")
	eventually(t, func() bool { return len(s.sql("SELECT 1 FROM pg_stat_activity WHERE state ^@ 'idle in'")) == 0 })
}

func testOneLoginServesTheWriterFirst(t *testing.T, s *store, g *gate) {
	eventually(t, func() bool { s.impatiently(t); return g.logins.Load() > 0 })
	other := postgrestest.Connect(t, s.server.URL())
	other.SQL(s.named("BEGIN; LOCK $.reads")) // a reader that gets the connection keeps it
	var calls sync.WaitGroup
	defer calls.Wait()
	defer other.SQL("COMMIT")
	calls.Go(func() { _, _ = s.Reads(t.Context(), "ann", []string{"c"}) })
	eventually(t, func() bool { return s.Waiting() == 1 })
	written := make(chan error, 1)
	calls.Go(func() {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err := s.Write(ctx, &postgres.Batch{Messages: messages("c", 4)})
		written <- err
	})
	eventually(t, func() bool { return s.Waiting() == 2 })
	require.EqualValues(t, 1, g.logins.Load())
	g.permits <- struct{}{}
	require.NoError(t, <-written)
}

// A statement that nobody waits for does not occupy the server for long.
func testSilentStatementsEnd(t *testing.T, s *store, g *gate) {
	if testing.Short() {
		t.Skip("waits for five seconds")
	}
	close(g.permits)
	other := postgrestest.Connect(t, s.server.URL())
	other.SQL(s.named("BEGIN; LOCK $.messages"))
	eventually(t, func() bool { s.impatiently(t); return len(s.sql(lockWaits)) == 3 })
	eventually(t, func() bool { return len(s.sql(lockWaits)) == 0 })
	other.SQL("COMMIT")
	require.Len(t, s.all(t, "c"), 3)
}

func TestTwoConnections(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	server := postgrestest.Start(t)
	for name, test := range map[string]func(t *testing.T, s *store){
		"everything":    testEverythingTakesTurns,
		"stuck readers": testStuckReadersBlockNoWrites,
		"index":         testIndexBuildBlocksNothing,
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t, server)
			close(g.permits)
			cfg := postgres.Config{URL: fixed(g.url), Schema: name, MaxConnections: 2}
			test(t, &store{open(t, cfg), server, cfg})
			require.LessOrEqual(t, g.logins.Load(), int64(2))
		})
	}
}

func testEverythingTakesTurns(t *testing.T, s *store) {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var greedy sync.WaitGroup
	defer greedy.Wait()
	defer cancel()
	for range 10 {
		greedy.Go(func() {
			for ctx.Err() == nil {
				_, _ = s.Page(ctx, postgres.Query{Channel: "c", Limit: 1})
			}
		})
		greedy.Go(func() {
			for ctx.Err() == nil {
				_, _ = s.Write(ctx, &postgres.Batch{Messages: messages("c", 3)})
			}
		})
	}
	_, _, err := s.Outbox(1000, func() []string { return nil }).Look(ctx)
	require.NoError(t, err)
	require.NoError(t, s.ChangeFeed().Look(ctx))
	require.NoError(t, s.Erase(ctx, "eve", nil))
	_, err = s.Reads(ctx, "ann", []string{"c"})
	require.NoError(t, err)
	require.NoError(t, s.Prepare(ctx))
}

func testStuckReadersBlockNoWrites(t *testing.T, s *store) {
	other := postgrestest.Connect(t, s.server.URL())
	other.SQL(s.named("BEGIN; LOCK $.reads"))
	var calls sync.WaitGroup
	defer calls.Wait()
	defer other.SQL("COMMIT")
	calls.Go(func() { _, _ = s.Reads(t.Context(), "ann", []string{"c"}) })
	calls.Go(func() { _, _ = s.SaveReads(t.Context(), []postgres.Read{{Member: "ann", Channel: "c", MID: "m"}}) })
	eventually(t, func() bool { return len(s.sql(lockWaits)) == 1 && s.Waiting() == 1 })
	s.write(t, postgres.Batch{Messages: messages("c", 3)})
}

func testIndexBuildBlocksNothing(t *testing.T, s *store) {
	s.sql("DROP INDEX $.messages_undeleted")
	other := postgrestest.Connect(t, s.server.URL())
	other.SQL(s.named("BEGIN; LOCK $.messages IN ROW EXCLUSIVE MODE"))
	s.awaitBuild(t)
	s.write(t, postgres.Batch{Messages: messages("c", 3)})
	require.Len(t, s.all(t, "c"), 3)
	other.SQL("COMMIT")
	eventually(t, s.hasIndex)
}

func TestASlowWriteIsNoObstacleToEnd(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits until a write has timed out")
	}
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	server.SQL(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(4); RETURN NULL; END';
		CREATE TRIGGER slow AFTER INSERT ON starling.messages FOR EACH ROW EXECUTE FUNCTION slow()`)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	var writers sync.WaitGroup
	for range 2 {
		writers.Go(func() {
			_, err := s.Write(ctx, &postgres.Batch{Messages: []message.Message{nth("c", 1)}})
			assert.ErrorIs(t, err, postgres.ErrUnavailable)
			assert.Empty(t, postgres.Obstacle(err))
		})
	}
	writers.Wait()
}
