package rooms_test

import (
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/rooms"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// rechecks are grants that only count how often they are checked again.
type rechecks struct {
	rooms.Grants
	atomic.Int64
}

func (r *rechecks) Recheck(string, map[string]bool, bool) { r.Add(1) }

// The replica reuses the numbers of lost transactions. The rooms don't run, so the outbox always
// reaches it first, as it does while they pause after an error.
func TestAMessageWaitsForARemovalAfterAFailover(t *testing.T) {
	server, logger, file := postgrestest.Start(t), slog.New(slog.DiscardHandler), filepath.Join(t.TempDir(), "url")
	require.NoError(t, os.WriteFile(file, []byte(server.URL()), 0o600))
	db, err := postgres.Open(postgres.Config{
		URL: postgres.URLFile(file), Schema: "starling", Cluster: "chat", Logger: logger,
		Registerer: prometheus.NewRegistry(),
	})
	require.NoError(t, err)
	defer db.Close()
	require.NoError(t, db.Prepare(t.Context()))
	grants, outbox := new(rechecks), db.Outbox(1000, func() []string { return nil })
	rooms.New(t.Context(), rooms.Options{
		DB: db, Answers: ask.Handlers{}, Grants: grants, Random: rand.Int64, Logger: logger,
	}).Follow(outbox, func() {})
	hasReadAMessage := func() bool {
		ids, _, _ := outbox.Look(t.Context())
		rows, _, _ := outbox.Read(t.Context(), ids)
		return len(rows) == 1
	}

	server.SQL("INSERT INTO starling.memberships VALUES ('chat:1', 'ben')")
	server.Stop()
	replica := server.Backup()
	server.Start()
	server.SQL(strings.Repeat("BEGIN; SELECT pg_current_xact_id(); COMMIT;", 10))
	server.SQL(`SELECT starling.publish('chat:1', 'chat', '"lost"')`)
	require.Eventually(t, hasReadAMessage, time.Minute, 10*time.Millisecond)

	server.Stop()
	server.Data = replica
	server.Start()
	server.SQL(`SELECT starling.remove_member('chat:1', 'ben'), starling.publish('chat:1', 'chat', '"secret"')`)
	require.Eventually(t, hasReadAMessage, time.Minute, 10*time.Millisecond)
	require.Positive(t, grants.Load())
}
