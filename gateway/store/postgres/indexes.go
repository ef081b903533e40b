package postgres

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// An index makes statements faster that also work without it.
type index struct{ name, table, definition string }

// indexes lists those that no migration creates. New tables get them at once, and existing ones in
// the background: see [DB.buildIndexes].
func indexes() []index {
	return []index{
		// Because of + 0, no other index has this order, so PostgreSQL cannot prefer one.
		{"messages_undeleted", "messages", "(channel, at, boot, (number + 0)) WHERE payload IS NOT NULL"},
		{"changes_member", "changes", "(member) WHERE member IS NOT NULL"},
		{"messages_about", "messages", "(about, channel, at, boot, number) WHERE about IS NOT NULL"},
		// A member can add and delete any number of reactions.
		{
			"messages_about_undeleted", "messages",
			"(about, channel, at, boot, (number + 0)) WHERE about IS NOT NULL AND payload IS NOT NULL",
		},
		// No type is empty. The condition keeps statements that lack it from choosing this index.
		{
			"messages_types", "messages",
			`(about, channel, type COLLATE "C") WHERE about IS NOT NULL AND payload IS NOT NULL AND type <> ''`,
		},
		// Each message without about is in one of these two.
		{"messages_main", "messages", "(channel, at, boot, (number - 0)) WHERE about IS NULL AND payload IS NOT NULL"},
		{"messages_main_deleted", "messages", "(channel, at, boot, (number - 0)) WHERE about IS NULL AND payload IS NULL"},
		{"messages_edited", "messages", "(channel, at, boot, (number * 1)) WHERE payload IS NOT NULL AND rev > 0"},
		{keyIndex, "messages", keyIndexDefinition()},
		{"copies_original", "copies", "(original)"},
		{"copies_at", "copies", "(at)"},
		{"erasures_at", "erasures", "(at)"},
		{"mentions_direct", "mentions", "(channel, member, at) WHERE is_direct AND about <> ''"},
		{"memberships_without_past", "memberships", "(channel) WHERE " + hasJoinedWithoutPast},
	}
}

func (i index) create(mode string) string {
	return "CREATE INDEX" + mode + " " + i.name + " ON starling." + i.table + " " + i.definition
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
	begin := time.Now()
	reminder := time.AfterFunc(c.db.patience, func() {
		c.db.cfg.Logger.Warn("archive index takes long", "index", i.name, "since", begin,
			"to_watch", "SELECT * FROM pg_stat_progress_create_index")
	})
	defer reminder.Stop()
	err := c.runUnlimited(ctx, "DROP INDEX CONCURRENTLY IF EXISTS "+name)
	if err == nil {
		err = c.runUnlimited(ctx, c.db.sql(i.create(" CONCURRENTLY")))
	}
	if err == nil {
		c.db.cfg.Logger.Info("archive index built", "index", i.name, "after", time.Since(begin))
	}
	return err
}

// runUnlimited runs a statement that cannot be in a transaction, without the server's timeouts.
// These must be changed for the session, and restored before a pooler gives that to somebody else.
// A pooler does so after a Sync, and Supavisor drops any answers that follow. So there is only one
// Sync, at the end, unless the server needs another to get over an error.
func (c *conn) runUnlimited(ctx context.Context, statement string) error {
	const setTimeouts = `SELECT set_config(name, %s, false) FROM pg_settings
		WHERE name IN ('statement_timeout', 'lock_timeout', 'transaction_timeout')`
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := c.link.PgConn().StartPipeline(ctx)
	statements := []string{"BEGIN", fmt.Sprintf(setTimeouts, "'0'"), "COMMIT", statement}
	for _, sql := range statements {
		p.SendQueryParams(sql, nil, nil, nil, nil)
	}
	p.SendFlushRequest()
	err := p.Flush()
	for i := 0; i < len(statements) && err == nil; i++ {
		var result any
		result, err = p.GetResults()
		if rows, ok := result.(*pgconn.ResultReader); ok {
			_, err = rows.Close()
		}
	}
	if c.link.IsClosed() { // pgconn is writing its last message in the background
		return cmp.Or(err, p.Close())
	}
	defer time.AfterFunc(silentAfter, cancel).Stop()
	if err != nil {
		p.SendPipelineSync()
	}
	p.SendQueryParams(fmt.Sprintf(setTimeouts, "NULL"), nil, nil, nil, nil)
	return cmp.Or(err, p.Sync(), p.Close())
}
