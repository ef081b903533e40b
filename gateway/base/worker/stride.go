// Package worker has the parts of the rule for work that all rooms share: a step that has run out
// of time gets smaller, a room that still fails waits, and metrics show what is left. Each worker
// keeps its own loop: see docs/contributing/architecture.md.
package worker

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"
)

// A step gets shrinkFactor times smaller after a timeout, and grows at least by minGrowth after a
// success.
const shrinkFactor, minGrowth = 4, 1.25

// A Stride is the size of a worker's steps, in a unit of cost such as rows. The zero value takes
// the largest steps. It is safe for concurrent use.
type Stride struct {
	size atomic.Int64 // 0 means the largest
}

// Size returns the size of the next step, from 1 to most.
func (s *Stride) Size(most int) int { return cmp.Or(min(int(s.size.Load()), most), most) }

// Take calls step with [Stride.Size]. step returns how much work it has found, or 0 if it cannot
// tell. If it fails at ctx's deadline, the next step is smaller than that. Other errors change
// nothing.
//
// A success lets the next step grow to fill half of the time, so two steps restore the full size
// after an outage. It always grows a little, because a database may be slow whatever the size.
func (s *Stride) Take(ctx context.Context, most int, step func(size int) (found int, err error)) error {
	size, allowed := s.Size(most), timeLeft(ctx)
	found, err := step(size)
	switch {
	case err == nil && size < most:
		took := max(1, allowed-timeLeft(ctx))
		factor := max(minGrowth, float64(allowed/2)/float64(took))
		s.size.Store(int64(min(math.Ceil(float64(size)*factor), float64(most))))
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		s.size.Store(int64(max(1, min(size, cmp.Or(found, size))/shrinkFactor)))
	}
	return err
}

// Rest returns the pause that leaves the database to other work, factor times as long as a step
// took. It is short, because a long step has mostly waited for the end of an outage.
func Rest(took time.Duration, factor int) time.Duration {
	const longest = 2 * time.Second
	return min(time.Duration(factor)*took, longest)
}

func timeLeft(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return time.Until(deadline)
	}
	return math.MaxInt64
}
