package history

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// An open message ends as lost when nobody writes to it any more. Silence does not prove that: its
// writer may use a copy, or a gateway whose entries only reach the table.

// endLost ends the messages that nobody writes to any more, and leaves those of kept channels to
// [History.watchKept]. It reports whether any are open, or have an end that is not reported yet.
func (h *History) endLost() (anyOpen bool) {
	abandoned, anyOpen := h.abandoned()
	for _, o := range abandoned {
		if h.IsKept(o.Message().Channel) {
			sleep.Wake(h.wakeKept)
		} else {
			h.lose(o)
		}
	}
	anyWait := h.ends.reportDue()
	return anyWait || anyOpen
}

// abandoned is [log.Log.Lost] without the messages whose writer may still be at work. Of several
// copies, it only returns the one with the most appends.
func (h *History) abandoned() (list []log.Opened, anyOpen bool) {
	lost, anyOpen := h.log.Lost()
	for i, o := range lost {
		m := o.Message()
		isBetterCopy := func(x message.Message) bool {
			if !x.IsOpen() {
				return false
			}
			j := slices.IndexFunc(lost, func(other log.Opened) bool { return other.Position == x.Position })
			if j < 0 { // it may still have a writer
				return true
			}
			return lost[j].Appends > o.Appends || lost[j].Appends == o.Appends && j < i
		}
		if !h.mayBeWrittenOutside(&m, o) && !slices.ContainsFunc(h.copiesOf(&m), isBetterCopy) {
			list = append(list, o)
		}
	}
	return list, anyOpen
}

// mayBeWrittenOutside reports whether a message's writer may use an instance outside the mesh. Once
// that has stopped, the writer has one lease to come here.
func (h *History) mayBeWrittenOutside(m *message.Message, o log.Opened) bool {
	mustEnd := o.IsEvicted || time.Since(time.UnixMilli(m.At)) > MaxOpen
	return !mustEnd && h.IsKept(m.Channel) && h.archiver.WasSharedWithin(m.Growth.Lease)
}

// watchKept ends the abandoned messages of kept channels until ctx is done.
func (h *History) watchKept(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.wakeKept:
			h.endKept(ctx)
		}
	}
}

// endKept ends the abandoned messages of kept channels. One that has ended in the table gets that
// end, and the others end as lost. If the table fails, a message stays open if it may be stale
// ([log.Log.MayBeStale]) and is not evicted.
func (h *History) endKept(ctx context.Context) {
	abandoned, _ := h.abandoned()
	var (
		mids []string
		rows map[string]message.Message
	)
	for _, o := range abandoned {
		mids = append(mids, o.Message().MID)
	}
	if len(mids) == 0 {
		return
	}
	err := h.rows.tryRead(ctx, func(ctx context.Context) (err error) {
		rows, err = h.cfg.DB.Changed(ctx, mids)
		return err
	})
	abandoned, _ = h.abandoned() // a writer may have returned
	for _, o := range abandoned {
		m := o.Message()
		row, hasEnded := rows[m.MID]
		switch {
		case !slices.Contains(mids, m.MID): // the table was not asked about it
		case hasEnded:
			h.applyToCopy(m, &row.Change, row.Payload)
			h.applyToCopies(&m, &row.Change, row.Payload)
		case err == nil || o.IsEvicted || !h.log.MayBeStale(m.Channel, m.Position):
			h.lose(o)
		}
	}
}

// lose ends a message as lost, unless a copy of it has ended.
func (h *History) lose(o log.Opened) {
	m := o.Message()
	if x, found := h.endedCopy(&m); found {
		h.applyToCopy(m, &x.Change, x.Payload)
		return
	}
	if err := h.end(o, message.Lost, &Addition{}); err == nil {
		h.metrics.lost.Inc()
	}
}

// endOrphans ends the messages that are open in the table, but were not in memory at two calls in a
// row. Their gateway was cut off or outside the mesh, or a failover has lost their end.
func (h *History) endOrphans(rows []message.Message) {
	before := h.orphans
	h.orphans = make(map[string]bool)
	for i := range rows {
		m := &rows[i]
		isInMemory := h.IsOpen(m.Channel, m.MID)
		h.update(m)
		if isInMemory || !m.IsOpen() || !h.IsKept(m.Channel) || !h.trustsMemory() {
			continue
		}
		h.orphans[m.MID] = true
		hasOpenCopy := slices.ContainsFunc(h.copiesOf(m), func(x message.Message) bool { return x.IsOpen() })
		if before[m.MID] && !hasOpenCopy {
			h.lose(log.Opened{Position: m.Position, Record: m.Record()})
		}
	}
}
