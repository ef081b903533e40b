package gateway_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// measuring starts a gateway, and a database with PostgreSQL's defaults. These tests print the
// figures of docs/performance.md.
func measuring(t *testing.T, edit func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	percent := debug.SetGCPercent(50) // as in cmd/starling
	t.Cleanup(func() { debug.SetGCPercent(percent) })
	db := postgrestest.Start(t, "fsync=on", "full_page_writes=on", "autovacuum=on", "shared_buffers=128MB")
	return startRoomsOn(t, db, 1, edit)
}

// timed calls a function until isDone, and describes the times.
func timed(call func(), isDone func(calls int) bool) string {
	var times []time.Duration
	for !isDone(len(times)) {
		begin := time.Now()
		call()
		times = append(times, time.Since(begin).Round(100*time.Microsecond))
		time.Sleep(20 * time.Millisecond)
	}
	slices.Sort(times)
	return fmt.Sprint("p50 ", times[len(times)/2], ", p99 ", times[len(times)*99/100], " in ", len(times))
}

func after(n int) func(int) bool { return func(calls int) bool { return calls == n } }

func TestMeasureManyMentions(t *testing.T) { //nolint:paralleltest // it needs the machine
	r := measuring(t, withMentions)
	r.db.SQL("SELECT starling.add_member('chat:' || n, unnest('{ann,cy}'::text[])) FROM generate_series(0, 19) n")
	r.db.SQL(`SELECT starling.publish('chat:' || n % 20, 'chat', '` + atAnn + `') FROM generate_series(1, 10000) n`)
	eventually(t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.mentions")[0] == "10000" }, "all rows")
	for range 2 {
		for member, want := range map[string]int{"ann": 2000, "cy": 0} {
			t.Log(member, timed(func() {
				var box mentionInbox
				r.gws[0].retried("GET", "/v1/members/"+member+"/inbox", "").ok(&box)
				require.Equal(t, min(want, 1000), min(box.Mentions, 1000))
			}, after(100)))
		}
	}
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
	t.Log("a publish before:", timed(publish, after(300)))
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
	t.Log("a publish meanwhile:", timed(publish, func(int) bool { return stored.Load() == uploads }))
	all.Wait()
	t.Log("all stored after", time.Since(begin), "with", (peak-before)/1e6, "MB more memory")
}

// The messages have twelve words from a vocabulary with Zipf's distribution.
func TestMeasureSearch(t *testing.T) { //nolint:paralleltest // it needs the machine
	const messages, rooms = 10_000_000, 5000
	r := measuring(t, withSearch)
	r.gws[0].Stop()
	random, vocabulary := rand.New(rand.NewPCG(1, 2)), make([]string, 200_000)
	for i := range vocabulary {
		for range 3 + min(i/20, random.IntN(8)) {
			vocabulary[i] += string(rune('a' + random.IntN(26)))
		}
	}
	zipf, first, n := rand.NewZipf(random, 1.1, 2, uint64(len(vocabulary)-1)), time.Now().Add(-20*24*time.Hour), 0
	conn, err := pgx.Connect(t.Context(), r.db.URL())
	require.NoError(t, err)
	const indexes = `FROM pg_indexes WHERE tablename = 'messages' AND indexname <> 'messages_pkey'`
	create := r.db.SQL("SELECT string_agg(indexdef, ';') " + indexes)[0] // that is faster after the rows
	r.db.SQL(r.db.SQL("SELECT 'DROP INDEX ' || string_agg('starling.' || indexname, ',') " + indexes)[0])
	columns := strings.Fields("mid channel at boot number type sender payload rev")
	_, err = conn.CopyFrom(t.Context(), pgx.Identifier{"starling", "messages"}, columns, pgx.CopyFromFunc(func() ([]any, error) {
		if n++; n > messages {
			return nil, nil
		}
		var words [12]string
		for i := range words {
			words[i] = vocabulary[zipf.Uint64()]
		}
		at, payload := first.Add(time.Duration(n)*150*time.Millisecond), text(strings.Join(words[:], " "))
		return []any{fmt.Sprintf("3w5e11264sgsf-%08d", n), fmt.Sprint("chat:", random.IntN(rooms)), at, 1, n, "message", "ben", payload, 0}, nil
	}))
	require.NoError(t, err)
	_, err = conn.Exec(t.Context(), "SET maintenance_work_mem = '1GB';"+create+`; ANALYZE; DELETE FROM starling.search_state;
		SELECT starling.add_member('chat:' || n, 'ann') FROM generate_series(1, 200) n`)
	require.NoError(t, err)
	require.NoError(t, conn.Close(t.Context()))
	r.start(1)
	begin := time.Now()
	for len(r.db.SQL("SELECT 1 FROM starling.search_state WHERE channel IS NULL")) == 0 {
		time.Sleep(time.Second)
	}
	t.Log("indexed after", time.Since(begin), "; bytes for each message, in its table and in the index:", r.db.SQL(fmt.Sprintf(
		`SELECT pg_total_relation_size('starling.' || name) / %d FROM unnest('{messages,search_blocks}'::text[]) name`, messages)))
	for name, query := range map[string]string{
		"the commonest word": vocabulary[0], "the 1,000th": vocabulary[1000], "the 100,000th": vocabulary[100_000],
		"no message's word": "starlings", "two common words": vocabulary[100] + " " + vocabulary[101],
	} {
		ann, requests, found := r.connect(0, "ann"), 0, 0
		times := timed(func() {
			requests, found = 0, 0
			for cursor := "null"; cursor != `""` && found < 20; requests++ {
				page := result[searchPage](t, ann.ask("search", `{"query":%q,"limit":%d,"cursor":%s}`, query, 20-found, cursor))
				cursor, found = fmt.Sprintf("%q", page.Next), found+len(page.Messages)
			}
		}, after(9))
		t.Log(name, times, "for", found, "messages in", requests, "requests")
	}
}
