package postgres

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// A format says which migrations have run, and which cluster owns the tables.
type format struct {
	// tables is 0 for an empty schema, 1 if it has the table format, and 2 if it also has the table
	// owner, which the second migration creates.
	tables int64
	// version is the number of migrations, or 0 if no cluster has recorded it. needs is the lowest
	// version that a gateway must know to use the tables.
	version, needs int64
	// cluster and namespace are empty until a cluster has claimed the tables.
	cluster, namespace string
}

// format reads the tables' format. The error can be [ErrEmpty].
func (c *conn) format(ctx context.Context) (format, error) {
	f, err := c.readFormat(ctx)
	if err != nil || errors.Is(f.check(c.db), ErrCluster) {
		return f, err
	}
	return f, c.admit(ctx, f)
}

// countTablesSQL returns [format.tables]. It reads pg_class, because to_regclass may not know
// tables that another gateway has just created.
const countTablesSQL = `SELECT CASE WHEN NOT bool_or(relname = 'format') THEN 0 ELSE count(*) END
	FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND relname IN ('format', 'owner')`

const formatSQL = `SELECT version, needs, cluster, coalesce((SELECT namespace FROM starling.owner), '')
	FROM starling.format`

func (c *conn) readFormat(ctx context.Context) (f format, err error) {
	err = c.query(ctx, countTablesSQL, []any{c.db.cfg.Schema}, []any{&f.tables}, nil)
	if err != nil || f.tables == 0 {
		return f, err
	}
	sql := formatSQL
	if f.tables == 1 {
		sql = `SELECT version, needs, cluster, '' FROM starling.format`
	}
	err = c.query(ctx, sql, nil, []any{&f.version, &f.needs, &f.cluster, &f.namespace}, nil)
	return f, err
}

// check returns an error if the DB cannot use the tables as they are.
func (f format) check(db *DB) error {
	const other = `schema %q belongs to cluster %q%s: choose another storage.postgres.schema. ` +
		`To take over its messages instead, stop that cluster and run: %s`
	known := int64(len(migrations()))
	switch {
	case f.version > 0 && f.cluster != db.cfg.Cluster:
		return failf(ErrCluster, other, db.cfg.Schema, f.cluster, fmt.Sprintf(", not to %q", db.cfg.Cluster),
			fmt.Sprintf("UPDATE %s.format SET cluster = '%s'", db.schema, db.cfg.Cluster))
	case f.namespace != "" && f.namespace != db.cfg.Namespace:
		return failf(ErrCluster, other, db.cfg.Schema, f.cluster, fmt.Sprintf(" in namespace %q", f.namespace),
			fmt.Sprintf("UPDATE %s.owner SET namespace = '%s'", db.schema, db.cfg.Namespace))
	case f.needs > known:
		return failf(ErrVersion, "schema %q has format %d, but this gateway only knows format %d: use a newer release",
			db.cfg.Schema, f.version, known)
	case f.version < known || f.namespace == "":
		return failf(ErrNotPrepared, "schema %q has no tables of format %d yet", db.cfg.Schema, known)
	}
	return nil
}

// Prepare creates the schema and its tables, adopts empty ones, or updates them to this release.
// Several gateways can call it at the same time. Call it before the first write, and after
// [ErrNotPrepared].
func (db *DB) Prepare(ctx context.Context) error {
	return db.writers.useAny(ctx, "preparing the database", func(c *conn) error {
		f, err := c.format(ctx)
		if err != nil {
			return err
		}
		err = f.check(db)
		if errors.Is(err, ErrNotPrepared) {
			err = c.transaction(ctx, readCommittedMode, func() error { return db.migrate(ctx, c) })
		}
		if err != nil {
			return err
		}
		c.createFunctions(ctx)
		if f.tables == 0 {
			c.warnOfOtherSchema(ctx)
		}
		return nil
	})
}

// lockMigrations has an arbitrary number. The timeout is short, because writes queue behind a
// migration that waits for a table. It must exceed the second after which autovacuum gives way.
const lockMigrations = `SELECT pg_advisory_xact_lock(7236832785617907809); SET LOCAL lock_timeout = '2s'`

func (db *DB) migrate(ctx context.Context, c *conn) error {
	const claim = `WITH owner AS (INSERT INTO starling.owner VALUES ($3) ON CONFLICT DO NOTHING)
		INSERT INTO starling.format AS f (version, needs, cluster) VALUES ($1, 1, $2)
		ON CONFLICT (one) DO UPDATE SET version = greatest(f.version, $1)`
	if err := c.exec(ctx, lockMigrations); err != nil {
		return err
	}
	f, err := c.format(ctx)
	if err != nil {
		return err
	}
	if err := f.check(db); !errors.Is(err, ErrNotPrepared) {
		return err
	}
	if err := c.checkTables(ctx, f.version); err != nil {
		return err
	}
	if f.tables > 0 && f.version == 0 { // from a dump without rows
		if f.version, err = c.guessVersion(ctx); err != nil {
			return err
		}
	}
	if f.tables == 1 { // the first format has no owner
		if err := c.checkUnused(ctx); err != nil {
			return err
		}
	}
	if err := c.update(ctx, f); err != nil {
		return err
	}
	known := len(migrations())
	if err := c.exec(ctx, claim, known, db.cfg.Cluster, db.cfg.Namespace); err != nil {
		return err
	}
	db.cfg.Logger.Info("database tables updated", "schema", db.cfg.Schema, "format", known)
	return nil
}

// update creates the schema, or brings its functions and tables to this release's format.
func (c *conn) update(ctx context.Context, f format) error {
	switch {
	case f.tables == 0:
		return c.exec(ctx, creation(c.db.schema))
	case f.version >= int64(len(migrations())): // a later release's functions must stay
		return nil
	}
	if err := c.checkOwner(ctx, f.version); err != nil {
		return err
	}
	if err := c.exec(ctx, locksSQL(c.db.schema, f.version)); err != nil {
		return err
	}
	if err := c.replaceRoutines(ctx); err != nil {
		return err
	}
	return c.exec(ctx, migrationsSQL(f.version))
}

// checkOwner returns an error if only another role could update the tables.
func (c *conn) checkOwner(ctx context.Context, version int64) error {
	const find = `SELECT pg_has_role(relowner, 'USAGE'), pg_get_userbyid(relowner)::text FROM pg_class
		WHERE oid = 'starling.format'::regclass`
	isOwn, owner := false, ""
	if err := c.query(ctx, find, nil, []any{&isOwn, &owner}, nil); err != nil || isOwn {
		return err
	}
	command := "starling schema"
	if c.db.cfg.Schema != defaultSchema {
		command += " --schema " + c.db.cfg.Schema
	}
	return lacksRights("schema %q has format %d, but this gateway needs %d, and cannot update the tables of role %q: "+
		"run the SQL of `%s` as that role", c.db.cfg.Schema, version, len(migrations()), owner, command)
}

var (
	// optionalTable matches CREATE TABLE IF NOT EXISTS statements. column matches a column in one.
	optionalTable = regexp.MustCompile(`(?s)CREATE TABLE IF NOT EXISTS starling\.(\w+) (\(.*?\));`)
	column        = regexp.MustCompile(`[(,]\s*([a-z_]+) [a-z]`)
)

// optionalColumns returns the columns of the tables that migrations only create if they are
// missing, and the table of each.
func optionalColumns(sql string) (tables, columns []string) {
	for _, table := range optionalTable.FindAllStringSubmatch(sql, -1) {
		for _, match := range column.FindAllStringSubmatch(table[2], -1) {
			tables, columns = append(tables, table[1]), append(columns, match[1])
		}
	}
	return tables, columns
}

// foreignTablesSQL lists the tables that exist, but lack one of their [optionalColumns].
const foreignTablesSQL = `SELECT coalesce(string_agg(DISTINCT name, ', '), '')
	FROM unnest($2::text[], $3::text[]) own(name, col)
	JOIN pg_class c ON relname = name JOIN pg_namespace n ON n.oid = relnamespace
	WHERE nspname = $1 AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = col)`

// checkTables returns an error if the app has a table with a name that a pending migration uses,
// such as its own "memberships". The migration would adopt it, and gateways would delete its rows.
func (c *conn) checkTables(ctx context.Context, version int64) error {
	missing := migrations()[min(int(version), len(migrations())):]
	tables, columns := optionalColumns(strings.Join(missing, "\n"))
	names := ""
	err := c.query(ctx, foreignTablesSQL, []any{c.db.cfg.Schema, tables, columns}, []any{&names}, nil)
	if err != nil || names == "" {
		return err
	}
	return failf(ErrOther, "schema %q already has a table that Starling needs, but has not created (%s): "+
		"choose another storage.postgres.schema, or move that table", c.db.cfg.Schema, names)
}

// checkUnused returns an error if this DB has ever seen gateways of the first release use the
// tables. They may belong to a cluster of the same name in another namespace, which a claim would
// lock out when it stops for its own upgrade. One of them holds the outbox's lock at all times,
// except for moments between two turns.
func (c *conn) checkUnused(ctx context.Context) error {
	const (
		looks, pause = 5, 100 * time.Millisecond
		isLocked     = `SELECT EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 1
			AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
			AND (classid::bigint << 32 | objid::bigint) = hashtextextended($1, 7236832785617907810))`
	)
	for range looks {
		isUsed := false
		if err := c.query(ctx, isLocked, []any{c.db.schema}, []any{&isUsed}, nil); err != nil {
			return err
		}
		if isUsed || c.db.isContested.Load() {
			c.db.isContested.Store(true)
			return failf(ErrCluster, "schema %q was in use by gateways of an earlier release, perhaps in another "+
				"namespace: choose another storage.postgres.schema. To take over its messages instead, "+
				"stop those gateways, and then restart this one", c.db.cfg.Schema)
		}
		sleep.For(ctx, pause)
	}
	return nil
}

// guessVersionSQL lists a column of each of the first seven migrations. Later ones leave a comment.
const guessVersionSQL = `SELECT greatest(count(*),
		max(substring(obj_description(c.oid, 'pg_class') FROM '^Format ([0-9]{1,9})$')::bigint))
	FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
	JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1
	AND relname || '.' || attname IN ('format.version', 'owner.namespace', 'messages.about', 'memberships.member',
		'notices.member', 'keys.hash', 'retention.due')`

// guessVersion returns how many migrations the tables show. Repeating one would need their owner's
// rights, and block the backends.
func (c *conn) guessVersion(ctx context.Context) (version int64, err error) {
	err = c.query(ctx, guessVersionSQL, []any{c.db.cfg.Schema}, []any{&version}, nil)
	return version, err
}

// locksSQL returns the statements that must precede the migrations after a format, if any. schema
// is quoted.
func locksSQL(schema string, version int64) string {
	switch {
	case version < aboutFormat:
		// Gateways of early releases read the outbox for five seconds at a time.
		const gateways = `SET LOCAL lock_timeout = 0;
		SELECT FROM pg_advisory_xact_lock(hashtextextended('%s', 7236832785617907810));`
		return fmt.Sprintf(gateways, schema) + lockTables("messages", "outbox")
	case version > aboutFormat && version < roomsFormat:
		return lockTables("memberships", "membership_changes")
	default:
		return ""
	}
}

// lockTables returns statements that lock two tables. Backends queue behind a request for these
// locks, so they first wait for everything that could hold them for long, and block nobody
// meanwhile: for autovacuum, and for up to a second for other transactions.
func lockTables(first, second string) string {
	const lock = `SET LOCAL lock_timeout = '2s';
		LOCK starling.%[1]s, starling.%[2]s IN SHARE UPDATE EXCLUSIVE MODE;
		DO $do$
		DECLARE
			users CONSTANT text[] := ARRAY(SELECT virtualtransaction FROM pg_locks
				WHERE relation IN ('starling.%[1]s'::regclass, 'starling.%[2]s'::regclass) AND granted
					AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
					AND pid IS DISTINCT FROM pg_backend_pid());
		BEGIN
			FOR i IN 1..50 LOOP
				IF NOT EXISTS (SELECT FROM pg_locks WHERE virtualtransaction = ANY (users)) THEN
					RETURN;
				END IF;
				PERFORM pg_sleep(0.02);
			END LOOP;
			RAISE lock_not_available USING MESSAGE = 'cannot add columns to the tables %[1]s and %[2]s';
		END $do$;
		SET LOCAL lock_timeout = '400ms';
		LOCK starling.%[1]s, starling.%[2]s`
	return fmt.Sprintf(lock, first, second)
}

// buildPause is the time between a failed build of an index and the next one.
const buildPause = 10 * time.Minute

// buildIndexes builds the functions and indexes that are missing, in the background, unless it is
// doing so already. Only the gateway that deletes old messages calls it, because two builds can
// deadlock.
func (db *DB) buildIndexes() {
	if !db.building.CompareAndSwap(false, true) {
		return
	}
	db.pool.background(func(ctx context.Context) {
		defer db.building.Store(false)
		_ = db.builder.use(ctx, "creating functions", func(c *conn) error { // the next call tries again
			c.createFunctions(ctx)
			return nil
		})
		for _, i := range indexes() {
			err := db.builder.use(ctx, "building an index", func(c *conn) error { return c.build(ctx, i) })
			if err != nil && ctx.Err() == nil {
				db.cfg.Logger.Warn("archive index not built", "index", i.name, "error", err)
				sleep.For(ctx, buildPause)
			}
		}
	})
}

// build builds an index without blocking writes. An interrupted build leaves an invalid index.
func (c *conn) build(ctx context.Context, i index) error {
	const state = `SELECT EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass($1) AND indisvalid)
		OR EXISTS (SELECT FROM pg_stat_progress_create_index WHERE relid = to_regclass($2) AND datname = current_database())`
	name, done := c.db.schema+"."+i.name, false
	if err := c.query(ctx, state, []any{name, c.db.schema + "." + i.table}, []any{&done}, nil); err != nil || done {
		return err
	}
	// These statements cannot be in a transaction, so the timeouts are changed for the session. As
	// everything is sent at once, PgBouncer keeps the server connection until they are reset.
	const setTimeouts = `SELECT set_config(name, %s, false) FROM pg_settings
		WHERE name IN ('statement_timeout', 'lock_timeout', 'transaction_timeout')`
	p := c.link.PgConn().StartPipeline(ctx)
	statements := [...]string{
		fmt.Sprintf(setTimeouts, "'0'"), "DROP INDEX CONCURRENTLY IF EXISTS " + name,
		c.db.sql(i.create(" CONCURRENTLY")), fmt.Sprintf(setTimeouts, "NULL"),
	}
	for _, sql := range statements {
		p.SendQueryParams(sql, nil, nil, nil, nil)
		p.SendPipelineSync()
	}
	err := p.Flush()
	err = errors.Join(err, p.Close())
	if err == nil {
		c.db.cfg.Logger.Info("archive index built", "index", i.name)
	}
	return err
}
