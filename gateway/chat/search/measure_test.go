package search_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/search"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/measure"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/proc"
)

var storedMessages = flag.Int("stored-messages", 10_000_000, "messages in TestMeasureLargeDatabase, from 100,000")

// The gateway indexes the rooms from firstSampled on. The test does the others, which is faster.
const rooms, firstSampled, searchedRooms = 5000, 4950, 200

// An archive is a database with the messages of 20 days, in random rooms.
type archive struct {
	db      *postgrestest.Server
	gateway *gatewaytest.Server
	words   measure.Vocabulary
	end     time.Time
	// numbers has those of each room's messages.
	numbers [rooms][]int
}

// The total of an inbox is measured here too, because filling the database takes minutes.
func TestMeasureLargeDatabase(t *testing.T) {
	a := &archive{db: measure.Database(t), words: measure.NewVocabulary(), end: time.Now().Add(-time.Hour)}
	a.startGateway(t)
	a.await(t, "to_regclass('starling.search_state') IS NOT NULL")
	a.await(t, "count(*) > 0 FROM starling.search_state WHERE channel IS NULL")
	a.gateway.Stop()
	a.fill(t)
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // as in cmd/starling
	a.startGateway(t)
	t.Run("Index", a.measureIndex)
	t.Run("Search", a.measureSearch)
	t.Run("Total", a.measureTotal)
}

func (a *archive) startGateway(t *testing.T) {
	t.Helper()
	a.gateway = gatewaytest.Start(t, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Storage.Postgres = &settings.Postgres{URLSecretRef: *gatewaytest.Secret(t, cfg, a.db.URL())}
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{"chat:*"}, Keep: "720h", Notify: true, Search: true}}
		opts.Logger = nil
	})
}

func (a *archive) await(t *testing.T, query string) {
	t.Helper()
	isTrue := func() bool { return a.db.SQL("SELECT " + query)[0] == "t" }
	require.Eventually(t, isTrue, 5*time.Minute, 20*time.Millisecond, query)
}

func channel(room int) string { return fmt.Sprintf("chat:%04d", room) }

func (a *archive) position(n int) message.Position {
	age := 20 * 24 * time.Hour / time.Duration(*storedMessages) * time.Duration(*storedMessages-n)
	return message.Position{At: a.end.Add(-age).UnixMilli(), Boot: 1, Number: uint64(n)}
}

func (a *archive) payload(n int) []byte { return []byte(`{"text":"` + a.words.Text(n) + `"}`) }

// fill loads the tables in bulk, and then restarts the database with its own settings.
func (a *archive) fill(t *testing.T) {
	t.Helper()
	begin, random, roomOf := time.Now(), rand.New(rand.NewPCG(1, 2)), make([]int, *storedMessages)
	for n := range roomOf {
		roomOf[n] = random.IntN(rooms)
		a.numbers[roomOf[n]] = append(a.numbers[roomOf[n]], n)
	}
	a.db.Stop()
	db := postgrestest.Open(t, a.db.Data, "wal_level=minimal", "max_wal_senders=0", "autovacuum=off",
		"maintenance_work_mem=1GB", "max_parallel_maintenance_workers=0")
	const indexes = `FROM pg_indexes WHERE tablename = 'messages' AND indexname <> 'messages_pkey'`
	definitions := db.SQL("SELECT indexdef " + indexes)
	db.SQL(db.SQL("SELECT 'DROP INDEX ' || string_agg('starling.' || indexname, ',') " + indexes)[0])
	// This trigger makes gateways look through imported messages for expired ones.
	db.SQL("ALTER TABLE starling.messages DISABLE TRIGGER inserted; CREATE TABLE expected (LIKE starling.search_blocks)")

	var jobs errgroup.Group
	jobs.SetLimit(3)
	jobs.Go(func() error { return load(t, db, "starling.search_blocks", blockColumns, a.blocks(0, firstSampled)) })
	jobs.Go(func() error { return load(t, db, "public.expected", blockColumns, a.blocks(firstSampled, rooms)) })
	messages := pgx.CopyFromSlice(len(roomOf), func(n int) ([]any, error) {
		mid, at := fmt.Sprintf("3w5e11264sgsf-%08d", n), time.UnixMilli(a.position(n).At)
		return []any{mid, channel(roomOf[n]), at, 1, n, "message", "ben", a.payload(n), 0}, nil
	})
	require.NoError(t, load(t, db, "starling.messages", "mid channel at boot number type sender payload rev", messages))
	for _, sql := range definitions {
		jobs.Go(func() error {
			return transaction(t, db, func(tx pgx.Tx) error {
				_, err := tx.Exec(t.Context(), sql)
				return err
			})
		})
	}
	require.NoError(t, jobs.Wait())
	db.SQL(fmt.Sprintf(`ALTER TABLE starling.messages ENABLE ALWAYS TRIGGER inserted;
		INSERT INTO starling.memberships SELECT 'chat:' || to_char(n, 'FM0000'), 'cy' FROM generate_series(0, %d - 1) n;
		INSERT INTO starling.memberships SELECT channel, 'ann' FROM starling.memberships WHERE channel < '%s';
		INSERT INTO starling.reads SELECT member, channel, mid, at, boot, number FROM starling.memberships s, LATERAL (
			SELECT mid, at, boot, number FROM starling.messages WHERE channel = s.channel
			ORDER BY at DESC OFFSET (s.channel < '%s')::int LIMIT 1) m`, rooms, channel(searchedRooms), channel(unread)))
	db.SQL("VACUUM ANALYZE")
	db.Stop()
	a.db.Start()
	t.Log("filled in", measure.Time(time.Since(begin)))
}

func transaction(t *testing.T, db *postgrestest.Server, run func(pgx.Tx) error) error {
	conn, err := pgx.Connect(t.Context(), db.URL())
	if err != nil {
		return err
	}
	defer conn.Close(t.Context())
	return pgx.BeginFunc(t.Context(), conn, run)
}

// load replaces the rows of a table. After TRUNCATE, PostgreSQL writes no WAL for them.
func load(t *testing.T, db *postgrestest.Server, table, columns string, rows pgx.CopyFromSource) error {
	return transaction(t, db, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), "TRUNCATE "+table)
		if err == nil {
			_, err = tx.CopyFrom(t.Context(), strings.Split(table, "."), strings.Fields(columns), rows)
		}
		return err
	})
}

const blockColumns = "channel at boot number filter entries"

// blocks returns the index of the rooms from one to before another.
func (a *archive) blocks(room, end int) pgx.CopyFromSource {
	var blocks []postgres.Block
	return pgx.CopyFromFunc(func() ([]any, error) {
		for ; len(blocks) == 0; room++ {
			if room == end {
				return nil, nil
			}
			name, places := channel(room), make([]postgres.Place, len(a.numbers[room]))
			for i, n := range a.numbers[room] {
				places[i] = postgres.Place{Channel: name, Position: a.position(n)}
			}
			blocks = search.Blocks(places, func(p postgres.Place) []byte { return a.payload(int(p.Number)) })
		}
		b := blocks[0]
		blocks = blocks[1:]
		return []any{b.Channel, time.UnixMilli(b.At), 1, int64(b.Number), b.Filter, b.Entries}, nil
	})
}

// measureIndex lets the gateway index the last rooms, and compares its rows with the test's.
func (a *archive) measureIndex(t *testing.T) {
	first, sampled := channel(firstSampled), 0
	for _, numbers := range a.numbers[firstSampled:] {
		sampled += len(numbers)
	}
	a.db.SQL("UPDATE starling.search_state SET at = 'epoch', channel = '" + first + "'")
	a.await(t, "at > 'epoch' FROM starling.search_state")
	begin := time.Now()
	a.await(t, "channel IS NULL FROM starling.search_state")
	const firstStep = 1000
	rate := float64(sampled-firstStep) / time.Since(begin).Seconds()
	require.Empty(t, a.db.SQL(`WITH actual AS (SELECT * FROM starling.search_blocks WHERE channel >= '`+first+`')
		(TABLE actual EXCEPT TABLE expected) UNION ALL (TABLE expected EXCEPT TABLE actual)`), "blocks that differ")

	size := func(table string) string {
		bytes, err := strconv.ParseFloat(a.db.SQL("SELECT pg_total_relation_size('starling." + table + "')")[0], 64)
		require.NoError(t, err)
		return measure.Number(bytes/float64(*storedMessages)) + " bytes"
	}
	measure.Row(t, "with "+measure.Count(*storedMessages)+" messages", "result")
	measure.Row(t, "disk space for each message", size("messages"))
	measure.Row(t, "what the search adds to that", size("search_blocks"))
	measure.Row(t, "indexing earlier messages, in a sample of "+measure.Number(float64(sampled)), measure.Number(rate)+" a second")
}

// measureSearch times searches until the client has 20 results, or knows that there are no more.
func (a *archive) measureSearch(t *testing.T) {
	measure.Row(t, "query", "results", "median of nine", "slowest", "mean CPU time")
	for i, q := range []struct{ name, text string }{
		{"the most common word", a.words[0]},
		{"the 1,000th most common", a.words[999]},
		{"the 100,000th", a.words[99_999]},
		{"a word that no message has", "starlings"},
		{"two common words", a.words[100] + " " + a.words[101]},
		{"the 1,000th, and one letter", a.words[999] + " q"},
		{"a hyphenated word that none has", "e-starling"},
	} {
		member := fmt.Sprint("ann", i) // each has a fresh allowance for reading
		a.db.SQL("INSERT INTO starling.memberships SELECT channel, '" + member + "' FROM starling.memberships WHERE member = 'ann'")
		c := raw.Connect(t, "ws://"+a.gateway.Address()+"/ws?member="+member, nil)
		times, found, cpu := make(measure.Times, 9), 0, a.cpu(t)
		for n := range times {
			time.Sleep(200 * time.Millisecond)
			begin := time.Now()
			found = find(t, c, q.text)
			times[n] = time.Since(begin)
		}
		cpu = (a.cpu(t) - cpu) / time.Duration(len(times))
		require.NoError(t, c.Close())
		measure.Row(t, q.name, measure.Count(found), times.Percentile(50), times.Percentile(100), measure.Time(cpu))
	}
}

// cpu returns the CPU time of the database, the gateway and its clients.
func (a *archive) cpu(t *testing.T) time.Duration {
	t.Helper()
	own, err := proc.Read(os.Getpid())
	require.NoError(t, err)
	return measure.DatabaseCPU(t, a.db) + own.CPU
}

func find(t *testing.T, c *raw.Client, query string) (found int) {
	t.Helper()
	const wanted = 20
	for request := map[string]any{"query": query}; ; {
		request["limit"] = wanted - found
		var page struct {
			Messages     []json.RawMessage
			Next, Code   string
			Partial      bool
			RetryAfterMs int
		}
		require.NoError(t, json.Unmarshal(c.Ask("search", request).Payload, &page))
		if page.Code == "rate_limited" { // a run of short pages can reach the limit
			time.Sleep(time.Duration(page.RetryAfterMs) * time.Millisecond)
			continue
		}
		require.Empty(t, page.Code)
		require.False(t, page.Partial)
		request["cursor"], found = page.Next, found+len(page.Messages)
		if page.Next == "" || found == wanted {
			return found
		}
	}
}

// unread is how many rooms have an unread message. With 1,000, a total could stop early.
const unread = 900

func (a *archive) measureTotal(t *testing.T) {
	measure.Row(t, "total of unread messages", "median of 21", "slowest")
	for _, m := range []struct {
		name  string
		rooms int
	}{{"ann", searchedRooms}, {"cy", rooms}} {
		c := raw.Connect(t, "ws://"+a.gateway.Address()+"/ws?member="+m.name, nil)
		times := make(measure.Times, 21)
		for i := range times {
			c.Ask("inbox", struct{}{}) // or the gateway would repeat its last total
			time.Sleep(200 * time.Millisecond)
			begin := time.Now()
			reply := c.Ask("inbox", json.RawMessage(`{"channels":[],"total":true}`))
			times[i] = time.Since(begin)
			var total struct{ Unread int }
			require.NoError(t, json.Unmarshal(reply.Payload, &total))
			require.Equal(t, min(m.rooms, unread), total.Unread, "%s", reply.Payload)
		}
		measure.Row(t, "for a member of "+measure.Count(m.rooms)+" rooms", times.Percentile(50), times.Percentile(100))
	}
}
