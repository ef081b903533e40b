package postgres

import (
	"context"
	"crypto/md5" //nolint:gosec // the tables have these hashes
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// retentionTable has the rules that gateways have used lately: see [policy]. The column warned is
// unused.
const retentionTable = `
		CREATE TABLE IF NOT EXISTS starling.retention (
			due timestamptz NOT NULL DEFAULT now(),
			versions jsonb NOT NULL DEFAULT '[]',
			latest text NOT NULL DEFAULT '',
			spared bigint NOT NULL DEFAULT 0,
			warned boolean NOT NULL DEFAULT false,
			one boolean PRIMARY KEY DEFAULT true CHECK (one)
		);
		CREATE OR REPLACE TRIGGER restarted BEFORE INSERT ON starling.expiry
			FOR EACH ROW WHEN (NEW.keep > 0 AND NEW.rules <> 'retention') EXECUTE FUNCTION starling.await_shorter_keep();
		COMMENT ON TABLE starling.retention IS 'History rules that gateways have used lately';
		COMMENT ON COLUMN starling.retention.due IS 'When a shorter keep applies. Set it to now() to end the wait';`

// awaitShorterKeepFunction does nothing. [retentionTable] needs it for a trigger that no statement
// fires. Dropping that would need an exclusive lock, so an upgrade would fail during a backup.
const awaitShorterKeepFunction = `
		CREATE OR REPLACE FUNCTION starling.await_shorter_keep() RETURNS trigger
		LANGUAGE plpgsql AS $function$ BEGIN RETURN NEW; END $function$;`

const (
	// keepWait is how long new rules must stay the same before the earlier ones stop counting.
	keepWait = 24 * time.Hour
	// missedAfter is how long after its end a gateway may still complete a wait: see [policy.use].
	// Gateways check every minute.
	missedAfter = 5 * time.Minute
)

// Retention says how long a gateway wants messages to be kept.
type Retention struct {
	// Rules are in order: the first that matches a channel applies.
	Rules []KeepRule
	// Former are patterns of earlier rules whose channels the gateway still stores.
	Former []string
	// Compile returns a function that reports whether a channel matches one of the patterns.
	Compile func(patterns []string) func(channel string) bool
}

// A KeepRule limits the age of the messages in some channels. If Keep is 0, none are deleted.
type KeepRule struct {
	Channels []string      `json:"channels"`
	Keep     time.Duration `json:"keep"`
}

// hash identifies the rules. Never change it: the wait for a shorter keep would start again.
func (r Retention) hash() string {
	var text []byte
	for _, rule := range r.Rules {
		text = fmt.Appendf(text, "%q %s\n", rule.Channels, rule.Keep)
	}
	sum := md5.Sum(text) //nolint:gosec // no secret depends on it
	return hex.EncodeToString(sum[:])
}

// Example returns a channel name that no narrower pattern matches. The result for "chat:*" is
// matched by "chat:*" and "*", but not by "chat:a*".
func Example(pattern string) string { return strings.ReplaceAll(pattern, "*", "\uFFFF") }

// EarlierRules returns each list of rules that gateways have used lately. It returns none if r is
// the oldest list, as after a change was undone. It writes nothing, and works before [DB.Prepare].
func (db *DB) EarlierRules(ctx context.Context, r Retention) (earlier [][]KeepRule, err error) {
	const read = `SELECT versions FROM starling.retention`
	var versions []version
	err = db.chores.useAny(ctx, "reading the history rules", func(c *conn) error {
		f, err := c.readFormat(ctx)
		if err != nil || f.check(db) != nil { // there are no tables yet, or they are not this cluster's
			return err
		}
		return c.query(ctx, read, nil, []any{&versions}, nil)
	})
	if err != nil || len(versions) == 0 || versions[0].Hash == r.hash() {
		return nil, err
	}
	for _, v := range versions {
		earlier = append(earlier, v.Rules)
	}
	return earlier, nil
}

// A version is a list of rules that gateways have used. Gateways of an earlier release have only
// left the hash and the keeps (Periods). Such a version has no rules, so it lets nothing be
// deleted.
type version struct {
	Hash     string          `json:"hash"`
	Rules    []KeepRule      `json:"rules"`
	Periods  []time.Duration `json:"keeps,omitempty"`
	matchers []func(channel string) bool
}

// rule returns the rule that applies to a channel, or an empty one.
func (v *version) rule(channel string) KeepRule {
	for i, matches := range v.matchers {
		if matches(channel) {
			return v.Rules[i]
		}
	}
	return KeepRule{}
}

// A policy says which messages may be deleted: those that are too old for every version of the
// rules. Whenever a gateway comes with another version than the latest, a wait begins. At its end,
// only the latest remains. So a longer keep applies at once, a shorter one a day after the last
// change, and none while gateways disagree.
type policy struct {
	// versions are in the order of their first use. latest is the hash of this gateway's.
	versions []version
	latest   string
	// due is the end of the wait, by the database's clock. now is the earlier of that clock and the
	// gateway's, so that a wrong one deletes nothing.
	due, now time.Time
	// spared is about how many messages the gateway that deletes has passed over because of the wait.
	spared int
}

func (p *policy) isWaiting() bool { return len(p.versions) > 1 }

// isBack reports whether the rules are again those from before the wait.
func (p *policy) isBack() bool { return p.versions[0].Hash == p.latest }

func (p *policy) index(hash string) int {
	return slices.IndexFunc(p.versions, func(v version) bool { return v.Hash == hash })
}

// ownRule returns this gateway's rule for a channel.
func (p *policy) ownRule(channel string) KeepRule { return p.versions[p.index(p.latest)].rule(channel) }

// longest returns a channel's longest keep in any version, and whether one sets no limit at all.
func (p *policy) longest(channel string) (keep time.Duration, isUnlimited bool) {
	for i := range p.versions {
		v := &p.versions[i]
		limit := v.rule(channel).Keep
		keep = max(keep, limit)
		// Say "chat:*" was misspelled as "caht:*", and then corrected. The misspelled version has
		// no keep for chat:1, but that must not stop its messages from expiring.
		isDetour := p.isBack() && v.Hash != p.latest && len(v.Rules) > 0
		isUnlimited = isUnlimited || limit == 0 && !isDetour
	}
	return keep, isUnlimited
}

// keep returns the age at which a channel's messages may be deleted, or 0 for never.
func (p *policy) keep(channel string) time.Duration {
	keep, isUnlimited := p.longest(channel)
	if !isUnlimited {
		return keep
	}
	return 0
}

// keeps returns the limits in all versions, ascending.
func (p *policy) keeps() (keeps []time.Duration) {
	for _, v := range p.versions {
		for _, rule := range v.Rules {
			if rule.Keep > 0 {
				keeps = append(keeps, rule.Keep)
			}
		}
	}
	slices.Sort(keeps)
	return slices.Compact(keeps)
}

func (p *policy) ago(d time.Duration) millis { return millis(p.now.Add(-d).UnixMilli()) }

// use makes this gateway's version the latest, and ends the wait if it has been the latest for a
// whole one. It also adds the versions of an earlier release. It reports whether anything changed.
//
// Only a gateway that has just seen a wait may end it. Otherwise, the wait starts again: perhaps no
// gateway was running to log the warning, or a restored backup has undone the deletion.
func (p *policy) use(own version, earlier []version, now time.Time, sawWait bool) bool {
	known, latest := len(p.versions), p.latest
	isOver := p.isWaiting() && !now.Before(p.due)
	isMissed := isOver && (!sawWait || now.Sub(p.due) > missedAfter)
	for _, v := range append(earlier, own) {
		if p.index(v.Hash) < 0 {
			p.versions = append(p.versions, v)
		}
	}
	p.versions[p.index(own.Hash)] = own
	p.latest = own.Hash
	switch {
	case len(p.versions) > known, p.latest != latest, isMissed:
		p.due = now.Add(keepWait)
	case isOver:
		p.versions = []version{own}
	default:
		return false
	}
	p.spared = 0
	return true
}

// withPolicy records a gateway's rules, and calls fn in a transaction during which nobody can
// change the policy.
func (c *conn) withPolicy(ctx context.Context, r Retention, fn func(p *policy) error) error {
	const (
		// Cursors with a hash are those of an earlier release. Old messages without a record of any
		// rules are from the first release, or from a partial backup.
		lock = `INSERT INTO starling.retention AS r DEFAULT VALUES ON CONFLICT (one) DO UPDATE SET one = true
			RETURNING versions, latest, due, spared, now(), coalesce(
				(SELECT jsonb_agg(v) FROM (SELECT rules AS hash, array_agg(keep) AS keeps FROM starling.expiry
					WHERE keep > 0 AND rules <> 'retention' GROUP BY rules) v),
				(SELECT '[{"hash": "unknown"}]'::jsonb FROM starling.messages
					WHERE r.latest = '' AND at < now() - interval '30 minutes' ORDER BY at LIMIT 1))`
		// Without cursors, all old messages are checked again.
		save = `WITH cursors AS (DELETE FROM starling.expiry WHERE keep > 0)
			UPDATE starling.retention SET versions = $1::text::jsonb, latest = $2, due = $3, spared = 0`
	)
	var p policy
	err := c.transaction(ctx, readCommittedMode, func() error {
		var (
			due, now millis
			earlier  []version
		)
		err := c.query(ctx, lock, nil, []any{&p.versions, &p.latest, &due, &p.spared, &now, &earlier}, nil)
		if err != nil {
			return err
		}
		p.due = time.UnixMilli(int64(due))
		p.now = time.UnixMilli(min(int64(now), c.db.cfg.Now().UnixMilli()))
		own := version{Hash: r.hash(), Rules: r.Rules}
		isChanged := p.use(own, earlier, time.UnixMilli(int64(now)), c.db.sawWait.Load())
		if isChanged {
			versions, _ := json.Marshal(p.versions) //nolint:errchkjson // never fails
			if err := c.exec(ctx, save, string(versions), p.latest, p.due); err != nil {
				return err
			}
		}
		for i := range p.versions {
			v := &p.versions[i]
			for _, rule := range v.Rules {
				v.matchers = append(v.matchers, r.Compile(rule.Channels))
			}
		}
		return fn(&p)
	})
	if err == nil {
		c.db.sawWait.Store(p.isWaiting())
	}
	return err
}
