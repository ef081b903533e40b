package postgres

import (
	"context"
	"slices"
	"time"
)

// The table expiry has a cursor for each keep. With keeps of 1 and 30 days, one cursor follows the
// messages as they turn 1 day old, and another as they turn 30 days old. So each message is checked
// once per keep.
//
// Messages can also appear behind the cursors, as when a backup is restored. Triggers note their
// times in rows with a keep of 0. They skip new rows of the last 30 minutes, which is half of the
// shortest keep that the settings allow.

// expiryTable creates the table that says which messages still have to be checked for their age.
const expiryTable = `
		CREATE TABLE IF NOT EXISTS starling.expiry (
			keep bigint NOT NULL DEFAULT 0,
			since timestamptz NOT NULL,
			until timestamptz,
			rules text,
			id uuid NOT NULL DEFAULT gen_random_uuid(),
			PRIMARY KEY (keep, since, id)
		);
		DELETE FROM starling.expiry;
		CREATE OR REPLACE TRIGGER inserted AFTER INSERT ON starling.messages REFERENCING NEW TABLE AS added
			EXECUTE FUNCTION starling.note_old_messages();
		CREATE OR REPLACE TRIGGER moved AFTER UPDATE OF at, channel ON starling.messages
			EXECUTE FUNCTION starling.note_old_messages();
		ALTER TABLE starling.messages ENABLE ALWAYS TRIGGER inserted;
		COMMENT ON TABLE starling.expiry IS 'Times in which gateways have yet to look for old messages';`

const noteOldMessagesFunction = `
		CREATE OR REPLACE FUNCTION starling.note_old_messages() RETURNS trigger
		LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $function$
		BEGIN
			IF TG_OP = 'UPDATE' THEN
				INSERT INTO starling.expiry (since, until) VALUES ('-infinity', now());
			ELSE
				INSERT INTO starling.expiry (since, until) SELECT min(at), max(at) FROM added
				WHERE at < now() - interval '30 minutes' GROUP BY at::date;
			END IF;
			RETURN NULL;
		END $function$;`

const (
	// expireRows is how many messages a step checks. It deletes up to twice as many rows, which
	// include hints and the parts of long payloads.
	expireRows = 5000
	// changesAge is how long the table changes keeps a row. Only clients that resume need to know
	// where a change was logged.
	changesAge = 48 * time.Hour
	// expireReads is how many read positions a call of [DB.ExpireReads] checks. They outlast their
	// messages by readsDelay, so that no message counts as unread just before its deletion.
	expireReads, readsDelay = 1000, time.Hour
)

// ExpireMessages deletes messages that are too old for both the given rules and recent earlier
// ones: see [policy]. One call only takes a short step, and the database remembers what was
// checked: call it again soon if it returns true. Only one gateway should call it. It also starts
// to build the indexes that are missing.
func (db *DB) ExpireMessages(ctx context.Context, r Retention) (more bool, err error) {
	var e expiry
	err = db.chores.use(ctx, "deleting old messages", func(c *conn) error {
		return db.strides.expiry.Take(ctx, expireRows, func(rows int) (int, error) {
			err := c.withPolicy(ctx, r, func(p *policy) (err error) {
				e = expiry{conn: c, policy: p, keeps: p.keeps(), rows: rows}
				if more, err = e.follow(ctx); err != nil || more {
					return err
				}
				if more, err = e.revisit(ctx); err != nil || more {
					return err
				}
				more, err = e.tidy(ctx)
				return err
			})
			return e.checked, err
		})
	})
	if err == nil {
		db.expired.Add(float64(e.deleted))
	}
	if len(e.channels) > 0 && db.OnExpired != nil { // also after an error: the commit may have succeeded
		db.OnExpired(e.channels)
	}
	if err == nil && !more {
		db.buildIndexes()
	}
	return more, err
}

// An expiry is a step of [DB.ExpireMessages].
type expiry struct {
	*conn
	*policy
	keeps []time.Duration // ascending
	// rows is [expireRows], or fewer after a timeout. checked counts the messages that it has read.
	rows, checked int
	// channels are those in which this step has deleted messages. deleted counts the messages.
	channels []string
	deleted  int
}

// follow advances each cursor over the messages that have reached its keep since the last step.
func (e *expiry) follow(ctx context.Context) (more bool, err error) {
	const (
		read = `SELECT keep, since, rules = 'retention' FROM starling.expiry WHERE keep > 0 ORDER BY keep`
		move = `UPDATE starling.expiry SET since = $2 WHERE keep = $1`
	)
	var (
		keeps   []time.Duration
		cursors []millis
		keep    int64
		since   millis
		current bool
	)
	err = e.query(ctx, read, nil, []any{&keep, &since, &current}, func() {
		if current {
			keeps, cursors = append(keeps, time.Duration(keep)), append(cursors, since)
		}
	})
	if err == nil && !slices.Equal(keeps, e.keeps) {
		cursors, err = e.restart(ctx)
	}
	for i := 0; i < len(cursors) && err == nil && !more; i++ {
		until := e.ago(e.keeps[i])
		since, more, err = e.sweep(ctx, min(cursors[i], until), until) // a clock may have been set back
		if err == nil && since != cursors[i] {
			err = e.exec(ctx, move, int64(e.keeps[i]), since)
		}
	}
	return more, err
}

// restart stores and returns new cursors, which together cover all old messages once. With keeps of
// 1 and 30 days, the first one begins 30 days ago, and the second one at the oldest message.
func (e *expiry) restart(ctx context.Context) (cursors []millis, err error) {
	const replace = `WITH old AS (DELETE FROM starling.expiry)
		INSERT INTO starling.expiry (keep, since, rules)
		SELECT *, 'retention' FROM unnest($1::bigint[], $2::timestamptz[])`
	var keeps []int64
	for i, keep := range e.keeps {
		keeps = append(keeps, int64(keep))
		cursors = append(cursors, -never)
		if i > 0 {
			cursors[i-1] = e.ago(keep)
		}
	}
	return cursors, e.exec(ctx, replace, keeps, cursors)
}

// revisit checks the oldest day in which the triggers have noted messages.
func (e *expiry) revisit(ctx context.Context) (more bool, err error) {
	const (
		take = `WITH taken AS (
				DELETE FROM starling.expiry WHERE keep = 0
					AND since <= (SELECT min(since) + interval '1 day' FROM starling.expiry WHERE keep = 0)
				RETURNING since, until
			) SELECT min(since), max(until) FROM taken HAVING count(*) > 0`
		putBack = `INSERT INTO starling.expiry (since, until) VALUES ($1, $2)`
	)
	var since, until millis
	err = e.query(ctx, take, nil, []any{&since, &until}, func() { more = true })
	if err != nil || !more || len(e.keeps) == 0 {
		return more, err
	}
	since, unfinished, err := e.sweep(ctx, since, min(until+1, e.ago(e.keeps[0])))
	if err == nil && unfinished {
		err = e.exec(ctx, putBack, since, until)
	}
	return true, err
}

// sweep checks about e.rows messages, the oldest in the period [since, until), and deletes
// those that are too old. It returns where to continue.
func (e *expiry) sweep(ctx context.Context, since, until millis) (next millis, more bool, err error) {
	const (
		some = `SELECT channel, min(at), max(at), count(*) FROM (
				SELECT channel, at FROM starling.messages WHERE at >= $1 AND at < $2 ORDER BY at FETCH FIRST $3 ROWS WITH TIES
			) m GROUP BY channel`
		// "doomed" has a row for each one to delete. A message follows its hints, so it stays if the
		// limit cuts those off.
		remove = `WITH doomed AS MATERIALIZED (
				SELECT old.mid, part.* FROM unnest(@channels::text[], @before::timestamptz[]) e (channel, before), LATERAL (
					SELECT mid, coalesce(pg_column_size(payload), 0) AS bytes FROM starling.messages m
					WHERE m.channel = ANY (ARRAY[e.channel]) AND at >= @since AND at < e.before ORDER BY channel, at OFFSET 0
				) old, LATERAL (
					SELECT 'mention' AS kind, ctid AS place FROM starling.mentions x WHERE x.mid = old.mid
					UNION ALL SELECT 'use', ctid FROM starling.file_uses u WHERE u.mid = old.mid AND (dropped IS NULL) IS true
					UNION ALL SELECT 'message', NULL FROM generate_series(0, old.bytes / 2048) OFFSET 0
				) part LIMIT @rows
			), removed AS (
				DELETE FROM starling.messages WHERE mid = ANY (ARRAY(SELECT mid FROM doomed WHERE kind = 'message'))
				RETURNING channel, at, boot, number
			), words AS (` + queueDeleted + `
			), mentions AS (
				DELETE FROM starling.mentions WHERE ctid = ANY (ARRAY(SELECT place FROM doomed WHERE kind = 'mention'))
			), uses AS (
				UPDATE starling.file_uses SET dropped = now()
				WHERE ctid = ANY (ARRAY(SELECT place FROM doomed WHERE kind = 'use'))
			) SELECT count(*), (SELECT count(*) = @rows FROM doomed) FROM removed`
		spare = `UPDATE starling.retention SET spared = spared + $1`
	)
	var (
		channels            []string
		limits              []millis
		channel             string
		first, last         millis
		n, checked, removed int
		spared              int
		isCut               bool
	)
	next = since
	err = e.query(ctx, some, []any{since, until, e.rows}, []any{&channel, &first, &last, &n}, func() {
		next = max(next, last+1)
		checked += n
		keep := e.keep(channel)
		if keep > 0 && first < e.ago(keep) {
			channels = append(channels, channel)
			limits = append(limits, min(last+1, e.ago(keep)))
		}
		if e.isWaiting() && e.losesAfterWait(channel, first, last) {
			spared += n
		}
	})
	e.checked += checked
	if err == nil && len(channels) > 0 {
		e.channels = append(e.channels, channels...)
		args := named{"channels": channels, "before": limits, "since": since, "rows": 2 * e.rows}
		err = e.query(ctx, remove, []any{args}, []any{&removed, &isCut}, nil)
		e.deleted += removed
	}
	if isCut { // the next step checks the rest again
		return since, true, err
	}
	if err == nil && spared > 0 {
		err = e.exec(ctx, spare, spared)
	}
	return next, checked >= e.rows, err
}

// tidy deletes what is too old in the other tables. Writes delete old progress themselves, but
// leave some behind if many of them fail.
func (e *expiry) tidy(ctx context.Context) (more bool, err error) {
	const remove = `WITH gaps AS (
			DELETE FROM starling.gaps WHERE since < $3 AND until < (SELECT min(at) FROM starling.messages)
		), progress AS (
			DELETE FROM starling.progress WHERE n < (SELECT n FROM starling.progress ORDER BY n DESC OFFSET 1023 LIMIT 1)
				AND n < (SELECT max(n) FROM starling.progress) - 2048 - 256 -- writes delete the later rows
		), copies AS (
			DELETE FROM starling.copies WHERE at < (SELECT min(at) - interval '1 hour' FROM starling.messages)
		), erasures AS (
			DELETE FROM starling.erasures WHERE at < $5
		), webhook_events AS ( -- no gateway with a webhook has come for them
			DELETE FROM starling.webhook_events WHERE at < now() - interval '7 days'
		), changes AS (
			DELETE FROM starling.changes WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.changes WHERE at < $1 ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)) RETURNING true
		), keys AS (
			DELETE FROM starling.keys WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.keys WHERE at < $4 ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)) RETURNING true
		) SELECT $2 IN ((SELECT count(*) FROM changes), (SELECT count(*) FROM keys))`
	now := e.db.cfg.Now() // not the database's clock: the times in these rows come from gateways
	args := []any{now.Add(-changesAge), e.rows, now, now.Add(-keysAge), now.Add(-LateRetries)}
	err = e.query(ctx, remove, args, []any{&more}, nil)
	return more, err
}

// ExpireReads deletes read positions that are so old that [DB.ExpireMessages] has deleted all
// messages up to them, unless a mark depends on them: see [markColumn]. One call only takes a short
// step. Pass a zero Read at first, and then the result of the previous call, until that is zero
// again.
func (db *DB) ExpireReads(ctx context.Context, after Read, r Retention) (next Read, err error) {
	const (
		some = `SELECT member, channel, at FROM starling.reads WHERE (member, channel) > ($1, $2)
			ORDER BY member, channel LIMIT $3`
		remove = `DELETE FROM starling.reads r
			USING unnest($1::text[], $2::text[], $3::timestamptz[]) old(member, channel, before)
			WHERE r.member = ANY (ARRAY[old.member]) AND r.channel = old.channel AND r.at < old.before
				AND (SELECT marked_unread_at FROM starling.memberships s
					WHERE s.channel = r.channel AND s.member = r.member) IS NULL`
	)
	checked, isLast := 0, false
	step := func(c *conn, p *policy, rows int) error {
		var (
			members, channels []string
			limits            []millis
			at                millis
		)
		args := []any{after.Member, after.Channel, rows}
		err := c.query(ctx, some, args, []any{&next.Member, &next.Channel, &at}, func() {
			checked++
			age := p.keep(next.Channel)
			limit := p.ago(age + readsDelay)
			if age > 0 && at < limit {
				members = append(members, next.Member)
				channels = append(channels, next.Channel)
				limits = append(limits, limit)
			}
		})
		isLast = checked < rows
		if err != nil || len(members) == 0 {
			return err
		}
		return c.exec(ctx, remove, members, channels, limits)
	}
	err = db.chores.use(ctx, "deleting old read positions", func(c *conn) error {
		return db.strides.reads.Take(ctx, expireReads, func(rows int) (int, error) {
			return rows, c.withPolicy(ctx, r, func(p *policy) error { return step(c, p, rows) })
		})
	})
	switch {
	case err != nil:
		return after, err
	case isLast:
		return Read{}, nil
	default:
		return next, nil
	}
}
