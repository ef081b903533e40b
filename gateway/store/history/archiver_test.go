package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestDatabase runs the tests that need PostgreSQL, which share a server. Their clock stands still
// while they wait for it, so a busy machine causes no timeouts.
func TestDatabase(t *testing.T) {
	const basics = 10 // the first tests of the list, which are the only ones with -short
	server := postgrestest.Start(t)
	for i, tt := range []struct {
		name string
		test func(*testing.T, *postgrestest.Conn)
	}{
		{"older messages", testOlderMessages},
		{"kept messages", testKeptMessages},
		{"unread", testUnreadInTheDatabase},
		{"failures", testDatabaseFails},
		{"not the writer", testOnlyTheWriterWorks},
		{"old messages", testOldMessagesAreDeleted},
		{"held rollout", testOldRulesCountWhileAGatewayHasThem},
		{"restarts", testRestarts},
		{"answers", testAnswersWaitForTheDatabase},
		{"erase", testEraseInTheDatabase},
		{"erase before a failover", testErasureOutlivesAFailover},
		{"read after an erasure", testRestartDeletesNoLaterRead},
		{"edits in an unnoticed overlap", testEditThatLosesIsPartial},
		{"edit after lost edits", testEditOutranksLostEdits},
		{"late frames after a split", testLateFramesShowNoDeletedText},
		{"pending deletion", testJoinDuringDeletion},
		{"partial join", testJoinWithoutTheDatabase},
		{"reverted rules", testRevertedRulesOutliveARestart},
		{"late database", testDatabaseReturnsAfterTheStart},
		{"replaced edit", testReplacedEditIsWritten},
		{"late gateway", testLateGateway},
		{"gateway that is cut off", testCutOffGateway},
		{"instance outside the mesh", testInstanceOutsideTheMesh},
		{"lost commits", testPagesHaveNoHoles},
		{"gap for lost commits", testLostMessagesCauseAGap},
		{"lost commits within a page", testPagesLackNoLostEvents},
		{"lost commits during a split", testCutOffGatewayWaitsForLostRows},
		{"unknown lost commits during a split", testCutOffGatewayRefusesReadsAfterAnOutage},
		{"lost changes during a split", testCutOffGatewayBuildsOnNoOutdatedRow},
		{"join after lost commits", testJoinOnTheLargerSideIsPartialAfterALoss},
		{"no lost commits during a split", testLargerSideReadsAtOnceAfterAnOutage},
		{"repeated requests", testRepeatsAreConfirmedByTheRow},
		{"read positions", testReadPositionsComeFromTheTable},
		{"copies", testOneKeyIsOneRow},
		{"limit with copies", testCopiesPushNoMessageOut},
		{"late copy", testLateCopyGetsTheChanges},
		{"evicted copies", testChangesReachBothIDsAfterAnEviction},
		{"evicted copies after a failure", testDeletionsReachBothIDsAfterAFailure},
		{"place of evicted copies", testBothIDsHaveOnePlaceAfterAnEdit},
		{"edits of evicted copies", testSimultaneousEditsEndAlikeUnderBothIDs},
		{"copy after its key", testCopyOutlastsItsKey},
		{"page around a hidden copy", testPageAroundAHiddenCopy},
		{"erased copy", testErasedCopyIsListedOnce},
		{"join with a copy", testJoinGetsARowWhoseCopyIsHere},
		{"join with an edited row and its copy", testJoinGetsAnEditedRowOnce},
		{"count with a copy", testRetryIsCountedOnce},
		{"gap for a copy", testRefusedRetryCausesOneGap},
		{"gap for a copy from across a split", testRetryAcrossASplitCausesAGap},
		{"gap for a skipped copy", testSkippedRetryCausesAGap},
		{"copy at a new gateway", testNewGatewaysShowARetryOnce},
		{"message after its change", testMessageArrivesAfterItsChangeHasGone},
		{"retry of a row that is ahead", testRetryOfARowThatIsAhead},
		{"erased tail at a cut off gateway", testCutOffGatewayShowsNoErasedTail},
		{"erased author at a cut off gateway", testCutOffGatewayNamesNoErasedAuthor},
		{"retry during an overlap", testRetryOfAListedRow},
		{"rows from the start of a split", testEarlyOwnWritesCauseAGap},
		{"partial read", testPartialReadMovesNoDeviceBack},
		{"read after a failover", testRepeatedReadIsWrittenAgain},
		{"overtaken read", testOvertakenReadIsWritten},
		{"canceled read", testCanceledReadHarmsNobody},
		{"start while connecting hangs", testStartWhileConnectingHangs},
		{"stop while a write hangs", testStopWhileAWriteHangs},
		{"stop during an outage", testStopWaitsForTheDatabase},
		{"foreign key", testForeignKeyIsNamedWhileItStopsExpiry},
		{"survivor", testSurvivorStoresItsMessages},
		{"erasure during a split", testOwnWritesUndoNoErasure},
		{"erasure while the archiver hangs", testSubscribersHearOfEachErasedMessage},
		{"failed erasure", testFailedErasureLosesNoEdit},
		{"open row", testOpenRowOfAnotherInstanceEnds},
		{"paused gateway", testPausedGateway},
		{"outbox row", testOutboxRowHasOnePlace},
		{"keys of turns", testTheKeyOfATurnOutlastsTheMemory},
		{"keys after a restart", testKeysOutliveTheMemory},
		{"retry of an edited row", testRetryOfAnEditedRowIsCountedOnce},
		{"erased keys after a restart", testErasedKeysOutliveRestarts},
		{"keys after two restarts", testKeysOutliveTwoRestarts},
		{"keys at a gateway that is behind", testKeysReachAGatewayThatIsBehind},
		{"open messages in an overlap", testOverlapLosesNoOpenMessage},
		{"answer that moves in an overlap", testAnswerMovesToTheNewInstance},
		{"end at a gateway that is cut off", testLostReplacesNoEnd},
		{"end of a copy", testTheWritersEndWins},
		{"stop during a split", testLateStopReplacesNoEnd},
		{"keys of another instance", testKeysOfAnotherInstance},
		{"keys of another instance after a failure", testKeysOfAnotherInstanceAreLoadedAgain},
		{"reads of new messages", testReadsOfNewMessagesShareCommits},
		{"pace", testBusyClustersShareCommits},
		{"crowd", testCrowdSharesQueries},
		{"unwritten messages", testPagesIncludeUnwrittenMessages},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if testing.Short() && i >= basics {
				t.Skip("together, these take a minute")
			}
			server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
			synctest.Test(t, func(t *testing.T) {
				begin2027()
				tt.test(t, postgrestest.Connect(t, server.URL()))
			})
		})
	}
}

// These are the archiver's times.
const (
	saveEvery, checkEvery, expireEvery = time.Second, time.Second, time.Minute
	archiveRetry, loadPatience         = 500 * time.Millisecond, 4 * time.Second
)

// A keeper is a standalone gateway that keeps the channels "r" and "s" in a database. Five messages
// of each remain in memory.
type keeper struct {
	*History
	t        *testing.T
	db       *postgrestest.Conn
	hub      *hub.Hub
	keys     keys
	registry *prometheus.Registry
	// isDown makes the database unreachable. requests counts the operations that need it.
	isDown   atomic.Bool
	requests atomic.Int32
	output   logBuffer
	// moves counts the read positions that it has reported.
	moves atomic.Int32
	// ends counts the ends that it has reported.
	ends atomic.Int32
	// hook runs before each of these operations, also those in the background.
	hook atomic.Pointer[func()]
}

// onRequest replaces the hook. nil removes it.
func (k *keeper) onRequest(fn func()) { k.hook.Store(&fn) }

// newKeeper returns a gateway that has not asked the database yet.
func newKeeper(t *testing.T, server *postgrestest.Conn, boot hub.Boot, prepare ...func(*keeper)) *keeper {
	t.Helper()
	time.Sleep(time.Second)
	k := &keeper{t: t, db: server, keys: make(keys), registry: prometheus.NewRegistry()}
	db, err := postgres.Open(postgres.Config{Cluster: "test", URL: func() (string, error) {
		k.requests.Add(1)
		if hook := k.hook.Load(); hook != nil && *hook != nil {
			(*hook)()
		}
		if server == nil || k.isDown.Load() {
			return "", errors.New("it is down")
		}
		return server.URL, nil
	}})
	require.NoError(t, err)
	t.Cleanup(db.Close)
	k.History = New(Config{
		Boot: boot, Bytes: 2 << 20, DB: db, Remember: k.keys.learn, Registerer: k.registry,
		Logger: slog.New(slog.NewTextHandler(&k.output, nil)), OnRead: func(marks.Mark[marks.Read]) { k.moves.Add(1) },
		OnEnd: func(*hub.Event) { k.ends.Add(1) },
		Rules: []Rule{
			{Channels: []string{"memory"}, Messages: 2, Age: 5 * time.Second, Bytes: 1000},
			{Channels: []string{"r", "s"}, Messages: 5, Age: 30 * time.Minute, Bytes: 1 << 20, Keep: time.Hour},
		},
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return slices.Contains(patterns, channel) }
		},
	})
	require.Equal(t, []bool{false, true, false}, []bool{k.IsKept("memory"), k.IsKept("r"), k.IsKept("other")})
	require.Equal(t, []bool{true, true, false}, []bool{k.HasHistory("memory"), k.HasHistory("r"), k.HasHistory("other")})
	k.hub = hub.New(hub.Options{History: k.History})
	t.Cleanup(k.hub.Close)
	k.Start(k.hub)
	for _, fn := range prepare {
		fn(k)
	}
	k.Begin()
	return k
}

func startKeeper(t *testing.T, server *postgrestest.Conn, boot hub.Boot) *keeper {
	t.Helper()
	k := newKeeper(t, server, boot)
	k.archive()
	require.True(t, k.IsReplica())
	return k
}

// run calls [History.Run] until the test ends.
func run(t *testing.T, h *History) {
	t.Helper()
	var running sync.WaitGroup
	running.Go(func() { h.Run(t.Context()) })
	t.Cleanup(running.Wait)
	synctest.Wait()
}

// pass lets time pass, and waits for everything that is due by then.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// start runs the gateway until stop is called.
func (k *keeper) start() (stop func()) {
	// A real gateway runs only once. After an earlier run, the first answers would be partial.
	k.confirmer.mu.Lock()
	k.confirmer.isStopped = false
	k.confirmer.mu.Unlock()
	ctx, cancel := context.WithCancel(k.t.Context())
	var running sync.WaitGroup
	running.Go(func() { k.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// work runs the gateway for some time, and until it has done what is due then.
func (k *keeper) work(d time.Duration) {
	defer k.start()()
	pass(d)
}

// archive does what is due, which must succeed.
func (k *keeper) archive() {
	k.t.Helper()
	k.work(0)
	k.work(0)
	_, failure := k.ArchiveStatus()
	require.Nil(k.t, failure)
}

// stop stops the gateway. Nothing may be missing in the database afterwards.
func (k *keeper) stop() {
	k.t.Helper()
	k.Leave(k.t.Context())
	require.Equal(k.t, []string{"t"}, k.db.SQL("SELECT clean FROM starling.progress ORDER BY n DESC LIMIT 1"))
	require.Zero(k.t, k.Unstored())
}

// rows returns the numbers of messages and of read positions in the database.
func (k *keeper) rows() string {
	return k.db.SQL("SELECT (SELECT count(*) FROM starling.messages) || ' ' || (SELECT count(*) FROM starling.reads)")[0]
}

// insert puts old messages of ann into the database. channel is SQL, where i counts from 1 to n.
func (k *keeper) insert(channel string, n int) {
	k.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT %[1]s || i, %[1]s, '2026-12-31 23:50Z', 99, i, 'chat', 'ann', '1', 0
		FROM generate_series(1, %d) i`, channel, n))
}

func (k *keeper) markRead(member, channel, mid string) {
	k.t.Helper()
	m, _, err := k.MarkRead(k.t.Context(), member, channel, mid)
	require.NoError(k.t, err)
	require.Equal(k.t, mid, m.MID)
}

func (k *keeper) publish(from, to int) {
	k.t.Helper()
	for i := from; i < to; i++ {
		mid := fmt.Sprint("m", i)
		k.keys.remember("ann", "r", "key of "+mid, mid)
		_, err := k.hub.Publish("r", "chat", i, hub.PublishOptions{MID: mid, From: "ann", Key: "key of " + mid, Info: info})
		require.NoError(k.t, err)
	}
}

func (k *keeper) change(mid string, payload json.RawMessage) error {
	k.t.Helper()
	target, err := k.Find(k.t.Context(), "r", mid)
	require.NoError(k.t, err)
	return submit(k.History, target, change{Payload: payload, By: "mod"})
}

// texts returns the messages and changes that a client gets which joins the channel.
func (k *keeper) texts(r Resumption) (list []string, recovered bool) {
	k.t.Helper()
	r.Channel = "r"
	replay := k.Resume(k.t.Context(), r)
	return textsOf(eventsOf(k.t, replay)), replay.Recovered
}

// eventsOf reads a replay one event at a time.
func eventsOf(t *testing.T, replay *Replay) (list []*hub.Event) {
	t.Helper()
	for {
		events, more, cut := replay.Next(1)
		require.False(t, cut)
		require.LessOrEqual(t, len(events), 1)
		if list = append(list, events...); !more {
			return list
		}
		require.NotEmpty(t, events)
	}
}

func textsOf(events []*hub.Event) (list []string) {
	for _, e := range events {
		list = append(list, e.MID+"="+string(e.Payload))
	}
	return list
}

// Kept messages, their changes and read positions outlive the gateways and failures of the
// database.
func testKeptMessages(t *testing.T, server *postgrestest.Conn) {
	first := startKeeper(t, server, 1)
	list, _ := first.texts(Resumption{Limit: 5})
	require.Empty(t, list)
	first.publish(0, 8)
	require.NoError(t, first.change("m5", json.RawMessage("15")), "before it is written")
	first.archive()
	early := first.Offset("r")
	require.NoError(t, first.change("m0", json.RawMessage("10")), "only the database has it")
	require.NoError(t, first.change("m1", nil))
	require.NoError(t, first.change("m7", json.RawMessage("17")))
	first.archive()

	// The database fails. Each reason is reported once.
	first.isDown.Store(true)
	_, _, err := first.MarkRead(t.Context(), "eve", "r", "m3")
	require.NoError(t, err)
	first.publish(8, 9)
	first.work(0)
	_, failure := first.ArchiveStatus()
	require.ErrorIs(t, failure.Err, postgres.ErrURL)
	first.work(time.Second)
	_, again := first.ArchiveStatus()
	require.Equal(t, failure, again)
	require.ErrorIs(t, first.change("m8", nil), ErrDatabase)
	_, err = first.hub.Publish("memory", "chat", 1, hub.PublishOptions{MID: "other"})
	require.NoError(t, err)
	other, err := first.Find(t.Context(), "memory", "other")
	require.NoError(t, err)
	require.NoError(t, submit(first.History, other, change{}), "the database does not have this channel")
	_, err = first.Find(t.Context(), "r", "m2")
	require.ErrorContains(t, err, "it is down")
	first.isDown.Store(false)
	first.work(saveEvery)
	first.archive()
	_, failure = first.ArchiveStatus()
	require.Nil(t, failure)

	check := func(k *keeper) {
		t.Helper()
		all := []string{"m0=10", "m2=2", "m3=3", "m4=4", "m5=15", "m6=6", "m7=17", "m8=8"}
		list, _ := k.texts(Resumption{Limit: 20})
		require.Equal(t, all, list)
		list, _ = k.texts(Resumption{Limit: 4})
		require.Equal(t, all[4:], list)
		list, recovered := k.texts(Resumption{After: early, Limit: 20})
		require.True(t, recovered)
		require.Equal(t, []string{"m0=10", "m1=", "m7=17", "m8=8"}, list)
		unread, read, _, err := k.Unread(t.Context(), "eve", []string{"r"})
		require.NoError(t, err)
		require.Equal(t, map[string]int{"r": 5}, unread)
		require.Equal(t, map[string]string{"r": "m3"}, read)
		p, err := k.Page(t.Context(), Query{Channel: "r", Limit: 5, Bytes: 1 << 20})
		require.NoError(t, err)
		require.Equal(t, all[3:], textsOf(p.Messages))
		require.True(t, p.More, "only the database has more")
		var pages []string
		for before, more := "", true; more; before, _, _ = strings.Cut(pages[0], "=") {
			p, err := k.Page(t.Context(), Query{Channel: "r", Before: before, Limit: 3, Bytes: 1 << 20})
			require.NoError(t, err)
			require.LessOrEqual(t, len(p.Messages), 3)
			pages, more = append(textsOf(p.Messages), pages...), p.More
		}
		require.Equal(t, all, pages)
		_, isKnown := k.keys.remember("ann", "r", "key of m8", "retry")
		require.True(t, isKnown)
	}
	check(first)
	first.archiver.Reached(false) // the database has just returned
	first.stop()
	second := startKeeper(t, server, 2)
	read, _, err := second.MarkRead(t.Context(), "eve", "r", "m2")
	require.NoError(t, err)
	require.Equal(t, "m3", read.MID, "a position in the database does not move back")
	check(second)

	// A gateway edits a message of an earlier one. A failover loses only that batch, which is no gap.
	seen := second.Offset("r")
	require.NoError(t, second.change("m2", json.RawMessage("12")))
	second.archive()
	server.SQL("DELETE FROM starling.progress WHERE n = (SELECT max(n) FROM starling.progress)")
	second.stop()
	second = startKeeper(t, server, 4)
	list, _ = second.texts(Resumption{After: seen})
	require.Equal(t, []string{"m2=12"}, list)

	// The last gateway stops, and the database has lost what it had written.
	server.SQL("TRUNCATE starling.progress")
	second.stop()
	third := startKeeper(t, server, 3)
	_, recovered := third.texts(Resumption{After: early})
	require.False(t, recovered, "there may be gaps")

	server.SQL("DROP TABLE starling.changes")
	last := newKeeper(t, server, 5)
	last.work(0)
	_, failure = last.ArchiveStatus()
	require.ErrorContains(t, failure.Err, "loading the newest messages")
	require.True(t, last.log.NeedsPast(), "it tries again instead of starting with a part")
}

// A running gateway writes messages at once, and catches up after an outage or a failover.
func testDatabaseFails(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	run(t, k.History)
	k.publish(0, 1)
	synctest.Wait()
	require.Equal(t, "1 0", k.rows())
	k.markRead("eve", "r", "m0")
	pass(saveEvery)
	require.Equal(t, "1 1", k.rows())
	pass(saveEvery) // the maintenance that follows a start and a read
	k.requests.Store(0)
	pass(10 * time.Second)
	require.EqualValues(t, 10*time.Second/checkEvery, k.requests.Load(), "an idle gateway only checks the last batch")
	require.Empty(t, k.output.String())
	values := valuesOf(t, k.registry)
	require.Equal(t, 1.0, values["starling_archive_messages_total"])
	require.Equal(t, 2.0, values["starling_archive_write_seconds"], "the first batch was empty")
	require.Zero(t, sumOf(t, k.registry, "starling_archive_write_seconds"), "the clock stands still meanwhile")

	for outage := range 2 {
		server.SQL("TRUNCATE starling.progress, starling.messages")
		k.archiver.Reached(outage == 0)
		pass(checkEvery + saveEvery)
		require.Equal(t, "1 1", k.rows(), "a failover is noticed, with or without an outage")
	}

	// The database can be read, but refuses messages.
	server.SQL("ALTER TABLE starling.messages ADD CONSTRAINT broken CHECK (false) NOT VALID")
	since := time.Now()
	k.publish(1, 2)
	pass(3 * archiveRetry / 2)
	_, failure := k.ArchiveStatus()
	require.Equal(t, since, failure.Since)
	require.ErrorIs(t, k.change("m0", nil), ErrDatabase)
	require.NoError(t, k.change("m0", json.RawMessage("10")), "edits can wait")
	server.SQL("ALTER TABLE starling.messages DROP CONSTRAINT broken")
	pass(time.Second)
	_, failure = k.ArchiveStatus()
	require.Nil(t, failure)
	require.Equal(t, []string{"10", "1"}, server.SQL("SELECT payload FROM starling.messages ORDER BY mid"))

	k.isDown.Store(true)
	k.markRead("bob", "r", "m0")
	require.Equal(t, 1.0, valuesOf(t, k.registry)["starling_archive_errors_total url"], "to load it")
	k.isDown.Store(false)
	pass(saveEvery)
	require.Equal(t, "2 2", k.rows(), "it is saved later")
	pass(saveEvery)
	k.isDown.Store(true)
	since = time.Now()
	k.Leave(t.Context())
	require.Equal(t, []any{0, since}, []any{k.Unstored(), time.Now()}, "it has nothing to wait for")
}

// A gateway that stops during a short outage stores its messages. After a longer one, it counts
// them.
func testStopWaitsForTheDatabase(t *testing.T, server *postgrestest.Conn) {
	for outage, unstored := range map[time.Duration]int{4 * time.Second: 0, 6 * time.Second: 3} {
		server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
		k := startKeeper(t, server, 1)
		k.isDown.Store(true)
		k.publish(0, 3)
		k.work(time.Second)
		time.AfterFunc(outage, func() { k.isDown.Store(false) })
		k.Leave(t.Context())
		require.Equal(t, unstored, k.Unstored())
		require.Equal(t, fmt.Sprint(3-unstored, 0), k.rows())
	}
}

// Deletions and retries are answered once the database has them. A gateway that stops saves all
// read positions.
func testAnswersWaitForTheDatabase(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 2)
	k.archive()
	target, err := k.Find(t.Context(), "r", "m0")
	require.NoError(t, err)
	partials := make(chan bool, 10)
	answer := func(partial bool) { partials <- partial }
	require.NoError(t, submit(k.History, target, change{OnStored: func(_ uint64, partial bool) { answer(partial) }}))
	k.WhenStored("r", answer)
	erased := make(chan error, 1)
	go func() {
		_, _, err := erase(t.Context(), k.History, "ann")
		erased <- err
	}()
	synctest.Wait()
	require.Empty(t, partials)
	require.Empty(t, erased)
	k.work(time.Second)
	require.NoError(t, <-erased)
	require.Len(t, partials, 2)
	require.False(t, <-partials)
	require.False(t, <-partials)

	for i := range 1500 { // more than a batch
		k.reads.Move(fmt.Sprint("u", i), "r", marks.Read{MID: "m1"})
	}
	k.stop()
	require.Equal(t, "2 1500", k.rows())
}

// A gateway that is not the archiver writes its own messages, and deletes no old ones.
func testOnlyTheWriterWorks(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 1)
	k.log.Meet(2) // now it is not on the larger side
	k.archiver.Reached(false)
	k.isDown.Store(true)
	run(t, k.History)
	pass(2 * time.Second)
	require.ErrorIs(t, k.change("m0", nil), ErrDatabase)
	k.isDown.Store(false)
	k.insert("'r'", 1)
	server.SQL("UPDATE starling.messages SET at = at - interval '1 day'")
	pass(expireEvery)
	require.Equal(t, "2 0", k.rows())
	_, failure := k.ArchiveStatus()
	require.Nil(t, failure)
}

// Old messages and read positions are deleted, but the database is not searched all the time.
func testForeignKeyIsNamedWhileItStopsExpiry(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 1)
	k.archive()
	server.SQL(`INSERT INTO starling.retention (latest) VALUES ('not new');
		UPDATE starling.messages SET at = least(at, now()) - interval '61 minutes';
		CREATE TABLE starling.pins (mid text REFERENCES starling.messages); INSERT INTO starling.pins VALUES ('m0')`)
	run(t, k.History)
	pass(2 * expireEvery)
	require.ErrorContains(t, k.Blocked(), `deleting old messages: update or delete on table "messages" violates foreign key`)
	require.Equal(t, 1, strings.Count(k.output.String(), "pins_mid_fkey"), "it is logged once")
	server.SQL("DROP TABLE starling.pins")
	pass(expireEvery)
	require.NoError(t, k.Blocked())
	require.Equal(t, "0 0", k.rows())
}

func testOldMessagesAreDeleted(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 2)
	k.archive()
	// These channels have no rule, and are too many for one step.
	k.insert("'a' || i", 1000)
	server.SQL(`INSERT INTO starling.reads SELECT 'bob', channel, mid, at, boot, number FROM starling.messages
		WHERE mid <> 'm1';
		INSERT INTO starling.retention (latest) VALUES ('not new'); -- or the first rules would wait
		UPDATE starling.messages SET at = least(at, now()) - interval '61 minutes' WHERE mid = 'm0';
		UPDATE starling.reads SET at = least(at, now()) - interval '121 minutes'`)
	k.isDown.Store(true)
	run(t, k.History)
	pass(saveEvery)
	require.Equal(t, "1002 1001", k.rows())
	k.isDown.Store(false)
	pass(3 * saveEvery)
	require.Equal(t, "1001 1000", k.rows(), "it tries again after a failure")
	server.SQL("UPDATE starling.messages SET at = least(at, now()) - interval '61 minutes' WHERE mid = 'm1'")
	pass(expireEvery / 2)
	require.Equal(t, "1001 1000", k.rows(), "messages were checked a moment ago")
	k.publish(2, 3) // which does not delay the next check
	pass(expireEvery / 2)
	require.Equal(t, "1001 1000", k.rows())
	require.Equal(t, []string{"m2"}, server.SQL("SELECT mid FROM starling.messages WHERE boot <> 99 ORDER BY 1"))
}

// A shorter keep never applies while a gateway with the old rules runs, even if it is not the
// archiver.
func testOldRulesCountWhileAGatewayHasThem(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.log.Meet(2) // now it is not on the larger side
	stop := k.start()
	defer stop()
	pass(saveEvery)
	require.False(t, k.IsArchiver())
	k.insert("'r'", 1)
	server.SQL("UPDATE starling.messages SET at = least(at, now()) - interval '20 minutes'")

	fresh, err := postgres.Open(postgres.Config{Cluster: "test", URL: func() (string, error) { return server.URL, nil }})
	require.NoError(t, err)
	defer fresh.Close()
	expire := func() {
		t.Helper()
		for more := true; more; {
			more, err = fresh.ExpireMessages(t.Context(), postgres.Retention{
				Rules:   []postgres.KeepRule{{Channels: []string{"r"}, Keep: 10 * time.Minute}},
				Compile: func([]string) func(string) bool { return func(string) bool { return true } },
			})
			require.NoError(t, err)
		}
	}
	rowsAfterADay := func() string {
		expire()
		server.SQL("UPDATE starling.retention SET due = due - interval '23:59'")
		pass(expireEvery)
		server.SQL("UPDATE starling.retention SET due = due - interval '00:01'")
		expire()
		return k.rows()
	}
	require.Equal(t, "1 0", rowsAfterADay())
	require.Equal(t, "1 0", rowsAfterADay())
	stop()
	require.Equal(t, "0 0", rowsAfterADay())
}

// After all gateways have stopped, clients only recover if nothing can be missing.
func testRestarts(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	for i, tt := range []struct {
		name, sql, log     string
		crashes, recovered bool
		delay              time.Duration
	}{
		{name: "shutdown", recovered: true},
		{name: "slow database", delay: time.Second, recovered: true},
		{name: "old gap", sql: `INSERT INTO starling.gaps VALUES ('2026-12-30', '2026-12-30')`, recovered: true},
		{name: "crash", crashes: true},
		{
			name: "too much to load",
			sql:  `UPDATE starling.messages SET payload = to_json(repeat('x', 1 << 20)) WHERE mid = 'm4'`,
		},
		{name: "newer progress", sql: `UPDATE starling.progress SET logs = '\x09'`, log: "starting without the archive"},
	} {
		offset := k.Offset("r")
		k.publish(i, i+1)
		if !tt.crashes {
			k.markRead("eve", "r", fmt.Sprint("m", i))
			k.stop()
			require.Equal(t, []string{fmt.Sprint("m", i)}, server.SQL("SELECT mid FROM starling.reads"))
		}
		server.SQL(tt.sql + "; SELECT 1")
		k = newKeeper(t, server, k.cfg.Boot+1)
		k.onRequest(func() { time.Sleep(tt.delay) })
		stop := k.start()
		k.AwaitReady(t.Context())
		pass(3*tt.delay + 2*workPause) // until the first batch
		stop()
		if tt.log == "" {
			clean := server.SQL("SELECT clean FROM starling.progress ORDER BY n DESC LIMIT 1")
			require.Equal(t, []string{"f"}, clean, "this one may crash")
		}
		k.onRequest(nil)
		list, recovered := k.texts(Resumption{After: offset})
		require.Equal(t, tt.recovered, recovered, tt.name)
		require.Equal(t, tt.recovered, len(list) == 1, tt.name)
		require.Contains(t, k.output.String(), tt.log)
		require.Equal(t, tt.log == "", k.output.String() == "", tt.name)
	}
	require.Contains(t, k.output.String(), "unknown version of the archive's progress: 9")
}

// A cluster that has started without the database knows earlier keys once it returns. A retry that
// it could not recognize until then gets no second row, and causes a gap.
func testDatabaseReturnsAfterTheStart(t *testing.T, server *postgrestest.Conn) {
	first := startKeeper(t, server, 1)
	first.publish(0, 2)
	first.stop()

	k := newKeeper(t, server, 2)
	k.isDown.Store(true)
	run(t, k.History)
	k.AwaitReady(t.Context())
	k.publish(2, 3)
	k.keys.remember("ann", "r", "key of m1", "retry")
	_, err := k.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "retry", From: "ann", Key: "key of m1"})
	require.NoError(t, err)
	list, _ := k.texts(Resumption{Limit: 10})
	require.Equal(t, []string{"m2=2", "retry=1"}, list)

	pass(time.Second)
	subscriber := k.subscribe()
	k.isDown.Store(false)
	pass(2 * archiveRetry)
	require.Equal(t, []string{hub.TypeGap}, subscriber.told)
	mid, isKnown := k.keys.remember("", "r", dedupe.ErasedKey("ann", "key of m0"), "another retry")
	require.True(t, isKnown)
	require.Equal(t, "m0", mid)
	mid, _ = k.keys.remember("", "r", dedupe.ErasedKey("ann", "key of m1"), "third attempt")
	require.Equal(t, "m1", mid, "the key of a retry leads to the original")
	require.Equal(t, []string{"m0", "m1", "m2"},
		server.SQL("SELECT mid FROM starling.messages WHERE payload IS NOT NULL ORDER BY 1"))
	require.Equal(t, []string{"0", "1", "2"}, k.page())
	list, _ = k.texts(Resumption{Limit: 2})
	require.Equal(t, []string{"m1=1", "m2=2"}, list)
	require.False(t, k.alter("retry", ""))
	require.Equal(t, []string{"0", "2"}, k.page())
}

// While the database is away, a gateway starts after a few seconds, and clients get what is in
// memory.
func TestDatabaseIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin2027()
		k := newKeeper(t, nil, 1)
		h, u, registry := k.History, k.hub, k.registry
		run(t, h)
		time.Sleep(loadPatience - time.Second)
		require.False(t, h.IsReplica())
		h.AwaitReady(t.Context())
		require.True(t, h.IsReplica())

		start := h.Offset("r")
		var partial atomic.Int32
		for _, payload := range []string{"1", "2", "3", "4", strings.Repeat("5", 1000)} {
			for _, channel := range []string{"r", "memory"} {
				_, err := u.Publish(channel, "chat", json.RawMessage(payload), hub.PublishOptions{OnStored: func(p bool) {
					if p {
						partial.Add(1)
					}
				}})
				require.NoError(t, err)
			}
		}
		require.Zero(t, partial.Load())
		time.Sleep(10 * time.Second)
		synctest.Wait()
		require.EqualValues(t, 5, partial.Load())
		require.Equal(t, 5, h.Count("r"))
		behind, failure := h.ArchiveStatus()
		require.Equal(t, 10*time.Second, behind)
		require.ErrorIs(t, failure.Err, postgres.ErrURL)

		const failures = "starling_archive_errors_total url"
		values := valuesOf(t, registry)
		require.Greater(t, values[failures], 10.0, "each attempt counts")
		require.Less(t, values[failures], 40.0, "there is a pause between them")
		for i, r := range []Resumption{{After: start}, {Limit: 10}, {Limit: 10}} {
			r.Channel = "r"
			replay := h.Resume(t.Context(), r)
			require.Equal(t, []bool{i == 0, i > 0}, []bool{replay.Recovered, replay.Partial})
			list, _, _ := replay.Next(1 << 20)
			require.Len(t, list, 5)
		}
		require.InDelta(t, values[failures]+2, valuesOf(t, registry)[failures], 0, "failed reads count, too")
		values = valuesOf(t, registry)
		delete(values, failures)
		delete(values, "starling_history_lost_total")
		require.Equal(t, map[string]float64{
			"starling_archive_behind_seconds messages":    10,
			"starling_archive_messages_total":             0,
			"starling_archive_write_seconds":              0,
			"starling_history_acknowledge_seconds":        10,
			"starling_history_bytes":                      float64(h.Stats().Bytes),
			"starling_history_breaks_total":               1,
			"starling_history_channels":                   2,
			"starling_history_complete":                   1,
			"starling_history_evicted_total bytes":        2,
			"starling_history_evicted_total historyBytes": 0,
			"starling_history_evicted_total messages":     3,
			"starling_history_evicted_total seconds":      0,
			"starling_history_join_wait_seconds":          1,
			"starling_history_messages":                   5,
			"starling_history_partial_total":              5,
			"starling_history_recoveries_total recovered": 1,
			"starling_history_replayed_total":             15,
			"starling_worker_behind_seconds expiry":       0,
			"starling_worker_waiting_rooms expiry":        0,
			"starling_history_restarts_total":             0,
		}, values)

		pass(dedupe.CopyWindow) // earlier messages may be retries of rows
		k.publish(1000, 1005)
		page, err := h.Page(t.Context(), Query{Channel: "r", Limit: 5, Bytes: 1 << 20})
		require.NoError(t, err)
		require.Len(t, page.Messages, 5)
		require.True(t, page.More, "the database may have more")
		_, err = h.Page(t.Context(), Query{Channel: "r", Before: "old", Limit: 10, Bytes: 1 << 20})
		require.ErrorIs(t, err, postgres.ErrURL)
		_, _, err = erase(t.Context(), h, "ann")
		require.ErrorContains(t, err, "reading the messages")
		k.publish(0, MaxUnread)
		_, _, _, err = h.Unread(t.Context(), "eve", []string{"r"})
		require.ErrorIs(t, err, postgres.ErrURL, "the database may know how far the member has read")
		h.Leave(t.Context())
		require.Contains(t, k.output.String(), "starting without the archive's latest messages")
		require.Equal(t, 15+MaxUnread, h.Unstored(), "including five erasures")
	})
}

// valuesOf returns the values of all metrics by name and labels. Those of histograms are counts.
func valuesOf(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	require.NoError(t, err)
	values := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			name := f.GetName()
			for _, l := range m.GetLabel() {
				name += " " + l.GetValue()
			}
			values[name] = m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	return values
}

// sumOf returns the sum of a histogram's values.
func sumOf(t *testing.T, registry *prometheus.Registry, name string) (sum float64) {
	t.Helper()
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, f := range families {
		if f.GetName() == name {
			sum += f.GetMetric()[0].GetHistogram().GetSampleSum()
		}
	}
	return sum
}

// A logBuffer can be read while a gateway logs to it.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
