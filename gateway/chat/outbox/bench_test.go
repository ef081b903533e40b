package outbox_test

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/measure"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/proc"
)

func TestMain(m *testing.M) { gatewaytest.Main(m) }

// begin starts a gateway with a database, and a client that calls arrived for each message.
func begin(b *testing.B, arrived func()) *postgrestest.Server {
	b.Helper()
	db := postgrestest.Start(b, "fsync=on")
	g := gatewaytest.Start(b, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Storage.Postgres = &settings.Postgres{URLSecretRef: *gatewaytest.Secret(b, cfg, db.URL())}
		opts.Logger = nil
	})
	c := raw.Connect(b, "ws://"+g.Address()+"/ws?member=ann", nil)
	require.Equal(b, "reply", c.Ask("join", map[string]any{"channel": "orders"}).Type)
	require.NoError(b, c.SetReadDeadline(time.Time{}))
	var reading sync.WaitGroup
	reading.Go(func() {
		for f, err := c.Read(); err == nil; f, err = c.Read() {
			if f.Type == "paid" {
				arrived()
			}
		}
	})
	b.Cleanup(func() {
		c.Close()
		reading.Wait()
	})
	gatewaytest.Eventually(b, func() bool { return db.SQL("SELECT to_regclass('starling.outbox') IS NOT NULL")[0] == "t" }, "tables")
	return db
}

func connect(b *testing.B, db *postgrestest.Server) *pgconn.PgConn {
	b.Helper()
	c, err := pgconn.Connect(context.Background(), db.URL())
	require.NoError(b, err)
	b.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

const publish = `SELECT starling.publish('orders', 'paid', '{"text": "` + "0123456789012345678901234567890123456789" +
	"0123456789012345678901234567890123456789012345678901234567890123456789" + `"}')`

// Measures the time from a commit until a client has the message, while another transaction stays
// open, so that PostgreSQL cannot remove 300,000 deleted rows.
func BenchmarkLatency(b *testing.B) {
	arrived := make(chan time.Time, 1)
	db := begin(b, func() { arrived <- time.Now() })
	c, long := connect(b, db), connect(b, db)
	require.NoError(b, long.Exec(b.Context(), "BEGIN; SELECT pg_current_xact_id()").Close())
	require.NoError(b, c.Exec(b.Context(), `BEGIN; INSERT INTO starling.outbox (channel, type, payload)
		SELECT 'never', 'paid', '1' FROM generate_series(1, 300000); DELETE FROM starling.outbox; COMMIT; `+publish).Close())
	<-arrived // the deleted rows are read once
	var times []time.Duration
	for i := 0; b.Loop(); i++ {
		time.Sleep(time.Duration(i*7%50) * time.Millisecond) // any phase of the polls
		require.NoError(b, c.Exec(b.Context(), "BEGIN; "+publish+"; COMMIT").Close())
		committed := time.Now()
		times = append(times, (<-arrived).Sub(committed))
	}
	slices.Sort(times)
	b.ReportMetric(float64(times[len(times)/2])/1e6, "p50-ms")
	b.ReportMetric(float64(times[len(times)*99/100])/1e6, "p99-ms")
}

// Measures messages per second, in transactions of 10, from the first call to the last delivery.
func BenchmarkThroughput(b *testing.B) {
	const writers, each = 4, 10
	arrived := make(chan struct{}, 1_000_000)
	db := begin(b, func() { arrived <- struct{}{} })
	conns := make([]*pgconn.PgConn, writers)
	for i := range conns {
		conns[i] = connect(b, db)
	}
	b.ResetTimer()
	databaseBefore, othersBefore := cpu(b, db)
	var group errgroup.Group
	for _, c := range conns {
		group.Go(func() error {
			for range b.N/writers/each + 1 {
				if err := c.Exec(context.Background(), "BEGIN;"+strings.Repeat(publish+";", each)+"COMMIT").Close(); err != nil {
					return err
				}
			}
			return nil
		})
	}
	total := writers * each * (b.N/writers/each + 1)
	for range total {
		<-arrived
	}
	b.ReportMetric(float64(total)/b.Elapsed().Seconds(), "messages/s")
	database, others := cpu(b, db)
	b.ReportMetric((database-databaseBefore).Seconds()*1e6/float64(total), "database-µs/message")
	b.ReportMetric((others-othersBefore).Seconds()*1e6/float64(total), "others-µs/message")
	require.NoError(b, group.Wait())
}

// cpu returns the CPU time of the database, and that of the gateway and the writers.
func cpu(b *testing.B, db *postgrestest.Server) (database, others time.Duration) {
	b.Helper()
	own, err := proc.Read(os.Getpid())
	require.NoError(b, err)
	return measure.DatabaseCPU(b, db), own.CPU
}
