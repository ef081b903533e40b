package allowance

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func TestEveryRequestHasACost(t *testing.T) {
	for _, request := range protocol.RequestTypes() {
		cost := CostOf(request)
		require.NotZero(t, cost.Class, "add %q to the table in costs.go", request)
		if cost.Reads != nil || cost.InCrowd || cost.IsSlow != nil {
			require.True(t, cost.Reads != nil && cost.Class == Query, "%q reads stored messages", request)
		}
	}
}

func TestEveryKindHasARate(t *testing.T) {
	one := limits.Rate{PerSecond: 1, Burst: 1}
	for kind, rate := range (&Options{Messages: one, Pace: one}).rates() {
		require.True(t, rate.PerSecond > 0 && rate.Burst > 0, "kind %d", kind)
	}
}

func TestOnlyMembersWhoOweSomethingAreRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := New(Options{Pace: limits.Rate{PerSecond: 1, Burst: 1}})
		m.Charge("eve", Sending, 1_000_000)
		m.Add("ann", Queued, 7)
		for i := range 10_000 {
			time.Sleep(time.Second)
			m.ChargeRead(strconv.Itoa(i), OrdinaryRead)
		}
		require.Less(t, m.Len(), 100)
		require.Positive(t, m.Overdraft("eve", Sending))
		require.Equal(t, 7, m.Add("ann", Queued, 0))
	})
}
