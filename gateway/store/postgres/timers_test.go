package postgres_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// The clock of these tests stands still while they wait for the server.
func TestTimers(t *testing.T) {
	server := postgrestest.Start(t)
	for name, test := range map[string]func(t *testing.T, a *postgres.DB, sql func(string) string){
		"idle":   testIdleConnections,
		"broken": testBrokenConnections,
		"limit":  testConnectionLimit,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := postgrestest.Connect(t, server.URL()+"&application_name="+name)
				test(t, open(t, postgres.Config{URL: fixed(c.URL)}), func(sql string) string { return c.SQL(sql)[0] })
			})
		})
	}
}

// ofDB selects the connections of a test's DB.
const ofDB = ` FROM pg_stat_activity
	WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()`

// awaitConnections waits until the DB has n connections, without moving the clock.
func awaitConnections(t *testing.T, sql func(string) string, n int) {
	t.Helper()
	synctest.Wait()
	for waited := time.Duration(0); sql("SELECT count(*)"+ofDB) != fmt.Sprint(n); waited += 10 * time.Millisecond {
		require.Less(t, waited, patience, "there must be %d connections", n)
		sql("SELECT pg_sleep(0.01)")
	}
}

// Connections are used again, and closed when they were not used for a minute.
func testIdleConnections(t *testing.T, a *postgres.DB, sql func(string) string) {
	for range 2 {
		require.NoError(t, a.Prepare(t.Context()))
		first := sql("SELECT array_agg(pid)" + ofDB)
		for range 3 {
			time.Sleep(59 * time.Second)
			require.NoError(t, a.Prepare(t.Context()))
		}
		require.Equal(t, first, sql("SELECT array_agg(pid)"+ofDB))
		time.Sleep(75 * time.Second)
		awaitConnections(t, sql, 0)
	}
}

// A connection that the server has closed in the meantime causes no error.
func testBrokenConnections(t *testing.T, a *postgres.DB, sql func(string) string) {
	for _, unused := range []time.Duration{time.Second, 0} {
		sql("SELECT pg_terminate_backend(pid)" + ofDB)
		awaitConnections(t, sql, 0)
		time.Sleep(unused)
		_, err := a.Write(t.Context(), &postgres.Batch{})
		require.NoError(t, err)
	}
}

// Writes and pages never wait for chores. Close does.
func testConnectionLimit(t *testing.T, a *postgres.DB, sql func(string) string) {
	batch := &postgres.Batch{Messages: messages("c", 1)}
	_, err := a.Write(t.Context(), batch)
	require.NoError(t, err)
	var loading atomic.Int64
	day, stop := context.WithTimeout(t.Context(), 24*time.Hour)
	defer stop()
	for range 5 {
		go a.Load(day, postgres.Limits{Bytes: 1000}, func(*message.Message) {
			loading.Add(1)
			time.Sleep(time.Hour)
			loading.Add(-1)
		})
	}
	synctest.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err = a.Write(ctx, batch)
	require.NoError(t, err)
	_, err = a.Find(ctx, "c", "c-0")
	require.NoError(t, err)
	require.EqualValues(t, 1, loading.Load())
	a.Close()
	require.Zero(t, loading.Load())
	awaitConnections(t, sql, 0)
}
