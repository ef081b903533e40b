package client_test

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// followTotal has the latest of a client's totals until the test ends.
func followTotal(t *testing.T, totals func(context.Context) iter.Seq2[int, error]) *atomic.Int64 {
	t.Helper()
	var (
		total   atomic.Int64
		running sync.WaitGroup
	)
	ctx, cancel := context.WithCancel(t.Context())
	running.Go(func() {
		for n := range totals(ctx) {
			total.Store(int64(n))
		}
	})
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})
	return &total
}

func TestTheTotalNeedsARequestOnlyWithFurtherRooms(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(numberedTokens())
		p, total := s.welcome("a"), followTotal(t, c.TotalUnread)
		entries := make([]string, 100)
		for i := range entries {
			entries[i] = fmt.Sprintf(`{"channel":"r%d","unread":2,"muted":%t,"ts":1}`, i, i < 10)
		}
		page := func(next string) {
			p.reply(p.expect("inbox"), fmt.Sprintf(`{"channels":[%s],"next":%q}`, strings.Join(entries, ","), next))
		}
		becomes := func(want int) {
			t.Helper()
			synctest.Wait()
			p.quiet()
			require.EqualValues(t, want, total.Load())
		}
		const changed = `{"type":"starling:inbox","payload":{},"ts":1}`
		page("")
		becomes(180)

		p.say(changed)
		page("more")
		r := p.expect("inbox")
		require.Contains(t, r.text, `{"channels":[],"total":true}`)
		p.reply(r, `{"channels":[],"unread":500}`)
		becomes(500)

		p.close(4001)
		p = s.welcomeAs("ben")
		p.expect("inbox")
		becomes(0)
	})
}
