package fanout

import "time"

// maxInline limits how many sockets Uncork writes to itself. 16 writes take about 0.2 ms. Shards
// are better at more sockets, because they work in parallel and batch the frames that arrive
// meanwhile.
const maxInline = 16

// Cork announces that the caller is about to queue frames. Until the matching [Pool.Uncork], frames
// for a few sockets don't wake a shard, no matter who queues them. Between the two calls, only
// block for short locks.
func (p *Pool) Cork() { p.corks.Add(1) }

// Uncork writes the queued frames itself if they are for a few sockets, because waking a shard
// would cost more. Otherwise it wakes the shards. It never waits for a client. Don't call it while
// holding a lock that a callback needs.
func (p *Pool) Uncork() {
	p.corks.Add(-1)
	var dirty int64
	for _, sh := range p.shards {
		dirty += sh.dirtyCount.Load()
	}
	for _, sh := range p.shards {
		if sh.dirtyCount.Load() == 0 {
			continue
		}
		inline := dirty <= maxInline && sh.windowSize.Load() == 0 // with a window, it waits for more frames
		if inline && !sh.tryPass() {
			continue // whoever runs the current pass checks for new frames afterwards
		}
		sh.wakeIfDirty()
	}
}

// tryPass runs a pass on the caller's goroutine. It returns false if another pass is running.
func (sh *shard) tryPass() bool {
	if !sh.passing.TryLock() {
		return false
	}
	defer sh.passing.Unlock()
	if sh.dirtyCount.Load() <= maxInline { // other goroutines may have queued many frames meanwhile
		idle := time.Since(sh.lastPass)
		sh.window.after(idle)
		sh.runPass(idle)
	}
	return true
}

// A window is how long a busy shard waits for more frames before it writes. Writing 8 frames at
// once takes an eighth of the system calls, but waiting only helps if many sockets keep getting few
// frames each. Therefore each pass adapts the window:
//
//   - It doubles, from 250 µs up to its limit, if the pass took over 1 ms, the load is over 0.3
//     and sockets got between 1.25 and 8 frames on average. The load is the share of time that the
//     shard recently spent in passes.
//   - It halves, and closes below 250 µs, if the pass was shorter, the load is under 0.15, or
//     sockets got fewer than 1.25 or at least 16 frames on average.
//   - Otherwise it stays the same, to avoid oscillation.
//
// The window also closes after 50 ms without work. It is skipped while a socket has more frames
// than one write can hold.
//
// The load thresholds and the default limit of 16 ms, one frame of a screen, were tuned with 300
// publishes per second to 1,000 sockets on two cores. Compared to a limit of 10 ms, they save a
// fifth of the CPU time per delivery and add 2 ms to the median latency.
type window struct {
	limit time.Duration
	size  time.Duration
	load  float64
}

const (
	minWindow   = 250 * time.Microsecond
	longPass    = time.Millisecond
	smallBatch  = 8
	largeBatch  = 16
	lowLoad     = 0.15
	highLoad    = 0.3
	windowReset = 50 * time.Millisecond
)

// after returns how long to wait for more frames, given how long the shard was idle.
func (w *window) after(idle time.Duration) time.Duration {
	if idle > windowReset {
		w.size, w.load = 0, 0
	}
	return w.size
}

func (w *window) adapt(p pass) {
	if p.writes == 0 {
		return
	}
	share := float64(p.busy) / float64(max(1, p.busy+p.idle))
	w.load += (share - w.load) / 4
	batch := p.frames / p.writes
	useless := 4*p.frames < 5*p.writes // hardly any socket got a second frame
	switch {
	case p.busy < longPass, w.load < lowLoad, batch >= largeBatch, useless:
		if w.size /= 2; w.size < minWindow {
			w.size = 0
		}
	case w.load > highLoad && batch < smallBatch:
		w.size = min(max(2*w.size, minWindow), w.limit)
	}
}
