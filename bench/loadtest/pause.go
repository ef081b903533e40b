package loadtest

import (
	"context"
	"fmt"
)

// quiet pauses the publishers and waits until all messages accepted since a
// measurement began have arrived.
func (c *Group) quiet(ctx context.Context, m *Measurement) error {
	c.pause(true)
	return await(ctx, func() error { return c.owed(m) })
}

func (c *Group) pause(hold bool) {
	for _, p := range c.members {
		p.outbox.pause(hold)
	}
}

// owed returns an error while messages are missing. Without a measurement, it checks only the
// last message of each channel.
func (c *Group) owed(m *Measurement) error {
	missing := 0
	for _, p := range c.members {
		from := max(p.outbox.len()-1, 0)
		if m != nil {
			from = m.from[p.outbox]
		}
		entries, open := p.outbox.since(from)
		if open > 0 {
			return fmt.Errorf("a publish in %s has no reply yet", p.channel)
		}
		if p.publishes || p.vanished() {
			continue
		}
		missing += p.inbox.lacks(entries, from)
	}
	if missing > 0 {
		return fmt.Errorf("%d messages have not arrived", missing)
	}
	return nil
}

// lacks counts the accepted entries that neither arrived nor are covered by a gap.
func (e *inbox) lacks(entries []entry, from int) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	n := 0
	for i, entry := range entries {
		if entry.accepted && e.received[from+i] == 0 && !e.hasGapAfter(entry.at) {
			n++
		}
	}
	return n
}
