package postgres

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/starling-realtime/starling/gateway/message"
)

// The index follows the tables messages and changes by their time, so an ordinary write does
// nothing for it. search_state.until says how far it is. What happens before that time goes into
// search_queue: rows that are written late, deletions without a change, such as an expiry, and
// messages for which a step had no room.
//
// Whenever the rules change, a pass goes through all channels in order. It adds the earlier
// messages, and removes the channels that are no longer searched. The other columns of search_state
// say where it is, and channel is NULL after it.

const (
	// LateAfter is the age from which a write queues its messages. [IndexStep.Until] must be earlier.
	LateAfter = time.Second
	// indexRows is how many messages a step takes from the queue and the pass, and how many kB it
	// reads. It indexes up to twice as many messages, and queues the rest.
	indexRows = 1000
	// turnsOfStep is how many channels share a step if all have a long queue, as after an import. Each
	// turn rewrites a block, which costs far more than one message does.
	turnsOfStep = 20
	// lookAhead is how many times more new and changed messages it takes. Queueing them is faster than
	// storing them was, so the index gets past one room's flood to the messages of others.
	lookAhead = 20
	// payloadRows is how many messages it reads at a time.
	payloadRows = 100
)

// queueDeleted is a step that queues the rows of "removed", if their channel has an index.
const queueDeleted = `INSERT INTO starling.search_queue (channel, at, boot, number)
	SELECT channel, at, boot, number FROM removed m WHERE (
		SELECT true FROM starling.search_blocks b WHERE b.channel = ANY (ARRAY[m.channel]) ORDER BY b.channel LIMIT 1)`

func queueLateSQL() string {
	return `INSERT INTO starling.search_queue (channel, at, boot, number)
	SELECT channel, at, boot, number FROM unnest(@mids::text[]) late (mid), LATERAL (
		SELECT * FROM starling.messages m WHERE m.mid = ` + rowID("late.mid") + ` LIMIT 1) m RETURNING true`
}

// A Block has the entries of a channel's messages, from its place up to that of the next block.
type Block struct {
	Place
	Filter, Entries []byte
}

// An IndexStep is the argument of [DB.Index].
type IndexStep struct {
	// Rules changes whenever other channels are searched, or texts get other entries. It is empty if
	// none are searched.
	Rules      string
	IsSearched func(channel string) bool
	// Until is a time up to which all messages are written, or will count as late. Unix milliseconds.
	Until int64
	// Add gets the payload of the message at places[i], or nil if that is deleted or gone.
	Add func(i int, payload []byte)
	// Merge then gets the places, and the blocks that cover any of them. It returns the blocks that
	// have changed. One without entries is deleted.
	Merge func(places []Place, blocks []Block) []Block
}

// indexState is the row of search_state.
type indexState struct {
	rules string
	until millis
	// pass is where the pass continues, unless isComplete is set.
	pass       Place
	isComplete bool
}

// hasIndexWorkSQL also asks for a step each hour, so that an old time means that nobody has
// indexed.
const hasIndexWorkSQL = `SELECT coalesce((
	SELECT rules <> @rules OR channel IS NOT NULL OR until < @until::timestamptz - interval '1 hour'
		OR (SELECT at <= @until FROM starling.messages WHERE at > until ORDER BY at LIMIT 1) IS true
		OR (SELECT at <= @until FROM starling.changes WHERE at > until ORDER BY at LIMIT 1) IS true
		OR (SELECT true FROM starling.search_queue ORDER BY channel, at LIMIT 1) IS true
	FROM starling.search_state), @rules <> '')`

// Index brings the index up to date with some messages, in one transaction. Call it again soon if
// it returns true.
func (db *DB) Index(ctx context.Context, step *IndexStep) (more bool, err error) {
	err = db.upkeep.use(ctx, "indexing messages", func(c *conn) error {
		hasWork, args := false, named{"rules": step.Rules, "until": millis(step.Until)}
		err := c.query(ctx, hasIndexWorkSQL, []any{args}, []any{&hasWork}, nil)
		if err != nil || !hasWork {
			return err
		}
		return db.strides.index.Take(ctx, indexRows, func(rows int) (int, error) {
			x := indexing{conn: c, IndexStep: step, rows: rows}
			if last := db.lastIndexed.Load(); last != nil {
				x.lastInTurn = *last
			}
			wasInRound := x.lastInTurn != ""
			err := c.transaction(ctx, readCommittedMode, func() error { return x.run(ctx) })
			db.lastIndexed.Store(&x.lastInTurn)
			more = x.more || wasInRound
			return rows, err
		})
	})
	return more && err == nil, err
}

// An indexing is a call of [DB.Index].
type indexing struct {
	*conn
	*IndexStep
	// rows is [indexRows], or fewer after a timeout.
	rows  int
	state indexState
	// queued and places are those to index again, from the queue and from elsewhere. more is set if a
	// source has further ones.
	queued, places []Place
	more           bool
	// lastInTurn is the queue's channel that has had the last turn, or "" after a round through all.
	lastInTurn string
}

func (x *indexing) run(ctx context.Context) error {
	parts := []func(context.Context) error{x.lockState, x.takeQueued, x.follow, x.continuePass, x.read, x.rewrite}
	for _, part := range parts {
		if err := part(ctx); err != nil {
			return err
		}
	}
	s := &x.state
	if s.isComplete && s.rules == "" {
		return x.exec(ctx, `WITH queue AS (DELETE FROM starling.search_queue) DELETE FROM starling.search_state`)
	}
	const save = `UPDATE starling.search_state SET rules = @rules, until = @until,
		channel = CASE WHEN NOT @is_complete THEN @channel END, at = @at, boot = @boot, number = @number`
	return x.exec(ctx, save, s.pass.args(named{"rules": s.rules, "until": s.until, "is_complete": s.isComplete}))
}

// lockState keeps a second instance from indexing at the same time. It begins a pass if the rules
// are new, or if the table changes may have lost rows since the last step.
func (x *indexing) lockState(ctx context.Context) error {
	const lock = `INSERT INTO starling.search_state AS s VALUES ('', @until, '', 'epoch', 0, 0)
		ON CONFLICT (one) DO UPDATE SET rules = s.rules
		RETURNING rules, until, channel IS NULL, coalesce(channel, ''), at, boot, number`
	s := &x.state
	into := append([]any{&s.rules, &s.until, &s.isComplete}, s.pass.into()...)
	if err := x.query(ctx, lock, []any{named{"until": millis(x.Until)}}, into, nil); err != nil {
		return err
	}
	if s.rules != x.Rules || int64(s.until) < x.Until-changesAge.Milliseconds()/2 {
		*s = indexState{rules: x.Rules, until: millis(x.Until)}
	}
	return nil
}

// takeQueued collects the oldest queued messages of the channels whose turn is next. These get
// equal shares.
func (x *indexing) takeQueued(ctx context.Context) error {
	const take = `WITH RECURSIVE waiting (channel, taken) AS (
		SELECT @after::text COLLATE "C", 0::bigint
		UNION ALL
		SELECT following.channel, taken + (SELECT count(*) FROM (
			SELECT FROM starling.search_queue q WHERE q.channel = ANY (ARRAY[following.channel])
			ORDER BY q.channel, q.at LIMIT @least) turn)
		FROM waiting w, LATERAL (
			SELECT channel FROM starling.search_queue q WHERE q.channel > w.channel ORDER BY q.channel LIMIT 1
		) following WHERE taken < @rows
	)
	DELETE FROM starling.search_queue WHERE ctid = ANY (ARRAY(
		SELECT q.ctid FROM waiting w, LATERAL (
			SELECT ctid FROM starling.search_queue q WHERE q.channel = ANY (ARRAY[w.channel])
			ORDER BY q.channel, q.at LIMIT (SELECT greatest(@least, @rows / count(*)) FROM waiting WHERE taken > 0)
		) q WHERE taken > 0))
	RETURNING channel, at, boot, number`
	var p Place
	counts, least := make(map[string]int), max(1, x.rows/turnsOfStep)
	args := named{"rows": x.rows, "least": least, "after": x.lastInTurn}
	err := x.query(ctx, take, []any{args}, p.into(), func() {
		counts[p.Channel]++
		if x.IsSearched(p.Channel) {
			x.queued = append(x.queued, p)
		}
	})
	slices.SortFunc(x.queued, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), a.Compare(b.Position))
	})
	taken := 0
	for _, n := range counts {
		taken += min(n, least)
		x.more = x.more || n == max(least, x.rows/len(counts))
	}
	x.lastInTurn = ""
	if taken >= x.rows {
		x.lastInTurn, x.more = slices.Max(slices.Collect(maps.Keys(counts))), true
	}
	return err
}

// follow collects the new messages and the changed ones.
func (x *indexing) follow(ctx context.Context) error {
	// Each row has the time up to which its source is complete if it ends there.
	const sources = `WITH written AS (
		SELECT channel, at, boot, number FROM starling.messages WHERE at > @since AND at <= @until
		ORDER BY at FETCH FIRST @rows ROWS WITH TIES
	), changed AS (
		SELECT mid, at FROM starling.changes WHERE at > @since AND at <= @until
		ORDER BY at FETCH FIRST @rows ROWS WITH TIES
	)
	SELECT 0, at, * FROM written
	UNION ALL
	SELECT 1, c.at, coalesce(m.channel, ''), m.at, m.boot, coalesce(m.number, 0)
	FROM changed c LEFT JOIN LATERAL (SELECT * FROM starling.messages m WHERE m.mid = c.mid LIMIT 1) m ON true`
	var (
		source int
		at     millis
		p      Place
		counts [2]int
		latest [2]millis
		places []Place
		times  []millis
	)
	until := max(millis(x.Until), x.state.until) // a clock may have been set back
	args := []any{named{"since": x.state.until, "until": until, "rows": lookAhead * x.rows}}
	err := x.query(ctx, sources, args, append([]any{&source, &at}, p.into()...), func() {
		counts[source]++
		latest[source] = max(latest[source], at)
		places, times = append(places, p), append(times, at)
	})
	for source, n := range counts {
		if n >= lookAhead*x.rows {
			until, x.more = min(until, latest[source]), true
		}
	}
	for i, p := range places {
		if times[i] <= until && x.IsSearched(p.Channel) { // the next step gets the later ones again
			x.places = append(x.places, p)
		}
	}
	x.state.until = until
	return err
}

// continuePass collects the next earlier messages, and deletes the blocks of other channels.
func (x *indexing) continuePass(ctx context.Context) error {
	const (
		next = `SELECT channel, at, boot, number FROM starling.messages
			WHERE (channel, at, boot, number) > (@channel, @at, @boot, @number)
			ORDER BY channel, at, boot, number LIMIT @rows`
		drop = `WITH dropped AS (
			DELETE FROM starling.search_blocks WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.search_blocks WHERE channel = ANY (@channels) LIMIT @rows)) RETURNING true
		) SELECT count(*) = @rows FROM dropped`
	)
	s := &x.state
	if s.isComplete || x.more { // or the queue could grow to all messages
		return nil
	}
	var (
		p      = s.pass
		places []Place
		others []string
		count  int
		isCut  bool
	)
	args := []any{p.args(named{"rows": x.rows})}
	err := x.query(ctx, next, args, p.into(), func() {
		count++
		if x.IsSearched(p.Channel) {
			places = append(places, p)
		} else {
			others = append(others, p.Channel)
			p.Position = message.Position{At: never, Number: math.MaxInt64} // skips the rest of the channel
		}
	})
	if err == nil && len(others) > 0 {
		args := []any{named{"channels": slices.Compact(others), "rows": x.rows}}
		err = x.query(ctx, drop, args, []any{&isCut}, nil)
	}
	if !isCut { // otherwise, the next step deletes more blocks
		s.pass, s.isComplete, x.places = p, count < x.rows, append(x.places, places...)
	}
	x.more = !s.isComplete
	return err
}

// read passes the messages at the places to Add. If they are too much for one step, the queue gets
// half of it, channels take turns, and the other places return to the queue.
func (x *indexing) read(ctx context.Context) error {
	const (
		payloads = `SELECT m.payload FROM ` + givenPlaces + ` LEFT JOIN ` + messageAtPlace + ` ON true ORDER BY p.n`
		postpone = `INSERT INTO starling.search_queue (channel, at, boot, number)
			SELECT channel, at, boot, number FROM ` + givenPlaces
	)
	var (
		done, size int
		payload    []byte
	)
	queued, others := inTurns(x.queued), inTurns(x.places)
	all := alternate(queued, others)
	for most := min(len(all), 2*x.rows); done < most && size < x.rows<<10; {
		some := all[done:min(most, done+min(payloadRows, x.rows))]
		err := x.query(ctx, payloads, placeArgs(some, nil), []any{&payload}, func() {
			if size < x.rows<<10 {
				x.Add(done, payload)
				done, size = done+1, size+len(payload)
			}
		})
		if err != nil {
			return err
		}
	}
	x.places = all[:done]
	if done == len(all) {
		return nil
	}
	served := max((done+1)/2, done-len(others)) // of the queued ones
	if served < len(slices.CompactFunc(x.queued, func(a, b Place) bool { return a.Channel == b.Channel })) {
		x.lastInTurn = queued[served-1].Channel
	}
	x.more = true
	return x.exec(ctx, postpone, placeArgs(all[done:], nil)...)
}

// inTurns returns the first place of each channel, then the second one of each, and so on.
func inTurns(places []Place) []Place {
	turns, counts := make([][]Place, len(places)), make(map[string]int)
	for _, p := range places {
		turn := counts[p.Channel]
		turns[turn] = append(turns[turn], p)
		counts[p.Channel]++
	}
	return slices.Concat(turns...)
}

// alternate returns the first place of a, the first one of b, the second one of a, and so on.
func alternate(a, b []Place) (both []Place) {
	n := min(len(a), len(b))
	for i := range n {
		both = append(both, a[i], b[i])
	}
	return slices.Concat(both, a[n:], b[n:])
}

// rewrite gives the blocks the current messages at the places.
func (x *indexing) rewrite(ctx context.Context) error {
	const (
		covering = `SELECT channel, at, boot, number, entries FROM starling.search_blocks WHERE ctid = ANY (ARRAY(
			SELECT b.ctid FROM ` + givenPlaces + `, LATERAL (
				SELECT ctid FROM starling.search_blocks b
				WHERE (b.channel, b.at, b.boot, b.number) <= (p.channel, p.at, p.boot, p.number) AND b.channel >= p.channel
				ORDER BY b.channel DESC, b.at DESC, b.boot DESC, b.number DESC LIMIT 1
			) b))`
		save = `WITH given AS (
			SELECT * FROM unnest(@channels::text[], @times::timestamptz[], @boots::bigint[], @numbers::bigint[],
				@filters::bytea[], @entries::bytea[]) p (channel, at, boot, number, filter, entries)
		), emptied AS (
			DELETE FROM starling.search_blocks WHERE ctid = ANY (ARRAY(
				SELECT (SELECT ctid FROM starling.search_blocks b
					WHERE b.channel = p.channel AND b.at = p.at AND b.boot = p.boot AND b.number = p.number)
				FROM given p WHERE entries IS NULL))
		) INSERT INTO starling.search_blocks SELECT * FROM given WHERE entries IS NOT NULL
		ON CONFLICT (channel, at, boot, number) DO UPDATE SET filter = excluded.filter, entries = excluded.entries`
	)
	if len(x.places) == 0 {
		return nil
	}
	var (
		b      Block
		blocks []Block
	)
	add := func() { blocks = append(blocks, b) }
	err := x.query(ctx, covering, placeArgs(x.places, nil), append(b.into(), &b.Entries), add)
	if err != nil {
		return err
	}
	var (
		places           []Place
		filters, entries pgtype.FlatArray[[]byte]
	)
	for _, b := range x.Merge(x.places, blocks) {
		places, filters, entries = append(places, b.Place), append(filters, b.Filter), append(entries, b.Entries)
	}
	if len(places) == 0 {
		return nil
	}
	return x.exec(ctx, save, placeArgs(places, named{"filters": filters, "entries": entries})...)
}
