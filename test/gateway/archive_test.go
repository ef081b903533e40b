package gateway_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// keepIn keeps the messages of the channels "chat*" in a database. Only the latest ones are in
// memory.
func keepIn(t *testing.T, url string) func(*gateway.Config, *gateway.Options) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "uri")
	require.NoError(t, os.WriteFile(file, []byte(url+"\n"), 0o600))
	return func(cfg *gateway.Config, _ *gateway.Options) {
		configure(cfg, "storage.postgres.urlSecretRef="+secret(cfg, file),
			`history.rules=[{channels: ["chat*"], messages: 5, keep: 720h}]`)
	}
}

// all returns the payloads of all messages in a channel, page by page.
func (s *server) all(channel string) (list []int) {
	s.t.Helper()
	for before := ""; ; {
		page := s.history(channel, "limit=7&cursor="+before)
		var numbers []int
		for _, m := range page.Messages {
			var f struct{ Payload int }
			require.NoError(s.t, json.Unmarshal(m, &f))
			numbers = append(numbers, f.Payload)
		}
		list = append(numbers, list...)
		if before = page.Next; before == "" {
			return list
		}
	}
}

func numbers(from, to int) (list []int) {
	for i := from; i <= to; i++ {
		list = append(list, i)
	}
	return list
}

// Pages go back to the first message, whether it is in memory or in the database. After all
// gateways have stopped, new ones continue where the old ones ended.
func TestMessagesOutliveAllGateways(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	gws := serveCluster(t, 2, keepIn(t, db.URL()))
	gws[0].publishNumbers("chat", 1, 12)
	gws[1].publishNumbers("chat", 13, 25)
	for _, g := range gws {
		require.Equal(t, numbers(1, 25), g.all("chat"))
	}
	offset := gws[0].history("chat", "limit=1").Offset
	gws[0].publishNumbers("chat", 26, 27)
	for _, g := range gws {
		g.Stop()
	}
	later := serveCluster(t, 2, keepIn(t, db.URL()))
	for _, g := range later {
		require.Equal(t, numbers(1, 27), g.all("chat"))
		missed := g.history("chat", "after="+offset)
		require.True(t, *missed.Recovered, "offsets remain valid after a clean stop")
		require.Equal(t, "26 27", missed.payloads(t))
	}
	later[0].publishNumbers("chat", 28, 30)
	require.Equal(t, numbers(1, 30), later[1].all("chat"))
	eventually(t, func() bool { return db.SQL("SELECT count(*) FROM starling.messages")[0] == "30" }, "all are stored")
	db.SQL("UPDATE starling.messages SET payload = NULL WHERE payload::text::int BETWEEN 2 AND 20")
	require.Equal(t, append([]int{1}, numbers(21, 30)...), later[1].all("chat"), "deleted messages end no page")
}

// Without any keep, there is no archiver that could notice.
func TestLosingTheLastKeepWarns(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	keep := keepIn(t, db.URL())
	before := serveCluster(t, 1, keep)[0]
	before.publishNumbers("chat", 1, 1)
	eventually(t, func() bool { return db.SQL("SELECT count(*) FROM starling.retention")[0] == "1" }, "rules are recorded")
	before.awaitDependency("storage.postgres/keep", false)
	before.Stop()
	for _, rules := range []string{`history.rules=[{channels: ["chta*"], keep: 720h}]`, `history.rules=[{channels: ["chat*"]}]`, "history="} {
		g := serveCluster(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
			keep(cfg, opts)
			configure(cfg, rules)
		})[0]
		eventually(t, func() bool { return g.Status().Stored.Archive.Shortening != nil }, rules)
		require.Contains(t, g.Status().Stored.Archive.Shortening.String(), `fewer messages are kept: keep of "chat*" is removed`)
		require.Contains(t, g.awaitDependency("storage.postgres/keep", true).Error, `"chat*" is removed`, "holds a rollout")
		g.Stop()
	}
}

// After a change of the rules, "chat" is either stored as before, or not at all.
func TestAMisspelledPatternLosesNoMessage(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	tests := map[string]struct {
		rules             string
		isLater, isStored bool
	}{
		"typo":           {`{channels: ["chta*"], keep: 720h}`, false, true},
		"fallback":       {`{channels: ["chta*"], keep: 720h}, {channels: ["*"]}`, false, true},
		"after_the_wait": {`{channels: ["chta*"], keep: 720h}`, true, false},
		"named":          {`{channels: ["news*"], keep: 720h}, {channels: ["chat*"]}`, false, false},
		"removed":        {`{channels: ["other*"]}`, false, false},
	}
	for schema, tt := range tests {
		t.Run(schema, func(t *testing.T) {
			t.Parallel()
			keep := keepIn(t, db.URL())
			start := func(rules string) *server {
				return serveCluster(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
					keep(cfg, opts)
					configure(cfg, "history.rules=["+rules+"]", "storage.postgres.schema="+schema)
				})[0]
			}
			before := start(`{channels: ["chat*"], keep: 720h}`)
			before.awaitDependency("storage.postgres/keep", false)
			before.publishNumbers("chat", 1, 1)
			before.Stop()

			g := start(tt.rules)
			warning := g.awaitDependency("storage.postgres/keep", true).Error
			require.Equal(t, tt.isStored || tt.isLater, strings.Contains(warning, "after the wait"), warning)
			if tt.isLater {
				g.Stop()
				db.SQL("UPDATE " + schema + ".retention SET versions = versions - 0") // as the end of the wait does
				g = start(tt.rules)
			}
			g.store("chat", 2)
			if tt.isStored {
				require.Equal(t, numbers(1, 2), g.all("chat"))
			}
			g.Stop()
			require.Equal(t, tt.isStored, db.SQL("SELECT count(*) FROM " + schema + ".messages")[0] == "2")
		})
	}
}

// store publishes a number and reports whether it was answered with partial, that is before the
// database had it.
func (s *server) store(channel string, n int) (partial bool) {
	s.t.Helper()
	var got struct{ Partial bool }
	s.api("POST", "/v1/channels/"+channel+"/publish", fmt.Sprintf(`{"type":"n","payload":%d}`, n)).ok(&got)
	return got.Partial
}

// While the database does not answer, is restarted or has lost its last messages, clients get new
// messages as always. Later, the database has all of them.
func TestDatabaseFaults(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	gws := serveCluster(t, 2, keepIn(t, db.Pool()))
	reader := gws[1].member("ann")
	reader.join("chat")
	last := 0
	publish := func() {
		last++
		gws[0].store("chat", last)
		require.JSONEq(t, fmt.Sprint(last), string(reader.expect("n").Payload))
	}
	// Only a few messages are published after the backup, because no more remain in memory.
	awaitStored := func(what string) {
		t.Helper()
		publish()
		eventually(t, func() bool {
			return db.SQL("SELECT count(*) FROM starling.messages")[0] == fmt.Sprint(last)
		}, what)
		require.Equal(t, numbers(1, last), gws[1].all("chat"), what)
	}
	awaitStored("at the start")

	db.Pause()
	for range 20 { // more than are kept in memory otherwise
		publish()
	}
	db.Resume()
	awaitStored("after the database did not answer")

	db.Kill()
	publish()
	db.Start()
	awaitStored("after the database was killed")

	db.Stop()
	backup := db.Backup()
	db.Start()
	awaitStored("before a failover")
	db.Stop()
	require.NoError(t, os.RemoveAll(db.Data))
	require.NoError(t, os.Rename(backup, db.Data))
	db.Start() // it lacks the last messages
	awaitStored("after a failover")
	eventually(t, func() bool { return !gws[0].store("chat", 0) }, "answers wait for the database again")
}

// While the database takes no messages, /status says why, without the password.
func TestStatusSaysWhyMessagesAreNotKept(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	var book logBook
	file, keep, log := "", keepIn(t, db.URL()), logged(t, &book, slog.LevelInfo)
	s := serveCluster(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		keep(cfg, opts)
		log(cfg, opts)
		ref := cfg.Storage.Postgres.URLSecretRef
		file = filepath.Join(cfg.Secrets, ref.Name, ref.Key)
	})[0]
	status := func() overview.Archive { return *view[overview.Gateway](t, s, "/status").Stored.Archive }
	works := func() bool { return status() == overview.Archive{} }
	eventually(t, func() bool { return !s.store("chat", 1) }, "the archive")
	require.True(t, works())

	recoveries := len(book.lines("archive works again"))
	// Reading still works.
	db.SQL(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
		AS $$ BEGIN RAISE 'no space left on device' USING ERRCODE = 'disk_full'; END $$`)
	db.SQL("CREATE TRIGGER refuse BEFORE INSERT ON starling.progress EXECUTE FUNCTION refuse()")
	require.True(t, s.store("chat", 2))
	eventually(t, func() bool {
		now := status()
		if now.BehindSeconds > 1 {
			require.Equal(t, "full", now.Reason, "it remains while the gateway tries again")
			require.Contains(t, now.Error, "no space left on device")
		}
		return now.FailingSeconds > 2
	}, "several attempts")
	require.Len(t, book.lines("archive works again"), recoveries, "not each attempt is logged")
	db.SQL("DROP TRIGGER refuse ON starling.progress")
	eventually(t, works, "the archive after the disk was full")

	ann := s.member("ann")
	ann.join("chat")
	db.Kill()
	ann.say(`{"type":"delete","id":1,"payload":{"channel":"chat","mid":"old"}}`)
	require.Equal(t, "messages cannot be changed now: the database is not available: try again later",
		ann.reply().get(t, "message"), "members don't learn the cause")
	db.Start()
	db.SQL("ALTER ROLE postgres PASSWORD 'secret'")
	db.SQL(disconnectGateways)
	eventually(t, func() bool { return status().Reason == "denied" }, "the refused password")
	_, body := s.get("/status")
	require.Contains(t, body, "password authentication failed")
	require.NotContains(t, body, "w0rd") // the end of the previous password
	require.NoError(t, os.WriteFile(file, []byte("postgres://postgres:secret@"+db.Address+"/postgres"), 0o600))
	eventually(t, works, "the archive after the URL was corrected")
}

// A gateway without a cluster publishes from the outbox, too, and stops cleanly.
func TestStandaloneGatewayWithADatabase(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	keep := keepIn(t, db.URL())
	edit := func(c *gateway.Config, o *gateway.Options) {
		keep(c, o)
		c.Cluster, c.Storage.Postgres.Schema, c.Capacity.MessageBytes = "shop", "own", new(2000)
	}
	cfg := valid()
	edit(&cfg, nil)
	eventually(t, func() bool { return cfg.CheckSecrets() == nil }, "the tables are created")
	s := serveCluster(t, 1, edit)[0]
	eventually(t, func() bool { return s.Status().Stored.Complete }, "the history is loaded")
	ann := s.member("ann")
	ann.join("chat")
	db.SQL("SELECT own.publish('chat', 'n', '1')")
	ann.await("n")
	eventually(t, func() bool { return !s.store("chat", 2) }, "the archive")
	db.SQL("ALTER TABLE own.messages ADD CONSTRAINT refuse CHECK (false) NOT VALID")
	s.store("chat", 3)
	eventually(t, func() bool { return strings.Contains(s.Status().Stored.Archive.Error, "refuse") }, "the reason")
	db.SQL("ALTER TABLE own.messages DROP CONSTRAINT refuse")
	eventually(t, func() bool { return *s.Status().Stored.Archive == overview.Archive{} }, "it works again")
	require.NoError(t, ann.Close())
	s.Stop()
	require.Equal(t, []string{"shop 2000"}, db.SQL("SELECT cluster || ' ' || message_bytes FROM own.format"))
	require.Equal(t, []string{"t"}, db.SQL("SELECT clean FROM own.progress ORDER BY n DESC LIMIT 1"))
	require.Eventually(t, func() bool {
		return db.SQL("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'starling'")[0] == "0"
	}, 30*time.Second, 10*time.Millisecond, "all connections are closed, before they expire")
}

// unusableURL lets a gateway start, but never connect.
const unusableURL = "postgres://db/chat?sslmode=verify-full&sslrootcert=/none"

// The status shows failures, whether or not a rule keeps messages in the database.
func TestStatusShowsAnUnusableDatabase(t *testing.T) {
	for _, rules := range []string{"[{channels: [a], keep: 24h}, {channels: [b]}]", "[{channels: [a]}]"} {
		withFakeClock(t, func(t *testing.T) {
			begin := time.Now()
			g := embedded(t, keepIn(t, unusableURL), set("history.rules="+rules))
			time.Sleep(time.Minute)
			got := g.Status().Stored.Archive
			require.Equal(t, "url", got.Reason)
			require.Contains(t, got.Error, "invalid database URL")
			require.InDelta(t, time.Since(begin).Seconds(), got.FailingSeconds, 2)
			require.InDelta(t, time.Since(begin).Seconds(), got.BehindSeconds, 2)
			metrics := httptest.NewRecorder()
			g.AdminHandler().ServeHTTP(metrics, httptest.NewRequest(http.MethodGet, "/metrics", nil))
			require.Equal(t, strings.Contains(rules, "keep"), strings.Contains(metrics.Body.String(), `table="messages"`))
		})
	}
}
