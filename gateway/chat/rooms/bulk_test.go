package rooms_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var crowd = flag.Int("crowd", 10_000, "members who open their inbox together in BenchmarkCrowd")

// blocks returns how many the database has read since the last call, and with how many statements.
func (w *world) blocks(b *testing.B) (blocks, statements float64) {
	b.Helper()
	row := w.db.SQL(`SELECT concat(coalesce(sum(shared_blks_hit + shared_blks_read), 0), ' ', coalesce(sum(calls), 0))
		FROM pg_stat_statements WHERE query ~ 'starling[".]'`)[0]
	w.db.SQL("SELECT pg_stat_statements_reset()")
	_, err := fmt.Sscan(row, &blocks, &statements)
	require.NoError(b, err)
	return blocks, statements
}

// measureWork is like measure, and also reports the work for each operation.
func (w *world) measureWork(b *testing.B, step func() func()) {
	b.Helper()
	var (
		blocks, statements float64
		database, own      time.Duration
	)
	collect := func() {}
	measure(b, func() func() {
		collect()
		operation := step()
		w.blocks(b)
		databaseBefore, ownBefore := w.cpu(b)
		collect = func() {
			databaseAfter, ownAfter := w.cpu(b)
			database, own = database+databaseAfter-databaseBefore, own+ownAfter-ownBefore
			read, calls := w.blocks(b)
			blocks, statements = blocks+read, statements+calls
		}
		return operation
	})
	collect()
	n := float64(b.N)
	b.ReportMetric(blocks/n, "blocks")
	b.ReportMetric(statements/n, "statements")
	b.ReportMetric(1000*database.Seconds()/n, "database-cpu-ms")
	b.ReportMetric(1000*own.Seconds()/n, "own-cpu-ms")
}

// BenchmarkCrowd lets members with ten unread rooms each open their inbox together, on three
// gateways, as after a rollout. It fails if one is refused. Use -benchtime 1x.
func BenchmarkCrowd(b *testing.B) {
	w := newWorld(b, 100_000, (*world).launchThree)
	w.measureWork(b, func() func() {
		conns := make([]conn, min(*crowd, w.rooms))
		for i := range conns {
			conns[i] = w.dial(b, i%len(w.gateways), "member-"+strconv.Itoa(i))
			b.Cleanup(func() { _ = conns[i].Close() })
		}
		return func() {
			for _, c := range conns {
				c.send("inbox", `{}`)
			}
			for _, c := range conns {
				require.Equal(b, 10, strings.Count(c.await("reply"), `"unread"`))
			}
			b.ReportMetric(float64(len(conns)), "inboxes")
		}
	})
}

// pages measures the pages after the first one.
func (w *world) pages(b *testing.B) {
	c, member := w.connect(b, 5000)
	defer w.leave(c, member)
	next := func(request string) string {
		var reply struct{ Payload struct{ Next string } }
		require.NoError(b, json.Unmarshal([]byte(c.ask("inbox", request)), &reply))
		return fmt.Sprintf(`{"cursor":%q}`, reply.Payload.Next)
	}
	request := next(`{}`)
	w.measureWork(b, func() func() { return func() { request = next(request) } })
}

func (w *world) reactions(b *testing.B) {
	w.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev, about)
		SELECT 'like-' || n, 'chat:0', now() - interval '20 min', 2, n, 'like', '1', 0, 'news'
		FROM generate_series(1, 100000) n ON CONFLICT DO NOTHING`)
	c, member := w.connect(b, 1)
	defer w.leave(c, member)
	w.measureWork(b, func() func() {
		return func() { require.Contains(b, c.ask("inbox", `{"channels":["chat:0"]}`), `"type":"message"`) }
	})
}

// addToRooms measures one transaction.
func (w *world) addToRooms(b *testing.B, rooms int) {
	b.Helper()
	w.measureWork(b, func() func() {
		w.awaitChanges(b)
		w.members++
		return func() {
			w.db.SQL(fmt.Sprintf("SELECT count(starling.add_member('bulk:' || n, 'bulk-%d')) FROM generate_series(1, %d) n",
				w.members, rooms))
		}
	})
}

// importMembers adds memberships as a backend would, so that each passes through the table of
// changes.
func (w *world) importMembers(b *testing.B, rows int) {
	b.Helper()
	const step = 5000
	for first := 0; first < rows; first += step {
		w.db.SQL(fmt.Sprintf(`SELECT count(starling.add_member('imported:' || n / 10, 'imported-' || n / 100 + n %% 10))
			FROM generate_series(%d, %d) n`, first, first+step-1))
	}
	w.awaitChanges(b)
}

// closeRoom measures the time until the gateway has applied all removals.
func (w *world) closeRoom(b *testing.B) {
	w.measureWork(b, func() func() {
		w.awaitChanges(b)
		w.db.SQL("INSERT INTO starling.memberships SELECT 'chat:large', n FROM generate_series(1, 50000) n")
		return func() {
			w.db.SQL(`SELECT count(starling.remove_member(channel, member)) FROM starling.memberships
				WHERE channel = 'chat:large'`)
			w.awaitChanges(b)
		}
	})
}

// awaitChanges waits until the table of changes is empty. The schema is spelled so that the query
// is not counted.
func (w *world) awaitChanges(b *testing.B) {
	b.Helper()
	require.Eventually(b, func() bool {
		return len(w.db.SQL("SELECT 1 FROM STARLING.membership_changes LIMIT 1")) == 0
	}, time.Minute, 100*time.Millisecond)
}
