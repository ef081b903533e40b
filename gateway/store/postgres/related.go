package postgres

import (
	"context"
	"fmt"
	"strconv"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// Related has the undeleted events about a message, such as its reactions. The caller sets the
// first three fields, and [DB.Relate] fills in the rest.
type Related struct {
	// MID is the message's ID. With a Count of 1000 and a Limit of 20, up to 1,000 events of each
	// type are counted, and the latest 20 of all are returned.
	MID          string
	Count, Limit int

	// Counts has their number by type, or is nil. Events are newest first. Cut is set if some did
	// not fit, or if earlier entries have had too many to count these.
	Counts map[string]int
	Events []message.Message
	Cut    bool
}

// A statement begins no further message once it has counted relatedRows events. Finding a type
// counts as typeRows.
const relatedRows, typeRows = 20_000, 10

// countRelatedSQL has a row for each message with events, and says if it has stopped there because
// of [relatedRows]. It omits the rows of the messages in $2, even if a row has the ID of another
// copy. It must look up these IDs itself, because a copy can be written at any moment.
//
// If a message has more events than the limit, its likes could hide its replies. So the query then
// skips from type to type in the index messages_types, and counts each one up to the limit. After
// relatedRows events of one message, its further types only count up to [typeRows].
func countRelatedSQL() string {
	const events = `starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[])`
	rows, perType := strconv.Itoa(relatedRows), strconv.Itoa(typeRows)
	return `WITH RECURSIVE omitted AS MATERIALIZED (
		SELECT $2::text[] || ARRAY(
			SELECT coalesce((SELECT k.mid FROM starling.keys k WHERE k.hash = t.hash
				AND ` + isSameMessage("$8") + `), '')
			FROM unnest($6::bytea[], $7::timestamptz[]) t (hash, at)) AS ids
	), page (n, counts, mids, used) AS (
		SELECT 0, NULL::json, NULL::text[] COLLATE "C", 0::bigint
		UNION ALL
		SELECT p.n + 1, c.counts, c.mids, p.used + coalesce(c.cost, 0)
		FROM page p CROSS JOIN LATERAL (
			SELECT ($3::text[])[p.n + 1] AS mid, ($4::bigint[])[p.n + 1] AS most, ($5::bigint[])[p.n + 1] AS wanted OFFSET 0
		) r LEFT JOIN LATERAL (
			WITH RECURSIVE latest AS MATERIALIZED (
				SELECT m.mid, type FROM ` + events + `
				ORDER BY about DESC, at DESC, boot DESC, number + 0 DESC LIMIT r.most),
			types (name, n, nth, used) AS (
				SELECT '' COLLATE "C", 0::bigint, 0, 0::bigint WHERE (SELECT count(*) FROM latest) >= r.most
				UNION ALL
				SELECT following.name, many.n, nth + 1, t.used + many.n FROM types t, LATERAL (
					SELECT type COLLATE "C" AS name FROM ` + events + ` AND type <> '' AND type COLLATE "C" > t.name
					ORDER BY about, type COLLATE "C" LIMIT 1
				) following, LATERAL (SELECT count(*) AS n FROM (
					SELECT FROM ` + events + ` AND type <> '' AND type COLLATE "C" BETWEEN following.name AND following.name
					ORDER BY about, type COLLATE "C" LIMIT CASE WHEN t.used < ` + rows + ` THEN r.most ELSE ` + perType + ` END
				) m) many WHERE nth < r.most)
			SELECT json_object_agg(name, n) AS counts, ARRAY(SELECT mid FROM latest LIMIT r.wanted) AS mids,
				sum(cost)::bigint AS cost
			FROM (
				SELECT type COLLATE "C", count(*), count(*) FROM latest WHERE NOT EXISTS (TABLE types) GROUP BY type
				UNION ALL SELECT name, n, n + ` + perType + ` FROM types WHERE nth > 0
			) counted (name, n, cost)
			HAVING (SELECT true FROM ` + events + `
				ORDER BY about DESC, at DESC, boot DESC, number + 0 DESC LIMIT 1)
		) c ON true
		WHERE p.n < cardinality($3) AND p.used < ` + rows + `
	) SELECT n, counts, mids, used >= ` + rows + ` FROM page WHERE counts IS NOT NULL`
}

// nextRelated makes [steps] walk through a list of IDs.
const nextRelated = `mid = ($6::text[])[p.n + 1]`

// Relate gives the list's entries their stored events in a channel, except those of a tail and
// their copies. It stops with the event that reaches the limit in bytes. Earlier entries get their
// events first.
func (db *DB) Relate(ctx context.Context, channel string, except Tail, list []*Related, bytes int) error {
	about, most, wanted := make([]string, len(list)), make([]int64, len(list)), make([]int64, len(list))
	for i, r := range list {
		about[i], most[i], wanted[i] = r.MID, int64(r.Count), int64(r.Limit)
	}
	omitted, hashes, times := identify(except.Messages)
	args := []any{channel, omitted, about, most, wanted, hashes, times, dedupe.CopyWindow}
	type tally struct {
		n      int
		counts map[string]int
		mids   []string
		isLast bool
	}
	tallies, err := share(ctx, db, "counting related events", func(tallies *[]tally) read {
		var t tally
		count := statement{db.texts.countRelated, args, []any{&t.n, &t.counts, &t.mids, &t.isLast}, func() {
			*tallies, t = append(*tallies, t), tally{}
		}}
		return read{statements: []statement{count}, rows: len(list), after: except.After}
	})
	var (
		all    []string
		owners []*Related // owners[i] gets the event all[i]
	)
	for _, t := range tallies {
		r := list[t.n-1]
		r.Counts = t.counts
		for _, mid := range t.mids {
			all, owners = append(all, mid), append(owners, r)
		}
		for i := t.n; t.isLast && i < len(list); i++ {
			list[i].Cut = true
		}
	}
	if err != nil || len(all) == 0 {
		return err
	}
	page, err := share(ctx, db, "reading related events", func(p *Page) read {
		walk := p.walk(fmt.Sprintf(steps, nextRelated), message.Position{}, len(all), bytes, all)
		return read{statements: []statement{walk}, rows: len(all), after: except.After} // it may reach another server
	})
	for i, r := range owners {
		r.Cut = i >= len(page.Messages)
		if !r.Cut {
			r.Events = append(r.Events, page.Messages[i])
		}
	}
	return err
}
