package history

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A message on its own is answered at once, and so is nearly each of a backend that awaits one
// answer after the other. A stream of messages shares commits, and each waits only briefly.
func testBusyClustersShareCommits(t *testing.T, server *postgrestest.Conn) {
	p := startMesh(t, server, 0, 1)[0]
	commits := func() int {
		n, err := strconv.Atoi(server.SQL("SELECT max(n) FROM starling.progress")[0])
		require.NoError(t, err)
		return n
	}
	delayed := 0
	for i := range 90 {
		begin := time.Now()
		p.mustStore(fmt.Sprint("awaited", i))
		if time.Since(begin) > 0 {
			delayed++
			require.Greater(t, i, 10)
		}
	}
	require.LessOrEqual(t, delayed, 3)

	before, waited := commits(), make(chan time.Duration, 200)
	for i := range cap(waited) {
		begin := time.Now()
		_, err := p.hub.Publish("r", "chat", i, hub.PublishOptions{MID: fmt.Sprint("m", i), OnStored: func(partial bool) {
			if !partial {
				waited <- time.Since(begin)
			}
		}})
		require.NoError(t, err)
		pass(2 * time.Millisecond)
	}
	pass(time.Second)
	require.Len(t, waited, cap(waited))
	var total time.Duration
	for range cap(waited) {
		d := <-waited
		require.LessOrEqual(t, d, 16*time.Millisecond)
		total += d
	}
	require.Less(t, total/time.Duration(cap(waited)), 6*time.Millisecond, "large batches follow each other sooner")
	require.Less(t, commits()-before, 70)

	begin := time.Now()
	p.mustStore("quiet again")
	require.Zero(t, time.Since(begin))
}

func testReadsOfNewMessagesShareCommits(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	first, late := mesh[0], mesh[1]
	first.mustStore("a", "b", "c")
	pass(200 * time.Millisecond)
	confirmed := func(saving Saving) string {
		read, partial := saving(t.Context())
		require.False(t, partial)
		return read.MID
	}

	begin := time.Now()
	require.Equal(t, "a", confirmed(first.MarkJustRead("eve", "r", "a")))
	require.Zero(t, time.Since(begin), "a quiet gateway commits at once")
	var savings []Saving
	for i := range 200 {
		savings = append(savings, first.MarkJustRead(fmt.Sprint("member", i), "r", "b"))
		pass(2 * time.Millisecond)
	}
	for _, saving := range savings {
		require.Equal(t, "b", confirmed(saving))
	}
	require.Equal(t, []string{"200 true"},
		server.SQL("SELECT count(*) || ' ' || (count(DISTINCT xmin::text) < 40) FROM starling.reads WHERE mid = 'b'"))

	// An erasure wins over a position that waits for its commit.
	first.MarkJustRead("ann", "r", "b")
	saving := first.MarkJustRead("erased", "r", "b")
	require.NoError(t, first.ForgetReads(t.Context(), "erased"))
	server.SQL("DELETE FROM starling.reads WHERE member = 'erased'")
	confirmed(saving)
	require.Empty(t, server.SQL("SELECT mid FROM starling.reads WHERE member = 'erased'"))

	// A gateway that has not heard of a further position answers with the table's.
	late.delay.Store(int64(500 * time.Millisecond))
	require.Equal(t, "c", confirmed(first.MarkJustRead("bob", "r", "c")))
	require.Equal(t, "c", confirmed(late.MarkJustRead("bob", "r", "a")))

	first.isDown.Store(true)
	_, partial := first.MarkJustRead("cy", "r", "c")(t.Context())
	require.True(t, partial)
	first.isDown.Store(false)
	pass(5 * time.Second)
	require.Equal(t, []string{"c"}, server.SQL("SELECT mid FROM starling.reads WHERE member = 'cy'"))
	require.Nil(t, first.MarkJustRead("eve", "r", "c"), "for an older message, the table must be asked first")
}
