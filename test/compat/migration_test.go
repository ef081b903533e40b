package compat

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// testMigration updates the tables while a gateway of the release reads the outbox, and a backend
// publishes. That gateway holds its locks for five seconds, for which the backend must not wait.
func testMigration(t *testing.T, before, now string) {
	t.Parallel()
	db := postgrestest.Start(t)
	c := newCluster(t, db)
	c.start(t, "old", before)
	old := c.gateways[0]
	ann := old.connect(t, "ann")
	defer ann.close()
	want := view{channel: "kept:shop"}
	ann.join(t, want)
	db.SQL(`CREATE ROLE shop; GRANT USAGE ON SCHEMA starling TO shop;
		GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA starling TO shop`)
	backend, err := pgx.Connect(t.Context(), db.URL())
	require.NoError(t, err)
	defer backend.Close(t.Context())
	_, err = backend.Exec(t.Context(), "SET ROLE shop; SET lock_timeout = '1500ms'")
	require.NoError(t, err)

	var (
		publishing errgroup.Group
		migrated   atomic.Bool
		slowest    time.Duration
	)
	publishing.Go(func() error {
		for isLast := false; !isLast; time.Sleep(pause) {
			isLast = migrated.Load()
			m, begin := message{Payload: fmt.Sprint(len(want.messages))}, time.Now()
			row := backend.QueryRow(t.Context(), "SELECT starling.publish('kept:shop', 'message', to_json($1::text))", m.Payload)
			if err := row.Scan(&m.MID); err != nil {
				return err
			}
			want.messages, slowest = append(want.messages, m), max(slowest, time.Since(begin))
		}
		return nil
	})
	c.start(t, "new", now)
	g := c.gateways[1]
	eventually(t, func() error {
		return differ("updated", []string{"t"}, db.SQL("SELECT version > 1 FROM starling.format"))
	})
	migrated.Store(true)
	require.NoError(t, publishing.Wait())
	t.Logf("the slowest of %d calls took %s", len(want.messages), slowest)
	ann.await(t, want)

	first := want.messages[0].MID
	reaction := object{"type": "like", "payload": "over HTTP", "about": first}
	err = call(t, http.MethodPost, "http://"+g.client+"/v1/channels/kept:shop/publish", reaction, nil)
	require.ErrorContains(t, err, "503")
	require.ErrorContains(t, err, "about cannot be used while a gateway of an earlier release")

	c.stop(t, "old")
	g.api(t, http.MethodPost, "/channels/kept:shop/publish", reaction, nil)
	_, err = backend.Exec(t.Context(), `SELECT starling.publish('kept:shop', 'like', '"in SQL"', 'cy', '{}'::jsonb, $1)`, first)
	require.NoError(t, err, "the role needs no new grant")
	eventually(t, func() error {
		var page struct {
			Messages []struct{ Counts map[string]int }
		}
		g.api(t, http.MethodGet, "/channels/kept:shop/history?related=0&limit=1&around="+first, nil, &page)
		return differ("reactions", map[string]int{"like": 2}, page.Messages[0].Counts)
	})
}
