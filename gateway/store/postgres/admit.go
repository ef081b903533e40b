package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// ErrEmpty means that the tables are empty, although the cluster's other gateways have data in
// theirs.
const ErrEmpty Error = "empty"

// membershipFormat is the first format with memberships.
const membershipFormat = 4

// admit refuses empty tables while other gateways use tables with data, as after a typo in the
// schema or the URL. Using them would split the messages, and remove all members from their rooms.
// It only checks until tables are accepted once. If they become empty later, the gateways repair
// that loss.
func (c *conn) admit(ctx context.Context, f format) error {
	db := c.db
	if db.isAdmitted.Load() {
		return nil
	}
	hasData, err := c.hasData(ctx, f)
	if hasData || err != nil {
		db.isAdmitted.CompareAndSwap(false, hasData)
		return err
	}
	othersHave, isFinal := db.cfg.OthersHaveData(ctx)
	if !othersHave {
		db.isAdmitted.CompareAndSwap(false, isFinal)
		return nil
	}
	// They may have created these tables, and written their first rows, a moment ago.
	if f, err = c.readFormat(ctx); err != nil {
		return err
	}
	if hasData, err = c.hasData(ctx, f); hasData || err != nil {
		return err
	}
	return failf(ErrEmpty, "schema %q is empty, but the other gateways have data in theirs: correct storage.postgres. "+
		"To start without that data, replace all gateways (on Kubernetes, with spec.rollout.guard: None)", db.cfg.Schema)
}

// warnOfOtherSchema logs if this cluster has messages in another schema, as after a typo on a
// single gateway. It is no error, because a copy with the same name looks the same.
func (c *conn) warnOfOtherSchema(ctx context.Context) {
	const (
		readable = `SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
			WHERE relname IN ('format', 'owner', 'messages') AND nspname <> $1
				AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
			GROUP BY nspname HAVING count(*) = 3 LIMIT 10`
		owned = `SELECT EXISTS (SELECT FROM %[1]s.format, %[1]s.owner, %[1]s.messages
			WHERE cluster = $1 AND namespace = $2)`
	)
	var (
		schemas []string
		schema  string
		isOwn   bool
	)
	cfg := &c.db.cfg
	err := c.query(ctx, readable, []any{cfg.Schema}, []any{&schema}, func() { schemas = append(schemas, schema) })
	if err != nil {
		return
	}
	for _, other := range schemas {
		sql := fmt.Sprintf(owned, pgx.Identifier{other}.Sanitize())
		err := c.query(ctx, sql, []any{cfg.Cluster, cfg.Namespace}, []any{&isOwn}, nil)
		if err == nil && isOwn {
			cfg.Logger.Warn("schema is new, but this cluster has messages in another", "schema", cfg.Schema,
				"other", other, "to_use_them", "correct storage.postgres.schema")
			return
		}
	}
}

// hasData reports whether a cluster has written to the tables, or they have memberships.
func (c *conn) hasData(ctx context.Context, f format) (has bool, err error) {
	if f.tables == 0 {
		return false, nil
	}
	const written = `SELECT EXISTS (SELECT FROM starling.progress) OR EXISTS (SELECT FROM starling.messages)`
	if err := c.query(ctx, written, nil, []any{&has}, nil); has || err != nil || f.version < membershipFormat {
		return has, err
	}
	err = c.query(ctx, `SELECT EXISTS (SELECT FROM starling.memberships)`, nil, []any{&has}, nil)
	return has, err
}

// HasData reports whether the DB uses tables that are not empty. It returns false if they cannot be
// read, or if [conn.admit] has not accepted them yet.
func (db *DB) HasData(ctx context.Context) bool {
	if !db.isAdmitted.Load() {
		return false // also keeps two new gateways from asking each other in turn
	}
	has := false
	err := db.access.use(ctx, "looking for data", func(c *conn) (err error) {
		has, err = c.hasData(ctx, format{tables: 1, version: membershipFormat})
		return err
	})
	return err == nil && has
}
