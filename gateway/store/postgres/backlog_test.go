package postgres

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A queuedTable is an outbox in memory that is read like [Outbox.Look] does.
type queuedTable struct {
	*backlog
	rows  map[int64]OutboxRef
	fresh []OutboxRef
	n     int64
	xid   uint64
}

func newQueuedTable() *queuedTable {
	return &queuedTable{backlog: newBacklog(3 * rowsPerTurn), rows: make(map[int64]OutboxRef)}
}

// commit adds a transaction with a row for each channel.
func (q *queuedTable) commit(channels ...int32) {
	q.xid++
	for _, channel := range channels {
		q.n++
		q.rows[q.n] = OutboxRef{XID: q.xid, N: q.n, channel: channel}
		q.fresh = append(q.fresh, q.rows[q.n])
	}
}

func (q *queuedTable) take() []OutboxRef {
	if q.isExhausted() {
		q.backlog, q.fresh = newBacklog(q.size), nil
		for _, n := range slices.Sorted(maps.Keys(q.rows)) {
			q.fresh = append(q.fresh, q.rows[n])
		}
	}
	add := q.adder()
	for _, id := range q.fresh {
		add(id)
	}
	q.fresh = nil
	ids := q.next(nil)
	for _, id := range ids {
		delete(q.rows, id.N)
	}
	return ids
}

func TestABulkPublishLargerThanTheBacklogHoldsUpNoOtherChannel(t *testing.T) {
	for name, step := range map[string]int32{"in one channel": 0, "to each user": 1} {
		q := newQueuedTable()
		channels := make([]int32, 10*q.size)
		for i := range channels {
			channels[i] = 2 + step*int32(i)
		}
		q.commit(channels...)
		for len(q.rows) > 0 {
			q.commit(1)
			ids := q.take()
			require.LessOrEqual(t, len(ids), rowsPerTurn+1, name)
			require.EqualValues(t, 1, ids[len(ids)-1].channel, name)
		}
	}
}

// Others wait for a turn, so it must not get slower with each user that a broadcast has left.
func TestATurnAllocatesNothingForTheRowsThatWait(t *testing.T) {
	allocations := func(users int) float64 {
		q := newQueuedTable()
		q.backlog = newBacklog(users)
		channels := make([]int32, users)
		for i := range channels {
			channels[i] = 2 + int32(i)
		}
		q.commit(channels...)
		return testing.AllocsPerRun(3, func() {
			q.commit(1)
			q.take()
		})
	}
	require.Less(t, allocations(backlogSize), 1.5*allocations(5*rowsPerTurn))
}

func TestOutboxRowsKeepTheOrderOfTheirChannelAndTransaction(t *testing.T) {
	if testing.Short() {
		t.Skip("tries many random transactions")
	}
	for seed := range uint64(10) {
		q, random := newQueuedTable(), rand.New(rand.NewPCG(seed, 0))
		inChannel, inTransaction, taken := make(map[int32]int64), make(map[uint64]int64), int64(0)
		for round := 0; round < 20 || len(q.rows) > 0; round++ {
			for range random.IntN(max(1, 20-round)) {
				first, spread := random.Int32N(30), []int32{1, 1, 2, 10_000}[random.IntN(4)]
				channels := make([]int32, []int{1, 1, 1, 1, 1, 3, 3, 3, 900, 5000}[random.IntN(10)])
				for i := range channels {
					channels[i] = first + random.Int32N(spread)
				}
				q.commit(channels...)
			}
			for _, id := range q.take() {
				if id.N <= max(inChannel[id.channel], inTransaction[id.XID]) {
					t.Fatalf("seed %d: %+v was overtaken", seed, id)
				}
				inChannel[id.channel], inTransaction[id.XID] = id.N, id.N
				taken++
			}
			require.LessOrEqual(t, len(q.ids), 2*q.size)
			require.Less(t, round, 1000, "seed %d: rows remain", seed)
		}
		require.Equal(t, q.n, taken)
	}
}
