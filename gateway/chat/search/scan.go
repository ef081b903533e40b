package search

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/gateway/words"
)

const (
	// A request begins no further step after workTime, and reads up to maxCandidates messages.
	workTime, maxCandidates = 150 * time.Millisecond, 1000
	// A statement looks at up to maxBlocks blocks in up to maxRooms rooms, so that others get a turn.
	maxBlocks, maxRooms = 5000, 1000
	// A statement reads about batchBytes of messages.
	batchBytes = 256 << 10
	// growth is how many times more blocks for each room a round looks at than the one before.
	growth = 4
	// minRounds follow the first round, however long that took. It must look at all rooms, and
	// hardly moves the cursor.
	minRounds = 2
	// Costs are in bytes, as for other reads.
	roomCost, blockCost = 64, 4
	// Results are partial once a message has waited for the index for overdueAfter. It usually waits
	// for up to lag and indexEvery.
	overdueAfter = 5 * time.Second
	// future is later than all messages, in Unix milliseconds.
	future = 1 << 47
)

// A room is searched from the request's cursor down to its place. It is done at hiddenUntil.
type room struct {
	postgres.Place
	hiddenUntil int64
	isDone      bool
}

// A scan is a request. It goes back through all rooms in rounds.
type scan struct {
	*Search
	query words.Query
	// hashes has those of each list of the query's terms.
	hashes [][]uint32
	probes postgres.Probes
	before message.Position
	limit  int
	end    time.Time

	rooms []*room
	// horizon is the newest place of the rooms that are not done. Later candidates are in their final
	// order, and the next page can begin there. It is zero once all rooms are done.
	horizon message.Position
	// candidates have all hashes of a list, and were not read yet. They are newest first after
	// each round.
	candidates []postgres.Place
	// dropped is the newest candidate for which there was no room. read counts those that were read.
	dropped message.Position
	read    int
	reply   protocol.FoundReply
	// size is that of the reply.
	size, cost int
}

func newScan(s *Search, q words.Query, before message.Position, limit int) *scan {
	x := &scan{Search: s, query: q, before: cmp.Or(before, message.Position{At: future}), limit: limit}
	for _, terms := range q.Terms() {
		slices.SortStableFunc(terms, func(a, b string) int { return len(b) - len(a) }) // longer ones are rarer
		hashes := make([]uint32, len(terms))
		for i, term := range terms {
			hashes[i] = hashOf(term)
		}
		x.hashes = append(x.hashes, hashes)
	}
	for n := 0; n < len(x.probes) && len(x.hashes) > 0; n++ {
		hashes := x.hashes[n%len(x.hashes)]
		probed := min(len(hashes), len(x.probes[n])/2)
		for i := range x.probes[n] {
			x.probes[n][i] = probe(hashes[i%probed], i/probed%probesPerTerm)
		}
	}
	return x
}

func (x *scan) listRooms(ctx context.Context, q *Query) error {
	due := x.opts.Now().Add(-overdueAfter).UnixMilli()
	unstoredFor, _ := x.opts.History.ArchiveStatus()
	list, isPartial, err := x.opts.DB.SearchRooms(ctx, q.Member, q.Channel, x.rules, due)
	for i, r := range list {
		if x.isSearched(r.Channel) && q.May(r.Channel, r.Role) {
			start := postgres.Place{Channel: r.Channel, Position: x.before}
			x.rooms = append(x.rooms, &room{Place: start, hiddenUntil: r.HiddenUntil})
			x.reply.Partial = x.reply.Partial || isPartial[i] ||
				unstoredFor > overdueAfter && !x.opts.History.Archived(r.Channel)()
		}
	}
	x.cost += roomCost * len(list)
	return err
}

// run fills the reply. After the first round, the next page always begins earlier than this one.
func (x *scan) run(ctx context.Context) error {
	x.end = x.opts.Now().Add(workTime)
	if err := x.look(ctx, x.rooms, slices.Repeat([]int{1}, len(x.rooms))); err != nil {
		return err
	}
	for rounds, depth, passed := 0, 1, 1; ; rounds++ {
		isFull, err := x.verify(ctx)
		switch {
		case err != nil || isFull || x.horizon == (message.Position{}):
			return err
		case rounds >= minRounds && x.isOver():
			x.reply.Next = protocol.CursorAt(x.horizon)
			return nil
		}
		depth = min(growth*depth, maxBlocks)
		if passed, err = x.round(ctx, depth, passed); err != nil {
			return err
		}
	}
}

func (x *scan) isOver() bool { return x.read >= maxCandidates || !x.opts.Now().Before(x.end) }

// round looks at further blocks of the rooms that can still have a message of this page, on average
// at depth of each. It returns in how many rooms the horizon has passed some of these blocks.
//
// The cursor is one position, so work beyond the horizon is lost when the request ends. Hence the
// rooms with the newest unsearched messages get the most blocks: see [shares].
func (x *scan) round(ctx context.Context, depth, passedBefore int) (passed int, _ error) {
	var enough message.Position
	if missing := x.limit - len(x.reply.Messages); len(x.candidates) >= missing {
		enough = x.candidates[missing-1].Position
	}
	open := slices.DeleteFunc(slices.Clone(x.rooms), func(r *room) bool { return r.isDone || r.Compare(enough) <= 0 })
	slices.SortFunc(open, func(a, b *room) int { return b.Compare(a.Position) })
	open = open[:min(len(open), maxRooms)]
	starts := placesOf(open)
	err := x.look(ctx, open, shares(min(depth*len(open), maxBlocks), len(open), passedBefore))
	for passed < len(starts) && starts[passed].Compare(x.horizon) >= 0 {
		passed++
	}
	return passed, err
}

// shares divides blocks among rooms, newest first. The first few get equal shares, and the others
// less and less: a room twice as far down the list gets half as much, but at least one block. So
// rooms that advance together share evenly, and one that holds up the rest gets over a tenth.
func shares(blocks, rooms, equal int) []int {
	weight := func(i int) float64 { return 1 / float64(max(i+1, equal)) }
	total := 0.0
	for i := range rooms {
		total += weight(i)
	}
	list := make([]int, rooms)
	for i := range list {
		list[i] = max(1, int(math.Round(float64(blocks)*weight(i)/total)))
	}
	return list
}

func placesOf(rooms []*room) []postgres.Place {
	places := make([]postgres.Place, len(rooms))
	for i, r := range rooms {
		places[i] = r.Place
	}
	return places
}

// look collects the candidates in the next depths[i] blocks of rooms[i], and moves the horizon.
func (x *scan) look(ctx context.Context, rooms []*room, depths []int) error {
	for some := range slices.Chunk(rooms, maxRooms) {
		for i, r := range some {
			r.isDone = true // unless the scan stops in it
			x.cost += blockCost * depths[i]
		}
		add := func(b *postgres.ScannedBlock) { x.add(some[b.Index], b) }
		if err := x.opts.DB.ScanBlocks(ctx, placesOf(some), depths[:len(some)], x.probes, add); err != nil {
			return err
		}
		depths = depths[len(some):]
	}
	x.sortCandidates()
	x.horizon = message.Position{}
	for _, r := range x.rooms {
		if !r.isDone && r.Compare(x.horizon) > 0 {
			x.horizon = r.Position
		}
	}
	return nil
}

func (x *scan) add(r *room, b *postgres.ScannedBlock) {
	if b.IsLast && b.Start.At > r.hiddenUntil {
		r.Position, r.isDone = b.Start, false
	}
	x.cost += len(b.Entries) / 16
	for _, e := range entriesOf(b.Entries, b.Start) {
		isInRange := e.At > r.hiddenUntil && e.Compare(x.before) < 0 && e.Compare(x.dropped) > 0
		if isInRange && slices.ContainsFunc(x.hashes, e.hasAll) {
			x.candidates = append(x.candidates, postgres.Place{Channel: r.Channel, Position: e.Position})
		}
	}
	if len(x.candidates) > 2*maxCandidates {
		x.sortCandidates()
	}
}

// sortCandidates also drops those that the request cannot reach.
func (x *scan) sortCandidates() {
	slices.SortFunc(x.candidates, func(a, b postgres.Place) int { return b.Compare(a.Position) })
	if len(x.candidates) > maxCandidates {
		x.dropped, x.candidates = x.candidates[maxCandidates].Position, x.candidates[:maxCandidates]
	}
}

// verify reads the candidates down to the horizon, and adds those that match. If the page ends
// among them, it sets the reply's cursor, and returns true.
func (x *scan) verify(ctx context.Context) (isFull bool, _ error) {
	for len(x.candidates) > 0 && x.candidates[0].Compare(x.horizon) >= 0 {
		n := min(len(x.candidates), x.limit-len(x.reply.Messages)+x.read/4) // more if many did not match
		for x.candidates[n-1].Compare(x.horizon) < 0 {
			n--
		}
		rows, isCut, err := x.opts.DB.MessagesAt(ctx, x.candidates[:n], batchBytes)
		if err != nil {
			return false, err
		}
		for isCut && x.candidates[n-1].Position != rows[len(rows)-1].Position {
			n--
		}
		last := x.candidates[n-1].Position
		for _, m := range rows {
			x.cost += len(m.Payload)
			if !isFull && x.take(m) {
				isFull, last = true, m.Position
			}
		}
		x.read += n
		isLast := x.horizon == (message.Position{}) && x.dropped == (message.Position{}) &&
			last == x.candidates[len(x.candidates)-1].Position
		x.candidates = x.candidates[n:]
		if isLast {
			return true, nil
		}
		if isFull || x.isOver() {
			x.reply.Next = protocol.CursorAt(last)
			return true, nil
		}
	}
	return false, nil
}

// take adds a message if it still matches, and reports whether the page is full.
func (x *scan) take(row message.Message) (isFull bool) {
	m := x.opts.History.Current(row)
	if m.IsDeleted() || !x.query.Matches(m.Text()) {
		return false
	}
	found := protocol.Found{Event: m.Item()}
	x.reply.Messages = append(x.reply.Messages, found)
	x.size += found.Size()
	return len(x.reply.Messages) == x.limit || x.size >= x.opts.ReplyBytes/2
}
