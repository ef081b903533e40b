package pusher

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
)

func TestRetryEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, tries := time.Now(), 0
		err := retry(time.Sleep, func() *protocol.Error {
			tries++
			return &protocol.Error{Code: protocol.CodeRateLimited, RetryAfterMs: 500}
		})
		require.Equal(t, protocol.CodeRateLimited, err.Code)
		require.InDelta(t, maxJoinWait.Seconds(), time.Since(begin).Seconds(), 1)
		require.Equal(t, 22, tries)
	})
	for _, want := range []*protocol.Error{nil, {Code: protocol.CodeForbidden}} {
		require.Equal(t, want, retry(nil, func() *protocol.Error { return want }))
	}
}
