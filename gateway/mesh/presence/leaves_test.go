package presence

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A confirming is a confirmer with a clock and two peers, a and b.
type confirming struct {
	*confirmer
	t    *testing.T
	now  time.Time
	a, b witness
	// pause is the pause after the last step.
	pause time.Duration
}

func newConfirming(t *testing.T) *confirming {
	return &confirming{confirmer: newConfirmer(), t: t, now: time.Unix(1e9, 0), a: witness{boot: 1}, b: witness{boot: 2}}
}

// after advances the clock and checks what is due then.
func (c *confirming) after(d time.Duration, query, release uint64, peers ...witness) {
	c.t.Helper()
	c.now = c.now.Add(d)
	q, r, pause := c.step(c.now, peers)
	c.pause = pause
	require.Equal(c.t, [2]uint64{query, release}, [2]uint64{q, r}, "round to query, batch to release")
}

func TestLeaveWaitsForEveryAnswer(t *testing.T) {
	c := newConfirming(t)
	c.after(0, 0, 0, c.a, c.b)
	require.EqualValues(t, 1, c.hold(c.now))
	require.EqualValues(t, 1, c.hold(c.now), "members that leave at about the same time share a batch")
	c.after(0, 1, 0, c.a, c.b)
	c.a.answered = 1
	c.after(time.Second, 0, 0, c.a, c.b)
	c.b.answered = 1
	c.after(time.Second, 0, 1, c.a, c.b)
	c.after(time.Second, 0, 0, c.a, c.b)
}

func TestLeaveWithNobodyToAsk(t *testing.T) {
	c := newConfirming(t)
	c.hold(c.now)
	c.after(0, 0, 1)

	// From now on, batches and rounds have different numbers.
	c.hold(c.now)
	c.after(0, 1, 0, c.a, c.b)
	require.EqualValues(t, 1, c.current())
	c.b.answered = 1
	c.after(0, 0, 0, c.a, c.b)
	require.EqualValues(t, 3, c.hold(c.now))
	c.a.answered = 1
	c.after(0, 0, 2, c.a) // b had answered before it was lost
}

func TestQueriesArePaced(t *testing.T) {
	c := newConfirming(t)
	c.hold(c.now)
	c.after(0, 1, 0, c.a)
	require.EqualValues(t, 2, c.hold(c.now), "the answer to the last query may be on its way")
	c.after(queryPace/4, 0, 0, c.a)
	require.Equal(t, queryPace*3/4, c.pause, "until the next query is due")
	require.EqualValues(t, 2, c.hold(c.now))
	c.after(queryPace*3/4, 2, 0, c.a)
	require.Equal(t, 2*queryPace, c.pause, "in case that nobody answers")
	c.a.answered = 2
	c.after(0, 0, 2, c.a)
	require.Zero(t, c.pause)
}

// If a peer is removed, a member may have moved from it to a peer that had already answered. So all
// peers are queried again.
func TestLostPeerRepeatsTheQuery(t *testing.T) {
	c := newConfirming(t)
	c.hold(c.now)
	c.after(0, 1, 0, c.a, c.b)
	c.a.answered = 1
	c.after(time.Second, 2, 0, c.a)
	c.a.answered = 2
	c.after(0, 0, 1, c.a)

	c.hold(c.now)
	c.after(time.Second, 3, 0, c.a, c.b)
	c.a.answered, c.b.answered = 2, 3
	c.after(time.Second, 0, 0, c.a, c.b)
	c.after(time.Second, 0, 0, c.a) // b had answered before it was lost
}

func TestFullStateRepeatsTheQuery(t *testing.T) {
	c := newConfirming(t)
	c.hold(c.now)
	c.after(0, 1, 0, c.a)
	c.repeat()
	c.a.answered = 1
	c.after(time.Second, 2, 0, c.a)
	c.a.answered = 2
	c.after(0, 0, 1, c.a)
}

func TestHoldIsBounded(t *testing.T) {
	c := newConfirming(t)
	c.hold(c.now)
	c.after(0, 1, 0, c.a)
	c.after(maxHold-time.Nanosecond, 0, 0, c.a)
	c.repeat()
	require.EqualValues(t, 2, c.hold(c.now), "a new leave does not share the time of an old one")
	c.after(time.Nanosecond, 2, 1, c.a)

	c.restart(c.now.Add(time.Hour)) // the process was suspended
	c.after(time.Hour, 3, 0, c.a)
	c.after(maxHold, 0, 2, c.a)
}
