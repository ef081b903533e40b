package postgres

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// ProbeMessages returns an error if messages could not be stored. It writes none.
func (db *DB) ProbeMessages(ctx context.Context) error {
	return db.prepared(ctx, func() error {
		return db.access.use(ctx, "checking the database", func(c *conn) error {
			return c.mayChange(ctx, tableNames(false))
		})
	})
}

// ProbeRoles returns an error if the roles of members could not be read.
func (db *DB) ProbeRoles(ctx context.Context) error {
	return db.prepared(ctx, func() error {
		_, err := db.Roles(ctx, []Membership{{}})
		return err
	})
}

// prepared calls probe. If the tables are missing or outdated, it prepares them and tries again.
func (db *DB) prepared(ctx context.Context, probe func() error) error {
	if err := probe(); !errors.Is(err, ErrNotPrepared) {
		return err
	}
	if err := db.Prepare(ctx); err != nil {
		return err
	}
	return probe()
}

// ProbeMemberships returns an error if memberships could not be read or changed.
func (db *DB) ProbeMemberships(ctx context.Context) error {
	if _, err := db.Roles(ctx, []Membership{{}}); err != nil {
		return err
	}
	return db.access.use(ctx, "checking the memberships", func(c *conn) error {
		return c.mayChange(ctx, tableNames(true))
	})
}

var createTable = regexp.MustCompile(`CREATE TABLE (?:IF NOT EXISTS )?starling\.(\w+)`)

// tableNames returns the tables for memberships, or all others.
func tableNames(ofMemberships bool) (names []string) {
	for _, match := range createTable.FindAllStringSubmatch(allMigrations(), -1) {
		if strings.HasPrefix(match[1], "membership") == ofMemberships && !slices.Contains(names, match[1]) {
			names = append(names, match[1])
		}
	}
	return names
}

// mayChange returns an error unless the user can read and write some tables.
func (c *conn) mayChange(ctx context.Context, tables []string) error {
	const lacking = `SELECT current_setting('transaction_read_only') = 'on', coalesce((
		SELECT string_agg(DISTINCT name, ', ') FROM unnest($2::text[]) name,
			unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) privilege
		WHERE NOT has_table_privilege($1 || '.' || name, privilege)), '')`
	isReadOnly, denied := false, ""
	err := c.query(ctx, lacking, []any{c.db.schema, tables}, []any{&isReadOnly, &denied}, nil)
	switch {
	case err != nil:
		return err
	case isReadOnly:
		return failf(ErrReadOnly, "the server accepts no writes: must be the primary")
	case denied != "":
		return failf(ErrDenied, "permission denied for %s: the user needs SELECT, INSERT, UPDATE and DELETE", denied)
	}
	return nil
}

// ProbeLogin returns an error if no new connection could be opened. Open ones keep working after a
// password was changed or a certificate has expired.
func (db *DB) ProbeLogin(ctx context.Context) error {
	if err := db.followURL(); err != nil {
		return err
	}
	url, _ := db.pool.currentURL()
	err := db.pool.tryLogin(ctx, url)
	answer, ok := errors.AsType[*pgconn.PgError](err)
	if err == nil || ok && isCrowded(answer) {
		return nil
	}
	return fmt.Errorf("logging in: %w", explain(ctx, err))
}

// tryLogin opens a connection and closes it. It does nothing while the pool is full.
func (p *pool) tryLogin(ctx context.Context, url string) error {
	generation, ok := p.reserve()
	if !ok {
		return nil
	}
	defer p.unreserve(generation)
	c, err := p.connect(ctx, url)
	if err != nil {
		return err
	}
	return c.Close(ctx)
}

// reserve counts a connection that is not the pool's towards its size. If the pool is full, it
// closes an unused connection, so that the next call finds room.
func (p *pool) reserve() (generation int, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.freeSlots() <= 0 && len(p.idle) > 0 && p.open > 1 {
		p.discard(p.idle[0])
		p.idle = slices.Delete(p.idle, 0, 1)
		return 0, false
	}
	if p.freeSlots() <= 0 || p.stopLogins != nil && p.freeSlots() == 1 { // the pool's own login counts
		return 0, false
	}
	p.open++
	p.all++
	return p.generation, true
}

func (p *pool) unreserve(generation int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	if generation == p.generation {
		p.open--
	}
	p.serve()
}
