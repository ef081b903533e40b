package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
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
	if err := c.exec(ctx, updateSQL(db.cfg.Schema, "", indexesOfNewTables())); err != nil {
		return explainRefusal(err)
	}
	known := len(migrations())
	if err := c.exec(ctx, claim, known, db.cfg.Cluster, db.cfg.Namespace); err != nil {
		return err
	}
	db.cfg.Logger.Info("database tables updated", "schema", db.cfg.Schema, "format", known)
	return nil
}

// explainRefusal keeps the text of an error that [updater] raises, which names the remedy.
func explainRefusal(err error) error {
	answer, ok := errors.AsType[*pgconn.PgError](err)
	switch {
	case !ok || answer.Routine != "exec_stmt_raise":
		return err
	case answer.Code == "42501":
		return lacksRights("%s", answer.Message)
	case answer.Code == "42P07":
		return failf(ErrOther, "%s", answer.Message)
	}
	return err
}
