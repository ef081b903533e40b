package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/base/words"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// A request begins no further step after workTime, and reads up to maxCandidates messages.
	workTime, maxCandidates = 150 * time.Millisecond, 1000
	// A statement looks at up to maxBlocks blocks in up to maxRooms rooms, so that others get a turn.
	maxBlocks, maxRooms = 5000, 1000
	// A statement reads about batchBytes of messages.
	batchBytes = 256 << 10
	// growth is how many times more blocks of each room a round looks at than the one before.
	growth = 4
	// Costs are in bytes, as for other reads.
	roomCost, blockCost = 64, 4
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
	query  words.Query
	hashes []uint32
	probes [postgres.Probes]uint32
	before message.Position
	limit  int
	end    time.Time

	rooms []*room
	// candidates have all hashes, and were not read yet. They are newest first after each round.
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
	terms := q.Terms()
	slices.SortStableFunc(terms, func(a, b string) int { return len(b) - len(a) }) // longer ones are rarer
	for _, term := range terms {
		x.hashes = append(x.hashes, hashOf(term))
	}
	probed := min(len(terms), postgres.Probes/2)
	for i := 0; i < len(x.probes) && probed > 0; i++ {
		x.probes[i] = probe(x.hashes[i%probed], i/probed%probesPerTerm)
	}
	return x
}

func (x *scan) listRooms(ctx context.Context, q *Query) error {
	list, isPartial, err := x.opts.DB.SearchRooms(ctx, q.Member, q.Channel, x.rules)
	for i, r := range list {
		if x.isSearched(r.Channel) && q.May(r.Channel, r.Role) {
			start := postgres.Place{Channel: r.Channel, Position: x.before}
			x.rooms = append(x.rooms, &room{Place: start, hiddenUntil: r.HiddenUntil})
			x.reply.Partial = x.reply.Partial || isPartial[i]
		}
	}
	x.cost += roomCost * len(list)
	return err
}

// run fills the reply. After the first round, the next page always begins earlier than this one.
func (x *scan) run(ctx context.Context) error {
	x.end = x.opts.Now().Add(workTime)
	for depth := 1; ; depth = min(growth*depth, maxBlocks) {
		if err := x.round(ctx, depth); err != nil {
			return err
		}
		// All rooms are searched down to the horizon, so later candidates are in their final order.
		var horizon message.Position
		for _, r := range x.rooms {
			if !r.isDone && r.Compare(horizon) > 0 {
				horizon = r.Position
			}
		}
		isFull, err := x.verify(ctx, horizon)
		switch {
		case err != nil || isFull || horizon == (message.Position{}):
			return err
		case x.isOver():
			x.reply.Next = protocol.CursorAt(horizon)
			return nil
		}
	}
}

func (x *scan) isOver() bool { return x.read >= maxCandidates || !x.opts.Now().Before(x.end) }

// round looks at further blocks of the rooms that can still have a message of this page.
func (x *scan) round(ctx context.Context, depth int) error {
	var enough message.Position
	if missing := x.limit - len(x.reply.Messages); len(x.candidates) >= missing {
		enough = x.candidates[missing-1].Position
	}
	open := slices.DeleteFunc(slices.Clone(x.rooms), func(r *room) bool { return r.isDone || r.Compare(enough) <= 0 })
	depth = max(1, min(depth, maxBlocks/max(1, len(open))))
	for some := range slices.Chunk(open, maxRooms) {
		places := make([]postgres.Place, len(some))
		for i, r := range some {
			places[i], r.isDone = r.Place, true // unless the scan stops in it
		}
		x.cost += blockCost * depth * len(some)
		err := x.opts.DB.ScanBlocks(ctx, places, depth, x.probes, func(b *postgres.ScannedBlock) { x.add(some[b.Index], b) })
		if err != nil {
			return err
		}
	}
	x.sortCandidates()
	return nil
}

func (x *scan) add(r *room, b *postgres.ScannedBlock) {
	if b.IsLast && b.Start.At > r.hiddenUntil {
		r.Position, r.isDone = b.Start, false
	}
	x.cost += len(b.Entries) / 16
	for _, e := range entriesOf(b.Entries, b.Start) {
		if e.At > r.hiddenUntil && e.Compare(x.before) < 0 && e.Compare(x.dropped) > 0 && e.hasAll(x.hashes) {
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

// verify reads the candidates down to a horizon, and adds those that match. If the page ends among
// them, it sets the reply's cursor, and returns true.
func (x *scan) verify(ctx context.Context, horizon message.Position) (isFull bool, _ error) {
	for len(x.candidates) > 0 && x.candidates[0].Compare(horizon) >= 0 {
		n := min(len(x.candidates), x.limit-len(x.reply.Messages)+x.read/4) // more if many did not match
		for x.candidates[n-1].Compare(horizon) < 0 {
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
		isLast := horizon == (message.Position{}) && x.dropped == (message.Position{}) &&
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
