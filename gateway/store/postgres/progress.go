package postgres

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// A Token identifies a batch. Later ones are greater. Zero is none. It consists of the time, a
// random number and the id of the [DB] that wrote the batch.
type Token [16]byte

func (t Token) param() pgtype.UUID { return pgtype.UUID{Bytes: t, Valid: t != Token{}} }

// newToken returns a token that is greater than the previous batch's, even if that was written by a
// gateway whose clock is ahead. Gateways only keep the greatest token that they have heard of, and
// with an earlier one, they would not notice the loss of the new batch.
func (db *DB) newToken(previous Token) (t Token) {
	micros := max(uint64(db.cfg.Now().UnixMicro()), binary.BigEndian.Uint64(previous[:])+1)
	binary.BigEndian.PutUint64(t[:], micros)
	_, _ = rand.Read(t[8:12]) // never fails
	copy(t[12:], db.id[:])
	return t
}

// hasBatch returns the SQL condition that the database has not lost the batch of a token, which may
// be NULL. A token that is older than all rows also passes, if there are more than 512: its row was
// deleted because of its age.
func hasBatch(token string) string {
	const has = `(?::uuid IS NULL OR coalesce(
		(SELECT token = ? FROM starling.progress WHERE token <= ? ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512)))`
	return strings.ReplaceAll(has, "?", token)
}

// Progress is what a batch said about the archive.
type Progress struct {
	// Token is the batch's token. It is zero if there is none.
	Token Token
	// Logs and Clean are those of the [Batch].
	Logs  []byte
	Clean bool
}

// Progress returns what the last batch said. After [ErrLost], it shows what the database still has.
func (db *DB) Progress(ctx context.Context) (Progress, error) {
	var p Progress
	err := db.writers.use(ctx, "reading the progress", func(c *conn) error { return c.progress(ctx, &p) })
	return p, err
}

func (c *conn) progress(ctx context.Context, p *Progress) error {
	const last = `SELECT token, logs, clean FROM starling.progress ORDER BY n DESC LIMIT 1`
	err := c.query(ctx, last, nil, []any{(*[16]byte)(&p.Token), &p.Logs, &p.Clean}, nil)
	if err == nil {
		c.db.noteLastBatch(p.Token)
	}
	return err
}

// Checked is the result of [DB.Check].
type Checked struct {
	// Server changes when another server answers, or the same one after a restart.
	Server string
	// Others has the last batch of each other gateway that has written recently, oldest first.
	Others []Progress
}

// A checkResult is what [DB.Check] has found for a token, at a [stateID].
type checkResult struct {
	Checked
	token Token
	state string
}

// checkSQL only reads the latest batches. During a backup, PostgreSQL cannot vacuum deleted rows,
// so reading all of them would be slow.
func checkSQL() string {
	return `SELECT extract(epoch FROM pg_postmaster_start_time())::text, pg_is_in_recovery(), ` + hasBatch("$1") + `,
			other.token, other.logs, other.clean IS true, ` + stateID + `
		FROM (SELECT) one LEFT JOIN (
			SELECT * FROM starling.progress WHERE n = ANY (ARRAY(
				SELECT max(n) FROM starling.progress WHERE right(token::text, 8) <> $2
					AND n > (SELECT max(n) FROM starling.progress) - 1280 GROUP BY right(token::text, 8)
			)) ORDER BY n DESC LIMIT 64
		) other ON true`
}

// Check returns [ErrLost] if the database no longer has a batch, unless the token is zero. It is
// a cheap read. The caller must not change the result.
func (db *DB) Check(ctx context.Context, t Token) (checked Checked, err error) {
	db.expectBatch(t)
	last := db.lastCheck.Swap(nil)
	if last != nil && last.token == t && db.writers.isUnchanged(ctx, last.state) {
		db.lastCheck.Store(last)
		return last.Checked, nil
	}
	state := ""
	err = db.writers.use(ctx, "checking the archive", func(c *conn) error {
		var (
			replica, found bool
			token          pgtype.UUID
			other          Progress
		)
		checked.Others = nil
		into := []any{&checked.Server, &replica, &found, &token, &other.Logs, &other.Clean, &state}
		err := c.query(ctx, checkSQL(), []any{t.param(), hex.EncodeToString(db.id[:])}, into, func() {
			if token.Valid {
				other.Token = token.Bytes
				checked.Others = append(checked.Others, other)
			}
		})
		slices.SortFunc(checked.Others, func(p, x Progress) int { return bytes.Compare(p.Token[:], x.Token[:]) })
		switch {
		case err != nil:
			return err
		case replica: // behind a pooler, connections outlive a failover
			return errReplica()
		case !found:
			return errLost()
		}
		db.lastCheck.Store(&checkResult{checked, t, state})
		return nil
	})
	return checked, err
}

func errLost() error { return failf(ErrLost, "the database has lost the last batch") }

// A Tail has the messages that a gateway has in memory, and that the table may still lack.
type Tail struct {
	// After is the last batch that the gateway has heard of. If the database has lost that, reads
	// fail with [ErrLost]. Optional.
	After Token
	// Messages may not have been written yet. Only their IDs, senders, keys and times matter.
	Messages []message.Message
}

// Written returns the IDs of those messages of a tail that the table has, or another copy of them.
// It also returns those whose sender has since been erased, because they need no row.
func (db *DB) Written(ctx context.Context, t Tail) (mids []string, err error) {
	return share(ctx, db, "looking for messages", func(mids *[]string) read { return db.readWith(t, mids, 0) })
}

func hasBatchSQL() string { return `SELECT ` + hasBatch("$1") }

func writtenSQL() string {
	return `SELECT ARRAY(
		SELECT mid FROM unnest($1::text[], $2::bytea[], $3::timestamptz[], $4::text[]) t (mid, hash, at, sender)
		WHERE coalesce(
			(SELECT true FROM starling.messages m WHERE m.mid = t.mid),
			(SELECT true FROM starling.copies c WHERE c.mid = t.mid),
			(SELECT ` + isSameMessage("$5") + `
				FROM starling.keys k WHERE k.hash = t.hash)) OR ` + isErased("sender", "t.at") + `)`
}

// readWith returns [DB.Written], followed by statements that ask for a number of rows.
func (db *DB) readWith(t Tail, written *[]string, rows int, list ...statement) read {
	if len(t.Messages) > 0 {
		var senders []string
		for i := range t.Messages {
			senders = append(senders, t.Messages[i].From)
		}
		mids, hashes, times := identify(t.Messages)
		args := []any{mids, hashes, times, senders, dedupe.CopyWindow}
		list = slices.Insert(list, 0, statement{sql: db.texts.written, args: args, into: []any{written}})
	}
	return read{statements: list, rows: len(t.Messages) + rows, after: t.After}
}

// MarkIncomplete records that messages were not stored after the last batch, so that the next
// history does not continue from there.
func (db *DB) MarkIncomplete(ctx context.Context) error {
	const mark = `UPDATE starling.progress SET clean = false WHERE n = (SELECT max(n) FROM starling.progress) AND clean`
	return db.chores.use(ctx, "marking the archive as incomplete", func(c *conn) error { return c.exec(ctx, mark) })
}
