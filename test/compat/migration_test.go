package compat

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

const selectFormat = "SELECT version FROM starling.format"

// testMigration updates the tables while a gateway of the release reads the outbox, and a backend
// publishes. That gateway holds its locks for five seconds, for which the backend must not wait.
func testMigration(t *testing.T, before, now string) {
	t.Parallel()
	want := view{channel: "kept:shop"}
	format := newDatabase(t, now).SQL(selectFormat)
	db := postgrestest.Start(t)
	c := newCluster(t, db)
	c.start(t, "old", before)
	old := c.gateways[0]
	ann := old.connect(t, "ann")
	defer ann.close()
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
	eventually(t, func() error { return differ("format", format, db.SQL(selectFormat)) })
	migrated.Store(true)
	require.NoError(t, publishing.Wait())
	t.Logf("the slowest of %d calls took %s", len(want.messages), slowest)
	ann.await(t, want)
}
