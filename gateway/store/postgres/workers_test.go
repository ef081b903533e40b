package postgres_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// What one member has written does not decide how long the others wait.
func TestSharedWorkers(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off", "autovacuum=off", "shared_preload_libraries=pg_stat_statements")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	for name, test := range map[string]func(t *testing.T, s *store){
		"hidden_thread": testAHiddenThreadIsAsCheapAsAMutedOne,
		"slow_pass":     testAPassThatRunsOutOfTimeGetsShorter,
		"expiry":        testExpiryIsBoundedByRowsAndGetsSmaller,
		"erasure":       testAnErasureKeepsWhatItHasDone,
		"index":         testTheIndexTakesSmallerStepsAfterATimeout,
		"index_turns":   testRoomsTakeTurnsInTheQueueOfTheIndex,
		"reactions":     testCountingReactionsIsBounded,
		"large_blocks":  testASearchReadsFewLargeBlocks,
		"file_search":   testASearchForFilesOnlyReadsItsRoomOnce,
		"file_hints":    testAFileWithManyHintsIsDecidedInShortSteps,
	} {
		t.Run(name, func(t *testing.T) {
			cfg := postgres.Config{URL: fixed(server.URL()), Schema: name}
			s := &store{open(t, cfg), server, cfg}
			s.Hints = func(string) message.Hints { return message.Hints{Mentions: true, Files: true} }
			test(t, s)
		})
	}
}

func (s *store) integer(t *testing.T, sql string) int {
	t.Helper()
	n, err := strconv.Atoi(s.sql(sql)[0])
	require.NoError(t, err)
	return n
}

// blocksFor returns how many blocks the statements of a function read.
func (s *store) blocksFor(t *testing.T, fn func()) int {
	t.Helper()
	s.sql("SELECT pg_stat_statements_reset()")
	fn()
	return s.integer(t, `SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements
		WHERE query ~ '`+s.cfg.Schema+`"?\.'`)
}

// timeOut lets a step run out of time while it waits for a table.
func (s *store) timeOut(t *testing.T, table string, step func(ctx context.Context) error) {
	t.Helper()
	do := s.begin(t, "LOCK $."+table)
	for wait, isLate := 100*time.Millisecond, false; !isLate; wait *= 2 { // until the step has begun in time
		ctx, cancel := context.WithTimeout(t.Context(), wait)
		require.ErrorIs(t, step(ctx), context.DeadlineExceeded)
		cancel()
		isLate = len(s.sql("SELECT 1 FROM pg_locks WHERE NOT granted")) > 0
	}
	require.NoError(t, do("COMMIT"))
}

func everyRoom(string) bool { return true }

// writeThread writes a message and its replies, which all have one payload.
func (s *store) writeThread(t *testing.T, channel string, first, replies int, payload string) {
	t.Helper()
	var list []message.Message
	for i := range replies {
		m := nth(channel, first+1+i)
		m.From, m.About, m.Payload = "ben", nth(channel, first).MID, []byte(payload)
		list = append(list, m)
	}
	s.write(t, postgres.Batch{Messages: append(list, nth(channel, first))})
}

func testAHiddenThreadIsAsCheapAsAMutedOne(t *testing.T, s *store) {
	const replies = 5000
	ctx, passes, lists := t.Context(), map[string]int{}, map[string]int{}
	_, err := s.Noticed(ctx, start)
	require.NoError(t, err)
	for i, how := range []string{"muted", "hidden"} {
		first, yes := i*replies, map[string]*bool{how: new(true)}
		s.sql(fmt.Sprintf("INSERT INTO $.memberships VALUES ('%[1]s', '%[1]s', 'epoch')", how))
		s.writeThread(t, how, first, 0, "")
		change := message.StateChange{Muted: yes["muted"], Hidden: yes["hidden"]}
		_, err := s.SetState(ctx, postgres.Membership{Channel: how, Member: how}, change)
		require.NoError(t, err)
		s.writeThread(t, how, first, replies, `{"notify":["`+how+`"]}`)

		period := postgres.Period{After: start + int64(first), Until: start + int64(first+replies)}
		passes[how] = s.blocksFor(t, func() {
			until, queued, err := s.Pass(ctx, period, everyRoom)
			require.NoError(t, err)
			require.Equal(t, period.Until, until)
			require.Empty(t, queued)
		})
		for range 2 { // the first call also reads the catalog
			lists[how] = s.blocksFor(t, func() {
				list, err := s.Mentions(ctx, how, message.Position{}, 250)
				require.NoError(t, err)
				require.Len(t, list, 250)
				require.Empty(t, list[0].Role, "it does not count")
			})
		}
	}
	t.Log("passes", passes, "lists", lists)
	require.Less(t, passes["hidden"], passes["muted"]*3/2)
	require.Less(t, lists["hidden"], lists["muted"]+30)
}

func testAPassThatRunsOutOfTimeGetsShorter(t *testing.T, s *store) {
	s.sql("INSERT INTO $.memberships VALUES ('busy', 'eve', 'epoch'), ('quiet', 'zoe', 'epoch')")
	s.writeThread(t, "busy", 1, 100, `{"notify":["eve"]}`)
	s.writeThread(t, "quiet", 200, 0, "")
	period := postgres.Period{After: start, Until: start + 1000}
	_, err := s.Noticed(t.Context(), period.After)
	require.NoError(t, err)
	s.timeOut(t, "notices", func(ctx context.Context) error {
		_, _, err := s.Pass(ctx, period, everyRoom)
		return err
	})
	steps := 0
	for ; period.After < period.Until; steps++ {
		period.After, _, err = s.Pass(t.Context(), period, everyRoom)
		require.NoError(t, err)
	}
	require.Equal(t, 2, steps)
	require.Equal(t, []string{"eve", "zoe"}, s.sql("SELECT member FROM $.notices ORDER BY 1"))
}

func testASearchForFilesOnlyReadsItsRoomOnce(t *testing.T, s *store) {
	const longMessages, blocksOfEach = 100, 10
	s.sql(`ALTER TABLE $.messages ALTER payload SET STORAGE EXTERNAL;
		INSERT INTO $.messages SELECT 'e' || n, 'other', now(), 1, n, 'm', 'eve', NULL, '1', 1
			FROM generate_series(1, 20000) n;
		INSERT INTO $.changes SELECT mid, at, boot, number FROM $.messages;
		INSERT INTO $.messages SELECT 'l' || n, 'long', now(), 1, n, 'm', 'max', NULL,
			json_build_object('files', repeat('x', 60000)), 0 FROM generate_series(1, 100) n;
		INSERT INTO $.messages VALUES ('new', 'team', now(), 1, 1, 'm', 'ann', NULL, '{"files":[{"id":"file7"}]}', 0),
			('edited', 'team', '2020-01-01', 1, 1, 'm', 'ann', NULL, '{"files":[{"id":"file8"}]}', 1)`)
	var ids []string
	for i := range 200 {
		ids = append(ids, fmt.Sprint("file", i))
	}
	search := func(channel string) (found []string, steps, blocks int) {
		f := postgres.FileSearch{Channel: channel, IDs: ids, Since: time.Now().Add(-time.Hour)}
		blocks = s.blocksFor(t, func() {
			for more := true; more; steps++ {
				var err error
				more, err = s.SearchFiles(t.Context(), &f, func(m *message.Message) { found = append(found, m.Files()...) })
				require.NoError(t, err)
			}
		})
		return found, steps, blocks
	}
	_, steps, blocks := search("long")
	require.Greater(t, steps, 6, "a step reads about a megabyte")
	require.Less(t, blocks, 2*longMessages*blocksOfEach, "each payload is unpacked once")
	found, _, blocks := search("team")
	require.Equal(t, []string{"file7", "file8"}, found)
	require.Less(t, blocks, 50, "the edits of other rooms are not read")
}

func testAFileWithManyHintsIsDecidedInShortSteps(t *testing.T, s *store) {
	s.sql(`INSERT INTO $.files (id, channel, name, size, type, in_bucket)
			SELECT word AS id, word, '', 1, 'text/plain', false FROM unnest('{unused,used,busy}'::text[]) word;
		INSERT INTO $.file_uses SELECT n, id, now() - interval '1 hour' FROM $.files, generate_series(1, 1000) n;
		INSERT INTO $.file_uses VALUES ('last', 'used', NULL)`)
	doubtful := map[string]bool{}
	for more := true; more; {
		var (
			list []postgres.File
			err  error
		)
		before := s.integer(t, "SELECT count(*) FROM $.file_uses")
		list, more, err = s.DoubtfulFiles(t.Context(), []string{"busy"})
		require.NoError(t, err)
		require.Less(t, before-s.integer(t, "SELECT count(*) FROM $.file_uses"), 500)
		for _, f := range list {
			doubtful[f.ID] = true
		}
	}
	require.Equal(t, map[string]bool{"unused": true}, doubtful)
	require.Equal(t, []string{"last"}, s.sql("SELECT mid FROM $.file_uses WHERE id = 'used'"))

	s.sql("UPDATE $.file_uses SET dropped = dropped - interval '1 minute'")
	list, _, err := s.DoubtfulFiles(t.Context(), nil)
	require.NoError(t, err)
	require.Len(t, list, 2, "the busy room's file is due again")
}

func testExpiryIsBoundedByRowsAndGetsSmaller(t *testing.T, s *store) {
	const hints = "SELECT (SELECT count(*) FROM $.mentions) + (SELECT count(*) FROM $.file_uses WHERE dropped IS NULL)"
	k := keeps{"room": time.Hour}
	s.expire(t, k)
	s.insert(300, "'room'", "now() - interval '1 day' + n * interval '1 s'")
	s.sql(`INSERT INTO $.mentions SELECT mid, n, channel, at, '', at, boot, number, true, false
			FROM $.messages, generate_series(1, 50) n;
		INSERT INTO $.file_uses SELECT mid, n FROM $.messages, generate_series(1, 50) n`)
	step := func(ctx context.Context) error {
		_, err := s.ExpireMessages(ctx, k.retention())
		return err
	}
	removed := func() int {
		before := s.integer(t, hints)
		require.NoError(t, step(t.Context()))
		return before - s.integer(t, hints)
	}
	require.InDelta(t, 10_000, removed(), 200)
	s.timeOut(t, "mentions", step)
	require.Less(t, removed(), 2500)
	s.pass(t, k.retention())
	require.Zero(t, s.integer(t, hints+" + (SELECT count(*) FROM $.messages)"))
}

func testAnErasureKeepsWhatItHasDone(t *testing.T, s *store) {
	s.sql(`INSERT INTO $.mentions SELECT n, 'ann', 'room', now(), '', 'epoch'::timestamptz + n * interval '1 s', 1, n, true,
		false FROM generate_series(1, 5000) n`)
	do := s.begin(t, "SELECT FROM $.mentions WHERE number = 5000 FOR UPDATE")
	ctx, cancel := context.WithCancel(t.Context())
	failed := make(chan error, 1)
	go func() { failed <- s.NoteErasure(ctx, "ann", time.Now()) }()
	eventually(t, func() bool { return len(s.sql("SELECT 1 FROM pg_locks WHERE NOT granted")) > 0 })
	cancel()
	require.Error(t, <-failed)
	require.NoError(t, do("COMMIT"))
	require.Less(t, s.integer(t, "SELECT count(*) FROM $.mentions"), 2500)
	require.Zero(t, s.integer(t, "SELECT count(*) FROM $.erasures"), "it is not complete")

	require.NoError(t, s.NoteErasure(t.Context(), "ann", time.Now()))
	require.Zero(t, s.integer(t, "SELECT count(*) FROM $.mentions"))
	require.Equal(t, 1, s.integer(t, "SELECT count(*) FROM $.erasures"))
}

func testTheIndexTakesSmallerStepsAfterATimeout(t *testing.T, s *store) {
	s.insert(600, "'room'", "now() - interval '1 day' + n * interval '1 s'")
	s.insert(1, "'unsearched'", "now() - interval '1 day'")
	s.sql(`INSERT INTO $.search_blocks SELECT 'unsearched', now(), 1, n, '', '' FROM generate_series(1, 2500) n`)
	indexed := map[postgres.Place]bool{}
	step := &postgres.IndexStep{
		Rules: "rules", IsSearched: func(channel string) bool { return channel == "room" }, Until: time.Now().UnixMilli(),
		Add: func(int, []byte) {},
		Merge: func(places []postgres.Place, _ []postgres.Block) []postgres.Block {
			for _, p := range places {
				indexed[p] = true
			}
			return nil
		},
	}
	s.timeOut(t, "search_blocks", func(ctx context.Context) error {
		_, err := s.Index(ctx, step)
		return err
	})
	var counts []int
	for more := true; more; counts = append(counts, len(indexed)) {
		var err error
		more, err = s.Index(t.Context(), step)
		require.NoError(t, err)
	}
	require.LessOrEqual(t, counts[0], 250)
	require.Positive(t, counts[0])
	require.Len(t, indexed, 600)
	require.Zero(t, s.integer(t, "SELECT count(*) FROM $.search_blocks"))
}

// However many rooms have more long messages than a step takes, a new message in another one is
// indexed at once, and a queued one after a turn of each.
func testRoomsTakeTurnsInTheQueueOfTheIndex(t *testing.T, s *store) {
	for _, c := range []struct{ rooms, each, bytes, steps int }{{100, 15, 60_000, 8}, {1100, 3, 10, 4}} {
		s.sql(fmt.Sprintf(`TRUNCATE $.messages, $.search_queue, $.search_state;
			INSERT INTO $.search_state VALUES ('rules', now() - interval '1 minute', NULL, 'epoch', 0, 0);
			INSERT INTO $.messages SELECT room || '-' || n, 'eve:' || room, '2020-01-01', room, n, 'm', 'eve', NULL,
				to_json(repeat('x', %d)), 0 FROM generate_series(1, %d) room, generate_series(1, %d) n;
			INSERT INTO $.messages VALUES ('queued', 'queued', '2020-01-01', 0, 1, 'm', 'ann', NULL, '1', 0);
			INSERT INTO $.search_queue SELECT channel, at, boot, number FROM $.messages;
			INSERT INTO $.messages VALUES ('new', 'new', now() - interval '30 s', 0, 2, 'm', 'ann', NULL, '1', 0)`,
			c.bytes, c.rooms, c.each))
		indexed := make(map[string]bool)
		step := &postgres.IndexStep{
			Rules: "rules", Until: time.Now().UnixMilli(), IsSearched: func(string) bool { return true },
			Add: func(int, []byte) {},
			Merge: func(places []postgres.Place, _ []postgres.Block) []postgres.Block {
				for _, p := range places {
					indexed[p.Channel] = true
				}
				return nil
			},
		}
		for n, more := 1, true; more; n++ {
			var err error
			more, err = s.Index(t.Context(), step)
			require.NoError(t, err)
			require.True(t, indexed["new"])
			require.True(t, indexed["queued"] || n < c.steps, "after %d steps with %d rooms", n, c.rooms)
		}
		require.Zero(t, s.integer(t, "SELECT count(*) FROM $.search_queue"))
	}
}

// A member chooses the types of reactions, and how many there are.
func testCountingReactionsIsBounded(t *testing.T, s *store) {
	// count returns the counts of the messages that are not cut off, and their sum.
	count := func(channel string, messages, types, each int) (counts []map[string]int, sum int) {
		s.sql(fmt.Sprintf(`INSERT INTO $.messages SELECT concat('%[1]s', m, '-', n), '%[1]s', now(), m, n, 't' || n %% %[3]d,
			'eve', NULL, '1', 0, NULL, m FROM generate_series(1, %[2]d) m, generate_series(1, %[3]d * %[4]d) n`,
			channel, messages, types, each))
		var list []*postgres.Related
		for n := range messages + 1 {
			list = append(list, &postgres.Related{MID: strconv.Itoa(n), Count: 1000})
		}
		require.NoError(t, s.Relate(t.Context(), channel, postgres.Tail{}, list, 1000))
		require.Equal(t, postgres.Related{MID: "0", Count: 1000}, *list[0])
		for _, r := range list[1:] {
			require.Equal(t, r.Cut, r.Counts == nil)
			if !r.Cut {
				counts = append(counts, r.Counts)
			}
			for _, n := range r.Counts {
				sum += n
			}
		}
		return counts, sum
	}
	counts, _ := count("types", 5, 1000, 1)
	require.Len(t, counts, 2)
	counts, sum := count("likes", 25, 1, 1000)
	require.Equal(t, []int{20, 20_000}, []int{len(counts), sum})
	counts, sum = count("both", 1, 30, 1000)
	require.Equal(t, []int{30, 20*1000 + 10*10}, []int{len(counts[0]), sum}, "no type is left out")
}

// The block of a long message is ten times as large as others.
func testASearchReadsFewLargeBlocks(t *testing.T, s *store) {
	s.sql(`INSERT INTO $.search_blocks SELECT 'room', now() - n * interval '1 s', 1, n,
		decode(CASE WHEN n % 2 = 0 THEN 'ff' ELSE '00' END, 'hex'), repeat('x', 36000)::bytea FROM generate_series(1, 100) n`)
	from, bytes := []postgres.Place{{Channel: "room"}}, 0
	from[0].At = time.Now().Add(time.Hour).UnixMilli()
	for isLast := true; isLast; {
		isLast = false
		before := bytes
		require.NoError(t, s.ScanBlocks(t.Context(), from, []int{100}, postgres.Probes{}, func(b *postgres.ScannedBlock) {
			from[0].Position, isLast, bytes = b.Start, b.IsLast, bytes+len(b.Entries)
		}))
		require.LessOrEqual(t, bytes-before, 100*4096)
	}
	require.Equal(t, 50*36_000, bytes, "each block that passes, once")
}
