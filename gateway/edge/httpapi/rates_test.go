package httpapi

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A batch over the limit uses up what the request itself left of the burst. Otherwise, it would
// always be refused.
func TestLargeBatchIsAdmitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := New(Options{Limits: Limits{RequestsPerSecond: 100}})
		require.NoError(t, api.Admit("key", 1))
		require.NoError(t, api.Admit("key", 1000))
		var problem *Problem
		require.ErrorAs(t, api.Admit("key", 5), &problem)
		require.InDelta(t, 50*time.Millisecond, problem.RetryAfter, float64(time.Microsecond))
		require.ErrorContains(t, problem, `API key "key" is over the limit of 100 requests per second`)
		require.NoError(t, api.Admit("other key", 1))
	})
}
