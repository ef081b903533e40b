package rooms

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

func TestNoticesAreOnlyGivenUpWhileTheEndpointWorks(t *testing.T) {
	const ok, bad = webhooks.Delivered, webhooks.Failed
	for name, tt := range map[string]struct {
		request []webhooks.Outcome
		givenUp int
	}{
		"some recipients fail":    {[]webhooks.Outcome{bad, ok, bad, bad, ok}, 3},
		"the last one fails":      {[]webhooks.Outcome{ok, ok, bad}, 1},
		"an outage":               {[]webhooks.Outcome{bad, bad}, 0},
		"an outage of one notice": {[]webhooks.Outcome{bad}, 0},
		"an outage from halfway":  {[]webhooks.Outcome{ok, ok, bad, bad, bad}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			f, begin := newFailures(), time.Now()
			sent := make([]*postgres.Notice, len(tt.request))
			for i := range sent {
				sent[i] = &postgres.Notice{Membership: postgres.Membership{Channel: "old", Member: strconv.Itoa(i)}}
			}
			f.end(f.begin(sent, begin), tt.request, begin)
			failAgain := func(channel string, after time.Duration) (givenUp int) {
				now := begin.Add(after)
				for i, outcome := range tt.request {
					if outcome != bad {
						continue
					}
					n := postgres.Membership{Channel: channel, Member: sent[i].Member}
					if f.end(f.begin([]*postgres.Notice{{Membership: n}}, now), []webhooks.Outcome{bad}, now)[0] {
						givenUp++
					}
				}
				return givenUp
			}
			require.Zero(t, failAgain("old", 29*time.Second))
			require.Equal(t, tt.givenUp, failAgain("old", 30*time.Second))
			require.Zero(t, failAgain("new", time.Minute), "each notice gets its own time")
		})
	}
}

func TestANoticeThatHungDuringAnOutageGetsAnotherTry(t *testing.T) {
	f, now := newFailures(), time.Now()
	to := func(member string) attempt {
		return f.begin([]*postgres.Notice{{Membership: postgres.Membership{Member: member}}}, now)
	}
	failed := []webhooks.Outcome{webhooks.Failed}
	f.end(to("ann"), failed, now)
	now = now.Add(time.Minute)
	hanging := to("ann")
	f.end(to("ben"), []webhooks.Outcome{webhooks.Delivered}, now)
	require.Equal(t, []bool{false}, f.end(hanging, failed, now))
	require.Equal(t, []bool{true}, f.end(to("ann"), failed, now), "the endpoint has recovered, and still fails for Ann")
}

func TestAMemberIsInOneRequestAtATime(t *testing.T) {
	f, now := newFailures(), time.Now()
	isHeld := func() bool {
		_, heldUntil := f.standing("eve", now)
		return heldUntil.After(now)
	}
	request := f.begin([]*postgres.Notice{{Membership: postgres.Membership{Member: "eve"}}}, now)
	require.True(t, isHeld())
	f.end(request, []webhooks.Outcome{webhooks.Delivered}, now)
	require.False(t, isHeld())
}
