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
	// expireRows is how many messages a step checks, and about how many it deletes.
	expireRows = 5000
	// changesAge is how long the tables changes and erasures keep a row. Only clients that resume
	// need to know where a change was logged.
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
		return c.withPolicy(ctx, r, func(p *policy) (err error) {
			e = expiry{conn: c, policy: p, keeps: p.keeps()}
			if more, err = e.follow(ctx); err != nil || more {
				return err
			}
			if more, err = e.revisit(ctx); err != nil || more {
				return err
			}
			more, err = e.tidy(ctx)
			return err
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

// sweep checks about [expireRows] messages, the oldest in the period [since, until), and deletes
// those that are too old. It returns where to continue.
func (e *expiry) sweep(ctx context.Context, since, until millis) (next millis, more bool, err error) {
	const (
		some = `SELECT channel, min(at), max(at), count(*) FROM (
				SELECT channel, at FROM starling.messages WHERE at >= $1 AND at < $2 ORDER BY at FETCH FIRST $3 ROWS WITH TIES
			) m GROUP BY channel`
		// For the condition on the channel, see [newestMain].
		remove = `WITH removed AS (
				DELETE FROM starling.messages WHERE mid = ANY (ARRAY(
					SELECT old.mid FROM unnest($1::text[], $2::timestamptz[]) e(channel, before), LATERAL (
						SELECT mid FROM starling.messages m WHERE m.channel = ANY (ARRAY[e.channel]) AND at >= $3 AND at < e.before
						ORDER BY channel, at LIMIT $4
					) old LIMIT $4
				)) RETURNING mid, channel, at, boot, number
			), words AS (` + queueDeleted + `
			), mentions AS (
				DELETE FROM starling.mentions WHERE mid = ANY (ARRAY(SELECT mid FROM removed))
			), uses AS (
				UPDATE starling.file_uses SET dropped = now() WHERE mid = ANY (ARRAY(SELECT mid FROM removed))
			) SELECT count(*) FROM removed`
		spare = `UPDATE starling.retention SET spared = spared + $1`
	)
	var (
		channels            []string
		limits              []millis
		channel             string
		first, last         millis
		n, checked, removed int
		spared              int
	)
	next = since
	err = e.query(ctx, some, []any{since, until, expireRows}, []any{&channel, &first, &last, &n}, func() {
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
	if err == nil && spared > 0 {
		err = e.exec(ctx, spare, spared)
	}
	if err == nil && len(channels) > 0 {
		e.channels = append(e.channels, channels...)
		err = e.query(ctx, remove, []any{channels, limits, since, 2 * expireRows}, []any{&removed}, nil)
		e.deleted += removed
	}
	if checked > 2*expireRows && removed > 0 { // so many have the same time that some may be left
		return since, true, err
	}
	return next, checked >= expireRows, err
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
			DELETE FROM starling.erasures WHERE at < $1
		), changes AS (
			DELETE FROM starling.changes WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.changes WHERE at < $1 ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)) RETURNING true
		), keys AS (
			DELETE FROM starling.keys WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.keys WHERE at < $4 ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)) RETURNING true
		) SELECT $2 IN ((SELECT count(*) FROM changes), (SELECT count(*) FROM keys))`
	now := e.db.cfg.Now() // not the database's clock: the times in these rows come from gateways
	args := []any{now.Add(-changesAge), expireRows, now, now.Add(-keysAge)}
	err = e.query(ctx, remove, args, []any{&more}, nil)
	return more, err
}

// ExpireReads deletes read positions that are so old that [DB.ExpireMessages] has deleted all
// messages up to them. One call only takes a short step. Pass a zero Read at first, and then the
// result of the previous call, until that is zero again.
func (db *DB) ExpireReads(ctx context.Context, after Read, r Retention) (next Read, err error) {
	const (
		some = `SELECT member, channel, at FROM starling.reads WHERE (member, channel) > ($1, $2)
			ORDER BY member, channel LIMIT $3`
		remove = `DELETE FROM starling.reads r
			USING unnest($1::text[], $2::text[], $3::timestamptz[]) old(member, channel, before)
			WHERE r.member = ANY (ARRAY[old.member]) AND r.channel = old.channel AND r.at < old.before`
	)
	checked := 0
	step := func(c *conn, p *policy) error {
		var (
			members, channels []string
			limits            []millis
			at                millis
		)
		args := []any{after.Member, after.Channel, expireReads}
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
		if err != nil || len(members) == 0 {
			return err
		}
		return c.exec(ctx, remove, members, channels, limits)
	}
	err = db.chores.use(ctx, "deleting old read positions", func(c *conn) error {
		return c.withPolicy(ctx, r, func(p *policy) error { return step(c, p) })
	})
	switch {
	case err != nil:
		return after, err
	case checked < expireReads:
		return Read{}, nil
	default:
		return next, nil
	}
}
