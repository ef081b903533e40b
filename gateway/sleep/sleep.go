// Package sleep waits for a duration or until a context is done.
package sleep

import (
	"context"
	"time"
)

// For waits for d and returns true, or returns false if ctx is done before that.
func For(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
