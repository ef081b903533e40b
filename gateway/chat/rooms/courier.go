package rooms

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// claimFor is how long other gateways leave notices to the one that sends them. It is longer than
	// a request.
	claimFor = 15 * time.Second
	// overlapClaimFor replaces it while instances overlap. They share no receipts, and a long pass
	// keeps the sender from saving the endpoint's answer.
	overlapClaimFor = 3 * claimFor
	// settleTime is how long a sender may need to save that answer once the database is back.
	settleTime = timeout + 2*retryPause
	// leastPerRoom is how many notices of a room fit into its turn at least, and claimBytes limits the
	// messages that are read for a request.
	leastPerRoom, claimBytes = 4, 1 << 20
	// maxOpen is how many requests of one courier may hang before other notices wait for them.
	maxOpen = 8
)

// A courier sends notices from the table. Rooms take turns. notifier.mu protects it.
type courier struct {
	*notifier
	isRetry bool
	line    *webhooks.Line
	wake    signal
	// stops has the rooms with notices. Those that are not in the current request are also in turns.
	stops map[string]*stop
	turns fair.Queue[*stop]
	// open counts the requests that have not ended. concluded is when the latest one has shown whether
	// the endpoint works.
	open      int
	requests  sync.WaitGroup
	concluded time.Time
}

// A stop is a room with notices.
type stop struct {
	// Member is the one after which its next turn begins, or empty once it has had the last one.
	postgres.Membership
	// due is when a notice may be due, and heldUntil the end of the pause after some failures in a
	// row.
	due, heldUntil time.Time
	failures       int
}

func newCourier(n *notifier, isRetry bool) *courier {
	return &courier{
		notifier: n, isRetry: isRetry, line: n.opts.Notices.Line(), wake: make(signal, 1), stops: make(map[string]*stop),
	}
}

// schedule adds a room, or brings its turn forward. The rooms of a group share their first turn, so
// that a broadcast to thousands does not hold up others. group is empty or no valid channel name.
func (c *courier) schedule(channel string, due time.Time, group string) {
	s := c.stops[channel]
	if s == nil {
		s = &stop{Membership: postgres.Membership{Channel: channel}, due: due}
		c.stops[channel] = s
		if group == "" || due.After(c.dueBy(time.Now())) { // the rest of the group would wait, too
			group = channel
		}
		c.turns.Push(group, s)
	}
	if due.Before(s.due) {
		s.due = due
	}
	c.wake.raise()
}

// run sends notices until ctx is done. It then finishes its requests, or the next gateway would
// repeat them.
func (c *courier) run(ctx context.Context) {
	finishing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(finishTimeout, cancel) })()
	defer c.requests.Wait()
	for c.wake.await(ctx) {
		for pause, more := time.Duration(0), true; more && sleep.For(ctx, pause); {
			pause, more = c.step(finishing)
		}
	}
}

// step makes a request if one is due. It returns the time until the next step, if there is one.
func (c *courier) step(ctx context.Context) (pause time.Duration, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.opts.History.IsArchiver() {
		return time.Second, len(c.stops) > 0
	}
	if pause := c.line.Pause(); pause > 0 {
		return pause, true
	}
	if c.open == maxOpen {
		return 2 * workPause, true
	}
	most := c.line.Most()
	if c.isRetry {
		most = 1
	}
	stops := c.nextTurns(most)
	if len(stops) == 0 {
		return 2 * workPause, len(c.stops) > 0
	}
	list, err := c.claim(ctx, stops, most)
	if len(list) > 0 {
		c.deliver(ctx, list)
	}
	if c.failed("notices", c.endTurns(ctx, stops)) || c.failed("notices", err) {
		return retryPause, true
	}
	return 0, true
}

// dueBy returns the time by which a notice must be due to be sent now. Just after an outage, only
// new ones are: claims have run out meanwhile, and the table does not tell them from pauses.
func (c *courier) dueBy(now time.Time) time.Time {
	if !c.opts.History.HasDatabaseWorkedFor(settleTime) {
		return time.UnixMilli(0)
	}
	return now
}

// nextTurns takes the rooms for a request with up to most notices.
func (c *courier) nextTurns(most int) (stops []*stop) {
	now := time.Now()
	dueBy := c.dueBy(now)
	c.turns.Offer(func(s *stop) fair.Verdict {
		switch {
		case len(stops) == max(1, most/leastPerRoom):
			return fair.Stop
		case s.due.After(dueBy) || s.heldUntil.After(now):
			return fair.Skip
		}
		stops = append(stops, s)
		return fair.Take
	})
	return stops
}

// claim takes up to most notices from the table, sorted by room. Each room has the same share, and
// large ones then get what small ones have left. It can return some notices with an error.
func (c *courier) claim(ctx context.Context, stops []*stop, most int) (list []*postgres.Notice, err error) {
	const rounds = 2
	ctx, cancel := context.WithTimeout(ctx, claimFor)
	defer cancel()
	for round := 0; round < rounds && err == nil && len(stops) > 0 && len(stops) <= most-len(list); round++ {
		var some []*postgres.Notice
		some, stops, err = c.claimEach(ctx, stops, (most-len(list))/len(stops))
		list = append(list, some...)
	}
	slices.SortStableFunc(list, func(a, b *postgres.Notice) int { return strings.Compare(a.Channel, b.Channel) })
	return list, err
}

// claimEach takes a number of notices of each room, and also returns the rooms that may have more.
func (c *courier) claimEach(
	ctx context.Context, stops []*stop, each int,
) (list []*postgres.Notice, unfinished []*stop, err error) {
	now := time.Now()
	claim := postgres.Claim{
		Each: each, IsRetry: c.isRetry, Now: c.dueBy(now).UnixMilli(), Until: now.Add(claimFor).UnixMilli(),
		MaxUnread: history.MaxUnread, Bytes: claimBytes,
	}
	if c.opts.History.HasUnreachableGateways() {
		claim.Until = now.Add(overlapClaimFor).UnixMilli()
	}
	for _, s := range stops {
		claim.After, s.Member = append(claim.After, s.Membership), ""
	}
	list, err = c.opts.DB.ClaimNotices(ctx, claim)
	if err != nil {
		return nil, nil, err
	}
	claimed := make(map[string]int)
	for _, n := range list {
		claimed[n.Channel]++
		if claimed[n.Channel] == each {
			s := c.stops[n.Channel]
			s.Member, unfinished = n.Member, append(unfinished, s)
		}
	}
	return list, unfinished, nil
}

// endTurns puts rooms back. If one had fewer notices than it could have, its next turn begins with
// the first member again, once the table has one that is due.
func (c *courier) endTurns(ctx context.Context, stops []*stop) error {
	var ended []string
	for _, s := range stops {
		if s.Member == "" {
			ended = append(ended, s.Channel)
		}
	}
	var (
		waiting []postgres.Waiting
		err     error
	)
	if len(ended) > 0 {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		waiting, err = c.opts.DB.WaitingNotices(ctx, ended)
	}
	never := time.Now().Add(maxLate)
	for _, s := range stops {
		if s.Member == "" && err == nil {
			s.due = never
		}
	}
	c.notifier.schedule("", waiting...)
	for _, s := range stops {
		if s.due.Equal(never) {
			delete(c.stops, s.Channel)
		} else {
			c.turns.Push(s.Channel, s)
		}
	}
	return err
}
