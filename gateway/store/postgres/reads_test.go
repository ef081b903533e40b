package postgres_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Read positions only move forward, and counts leave out own and deleted messages.
func testReads(t *testing.T, s *store) {
	list := messages("c", 200)
	for i := range list {
		list[i].From = "ann"
	}
	list[195].Boot = 7
	list[198].From, list[197].Change.Kind = "bob", message.Delete
	list = append(list, messages("d", 3)...)
	list[200].From = ""         // from a backend
	list[201].At = list[200].At // only their numbers differ
	s.write(t, postgres.Batch{Messages: list})
	read := func(i int) postgres.Read {
		return postgres.Read{Member: "bob", Channel: "c", MID: list[i].MID, Position: list[i].Position}
	}
	for _, i := range []int{3, 195, 7} {
		s.saveReads(t, []postgres.Read{read(i)})
	}
	others := []postgres.Read{{Member: "bob", Channel: "e", MID: "m"}, {Member: "ann", Channel: "d", MID: "m"}}
	s.saveReads(t, others)
	require.Equal(t, "bob", others[0].Member, "the caller's list keeps its order")
	stored, err := s.Reads(t.Context(), "bob", []string{"c", "d"})
	require.NoError(t, err)
	require.Equal(t, []postgres.Read{read(195)}, stored)
	next := read(195)
	next.Number++ // in the same millisecond
	s.saveReads(t, []postgres.Read{next})
	stored, err = s.Reads(t.Context(), "bob", []string{"c"})
	require.NoError(t, err)
	require.Equal(t, []postgres.Read{next}, stored)
	versions := s.sql("SELECT xmin::text || xmax FROM $.reads")
	s.saveReads(t, append(others, read(3), next))
	require.Equal(t, versions, s.sql("SELECT xmin::text || xmax FROM $.reads"), "neither written nor locked again")

	ranges := []postgres.Range{
		{Channel: "c", After: list[195].Position, Limit: 100},
		{Channel: "none", Limit: 100},
		{Channel: "c", Limit: 100},
		{Channel: "c", From: list[50].Position, Limit: 100},
		{Channel: "c", After: list[10].Position, From: list[50].Position, Limit: 100},
		{Channel: "d", Limit: 100},
		{Channel: "d", After: list[200].Position, Limit: 100},
	}
	for i := range ranges {
		ranges[i].Member = "bob"
	}
	counts, err := s.Count(t.Context(), ranges)
	require.NoError(t, err)
	var got [][2]int
	for _, n := range counts {
		got = append(got, [2]int{n.Unread, n.Scanned})
	}
	require.Equal(t, list[49].Number, counts[3].Newest.Number)
	require.Equal(t, [][2]int{{2, 3}, {0, 0}, {100, 101}, {50, 50}, {39, 39}, {3, 3}, {2, 2}}, got,
		"the member's own messages are looked at too")
}

// Positions are deleted some time after the messages that they mark as read.
func testExpireReads(t *testing.T, s *store) {
	const members = 2500 // more than a step checks
	old := message.Position{At: start - 2*time.Hour.Milliseconds(), Boot: 1, Number: 1}
	var list []postgres.Read
	for i := range members {
		channel := []string{"unlimited", "c"}[i%2]
		list = append(list, postgres.Read{Member: fmt.Sprint("u", i), Channel: channel, MID: "m", Position: old})
	}
	recent := message.Position{At: s.cfg.Now().Add(-time.Second - time.Hour).UnixMilli(), Boot: 1, Number: 2}
	list = append(list, postgres.Read{Member: "u1", Channel: "d", MID: "m", Position: recent},
		postgres.Read{Member: "u1", Channel: "unlimited", MID: "m", Position: old})
	s.saveReads(t, list)
	s.sql("SELECT $.add_member('c', 'u1')") // whose mark needs the position
	_, err := s.SetState(t.Context(), postgres.Membership{Channel: "c", Member: "u1"}, message.StateChange{MarkedUnread: new(true)})
	require.NoError(t, err)
	keep := keeps{"c": time.Second, "d": time.Second}.retention()
	steps := 1
	for after := (postgres.Read{}); ; steps++ {
		next, err := s.ExpireReads(t.Context(), after, keep)
		require.NoError(t, err)
		require.Less(t, steps, 10)
		if after = next; next == (postgres.Read{}) {
			break
		}
	}
	require.Equal(t, 3, steps)
	left := s.sql("SELECT channel || ' ' || count(*) FROM $.reads GROUP BY channel ORDER BY 1")
	require.Equal(t, []string{"c 1", "d 1", "unlimited 1251"}, left)
}

func (s *store) saveReads(t *testing.T, list []postgres.Read) {
	t.Helper()
	_, err := s.SaveReads(t.Context(), list)
	require.NoError(t, err)
}

// A crowd's reads share round trips. Each gets its own rows, even beside a statement that fails.
func testSharedReads(t *testing.T, s *store) {
	const readers = 20
	var all []message.Message
	for n := range readers {
		all = append(all, messages(fmt.Sprint("c", n), n+1)...)
	}
	s.write(t, postgres.Batch{Messages: all})
	s.sql(fmt.Sprintf("SELECT $.add_member('c' || n, 'm' || n) FROM generate_series(0, %d) n", readers))
	for _, isBroken := range []bool{false, true} {
		if isBroken {
			s.sql("ALTER TABLE $.memberships RENAME muted TO other")
		}
		var crowd sync.WaitGroup
		for n := range readers {
			channel := fmt.Sprint("c", n)
			crowd.Go(func() {
				page, err := s.Page(t.Context(), postgres.Query{Channel: channel, Limit: readers, Bytes: 1 << 20})
				if assert.NoError(t, err) && assert.Len(t, page.Messages, n+1) {
					assert.Equal(t, channel, page.Messages[0].Channel)
				}
			})
			crowd.Go(func() {
				list, err := s.Members(t.Context(), channel, "", 5, false)
				if isBroken {
					assert.ErrorContains(t, err, "listing memberships: column s.muted does not exist")
				} else if assert.NoError(t, err) && assert.Len(t, list, 1) {
					assert.Equal(t, fmt.Sprint("m", n), list[0].Read.Member)
				}
			})
		}
		crowd.Wait()
	}
}

func testHeavyReadsLeaveAConnection(t *testing.T, s *store) {
	locker := s.begin(t, "LOCK $.memberships")
	var heavy sync.WaitGroup
	defer heavy.Wait()
	defer locker("COMMIT")
	for n := range 5 {
		ctx := fair.Heavy(fair.For(t.Context(), fmt.Sprint("m", n)))
		heavy.Go(func() { assert.NoError(t, errorOf(s.Members(ctx, "room", "", 5, false))) })
	}
	const waiting = "SELECT 1 FROM pg_locks WHERE NOT granted AND relation = '$.memberships'::regclass"
	eventually(t, func() bool { return len(s.sql(waiting)) > 0 })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 3 {
		require.NoError(t, errorOf(s.Page(ctx, postgres.Query{Channel: "room", Limit: 1, Bytes: 1})))
	}
}
