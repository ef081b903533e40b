package gateway_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// publishAll publishes a message many times, and does not wait for the database.
func (r *roomsTest) publishAll(n int, message string) {
	r.t.Helper()
	for ; n > 0; n -= 100 {
		list := strings.Repeat(","+message, min(n, 100))[1:]
		r.gws[0].api("POST", "/v1/publish", `{"messages":[`+list+`]}`).ok(&struct{}{})
	}
}

func (r *roomsTest) number(sql string) int {
	r.t.Helper()
	n, err := strconv.Atoi(r.db.SQL(sql)[0])
	require.NoError(r.t, err)
	return n
}

// watchRows records in the table "steps" how many rows each INSERT or DELETE in a table writes.
// One that writes more than most hangs.
func (r *roomsTest) watchRows(event, table string, most int) {
	r.t.Helper()
	version := map[string]string{"INSERT": "NEW", "DELETE": "OLD"}[event]
	r.db.SQL(fmt.Sprintf(`CREATE TABLE IF NOT EXISTS public.steps (name text, rows bigint);
		CREATE OR REPLACE FUNCTION public.watch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO public.steps SELECT TG_TABLE_NAME, count(*) FROM written;
			PERFORM pg_sleep(60) WHERE (SELECT count(*) FROM written) > TG_ARGV[0]::int;
			RETURN NULL;
		END $$;
		CREATE OR REPLACE TRIGGER watch AFTER %s ON starling.%s REFERENCING %s TABLE AS written
			EXECUTE FUNCTION public.watch(%d)`, event, table, version, most))
}

func TestRepliesWithManyNamesDoNotStopStoring(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ replies, mostMentions int }{
		"a batch is bounded by its rows":      {400, 6000},
		"a batch that takes too long shrinks": {50, 2000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := startRoomsWithServer(t, 1, withMentions)
			names := make([]string, 50)
			for i := range names {
				names[i] = fmt.Sprint("m", i)
			}
			r.add("chat:1", names...)
			thread := r.write("chat:1", "", "1")
			r.awaitChanges()
			r.watchRows("INSERT", "mentions", tt.mostMentions)
			r.watchRows("INSERT", "membership_changes", 1_000_000)

			r.server.Stop()
			payload := `{"notify":["` + strings.Join(names, `","`) + `"]}`
			r.publishAll(tt.replies, fmt.Sprintf(`{"channel":"chat:1","type":"chat","about":%q,"payload":%s}`, thread, payload))
			other := r.post("chat:2", "zoe", "Hello")
			r.server.Start()
			r.awaitRow(other)

			require.Equal(t, tt.replies*len(names), r.number("SELECT count(*) FROM starling.mentions"))
			require.Equal(t, len(names), r.number("SELECT max(rows) FROM steps WHERE name = 'membership_changes'"),
				"a batch wakes each inbox once")
			r.gws[0].Stop()
			require.Equal(t, []string{"t"}, r.db.SQL("SELECT clean FROM starling.progress ORDER BY n DESC LIMIT 1"))
			require.Equal(t, tt.replies+2, r.number("SELECT count(*) FROM starling.messages WHERE channel LIKE 'chat:%'"))
		})
	}
}

func TestAMemberCannotRunFarAheadOfTheDatabase(t *testing.T) {
	t.Parallel()
	payload := `{"notify":["m"` + strings.Repeat(`,"m"`, 49) + `]}`
	for typ, code := range map[string]string{"publish": "rate_limited", "edit": "unavailable"} {
		t.Run(typ, func(t *testing.T) {
			t.Parallel()
			r := startRooms(t, 1, withMentions)
			r.add("chat:1", "eve", "zoe")
			r.awaitChanges()
			tabs := make([]*peer, 10)
			for i := range tabs {
				tabs[i] = r.connect(0, "eve")
				tabs[i].ask("join", `{"channel":"chat:1"}`)
			}
			fields := `"type":"chat"`
			if typ == "edit" {
				own := tabs[0].ask("publish", `{"channel":"chat:1","type":"chat","payload":1}`)
				fields = fmt.Sprintf(`"mid":%q`, own.get(t, "mid"))
			}
			flood := func() (refused []frame) {
				for _, tab := range tabs {
					for range 3 {
						tab.request(typ, `"channel":"chat:1",%s,"payload":%s`, fields, payload)
					}
				}
				for _, tab := range tabs {
					refused = append(refused, tab.answers(3)...)
				}
				return refused
			}
			zoe := r.connect(0, "zoe")
			zoe.ask("join", `{"channel":"chat:1"}`)

			lock := postgrestest.Connect(t, r.db.URL())
			lock.SQL("BEGIN; LOCK starling.messages IN EXCLUSIVE MODE")
			var refused []frame
			eventually(t, func() bool { refused = flood(); return len(refused) > 0 }, "Eve is slowed down")
			require.Equal(t, code, refused[0].get(t, "code"))
			require.Contains(t, refused[0].get(t, "message"), "faster than the database stores")
			hello := zoe.ask("publish", `{"channel":"chat:1","type":"chat","payload":%s}`, payload)
			require.Equal(t, "reply", hello.Type, "the others chat on")

			lock.SQL("COMMIT")
			r.awaitRow(hello.get(t, "mid").(string))
			eventually(t, func() bool { return len(flood()) == 0 }, "Eve may use what the database can store")
		})
	}
}

func TestABotIsNotSlowedDownByAShortOutage(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 1, withMentions)
	r.add("chat:1", "bot")
	r.add("chat:2", "bot")
	r.awaitChanges()
	bot := r.connect(0, "bot")
	bot.enter("chat:1", "chat:2")
	answer := bot.ask("publish", `{"channel":"chat:1","type":"chat","payload":%s}`, atAnn).get(t, "mid")

	r.server.Stop()
	eventually(t, func() bool { return r.gws[0].store("quiet:1", 0) }, "the outage is noticed")
	for range 10 {
		bot.publishes("chat:2", 100)
		for range 100 {
			bot.request("edit", `"channel":"chat:1","mid":%q,"payload":%s`, answer, atAnn)
		}
		require.Empty(t, bot.answers(200))
		r.gws[0].metric("starling_publishers_paced_seconds_total 0")
	}
	r.server.Start()
	r.awaitRow(r.post("chat:1", "zoe", "Hello"))
}

// unusedFiles adds files that no message lists. Max's 250 have been due for longer than Ann's one.
const unusedFiles = `INSERT INTO starling.files (id, channel, name, size, type, in_bucket, due)
	SELECT md5(n::text), 'chat:max', '', 1, 'text/plain', true, now() - interval '1 hour' FROM generate_series(1, 250) n
	UNION ALL SELECT 'ann', 'chat:team', '', 1, 'text/plain', true, now()`

func (r *roomsTest) awaitNumber(want int, sql string) {
	r.t.Helper()
	eventually(r.t, func() bool { return r.number(sql) == want }, sql)
}

func TestARoomOfLongMessagesDoesNotKeepOtherFilesFromBeingDeleted(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.gws[0].Stop()
	r.db.SQL(unusedFiles + `; INSERT INTO starling.messages SELECT 'm' || n, 'chat:max', now(), 1, n, 'chat', 'max', NULL,
			to_json(repeat('x', 60000)), 0 FROM generate_series(1, 800) n;
		CREATE TABLE deleted (n serial, id text);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
			AS 'BEGIN INSERT INTO public.deleted (id) VALUES (OLD.id); RETURN NULL; END';
		CREATE TRIGGER note AFTER DELETE ON starling.files FOR EACH ROW EXECUTE FUNCTION note()`)
	r.start(1)
	r.awaitNumber(50, "SELECT count(*) FROM starling.files")
	require.Equal(t, []string{"ann"}, r.db.SQL("SELECT id FROM deleted ORDER BY n LIMIT 1"))
	r.db.SQL("UPDATE starling.files SET due = due - interval '1 minute'")
	r.awaitNumber(0, "SELECT count(*) FROM starling.files")
}

func TestARoomWhoseFilesCannotBeDeletedWaitsAlone(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		r := start(nil, withFiles)
		r.db.SQL(unusedFiles + "; ALTER TABLE starling.files ADD CHECK (channel <> 'chat:max' OR NOT is_gone)")
		eventuallyStable(t, func() bool { return r.number("SELECT count(*) FROM starling.files WHERE id = 'ann'") == 0 },
			"Ann's file is deleted")
		r.gws[0].metric(`starling_worker_waiting_rooms{worker="files"} 1`)
		require.Equal(t, 250, r.number("SELECT count(*) FROM starling.files"), "nothing is dropped")
	})
}

func TestARoomWhoseNoticesCannotBeReadWaitsAlone(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	e.respond = func() int { return http.StatusOK }
	r := startRooms(t, 1, e.notify)
	r.add("chat:slow", "ann")
	r.add("chat:other", "zoe")
	r.db.SQL(`CREATE FUNCTION hang() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(60); RETURN NEW; END';
		CREATE TRIGGER hang BEFORE UPDATE OF due ON starling.notices FOR EACH ROW WHEN (OLD.channel = 'chat:slow')
			EXECUTE FUNCTION hang()`)
	r.post("chat:slow", "ben", "Hello")
	r.gws[0].metric(`starling_worker_waiting_rooms{worker="notices"} 1`)

	r.post("chat:other", "ben", "Hello")
	var got []webhooks.Event
	eventually(t, func() bool { got = e.take(); return len(got) > 0 }, "the other room's notice")
	require.Equal(t, "zoe", got[0].Member)
	require.Contains(t, r.db.SQL("SELECT member FROM starling.notices"), "ann", "nothing is dropped")
}
