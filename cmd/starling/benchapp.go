package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/gateways"
	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

func benchApp(f *scenarioFlags) scenarioFunc {
	members := f.count("members", 600, "number of members; each belongs to two rooms")
	roomSize := f.count("room-size", 2, "number of members per room")
	rate, payload := f.traffic(100)
	rule := f.String("rule", "", "more fields for the history rule, such as 'notify: true'")
	mentions := f.Bool("mentions", false, "each payload mentions another member of its room, which counts with notify")
	threads := f.Bool("threads", false, "each message is a reply, and members read its thread instead of the room")
	return func() (bench.Scenario, error) {
		s, err := bench.App(*members, *roomSize, *rate, *payload)
		if err != nil {
			return s, err
		}
		if *mentions && *roomSize < 2 {
			return s, errors.New("--room-size is 1, must be at least 2 with --mentions")
		}
		s.Rule, s.InThreads, s.Pacing.Mentions = *rule, *threads, *mentions
		return s, nil
	}
}

// startApp starts gateways that use a new schema, so that they can't touch the database's other
// data. stop also drops that schema.
func (f *benchFlags) startApp(
	ctx context.Context, program string, opts *bench.Options, extra []string,
) (stop func() error, err error) {
	if f.auth != authAnonymous {
		return nil, usageError{errors.New("the scenario app has anonymous members: remove --auth")}
	}
	db, err := findBenchDatabase(&opts.Scenario, extra)
	if err != nil {
		return nil, usageError{err}
	}
	schema := "starling_bench_" + strings.ToLower(rand.Text()[:10])
	err = db.exec(ctx, "CREATE SCHEMA "+schema)
	const insufficientPrivilege = "42501"
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok && answer.Code == insufficientPrivilege {
		return nil, fmt.Errorf("the scenario app creates a temporary schema, so the database's user needs "+
			"GRANT CREATE ON DATABASE: %w", answer)
	}
	if err != nil {
		return nil, err
	}
	drop := func() error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute) // also after Ctrl-C
		defer cancel()
		return db.exec(ctx, "DROP SCHEMA "+schema+" CASCADE")
	}
	stopGateways, err := f.start(ctx, program, opts, append(slices.Clip(extra), "--set=storage.postgres.schema="+schema))
	if err != nil {
		return nil, errors.Join(err, drop())
	}
	opts.Server.Dialect = dialectApp
	if opts.Scenario.InThreads {
		opts.Server.Dialect = dialectThreads
	}
	opts.Server.Prepare = func(ctx context.Context, plan *load.Plan) error {
		return db.use(ctx, func(conn *pgx.Conn) error { return bench.AddMembers(ctx, conn, schema, plan) })
	}
	return func() error { return errors.Join(stopGateways(), drop()) }, nil
}

// A benchDatabase is the database of a scenario's gateways.
type benchDatabase struct{ postgres.Config }

// findBenchDatabase returns the database that the flags for the gateways name. It must keep the
// scenario's channels.
func findBenchDatabase(s *bench.Scenario, args []string) (db benchDatabase, err error) {
	cfg, err := benchConfig(args)
	if err != nil {
		return db, err
	}
	storage := cfg.Storage.Postgres
	if storage == nil {
		return db, errors.New("the scenario app needs a database: add gateway flags such as " +
			"-- --secrets=secrets --set='storage.postgres.urlSecretRef={name: chat-db, key: uri}'")
	}
	cfg, err = benchConfig(append([]string{gateways.AppHistoryWith(s.Rule)}, args...)) // only valid with a database
	if err != nil {
		return db, err
	}
	if err := requireKept(cfg.History.Rules, s.Channels); err != nil {
		return db, err
	}
	path, err := cfg.SecretFile(storage.URLSecretRef)
	if err == nil && storage.CASecretRef != nil {
		db.CAFile, err = cfg.SecretFile(*storage.CASecretRef)
	}
	db.URL = postgres.URLFile(path)
	return db, err
}

// benchConfig returns the configuration of anonymous gateways with some flags.
func benchConfig(args []string) (cfg gateway.Config, err error) {
	flags := gatewayFlags{cfg: gateway.DefaultConfig()}
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	fs.SetOutput(io.Discard)
	flags.bind(fs)
	if err := fs.Parse(append([]string{"--anonymous"}, args...)); err != nil {
		return cfg, err
	}
	return flags.config(fs, os.LookupEnv, streams{err: io.Discard})
}

// requireKept returns an error unless the rules keep all channels of a scenario.
func requireKept(rules []settings.HistoryRule, channels int) error {
	var matchers []func(string) bool
	for _, rule := range rules {
		matchers = append(matchers, auth.MatchChannels(rule.Channels))
	}
	for n := range channels {
		name := load.ChannelName(n)
		first := slices.IndexFunc(matchers, func(matches func(string) bool) bool { return matches(name) })
		if first < 0 || rules[first].Keep == "" {
			return fmt.Errorf("the scenario app stores its messages, but history.rules do not keep the channel %q: "+
				`remove them, or begin them with {channels: ["c*"], keep: 24h}`, name)
		}
	}
	return nil
}

// use calls do with a new connection.
func (db benchDatabase) use(ctx context.Context, do func(*pgx.Conn) error) error {
	conn, err := postgres.Connect(ctx, db.Config)
	if err != nil {
		return err
	}
	return errors.Join(do(conn), conn.Close(ctx))
}

func (db benchDatabase) exec(ctx context.Context, statement string) error {
	err := db.use(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, statement)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", statement, err)
	}
	return nil
}
