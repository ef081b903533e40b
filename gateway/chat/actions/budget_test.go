package actions

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func TestOnlyHeavyReadersWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFixture(t, nil).Budget()
		waited := func(reader string) time.Duration {
			begin := time.Now()
			_, err := b.Wait(t.Context(), Read{Reader: reader}, begin)
			require.Nil(t, err)
			return time.Since(begin)
		}
		for range 100 { // an app opens all its channels
			b.Spend("ann", allowance.OrdinaryRead)
		}
		require.False(t, b.IsHeavy("ann"))

		b.Spend("own", CostOfUnread(100, 100*1000))
		require.True(t, b.IsHeavy("own"), "100 channels with 1,000 of the member's own messages each")

		b.Spend("eve", CostOfUnread(protocol.MaxUnreadChannels, 100*protocol.MaxUnreadChannels))
		b.Spend("mal", heavyPerSecond)
		require.Zero(t, waited("mal"))
		_, err := b.Wait(t.Context(), Read{Reader: "eve"}, time.Now().Add(time.Second/2-MaxReadDelay))
		require.Equal(t, protocol.CodeRateLimited, err.Code)
		require.Zero(t, waited("ann"))
		require.Equal(t, time.Second, waited("eve"), "a turn is as long as the previous read was large")
		require.InDelta(t, 0.5, waited("mal").Seconds(), 0.01)

		time.Sleep(2 * MaxReadDelay)
		require.False(t, b.IsHeavy("mal"))
	})
}

func TestARefusedReadReturnsSoonUnlessTheArchiveIsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFixture(t, nil).Budget()
		for perSecond, want := range map[float64]time.Duration{100: MaxWait, 0: retryLater} {
			b.admission = newAdmission(answering(perSecond))
			time.Sleep(time.Second)
			require.InDelta(t, want.Milliseconds(), b.Postpone(unavailable("late")).RetryAfterMs, 50)
		}
	})
}

func TestLargeRequestsReadTheArchiveOneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFixture(t, nil).Budget()
		waits := func(expected int) bool {
			begin := time.Now()
			b.enterArchive(t.Context(), expected)()
			return time.Since(begin) == MaxWait
		}
		leave := b.enterArchive(t.Context(), CostOfLimit(protocol.MaxLimit))
		require.False(t, waits(CostOfLimit(256)) || waits(CostOfChannels(128)))
		require.True(t, waits(CostOfLimit(257)) && waits(CostOfChannels(129)))
		leave()
		require.False(t, waits(CostOfLimit(protocol.MaxLimit)))
	})
}

// Counting in a hundred rooms can take long, and the requests of several members share a statement.
func TestAMemberCountsManyRoomsOneRequestAtATime(t *testing.T) {
	for _, request := range []protocol.RequestType{protocol.Inbox, protocol.Unread} {
		synctest.Test(t, func(t *testing.T) {
			b := newFixture(t, nil).Budget()
			begins := func(member string, r protocol.Request) bool {
				r.Type = request
				_, err := b.Wait(t.Context(), ArchiveRead(member, &r, nil), time.Now())
				return err == nil
			}
			many := protocol.Request{Channels: []string{"a", "b"}}
			require.True(t, begins("eve", many))
			require.False(t, begins("eve", many), request)
			require.True(t, begins("ann", many))
			require.True(t, begins("eve", protocol.Request{Channels: []string{"a"}}))
			require.True(t, begins("eve", protocol.Request{Total: true}), "a total has its own line")
		})
	}
}
