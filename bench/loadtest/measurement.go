package loadtest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/starling-realtime/starling/client"
)

const (
	// maxExamples limits how many problems of a kind are described.
	maxExamples = 3
	clock       = "15:04:05.000"
	// patience limits how long messages may take on a busy machine.
	patience = time.Minute
)

// A Measurement remembers the state at its beginning.
type Measurement struct {
	at    time.Time
	from  map[*outbox]int
	stats map[*member]client.Stats
}

// Begin begins a measurement. All clients should be connected. Publishers pause until
// every message has arrived.
func (c *Group) Begin(ctx context.Context) (*Measurement, error) {
	if err := c.quiet(ctx, nil); err != nil {
		return nil, err
	}
	defer c.pause(false)
	m := &Measurement{at: time.Now(), from: map[*outbox]int{}, stats: map[*member]client.Stats{}}
	for _, p := range c.members {
		p.inbox.reset()
		p.connections.reset()
		m.stats[p] = p.client.Stats()
		m.from[p.outbox] = p.outbox.len()
	}
	return m, nil
}

// End ends a measurement. It pauses the publishers until every message has arrived, for a minute at
// most. The departures of members that vanished are timed from since, or from the first broken
// connection if since is zero.
func (c *Group) End(ctx context.Context, scenario string, m *Measurement, since time.Time) Report {
	took := time.Since(m.at)
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_ = c.quiet(ctx, m) // missing messages count as lost
	defer c.pause(false)
	r := Report{
		Scenario: scenario, Clients: c.cfg.Clients, Channels: c.cfg.Channels,
		Seconds: took.Seconds(), Gaps: map[client.GapCause]int{},
	}
	var arrivals []arrival
	for _, p := range c.members {
		r.addMessages(p, m.from[p.outbox])
		arrivals = append(arrivals, r.addConnections(p, m.stats[p])...)
	}
	if since.IsZero() {
		since = c.firstBreak()
	}
	r.addPresence(c.members, since)
	r.addPeaks(arrivals)
	return r
}

// firstBreak returns when the first connection broke.
func (c *Group) firstBreak() time.Time {
	var first time.Time
	for _, p := range c.members {
		if at := p.connections.firstBreak(); !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}

func (r *Report) addMessages(p *member, from int) {
	if p.vanished() {
		return
	}
	entries, open := p.outbox.since(from)
	e := p.inbox
	e.mu.Lock()
	defer e.mu.Unlock()
	if p.hasHistory() {
		r.HistoryGaps += len(e.gaps)
	}
	if p.publishes {
		r.Unknown += open
		for _, e := range entries {
			if e.accepted {
				r.Published++
			} else if e.err != nil {
				r.Unknown++
			}
		}
		return
	}
	for i, entry := range entries {
		switch received := e.received[from+i]; {
		case received > 0:
			r.Delivered++
			r.Duplicates += received - 1
		case entry.accepted && e.hasGapAfter(entry.at):
			r.LostWithGap++
		case entry.accepted:
			r.Lost++
			if len(r.Losses) < maxExamples {
				r.Losses = append(r.Losses, fmt.Sprintf(
					"%s in %s did not receive %s, number %d, sent at %s; its connections: %s",
					p.name, p.channel, entry.mid, from+i, entry.at.Format(clock), p.connections.String()))
			}
		}
	}
	r.OutOfOrder += e.outOfOrder
	r.Crossed += e.crossed
	for cause, n := range e.causes {
		r.Gaps[cause] += n
	}
}

func (r *Report) addConnections(p *member, before client.Stats) []arrival {
	after := p.client.Stats()
	if p.connections.lackedHistory() && len(r.NotRecovered) < maxExamples {
		r.NotRecovered = append(r.NotRecovered, p.name+": "+p.connections.String())
	}
	if after.Breaks > before.Breaks && len(r.Broken) < maxExamples && !p.vanished() {
		r.Broken = append(r.Broken, p.name+": "+p.connections.String())
	}
	p.connections.mu.Lock()
	defer p.connections.mu.Unlock()
	r.Recovered += p.connections.recovered
	r.Unrecovered += p.connections.unrecovered
	// During a move, both connections deliver each message.
	if p.hasHistory() && !p.connections.asked && after.Moves == before.Moves {
		r.Repeated += int(after.Duplicates - before.Duplicates)
	}
	if !p.vanished() {
		r.Breaks += int(after.Breaks - before.Breaks)
		r.Refused += int(after.Failures - before.Failures)
	}
	r.Moves += int(after.Moves - before.Moves)
	r.DuplicateMIDs += int(after.Duplicates - before.Duplicates)
	for _, outage := range p.connections.outages {
		r.LongestOutage = max(r.LongestOutage, outage)
	}
	return p.connections.arrivals
}

func (r *Report) addPeaks(arrivals []arrival) {
	slices.SortFunc(arrivals, func(a, b arrival) int { return a.at.Compare(b.at) })
	var all []time.Time
	each := map[string][]time.Time{}
	for _, a := range arrivals {
		all = append(all, a.at)
		each[a.gateway] = append(each[a.gateway], a.at)
	}
	r.PeakPerSecond = peak(all)
	for _, times := range each {
		r.PeakPerGateway = max(r.PeakPerGateway, peak(times))
	}
}
