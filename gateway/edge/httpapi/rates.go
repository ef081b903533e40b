package httpapi

import (
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
)

// burst returns how many requests of one API key may come at once. A whole batch must fit.
func (l Limits) burst() int { return max(l.RequestsPerSecond, l.BatchMessages) }

// newRates returns the limiter for the requests of each API key.
func newRates(l Limits) *limits.Keyed[string] {
	return limits.NewKeyed[string](limits.KeyedOptions{
		PerSecond: l.RequestsPerSecond, Burst: l.burst(), MaxKeys: limits.ManyKeys,
	})
}

// Admit takes n requests from a key's rate limit, or returns a [*Problem] that says when to retry.
func (a *API) Admit(key string, n int) error {
	if n <= 0 {
		return nil
	}
	n = min(n, max(a.opts.Limits.burst()-1, 1)) // the request itself took one
	wait := a.rates.TakeN(key, n, time.Now())
	if wait == 0 {
		return nil
	}
	a.metrics.limited.Inc()
	problem := Problemf(CodeRateLimited,
		"API key %q is over the limit of %d requests per second (spec.rateLimits.perAPIKey.requestsPerSecond)",
		key, a.opts.Limits.RequestsPerSecond)
	problem.RetryAfter = max(wait, time.Millisecond)
	return problem
}
