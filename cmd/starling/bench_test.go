package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestBench runs the built program with tokens and several gateways.
func TestBench(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for _, auth := range []string{"hs256", "es256"} {
		cmd := exec.CommandContext(t.Context(), program(t), "bench", "mesh",
			"--channels=5", "--subscribers=2", "--rate=50", "--auth="+auth,
			"--warm-up=100ms", "--duration=500ms", "-o", "json", "--", "--set=connection.heartbeat=5s")
		text, err := cmd.Output()
		require.NoError(t, err)
		var report bench.Report
		require.NoError(t, json.Unmarshal(text, &report))
		require.Equal(t, "mesh", report.Scenario)
		require.Empty(t, report.Faults)
		require.Equal(t, 11, report.Connections)
		require.Equal(t, buildinfo.Version(), report.Version)
		require.NotNil(t, report.Server, "the gateways' CPU time is measured")
	}
	left, err := os.ReadDir(os.Getenv("TMPDIR"))
	require.NoError(t, err)
	require.Empty(t, left)

	cmd := exec.CommandContext(t.Context(), program(t), "bench", "idle", "--", "--no-such-flag")
	text, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(text), "no-such-flag", "the error must include the gateway's log")
}

func TestBenchAnswers(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a lease")
	}
	t.Parallel()
	text, err := exec.CommandContext(t.Context(), program(t), "bench", "answers", "--answers=2", "--tokens=20", "-o", "json").Output()
	require.NoError(t, err)
	var report bench.Report
	require.NoError(t, json.Unmarshal(text, &report))
	require.Len(t, report.Answers.Ways, 3)
	for _, way := range report.Answers.Ways {
		require.Positive(t, way.Open, way.Name)
	}
	require.Greater(t, report.Answers.Lost, 1.0)
}

func TestBenchCountsChecks(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("a load test")
	}
	text, err := exec.CommandContext(t.Context(), program(t), "bench", "checks", "--connections=10", "--joins=101",
		"--delay=1ms", "--rate=50", "--warm-up=0s", "--duration=200ms", "-o", "json").Output()
	require.NoError(t, err)
	var report bench.Report
	require.NoError(t, json.Unmarshal(text, &report))
	require.Empty(t, report.Faults)
	require.Equal(t, 10*101, report.Opening.Asked.Checks)
	require.EqualValues(t, report.Traffic.Expected/5, report.Traffic.Asked.Checks)
}

func TestBenchAppLeavesTheDatabaseAsItWas(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("a load test")
	}
	db, secrets := postgrestest.Start(t), filepath.Join(t.TempDir(), ".env")
	require.NoError(t, os.WriteFile(secrets, []byte("DB="+db.URL()), 0o600))
	db.SQL("CREATE SCHEMA mine; CREATE TABLE mine.messages AS SELECT 'hello'")
	const schemas = "SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_' ORDER BY 1"
	before := db.SQL(schemas)
	database := []string{"--secrets=" + secrets, "--set=storage.postgres={urlSecretRef: {name: db, key: DB}, schema: mine}"}

	flags, opts := benchFlags{gateways: 1, auth: authAnonymous}, bench.Options{Scenario: bench.Scenario{App: true}}
	stop, err := flags.startApp(t.Context(), program(t), &opts, database)
	require.NoError(t, err)
	group := load.Group{Name: "m", Count: 2, PerConnection: 2, Targets: opts.Server.Addresses}
	require.NoError(t, opts.Server.Prepare(t.Context(), &load.Plan{Channels: 3, Groups: []load.Group{group}}))
	own := db.SQL("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'starling_bench_%'")[0]
	memberships := db.SQL("SELECT channel || member FROM " + own + ".memberships ORDER BY 1")
	require.NoError(t, stop())
	require.Equal(t, []string{"c0m-0", "c0m-1", "c1m-0", "c2m-1"}, memberships)

	cmd := exec.CommandContext(t.Context(), program(t), "bench", "app", "--members=6", "--room-size=3", "--rate=20",
		"--gateways=1", "--warm-up=25ms", "--duration=500ms", "-o", "json", "--", database[0], database[1])
	var errs bytes.Buffer
	cmd.Stderr = &errs
	text, err := cmd.Output()
	var report bench.Report
	require.NoError(t, json.Unmarshal(text, &report), "%v: %s", err, &errs)
	for _, fault := range report.Faults {
		require.Regexp(t, "may not be stored|try again later", fault, "only a slow database may cause faults")
	}
	require.EqualValues(t, 10*3, report.Traffic.Latency.Count)
	require.EqualValues(t, 10, report.Traffic.Replies.Count)
	require.NotNil(t, report.Server, "the gateways' CPU time is measured")

	require.Equal(t, before, db.SQL(schemas))
	require.Equal(t, []string{"hello"}, db.SQL("TABLE mine.messages"))
}

func TestBenchAppMentionsOtherMembersOfTheRoom(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("a load test")
	}
	db, secrets := postgrestest.Start(t), filepath.Join(t.TempDir(), ".env")
	require.NoError(t, os.WriteFile(secrets, []byte("DB="+db.URL()), 0o600))
	// Before the run drops its schema, this notes the mentions, and the threads that were read.
	db.SQL(`CREATE TABLE seen (mentions bigint, replies bigint, threads bigint);
		CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
			EXECUTE format('INSERT INTO public.seen SELECT count(*), count(*) FILTER (WHERE length(about) > 0),
				(SELECT count(*) FROM %1$I.thread_reads) FROM %1$I.mentions',
				(SELECT nspname FROM pg_namespace WHERE nspname LIKE 'starling_bench_%'));
		END $$;
		CREATE EVENT TRIGGER note ON ddl_command_start WHEN TAG IN ('DROP SCHEMA') EXECUTE FUNCTION note()`)
	for threads, want := range map[bool]string{false: "11 0 false", true: "11 11 true"} {
		cmd := exec.CommandContext(t.Context(), program(t), "bench", "app", "--members=6", "--room-size=3", "--rate=20",
			"--rule=notify: true", "--mentions", fmt.Sprint("--threads=", threads), "--gateways=1", "--warm-up=25ms",
			"--duration=500ms", "--", "--secrets="+secrets, "--set=storage.postgres.urlSecretRef={name: db, key: DB}")
		out, err := cmd.CombinedOutput()
		seen := db.SQL("DELETE FROM seen RETURNING mentions || ' ' || replies || ' ' || (threads > 0)")
		if err != nil {
			require.Regexp(t, "may not be stored|try again later|unavailable", string(out), "only a slow database may cause faults")
			t.Skipf("the database was too slow:\n%s", out)
		}
		require.Equal(t, []string{want}, seen)
	}
}

func TestBenchAppSaysWhatItNeeds(t *testing.T) {
	for flag, want := range map[string]string{
		"--rate=1":         "needs a database: add gateway flags such as -- --secrets",
		"--address=ws://a": "remove --address",
		"--auth=hs256":     "remove --auth",
		"--room-size=7":    "--room-size is 7, must be 1 to 600 and divide the 1200 memberships",
		"--members=1":      "--room-size is 2, must be 1 to 1 and",
	} {
		code, _, errs := call(t, "bench", "app", flag)
		require.Equal(t, exitUsage, code, flag)
		require.Contains(t, errs, want)
	}
}

func TestBenchAppSaysWhatTheDatabaseNeeds(t *testing.T) {
	t.Parallel()
	db, secrets := postgrestest.Start(t), filepath.Join(t.TempDir(), ".env")
	db.SQL("CREATE ROLE chat LOGIN PASSWORD 'chat'")
	require.NoError(t, os.WriteFile(secrets, []byte("DB=postgres://chat:chat@"+db.Address+"/postgres"), 0o600))
	for rules, want := range map[string]string{
		`[]`:                                  `history.rules do not keep the channel "c0": remove them, or`,
		`[{channels: ["*"]}]`:                 `do not keep the channel "c0"`,
		`[{channels: ["chat:*"], keep: 24h}]`: `do not keep the channel "c0"`,
		`[{channels: [c599]}, {channels: ["*"], keep: 24h}]`: `do not keep the channel "c599"`,
		`[{channels: ["c*"], keep: 24h}, {channels: ["*"]}]`: "user needs GRANT CREATE ON DATABASE",
	} {
		code, _, errs := call(t, "bench", "app", "--", "--secrets="+secrets,
			"--set=storage.postgres.urlSecretRef={name: db, key: DB}", "--set=history.rules="+rules)
		require.NotEqual(t, exitOK, code, rules)
		require.Contains(t, errs, want)
	}
}

func TestBenchMeasuresARunningGateway(t *testing.T) {
	t.Parallel()
	code, out, errs := call(t, "bench", "idle", "--connections=3", "--settle=0", "--warm-up=1ms", "--duration=2ms",
		"--loaders=1", "--address=ws://"+gatewaytest.Start(t, nil).Address(), "-o", "json")
	require.Equal(t, exitOK, code, errs)
	var r bench.Report
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Equal(t, []any{3, 1, 0.001, 0.002}, []any{r.Connections, r.Loaders, r.WarmUp, r.Duration})
}

func TestBenchErrorsWithAnAddress(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	address := "--address=ws://" + server.Listener.Addr().String()
	code, _, errs := call(t, "bench", "recovery", "--subscribers=1", "--cold", address)
	require.Equal(t, exitUsage, code)
	require.Equal(t, "starling: --cold and --address are mutually exclusive\n", errs)
	code, _, errs = call(t, "bench", "idle", "--connections=1", "--jwt-key-file", t.TempDir(), address)
	require.Equal(t, exitError, code)
	require.Contains(t, errs, "starling: --jwt-key-file: read ")
}

func TestBenchStartsTheGatewaysThatItNeeds(t *testing.T) {
	for flag, want := range map[int]int{0: 2, 1: 1} {
		flags, opts := benchFlags{gateways: flag}, bench.Options{Scenario: bench.Joins(1, 1)}
		stop, err := flags.start(t.Context(), program(t), &opts, nil)
		require.NoError(t, err)
		require.NoError(t, stop())
		require.Len(t, opts.Server.Addresses, want)
		require.Len(t, opts.Server.Admin, want)
		require.Len(t, opts.Server.PIDs, want)
		require.NotNil(t, opts.Server.Restart)
	}
}

// parseBench returns the scenario for the arguments of `starling bench`, without running it.
func parseBench(t *testing.T, line string) (bench.Scenario, error) {
	t.Helper()
	args, all := strings.Fields(line), benchScenarios()
	s := all[slices.IndexFunc(all, func(s benchScenario) bool { return s.name == args[0] })]
	flags, fs := defaultBenchFlags(), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.bind(fs)
	build := s.bind(fs)
	require.NoError(t, fs.Parse(args[1:]))
	scenario, err := build()
	return scenario, errors.Join(err, flags.validate())
}

func TestBenchScenarios(t *testing.T) {
	const traffic = " --rate=7 --payload=99"
	cold := bench.Recovery(2, 3, 99)
	cold.Cold = true
	for line, want := range map[string]bench.Scenario{
		"fanout --subscribers=4 --publishers=2 --stalled=3" + traffic: bench.Fanout(4, 2, 3, 7, 99),
		"rooms --channels=3 --members=2 --connections=6" + traffic:    bench.Rooms(3, 2, 6, 7, 99),
		"keep --channels=1" + traffic:                                 bench.Keep(1, 7, 99),
		"idle --connections=3 --channels=2 --settle=1s --after-gc":    bench.Idle(3, 2, time.Second, true),
		"join-storm --connections=4 --channels=2 --at-once=3":         bench.JoinStorm(4, 2, 3, 0),
		"join-storm --rate=10000000":                                  bench.JoinStorm(10_000, 1000, 128, 1e7),
		"reconnect-storm --connections=3 --channels=2 --spread=1m":    bench.ReconnectStorm(3, 2, time.Minute),
		"recovery --subscribers=2 --messages=3 --payload=99 --cold":   cold,
		"presence --entries=6 --channels=2 --connections=3":           bench.Presence(6, 2, 3),
		"mesh --channels=2 --subscribers=3" + traffic:                 bench.Mesh(2, 3, 7, 99),
		"mesh --joins=5 -o json --auth=hs256":                         bench.Joins(100, 5),
		"mesh --joins=6 --auth=es256":                                 bench.Joins(100, 6),
		"mesh --joins=3 --gateways=20 --loaders=64 --warm-up=0":       bench.Joins(100, 3),
		"mesh --joins=4 --address=a --pid=1 --admin=b --loaders=1":    bench.Joins(100, 4),
		"rooms --channels=1 --members=3 --connections=3" + traffic:    bench.Rooms(1, 3, 3, 7, 99),
		"rooms --channels=6 --members=2 --connections=4" + traffic:    bench.Rooms(6, 2, 4, 7, 99),

		// The defaults.
		"fanout":          bench.Fanout(1000, 1, 0, 30, 200),
		"rooms":           bench.Rooms(10_000, 10, 10_000, 5000, 200),
		"chat":            bench.Chat(1000, 1000, 200),
		"keep":            bench.Keep(1000, 1000, 200),
		"idle":            bench.Idle(20_000, 2000, 10*time.Second, false),
		"join-storm":      bench.JoinStorm(10_000, 1000, 128, 0),
		"reconnect-storm": bench.ReconnectStorm(5000, 500, 2*time.Second),
		"recovery":        bench.Recovery(1000, 100, 200),
		"presence":        bench.Presence(200_000, 20_000, 4000),
		"mesh":            bench.Mesh(100, 10, 1000, 200),
	} {
		got, err := parseBench(t, line)
		require.NoError(t, err, line)
		require.Equal(t, want, got, line)
	}
}

func TestBenchFlagErrors(t *testing.T) {
	const needsAddress = "--pid, --admin and --jwt-key-file require --address"
	for line, want := range map[string]string{
		"idle -o yaml":                  `--output is "yaml", must be text or json`,
		"idle --pid=1":                  needsAddress,
		"idle --admin=a":                needsAddress,
		"idle --jwt-key-file=a":         needsAddress,
		"idle --address=a --gateways=2": "--gateways and --address are mutually exclusive",
		"idle --gateways=-1":            "--gateways is -1, must be 1 to 100",
		"idle --gateways=101":           "--gateways is 101, must be 1 to 100",
		"idle --loaders=0":              "--loaders is 0, must be 1 to 64",
		"idle --loaders=65":             "--loaders is 65, must be 1 to 64",
		"idle --warm-up=-1s":            "--warm-up is -1s, must be at least 0s",
		"idle --duration=0":             "--duration is 0s, must be more than 0s",
		"fanout --stalled=1000":         "--stalled is 1000, must be 0 to 999",
		"fanout --rate=2e7":             "--rate is 2e+07, must be 0 to 10000000",
		"rooms --connections=0":         "--connections is 0, must be 10 to 10000000",
		"rooms --channels=1":            "--channels x --members is 10, must be a multiple of --connections (10000)",
		"reconnect-storm --spread=0":    "--spread is 0s, must be more than 0s and at most 1m0s",
		"presence --entries=4001":       "--entries is 4001, must be a multiple of --connections (4000)",
		"presence --channels=49":        "--channels is 49, must be at least --entries / --connections (50)",
	} {
		_, err := parseBench(t, line)
		require.EqualError(t, err, want, line)
	}
}

// Each error names the flag that has the invalid value.
func TestBenchRefusesNegativeNumbers(t *testing.T) {
	for _, s := range benchScenarios() {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		s.bind(fs)
		fs.VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "int" || f.Value.Type() == "float64" {
				_, err := parseBench(t, s.name+" --"+f.Name+"=-1")
				require.ErrorContains(t, err, "--"+f.Name+" is -1, must be ", s.name)
			}
		})
	}
}

func TestBenchGatewaysFitTheScenario(t *testing.T) {
	for line, want := range map[string]string{
		"idle --connections=500000":                  "--set=capacity.connections=501000",
		"idle --connections=300000":                  "--set=capacity.presenceEntries=300000",
		"idle --channels=400000":                     "--set=capacity.channels=401000",
		"presence --entries=150000 --connections=50": "--set=capacity.channelsPerConnection=3000",

		"keep": "keep: 24h", "recovery --cold": "keep: 24h", "recovery": "messages: 100000",
		"app": "shareReads: true", "chat": `[{channels: ["*"]}]`,
	} {
		scenario, err := parseBench(t, line)
		require.NoError(t, err)
		flags := strings.Join(roomyFlags(&scenario), " ")
		require.Contains(t, flags, want, line)
		require.Equal(t, !strings.HasPrefix(want, "--set=capacity"), strings.Contains(flags, "history"), line)
	}
}

func TestBenchFailsIfGuaranteesAreBroken(t *testing.T) {
	var got, want bytes.Buffer
	report := &bench.Report{Scenario: "idle", Faults: []string{"1 lost", "2 duplicates"}}
	err := defaultBenchFlags().show(streams{out: &got}, report)
	require.EqualError(t, err, "guarantees were broken: 1 lost; 2 duplicates")
	require.NoError(t, bench.WriteTable(&want, report))
	require.Equal(t, want.String(), got.String())

	require.NoError(t, (&benchFlags{output: "json"}).show(streams{out: &got}, &bench.Report{Scenario: "idle"}))
	require.Contains(t, got.String(), "{\n  \"scenario\": \"idle\",\n")
}

func TestBenchCreatesANewKeyForEachRun(t *testing.T) {
	for _, auth := range []string{"hs256", "es256"} {
		flags, dir := benchFlags{auth: auth}, t.TempDir()
		var first, second bench.Server
		args, err := flags.authFlags(dir, &first)
		require.NoError(t, err)
		cfg, _, err := configure(t, nil, args...)
		require.NoError(t, err)
		require.NoError(t, cfg.CheckSecrets())
		_, err = flags.authFlags(dir, &second)
		require.ErrorIs(t, err, os.ErrExist)
		require.NotEqual(t, first.TokenKey, second.TokenKey)
	}
	t.Setenv("TMPDIR", os.DevNull)
	_, _, errs := call(t, "bench", "idle", "--connections=1", "--", "--demo")
	require.Contains(t, errs, "creating a directory for the key: ")
}
