package history

import (
	"context"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// In a kept channel, the table decides what is stored. Normally, the memory has each new row, too,
// and saves reading the table. This file says when that is not certain.

// trustsMemory reports whether all new rows reach this gateway's memory, as far as it knows.
func (h *History) trustsMemory() bool {
	return h.log.HasAll() && !h.pauses.wasPaused() && !h.archiver.MayBeShared()
}

// isIsolated reports whether others may have confirmed changes that will never reach this memory: a
// gateway outside the cluster writes to the table, or this one was cut off or paused. If the table
// then fails, the memory must not answer instead.
func (h *History) isIsolated() bool {
	return h.HasUnreachableGateways() || h.pauses.wasPaused()
}

// mayBeStale reports whether the table may have a later version of a message than the memory, or
// another copy of it. That is so while the memory is not trusted, and for messages from before a
// break or a retry on another gateway.
func (h *History) mayBeStale(m *message.Message) bool {
	return h.IsKept(m.Channel) && (!h.trustsMemory() || h.log.MayBeStale(m.Channel, m.Position))
}

// Refresh applies the table's version to a message from the memory, if that may be a later one.
func (h *History) Refresh(ctx context.Context, m *message.Message) error {
	if !h.mayBeStale(m) {
		return nil
	}
	return h.rows.applyRow(ctx, m)
}

// longPause is a time without work after which the other gateways may have given this one up.
const longPause = 5 * time.Second

// A pauseDetector notices that the process was paused. The gateway then believes that it is in step
// with the others, although they may have deleted messages without it.
type pauseDetector struct {
	mu sync.Mutex
	// last is when [History.Run] last worked, or zero unless it runs.
	last time.Time
	// isSynced reports whether the others have answered since a pause. It is nil if there was none.
	isSynced func() bool
}

// beat records that the gateway works.
func (p *pauseDetector) beat(l *log.Log) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isOverdue() {
		p.isSynced = l.Sync()
	}
	p.last = time.Now()
}

func (p *pauseDetector) isOverdue() bool { return !p.last.IsZero() && time.Since(p.last) > longPause }

// wasPaused reports whether the gateway has not heard from all others since a pause.
func (p *pauseDetector) wasPaused() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isSynced != nil && p.isSynced() {
		p.isSynced = nil
	}
	return p.isSynced != nil || p.isOverdue()
}
