package postgres_test

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

var update = flag.Bool("update", false, "record the current format as that of a release")

func TestPrepare(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	if testing.Short() {
		t.Skip("creates dozens of schemas")
	}
	server := postgrestest.Start(t)
	server.SQL(`CREATE DATABASE moved TEMPLATE postgres`)
	server.SQL(`CREATE DATABASE single TEMPLATE postgres`)
	t.Run("errors", func(t *testing.T) { testErrors(t, server) })
	t.Run("concurrently", func(t *testing.T) { testPrepareConcurrently(t, server) })
	t.Run("changed URL", func(t *testing.T) { testChangedURL(t, server) })
	t.Run("one connection", func(t *testing.T) { testOneConnection(t, server) })
	t.Run("full pooler", func(t *testing.T) { testFullPooler(t, server) })
	t.Run("namespaces", func(t *testing.T) { testNamespaces(t, server) })
	t.Run("tables of the app", func(t *testing.T) { testTablesOfTheApp(t, server) })
	t.Run("misspelled schema", func(t *testing.T) { testMisspelledSchema(t, server) })
	t.Run("adoption", func(t *testing.T) { testAdoption(t, server) })
	t.Run("formats", func(t *testing.T) { testFormats(t, server) })
	t.Run("grants", func(t *testing.T) { testUpdateKeepsGrants(t, server) })
	t.Run("later functions", func(t *testing.T) { testLaterFunctionsStay(t, server) })
	t.Run("words", func(t *testing.T) { testWordsAreOnlyAdded(t, server) })
	t.Run("migration", func(t *testing.T) { testMigrationBlocksNobody(t, server) })
}

func testErrors(t *testing.T, server *postgrestest.Server) {
	free, err := freeport.PickForTest(1)
	require.NoError(t, err)
	const password = "pa$$w0rd%2F'%40" // in URLs
	at := func(host string) string { return "postgres://postgres:" + password + "@" + host + "/postgres" }
	having := func(setting, value string) string {
		return proxy(t, server, strings.NewReplacer("current_setting('"+setting+"')", "'"+value+"'").Replace)
	}
	server.SQL(`CREATE ROLE guest LOGIN PASSWORD 'pa$$w0rd/''@'; CREATE SCHEMA taken; CREATE TABLE taken.messages ()`)
	open(t, postgres.Config{URL: fixed(having("server_version_num", "140000")), Schema: "other"})
	open(t, postgres.Config{URL: fixed(server.URL()), Schema: "newer"})
	server.SQL(`UPDATE newer.format SET version = 99, needs = 98`)

	tests := map[string]struct {
		url, schema, cluster string
		is                   postgres.Error
		text                 string
	}{
		"no URL":            {"", "", "", postgres.ErrURL, "must be like postgres://"},
		"invalid URL":       {"postgres://postgres:" + password + "@host:port/x", "", "", postgres.ErrURL, "must be like postgres://"},
		"no certificate":    {at("host") + "?sslmode=verify-full&sslrootcert=/none", "", "", postgres.ErrURL, "open /none: no such file"},
		"unknown host":      {at("no..host"), "", "", postgres.ErrUnavailable, `unknown host "no..host"`},
		"no TLS":            {server.URL() + "&sslmode=require", "", "", postgres.ErrUnavailable, "server refused TLS connection"},
		"no server":         {at(free[0]), "", "", postgres.ErrUnavailable, "preparing the database: dial tcp " + free[0]},
		"wrong password":    {strings.Replace(server.URL(), "w0rd", "word", 1), "", "", postgres.ErrDenied, "password authentication failed"},
		"unknown database":  {server.URL() + "&dbname=none", "", "", postgres.ErrDenied, `database "none" does not exist`},
		"encoding":          {having("server_encoding", "LATIN1"), "", "", postgres.ErrVersion, "encoding LATIN1: must be UTF8"},
		"old server":        {having("server_version_num", "130099"), "", "", postgres.ErrVersion, "must be 14 or newer"},
		"no right":          {server.URL() + "&user=guest", "", "", postgres.ErrDenied, "permission denied for database postgres"},
		"somebody's schema": {server.URL() + "&user=guest", "other", "", postgres.ErrDenied, "permission denied for schema other (42501): the user must own"},
		"somebody's table":  {server.URL(), "taken", "", postgres.ErrOther, "Starling has not created it"},
		"other cluster":     {server.URL(), "other", "news", postgres.ErrCluster, `schema "other" belongs to cluster "chat"`},
		"newer format":      {server.URL(), "newer", "", postgres.ErrVersion, "format 99, but this gateway only knows format "},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if tt.cluster == "" {
				tt.cluster = "chat"
			}
			a, err := postgres.Open(postgres.Config{URL: fixed(tt.url), Schema: tt.schema, Cluster: tt.cluster})
			require.NoError(t, err)
			defer a.Close()
			for range 3 { // more often than there are connections
				err = a.Prepare(t.Context())
				require.ErrorIs(t, err, tt.is)
			}
			if tt.schema != "" && tt.is != postgres.ErrOther {
				_, unprepared := a.Progress(t.Context())
				require.ErrorIs(t, unprepared, tt.is, "whether the gateway has prepared the tables or not")
			}
			require.Equal(t, tt.is, postgres.Reason(err))
			require.ErrorContains(t, err, tt.text)
			all := fmt.Sprintf("%v %+v %#v", err, err, err)
			require.NotContains(t, all, "w0rd")
			require.NotContains(t, all, "word/")
			require.NotContains(t, all, "user=")
			require.NotContains(t, err.Error(), "\n")
			require.Equal(t, name == "no TLS", strings.Contains(err.Error(), "TLS"), "an earlier attempt is irrelevant")
		})
	}

	server.SQL(`CREATE SCHEMA given AUTHORIZATION guest`)
	open(t, postgres.Config{URL: fixed(server.URL() + "&user=guest"), Schema: "given"})

	server.SQL(`UPDATE newer.format SET needs = 1`)
	open(t, postgres.Config{URL: fixed(server.URL()), Schema: "newer"}) // during an upgrade

	a, err := postgres.Open(postgres.Config{URL: fixed(server.URL()), Schema: "none", Cluster: "chat"})
	require.NoError(t, err)
	_, err = a.Progress(t.Context())
	require.ErrorIs(t, err, postgres.ErrNotPrepared)
	a.Close()
	_, err = a.Progress(t.Context())
	require.ErrorIs(t, err, postgres.ErrUnavailable)
	_, _, err = a.Outbox(1, nil).Look(t.Context())
	require.ErrorIs(t, err, postgres.ErrUnavailable)
}

func TestReason(t *testing.T) {
	require.Empty(t, postgres.Reason(nil))
	require.Equal(t, postgres.ErrOther, postgres.Reason(io.EOF))
	require.Equal(t, postgres.ErrFull, postgres.Reason(fmt.Errorf("writing: %w", postgres.ErrFull)))
}

func TestBehindGauge(t *testing.T) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(postgres.BehindGauge("outbox", func() time.Duration { return 1500 * time.Millisecond }))
	families, err := registry.Gather()
	require.NoError(t, err)
	m := families[0].GetMetric()[0]
	require.Equal(t, []any{"starling_archive_behind_seconds", "table", "outbox", 1.5},
		[]any{families[0].GetName(), m.GetLabel()[0].GetName(), m.GetLabel()[0].GetValue(), m.GetGauge().GetValue()})
}

func TestConfigIsChecked(t *testing.T) {
	a, err := postgres.Open(postgres.Config{URL: fixed(""), Cluster: "c", Schema: strings.Repeat("s", 63)})
	require.NoError(t, err)
	a.Close()
	require.EqualError(t, a.Prepare(t.Context()), "preparing the database: the database is closed")
	for _, tt := range []struct {
		cfg  postgres.Config
		text string
	}{
		{postgres.Config{URL: fixed("")}, "Cluster are required"},
		{postgres.Config{Cluster: "c"}, "URL and Cluster are required"},
		{postgres.Config{URL: fixed(""), Cluster: "c", Schema: strings.Repeat("s", 64)}, "at most 63 bytes"},
		{postgres.Config{URL: fixed(""), Cluster: "c", Schema: "a\x00"}, "no NUL"},
	} {
		_, err := postgres.Open(tt.cfg)
		require.ErrorContains(t, err, tt.text)
	}
}

func testPrepareConcurrently(t *testing.T, server *postgrestest.Server) {
	for round := range 2 {
		var group errgroup.Group
		for range 4 {
			a, err := postgres.Open(postgres.Config{URL: fixed(server.URL()), Schema: fmt.Sprint("round", round), Cluster: "chat"})
			require.NoError(t, err)
			t.Cleanup(a.Close)
			group.Go(func() error {
				if err := a.Prepare(t.Context()); err != nil {
					return err
				}
				_, err := a.Write(t.Context(), &postgres.Batch{Messages: messages("c", 10)})
				return err
			})
		}
		require.NoError(t, group.Wait())
	}
}

// All kinds of work take turns if the server allows only one connection.
func testOneConnection(t *testing.T, server *postgrestest.Server) {
	server.SQL(`CREATE ROLE single LOGIN CONNECTION LIMIT 1 PASSWORD 'pa$$w0rd/''@'; CREATE SCHEMA single AUTHORIZATION single`)
	a := open(t, postgres.Config{URL: fixed(server.URL() + "&user=single"), Schema: "single"})
	var group errgroup.Group
	for range 3 {
		group.Go(func() error { _, err := a.Write(t.Context(), &postgres.Batch{}); return err })
		group.Go(func() error { _, err := a.Page(t.Context(), postgres.Query{Channel: "c"}); return err })
		group.Go(func() error { _, err := a.SaveReads(t.Context(), nil); return err })
	}
	require.NoError(t, group.Wait())
}

// A call waits for the connection that the gateway has, if a pooler refuses another.
func testFullPooler(t *testing.T, server *postgrestest.Server) {
	g := newGate(t, server)
	close(g.permits)
	cfg := postgres.Config{URL: fixed(g.url + "&sslmode=disable"), Schema: "pooled"}
	s := &store{open(t, cfg), server, cfg}
	g.isFull.Store(true)
	lock := s.begin(t, "LOCK $.messages")
	var group errgroup.Group
	for range 3 {
		group.Go(func() error { _, err := s.Page(t.Context(), postgres.Query{Channel: "c"}); return err })
	}
	eventually(t, func() bool { return g.logins.Load() > 1 })
	require.NoError(t, lock("COMMIT"))
	require.NoError(t, group.Wait())
}

// The file with the URL can change at any time.
func testChangedURL(t *testing.T, server *postgrestest.Server) {
	path := filepath.Join(t.TempDir(), "url")
	a, err := postgres.Open(postgres.Config{URL: postgres.URLFile(path), Schema: "changed", Cluster: "chat"})
	require.NoError(t, err)
	defer a.Close()
	require.ErrorIs(t, a.Prepare(t.Context()), postgres.ErrURL)
	require.ErrorContains(t, a.Prepare(t.Context()), path)

	require.NoError(t, os.WriteFile(path, []byte(server.URL()+"\n"), 0o600))
	require.NoError(t, a.Prepare(t.Context()))
	const forOthers = "&pgbouncer=true&connection_limit=5" // which the server does not know
	require.NoError(t, os.WriteFile(path, []byte(server.URL()+"&dbname=moved&application_name=shop"+forOthers), 0o600))
	eventually(t, func() bool {
		_, err = a.Progress(t.Context())
		return errors.Is(err, postgres.ErrNotPrepared)
	})
	require.NoError(t, a.Prepare(t.Context()))
	_, err = a.Write(t.Context(), &postgres.Batch{})
	require.NoError(t, err)
	eventually(t, func() bool { // the first connection is closed
		const connections = "SELECT application_name FROM pg_stat_activity WHERE application_name <> ''"
		return slices.Equal(server.SQL(connections), []string{"shop"})
	})
}

// A database only runs the migrations that it lacks, so an edited one would give two schemas.
func TestReleasedMigrationsAreUnchanged(t *testing.T) {
	const file = "testdata/migrations.sha256"
	var hashes []string
	for _, sql := range postgres.Migrations() {
		hashes = append(hashes, fmt.Sprintf("%x", sha256.Sum256([]byte(sql))))
	}
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	released := strings.Fields(string(text))
	require.Equal(t, released, hashes[:len(released)], "add a migration, and never edit one")
	require.FileExists(t, fmt.Sprintf("testdata/format-%d.sql", len(released)))
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(strings.Join(hashes, "\n")+"\n"), 0o644))
	}
}

// The dumps of all releases open, and then equal a new schema. That fails if somebody changes a
// function without adding a migration.
func testFormats(t *testing.T, server *postgrestest.Server) {
	a := open(t, postgres.Config{URL: fixed(server.URL())})
	s := &store{a, server, postgres.Config{Schema: "starling"}}
	list := messages("c", 10)
	list[3].Payload, list[3].Change = nil, message.Change{Kind: message.Delete, Rev: 1}
	s.write(t, postgres.Batch{Messages: list, Gaps: []postgres.Gap{{start, start + 2}}, Logs: []byte("logs"), Clean: true})
	newest, version := definitions(server), s.sql("SELECT version FROM $.format")[0]
	if _, err := os.Stat("testdata/format-" + version + ".sql"); *update && err != nil {
		require.NoError(t, os.WriteFile("testdata/format-"+version+".sql", dumpOfFormat(server), 0o644))
	}

	const indexNames = "SELECT indexname FROM pg_indexes WHERE schemaname = 'starling' ORDER BY 1"
	indexes := s.sql(indexNames)
	files, err := filepath.Glob("testdata/format-*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			dump, err := os.ReadFile(file)
			require.NoError(t, err)
			s.sql("DROP SCHEMA $ CASCADE")
			server.SQL(string(dump))
			// A DB whose build of an index has met the next DROP would pause for minutes.
			s := &store{open(t, postgres.Config{URL: fixed(server.URL())}), server, s.cfg}
			require.Equal(t, reversed(list), s.all(t, "c"))
			p, err := s.Progress(t.Context())
			require.NoError(t, err)
			require.Equal(t, "logs", string(p.Logs))
			s.write(t, postgres.Batch{After: p.Token, Messages: messages("c", 20)})
			require.Len(t, s.all(t, "c"), 20)
			eventually(t, func() bool {
				s.expire(t, nil) // builds the indexes
				return len(s.sql(invalidIndexes)) == 0 && slices.Equal(indexes, s.sql(indexNames))
			})
			require.Equal(t, newest, definitions(server), "add a migration, and never edit one")
		})
	}
}

// dumpOfFormat returns a dump without the functions gateway_…, which belong to no format.
func dumpOfFormat(server *postgrestest.Server) []byte {
	ofGateways := regexp.MustCompile(`(?ms)^CREATE FUNCTION starling\.gateway_.*?END \$\w*\$;\n|` +
		`^COMMENT ON FUNCTION starling\.gateway_.*?;\n`)
	return ofGateways.ReplaceAll(server.Dump("starling"), nil)
}

// definitions returns the lines of a dump that define tables, functions and grants.
func definitions(server *postgrestest.Server) (lines []string) {
	isData := regexp.MustCompile(`^(INSERT INTO |SELECT pg_catalog.setval)`).MatchString
	for line := range strings.Lines(strings.ReplaceAll(string(dumpOfFormat(server)), `"starling".`, "starling.")) {
		if !isData(line) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

const invalidIndexes = "SELECT indexrelid::regclass FROM pg_index WHERE NOT indisvalid"

// A cluster of the same name in another namespace can do nothing until it takes the schema over.
func testNamespaces(t *testing.T, server *postgrestest.Server) {
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "shared", Cluster: "chat", Namespace: "production"}
	first := open(t, cfg)
	cfg.Namespace = "staging"
	second, err := postgres.Open(cfg)
	require.NoError(t, err)
	defer second.Close()
	_, err = second.Page(t.Context(), postgres.Query{Channel: "c"})
	require.ErrorIs(t, err, postgres.ErrCluster)
	_, err = second.ExpireMessages(t.Context(), postgres.Retention{})
	require.ErrorIs(t, err, postgres.ErrCluster)
	err = second.Prepare(t.Context())
	require.ErrorContains(t, err, `in namespace "production"`)

	_, advice, _ := strings.Cut(err.Error(), "run: ")
	server.SQL(advice)
	require.NoError(t, second.Prepare(t.Context()))
	require.ErrorIs(t, first.Prepare(t.Context()), postgres.ErrCluster)
}

// Gateways never take a table of the app for their own, but do keep theirs after an older backup
// was restored.
func testTablesOfTheApp(t *testing.T, server *postgrestest.Server) {
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "app", Cluster: "chat"}
	db, err := postgres.Open(cfg)
	require.NoError(t, err)
	defer db.Close()
	server.SQL("CREATE SCHEMA app")
	for _, table := range []string{"notices", "keys", "copies", "erasures", "openings", "memberships", "owner"} {
		server.SQL("CREATE TABLE app." + table + " (channel text, member text, at timestamptz)")
		require.ErrorContains(t, db.Prepare(t.Context()), "has not created ("+table+")")
		server.SQL("DROP TABLE app." + table)
	}

	server.SQL(postgres.Script("app"))
	server.SQL("DROP TABLE app.notices; CREATE TABLE app.notices (id int)")
	require.ErrorContains(t, db.Prepare(t.Context()), "(notices)", "the printed schema")
	server.SQL("INSERT INTO app.format VALUES (4, 1, 'chat')")
	require.ErrorContains(t, db.Prepare(t.Context()), "(notices)", "an upgrade")

	server.SQL("ALTER TABLE app.notices RENAME TO alerts; UPDATE app.format SET version = 3")
	require.NoError(t, db.Prepare(t.Context()))
}

// A single gateway has no others that could tell it of a typo.
func testMisspelledSchema(t *testing.T, server *postgrestest.Server) {
	start := func(cluster, schema string) (warnings string) {
		var log strings.Builder
		db := open(t, postgres.Config{
			URL: fixed(server.URL() + "&dbname=single"), Cluster: cluster, Schema: schema,
			Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		})
		_, err := db.Write(t.Context(), &postgres.Batch{Messages: messages("c", 1)})
		require.NoError(t, err)
		db.Close()
		return log.String()
	}
	require.Empty(t, start("chat", "starling"))
	require.Empty(t, start("news", "news"))
	require.Contains(t, start("chat", "starlng"), "schema=starlng other=starling")
	require.Empty(t, start("chat", "starling"))
}

// The printed schema works without a gateway. Losing rows, gaps and sequences is noticed or
// repaired.
func testAdoption(t *testing.T, server *postgrestest.Server) {
	server.SQL(postgres.Script("printed"))
	server.SQL("SELECT printed.publish('c', 't', '1')")
	server.SQL(postgres.Script("printed")) // as in a script that runs before each test
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "printed"}
	s := &store{open(t, cfg), server, cfg}
	gaps := postgres.Batch{Gaps: []postgres.Gap{{1, 2}}}
	s.write(t, gaps)
	s.write(t, gaps)
	s.sql("ALTER TABLE $.progress ALTER n RESTART") // as after logical replication
	token := s.write(t, postgres.Batch{})
	p, err := s.Progress(t.Context())
	require.NoError(t, err)
	require.Equal(t, token, p.Token)

	s.sql("TRUNCATE $.format, $.owner, $.progress")
	for range 2 {
		require.NoError(t, s.Prepare(t.Context()))
		_, err = s.Check(t.Context(), token)
		require.ErrorIs(t, err, postgres.ErrLost)
		_, err = s.Progress(t.Context())
		require.NoError(t, err)
	}
	resets, recorded := s.Losses()
	require.Equal(t, []int{1, 1}, []int{resets, recorded})
}
