package webhooks

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

// A leader follows a newer one as soon as it hears of it, and ignores older ones from then on.
func TestNewestLeaderWins(t *testing.T) {
	for newer, older := range map[epoch]epoch{{2, 2}: {1, 3}, {1, 3}: {1, 2}} {
		now := time.Unix(1_000_000, 0)
		j := newTestJournal(1, allEvents(), &now)
		require.True(t, j.elect(nil))
		j.publish(Event{Type: settings.ClientEvent})
		p, _ := j.heartbeat()
		require.False(t, j.replied(2, p, state{Epoch: newer}))
		require.False(t, j.leads())
		require.Len(t, j.queue, 1, "the new leader may lack the event")
		require.Equal(t, state{Epoch: newer, Led: true}, j.receive(push{Epoch: older}, nil))
	}
}

// Late replies and reports don't make a former leader push, add or deliver anything.
func TestFollowersOnlyFollow(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	j.replied(2, push{}, state{})
	j.receive(push{Epoch: epoch{2, 2}, Records: []pushed{{Type: settings.ClientEvent}}}, nil)
	require.False(t, j.replied(3, push{}, state{}))
	require.Empty(t, j.pushes())
	j.take(report{Mismatches: []mismatch{{Channel: "r"}}}, func(_ subject, fn func(bool)) { fn(false) })
	require.EqualValues(t, 1, j.state().Next)
	require.False(t, j.release())
	require.Zero(t, j.next(all, 1))
	require.True(t, j.isIdle(all))
}

// What is delivered and copied is counted by each leader, so it says nothing about the events of
// the next one.
func TestPositionsEndWithTheirLeader(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	for range 3 {
		j.publish(Event{Type: settings.ClientEvent})
	}
	require.True(t, j.release())
	j.confirm(all, j.next(all, 3))

	missed := pushed{Type: settings.ClientEvent}
	j.receive(push{Epoch: epoch{2, 2}, Records: []pushed{missed, missed}}, nil)
	now = now.Add(silence)
	require.True(t, j.elect(nil))
	p, _ := j.heartbeat()
	require.True(t, j.replied(3, p, state{}))
	require.Empty(t, j.next(all, 3).events, "no other gateway has them")
	j.lost(3)
	require.True(t, j.release())
	require.Len(t, j.next(all, 3).events, 2)
}

// Events that were copied can be delivered, even if the gateway with the copy is lost and the
// remaining ones lack them.
func TestCopiedEventsStayReleased(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	p, _ := j.heartbeat()
	j.replied(3, p, state{})
	j.publish(Event{Type: settings.ClientEvent})
	j.replied(2, p, state{Next: 1})
	require.True(t, j.release())
	require.False(t, j.release())
	j.lost(2)
	require.False(t, j.release(), "nothing is new")
	require.Len(t, j.next(all, 3).events, 1)
}
