package postgres_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Writers that store copies of the same messages at once leave one row for each key, with the
// changes of any copy.
func testKeysOfTwoWriters(t *testing.T, s *store) {
	const keys, rounds = 20, 15
	var writers errgroup.Group
	for writer := range 3 {
		a := open(t, s.cfg)
		writers.Go(func() error {
			for round := range rounds {
				list := messages(fmt.Sprint("c", round), keys)
				for i := range list {
					list[i].Key, list[i].MID = fmt.Sprint(i), fmt.Sprint(list[i].MID, " of ", writer%2)
				}
				list = append(list, changed(list[writer], message.Edit, 1, `"edited"`, keys+writer))
				if _, err := a.Write(t.Context(), &postgres.Batch{Messages: list}); err != nil {
					return err
				}
			}
			return nil
		})
	}
	require.NoError(t, writers.Wait())
	require.Equal(t, []string{fmt.Sprint(keys*rounds, " ", 3*rounds)},
		s.sql("SELECT count(*) || ' ' || sum(rev) FROM $.messages"))
	first, err := s.Find(t.Context(), "c0", "c0-7 of 0")
	require.NoError(t, err)
	second, err := s.Find(t.Context(), "c0", "c0-7 of 1")
	require.NoError(t, err)
	require.Equal(t, first, second)
}

// A page has a reaction from memory. If another copy of it gets the row meanwhile, the page must
// not show that, too. A later message with the same key is a different one.
func testRelatedCopy(t *testing.T, s *store) {
	target, row := nth("room", 1), nth("room", 2)
	row.About, row.Key = target.MID, "like"
	s.write(t, postgres.Batch{Messages: []message.Message{target, row}})
	for later, want := range map[time.Duration]int{time.Millisecond: 0, time.Hour: 1} {
		inMemory := row
		inMemory.MID, inMemory.At = "in memory", row.At+later.Milliseconds()
		r := &postgres.Related{MID: target.MID, Count: 9, Limit: 9}
		except := postgres.Tail{Messages: []message.Message{inMemory, nth("room", 3)}}
		require.NoError(t, s.Relate(t.Context(), "room", except, []*postgres.Related{r}, 1000))
		require.Len(t, r.Events, want, later)
		require.Equal(t, want, r.Counts["message"], later)
	}
}
