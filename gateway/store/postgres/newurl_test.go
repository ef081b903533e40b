package postgres_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// movable returns a DB with messages. move changes its URL.
func movable(t *testing.T, server *postgrestest.Server, url string) (s *store, move func(url string)) {
	t.Helper()
	var current atomic.Pointer[string]
	current.Store(&url)
	cfg := postgres.Config{URL: func() (string, error) { return *current.Load(), nil }, Schema: "starling"}
	s = &store{open(t, cfg), server, cfg}
	s.write(t, postgres.Batch{Messages: messages("c", 3)})
	return s, func(url string) { current.Store(&url) }
}

// usesEmptyTables gives the DB a moment to answer.
func usesEmptyTables(t *testing.T, s *store) bool {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := s.Progress(ctx)
	return errors.Is(err, postgres.ErrNotPrepared)
}

func TestAnEmptyDatabaseReplacesALostOne(t *testing.T) {
	t.Parallel()
	lost, fresh := postgrestest.Start(t), postgrestest.Start(t)
	s, move := movable(t, lost, lost.URL())
	lost.Kill()
	move(fresh.URL())
	eventually(t, func() bool { return usesEmptyTables(t, s) })
}

func TestARefusedEmptyDatabaseIsOnlyUsedOnceItHasData(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for several trials")
	}
	t.Parallel()
	old, fresh := postgrestest.Start(t), postgrestest.Start(t)
	s, move := movable(t, old, old.URL())
	dump := old.Dump("starling")
	move(fresh.URL())
	eventually(t, func() bool {
		require.True(t, s.HasData(t.Context()))
		_, err := s.URLFailure()
		return errors.Is(err, postgres.ErrEmpty)
	})
	old.Kill()
	require.Never(t, func() bool { return usesEmptyTables(t, s) }, 5*time.Second, 100*time.Millisecond)
	fresh.SQL(string(dump))
	eventually(t, func() bool { return s.HasData(t.Context()) })
}
