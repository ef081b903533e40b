package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	// samplePages is how many pages of the table a count reads, which have 8 kB each.
	samplePages = 2000
	// recentRows is how many messages from before a change show which channels are in use.
	recentRows = 5000
	// namedChannels is how many more channels are found by the patterns' prefixes.
	namedChannels = 5000
	// maxChanges limits the changes that a [Shortening] names.
	maxChanges = 3
)

// A Shortening is a change of the rules that will delete messages earlier, once its wait is over,
// or that no longer stores those of a channel in use.
type Shortening struct {
	Due time.Time
	// Messages is how many more are deleted then. In large tables, it is an estimate.
	Messages int
	// Change is like `keep of "chat:*" is shortened from 8760h to 87h`.
	Change string
	// Confirm is the SQL that ends the wait.
	Confirm string
}

// Shortening returns what the last [DB.ReviewRules] has found, or nil.
func (db *DB) Shortening() *Shortening { return db.shortening.Load() }

// A removal says which channels in use have lost their keep, and since when that is known.
type removal struct {
	since time.Time
	err   error
}

// RemovedKeep returns an error if channels in use have lost their keep, and the wait is not over.
// It also returns when [DB.ReviewRules] first found that.
func (db *DB) RemovedKeep() (since time.Time, err error) {
	if r := db.removal.Load(); r != nil {
		return r.since, r.err
	}
	return since, nil
}

// IsReviewed reports whether [DB.ReviewRules] has succeeded once.
func (db *DB) IsReviewed() bool { return db.removal.Load() != nil }

func (db *DB) noteRemoval(removed []string) {
	since, known := db.RemovedKeep()
	if known == nil {
		since = db.cfg.Now()
	}
	r := &removal{since: since}
	if len(removed) > 0 {
		r.err = errors.New(strings.Join(removed, ", "))
	}
	db.removal.Store(r)
}

// ReviewRules records a gateway's rules, so that no other deletes what they keep, and finds and
// logs the [Shortening]. Call it at the start, and then regularly. A gateway without rules can stop
// once it returns false.
func (db *DB) ReviewRules(ctx context.Context, r Retention) (isWaiting bool, err error) {
	var (
		found   *Shortening
		removed []string
	)
	err = db.chores.use(ctx, "reviewing the history rules", func(c *conn) error {
		var p *policy
		err := c.withPolicy(ctx, r, func(current *policy) error { p = current; return nil })
		if err != nil || !p.isWaiting() {
			return err
		}
		isWaiting = true
		if removed, err = c.removedKeeps(ctx, p, r.Compile(r.Former)); err != nil {
			return err
		}
		found, err = c.shortening(ctx, p, removed)
		return err
	})
	if err != nil {
		return false, err
	}
	db.noteRemoval(removed)
	last := db.shortening.Swap(found)
	switch {
	case found != nil && (last == nil || last.Change != found.Change):
		db.warnOf(found)
	case found == nil && last != nil && !isWaiting:
		db.cfg.Logger.Info("shorter keep applies", "change", last.Change)
	}
	return isWaiting, nil
}

func (db *DB) warnOf(s *Shortening) {
	logger := db.cfg.Logger.With("change", s.Change, "due", s.Due, "to_cancel", "restore history.rules")
	if s.Messages == 0 {
		logger.Warn("history rules keep fewer messages", "to_confirm", s.Confirm)
		return
	}
	logger.Warn("shorter keep will delete messages", "messages", s.Messages, "to_delete_now", s.Confirm)
}

// shortening describes what the end of the wait will change, or returns nil if it needs no warning.
func (c *conn) shortening(ctx context.Context, p *policy, removed []string) (*Shortening, error) {
	const (
		size = `SELECT pg_relation_size($1::text::regclass) / current_setting('block_size')::bigint`
		// The same pages each time are in the cache, and give a steady number.
		count = `SELECT channel, min(at), count(*) FROM starling.messages TABLESAMPLE SYSTEM ($1) REPEATABLE (0)
			WHERE at < $2 GROUP BY channel, width_bucket(at, $3::timestamptz[])`
	)
	var (
		pages, n, sampled int
		channel           string
		at                millis
	)
	changes, edges := p.changes(), p.edges()
	if err := c.query(ctx, size, []any{c.db.schema + ".messages"}, []any{&pages}, nil); err != nil {
		return nil, err
	}
	share := samplePages / float64(max(pages, samplePages))
	found := map[string]bool{}
	err := c.query(ctx, count, []any{100 * share, slices.Max(edges), edges}, []any{&channel, &at, &n}, func() {
		if p.losesAfterWait(channel, at, at) {
			sampled += n
			rule := p.ownRule(channel)
			found[fmt.Sprintf("keep of %q becomes %s", strings.Join(rule.Channels, ", "), hours(rule.Keep))] = true
		}
	})
	messages := int(math.Round(float64(sampled) / share))
	if sampled == 0 && share < 1 { // a sample can miss a small channel
		messages = p.spared
	}
	switch {
	case err != nil:
		return nil, err
	case len(changes) > 0 || messages == 0: // the changes are named already, or there are none
	case len(found) == 0:
		changes = []string{"history.rules have changed"}
	default:
		changes = slices.Sorted(maps.Keys(found))
	}
	changes = slices.Concat(removed, changes)
	if len(changes) == 0 {
		return nil, nil //nolint:nilnil // no news
	}
	if len(changes) > maxChanges {
		changes = append(changes[:maxChanges], fmt.Sprintf("and %d more", len(changes)-maxChanges))
	}
	return &Shortening{
		Due: p.due.UTC().Truncate(time.Second), Messages: messages, Change: strings.Join(changes, ", "),
		Confirm: fmt.Sprintf("UPDATE %s.retention SET due = now()", c.db.schema),
	}, nil
}

// removedKeeps describes the rules whose channels were in use and are no longer kept, as after a
// typo in a pattern. isStored reports whether this gateway still stores a channel's new messages.
func (c *conn) removedKeeps(ctx context.Context, p *policy, isStored func(channel string) bool) ([]string, error) {
	// Busy channels fill the recent messages, so it also takes the first channels with each prefix.
	const used = `WITH RECURSIVE named (prefix, channel, n) AS (
			SELECT prefix, (SELECT min(channel) FROM starling.messages WHERE channel >= prefix), 1
			FROM unnest($3::text[]) prefix
			UNION ALL SELECT prefix, (SELECT min(channel) FROM starling.messages m WHERE m.channel > named.channel), n + 1
			FROM named WHERE starts_with(channel, prefix) AND n < $4
		) (SELECT channel FROM starling.messages WHERE at <= $1 ORDER BY at DESC LIMIT $2)
		UNION SELECT channel FROM named WHERE channel IS NOT NULL`
	if p.isBack() {
		return nil, nil
	}
	channel, found := "", map[string]bool{}
	prefixes := p.prefixes()
	args := []any{p.beforeDue(keepWait), recentRows, prefixes, namedChannels / max(len(prefixes), 1)}
	err := c.query(ctx, used, args, []any{&channel}, func() {
		effect := "so new messages are not stored"
		if isStored(channel) {
			effect = "so gateways that start after the wait will not store new messages"
		}
		for i := range p.versions {
			rule := p.versions[i].rule(channel)
			if rule.Keep > 0 && p.ownRule(channel).Keep == 0 {
				found[fmt.Sprintf("keep of %q is removed, %s", strings.Join(rule.Channels, ", "), effect)] = true
			}
		}
	})
	return slices.Sorted(maps.Keys(found)), err
}

// prefixes returns what the patterns of all versions have before their first *.
func (p *policy) prefixes() (prefixes []string) {
	for _, v := range p.versions {
		for _, rule := range v.Rules {
			for _, pattern := range rule.Channels {
				prefix, _, _ := strings.Cut(pattern, "*")
				prefixes = append(prefixes, prefix)
			}
		}
	}
	slices.Sort(prefixes)
	return slices.Compact(prefixes)
}

func hours(d time.Duration) string {
	if d >= 1_000_000*time.Hour { // more than a number in the settings can say
		return "forever"
	}
	return fmt.Sprintf("%dh", d/time.Hour)
}

// changes describes the patterns whose keep becomes shorter, even if no message is that old yet.
func (p *policy) changes() (changes []string) {
	if p.isBack() {
		return nil
	}
	for _, v := range p.versions {
		changes = append(changes, p.replaced(v.Periods)...)
		for _, rule := range v.Rules {
			for _, pattern := range rule.Channels {
				example := Example(pattern)
				from, _ := p.longest(example)
				to := p.ownRule(example).Keep
				if to > 0 && to < from {
					changes = append(changes, shortened(pattern, from, to))
				}
			}
		}
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}

// replaced compares the rules with the keeps of an earlier release, whose channels are unknown. If
// those were 24h and 720h, and the rules have 24h and 72h, it reports that 720h became 72h.
func (p *policy) replaced(earlier []time.Duration) (changes []string) {
	rules, from := p.versions[p.index(p.latest)].Rules, time.Duration(0)
	for _, keep := range earlier {
		if !slices.ContainsFunc(rules, func(r KeepRule) bool { return r.Keep == keep }) {
			from = max(from, keep)
		}
	}
	for _, r := range rules {
		if r.Keep > 0 && r.Keep < from && !slices.Contains(earlier, r.Keep) {
			changes = append(changes, shortened(strings.Join(r.Channels, ", "), from, r.Keep))
		}
	}
	return changes
}

func shortened(pattern string, from, to time.Duration) string {
	return fmt.Sprintf("keep of %q is shortened from %s to %s", pattern, hours(from), hours(to))
}

// losesAfterWait reports whether the end of the wait deletes messages of a channel that the earlier
// rules would have kept. It considers those between two times, both included.
func (p *policy) losesAfterWait(channel string, first, last millis) bool {
	own, held := p.ownRule(channel).Keep, p.keep(channel)
	switch {
	case own == 0 || own == held || held > 0 && last < p.beforeDue(held):
		return false
	case p.isBack(): // a change was undone: these rules would have deleted the newer ones anyway
		return first < p.beforeDue(own+2*keepWait)
	case held == 0: // a new rule is meant for the messages that come after it
		return first < p.beforeDue(max(own, keepWait))
	}
	return first < p.beforeDue(own)
}

// edges returns the times at which the result of [policy.losesAfterWait] can change, ascending.
func (p *policy) edges() []millis {
	edges := []millis{p.beforeDue(keepWait)}
	for _, keep := range p.keeps() {
		edges = append(edges, p.beforeDue(keep), p.beforeDue(keep+2*keepWait))
	}
	slices.Sort(edges)
	return edges
}

// beforeDue returns the time of the messages that will have a given age when the wait ends.
func (p *policy) beforeDue(d time.Duration) millis { return millis(p.due.Add(-d).UnixMilli()) }
