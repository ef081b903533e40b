package gateway_test

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/internal/measure"
)

// measuring starts a gateway, and a database with PostgreSQL's defaults. These tests report the
// figures of docs/performance.md.
func measuring(t *testing.T, edit func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	db := measure.Database(t)
	percent := debug.SetGCPercent(50) // as in cmd/starling
	t.Cleanup(func() { debug.SetGCPercent(percent) })
	return startRoomsOn(t, db.Database, 1, edit, func(_ *gateway.Config, o *gateway.Options) { o.Logger = nil })
}

// timed calls a function until isDone, and returns the times.
func timed(call func(), isDone func(calls int) bool) (times measure.Times) {
	for !isDone(len(times)) {
		begin := time.Now()
		call()
		times = append(times, time.Since(begin))
		time.Sleep(20 * time.Millisecond)
	}
	return times
}

func after(n int) func(int) bool { return func(calls int) bool { return calls == n } }

func TestMeasureManyMentions(t *testing.T) { //nolint:paralleltest // it needs the machine
	r := measuring(t, withMentions)
	r.db.SQL("SELECT starling.add_member('chat:' || n, unnest('{ann,cy}'::text[])) FROM generate_series(0, 19) n")
	r.db.SQL(`SELECT starling.publish('chat:' || n % 20, 'chat', '` + atAnn + `') FROM generate_series(1, 10000) n`)
	eventually(t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.mentions")[0] == "10000" }, "all rows")
	inbox := func(member string, mentions int) measure.Times {
		return timed(func() {
			var box mentionInbox
			r.gws[0].retried("GET", "/v1/members/"+member+"/inbox", "").ok(&box)
			require.Equal(t, mentions, min(box.Mentions, 1000))
		}, after(100))
	}
	inbox("ann", 1000) // prepares the statements
	without, with := inbox("cy", 0), inbox("ann", 1000)
	measure.Row(t, "an inbox and its totals, with 10,000 unread messages in 20 rooms", "median of 100", "slowest")
	measure.Row(t, "none mentions the member", without.Percentile(50), without.Percentile(100))
	measure.Row(t, "all mention the member", with.Percentile(50), with.Percentile(100))
}

func TestMeasureUploads(t *testing.T) { //nolint:paralleltest // it needs the machine
	const uploads, size = 50, 25_000_000
	r, content := measuring(t, withFiles), photo(size)
	var urls []string
	for n := range uploads {
		r.add("chat:1", fmt.Sprint("m", n))
		urls = append(urls, result[fileReply](t, r.connect(0, fmt.Sprint("m", n)).announce("a.png", size)).URL)
	}
	var peak uint64
	publish := func() {
		r.post("chat:1", "ben", "hello")
		sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
		metrics.Read(sample)
		peak = max(peak, sample[0].Value.Uint64()-sample[1].Value.Uint64())
	}
	quiet := timed(publish, after(300))
	var (
		all    sync.WaitGroup
		stored atomic.Int64
	)
	before, begin := peak, time.Now()
	for _, url := range urls {
		all.Go(func() {
			defer stored.Add(1)
			r.gws[0].transfer("PUT", url, bytes.NewReader(content)).ok(&fileReply{})
		})
	}
	busy := timed(publish, func(int) bool { return stored.Load() == uploads })
	all.Wait()
	measure.Row(t, "fifty uploads of 25 MB at once", "result")
	measure.Row(t, "time until all are stored", measure.Time(time.Since(begin)))
	measure.Row(t, "additional memory", measure.Number(float64(peak-before)/1e6)+" MB")
	measure.Row(t, "response to a publish meanwhile, p50 / p99", busy.Percentile(50)+" / "+busy.Percentile(99))
	measure.Row(t, "the same without uploads", quiet.Percentile(50)+" / "+quiet.Percentile(99))
}
