package overview

import (
	"sync"
	"time"
)

// HistorySteps is the size of a [History]: ten minutes in steps of five seconds.
const HistorySteps = 120

// A History stores the latest steps. The zero value is empty. It is safe for concurrent use.
type History struct {
	mu    sync.Mutex
	steps [HistorySteps]Step
	next  int
	full  bool
}

// Add adds a step. A full history drops the oldest one.
func (h *History) Add(s Step) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.steps[h.next] = s
	h.next++
	if h.next == HistorySteps {
		h.next, h.full = 0, true
	}
}

// Since returns the steps that ended after a time in Unix seconds, oldest first.
func (h *History) Since(at int64) []Step {
	h.mu.Lock()
	defer h.mu.Unlock()
	var out []Step
	take := func(steps []Step) {
		for _, s := range steps {
			if s.At > at {
				out = append(out, s)
			}
		}
	}
	if h.full {
		take(h.steps[h.next:])
	}
	take(h.steps[:h.next])
	return out
}

// Last returns the latest step, or nil.
func (h *History) Last() *Step {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.next == 0 && !h.full {
		return nil
	}
	last := h.steps[(h.next+HistorySteps-1)%HistorySteps]
	return &last
}

// Quantile returns the quantile q of a histogram, interpolated linearly within a bucket, and false
// if the histogram is empty. bounds has the upper bounds of the buckets. counts has one more entry,
// for values over the last bound, which are treated as equal to it.
func Quantile(q float64, bounds []time.Duration, counts []uint64) (value time.Duration, ok bool) {
	total := uint64(0)
	for _, n := range counts {
		total += n
	}
	if total == 0 || len(bounds) == 0 {
		return 0, false
	}
	rank, below := q*float64(total), float64(0)
	for i, bound := range bounds {
		n := float64(counts[i]) //nolint:gosec // counts is longer than bounds
		if below+n >= rank && n > 0 {
			low := time.Duration(0)
			if i > 0 {
				low = bounds[i-1]
			}
			return low + time.Duration(float64(bound-low)*(rank-below)/n), true
		}
		below += n
	}
	return bounds[len(bounds)-1], true
}
