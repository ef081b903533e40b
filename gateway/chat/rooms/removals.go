package rooms

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// cleared has the channels whose connected members were looked up in a round. A new round begins
// whenever there may be further removals that have not applied.
type cleared struct {
	round    int
	channels map[string]bool
}

// A clearing asks a gateway to look up its members in some channels.
type clearing struct {
	Channels []string `json:"channels"`
	// IsFirst is set if joins may be waiting with answers from before the removals.
	IsFirst bool `json:"first,omitempty"`
}

// awaitRemovals waits until the removals from the channels of some rows apply on all gateways
// that answer: those of the rows' transactions, and of earlier ones. If there are too many to
// read at once, gateways look up who is connected to these channels instead, so a bulk change does
// not hold up the outbox. They also do that if a gateway outside the mesh has taken changes. Only
// the gateway that polls may call it.
func (r *Rooms) awaitRemovals(ctx context.Context, rows []postgres.OutboxRow) error {
	if r.opts.Grants == nil {
		return nil
	}
	xids, channels := make([]uint64, len(rows)), make(map[string]bool)
	for i := range rows {
		xids[i], channels[rows[i].Channel] = rows[i].XID, true
	}
	pending, unsure, err := r.changes.pollFor(ctx, slices.Compact(xids), channels)
	if len(unsure.Channels) > 0 {
		ctx := context.WithoutCancel(ctx) // the channels count as cleared already
		var own sync.WaitGroup
		own.Go(func() { r.clear(ctx, unsure) })
		askAll(ctx, r.opts.Cluster, askClear, unsure)
		own.Wait()
	}
	for _, sent := range pending {
		<-sent.done
	}
	return err
}

// pollFor looks for the changes of some transactions. It returns the removals from some channels
// that are on their way, and those of the channels that may have unread ones.
func (f *follower) pollFor(
	ctx context.Context, xids []uint64, channels map[string]bool,
) (pending []broadcast, unsure clearing, err error) {
	f.polling.Lock()
	defer f.polling.Unlock()
	isNew := slices.ContainsFunc(xids, f.feed.IsNew)
	if isNew || f.feed.UnreadRemovals() > f.despiteUnread.round {
		if err := f.poll(ctx, isNew); err != nil {
			return nil, unsure, err
		}
	}
	if f.feed.HasMore() {
		f.committed.raise()
	}
	for _, sent := range f.broadcasts {
		if !sent.isDone() && sent.RemovesFrom(channels) {
			pending = append(pending, sent)
		}
	}
	f.despiteUnread.add(&unsure, channels, f.feed.UnreadRemovals())
	f.despiteMissed.add(&unsure, channels, f.recentMiss())
	return pending, unsure, nil
}

// recentMiss returns the number of the last miss while gateways may still be reloading, or 0.
func (f *follower) recentMiss() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.missedAt) > reloadTime {
		return 0
	}
	return f.misses
}

// add adds those channels to q that were not cleared in a round yet. Round 0 needs no clearing.
func (c *cleared) add(q *clearing, channels map[string]bool, round int) {
	if round == 0 {
		*c = cleared{}
		return
	}
	if round > c.round {
		*c, q.IsFirst = cleared{round, make(map[string]bool)}, true
	}
	for channel := range channels {
		if !c.channels[channel] && !slices.Contains(q.Channels, channel) {
			q.Channels = append(q.Channels, channel)
		}
		c.channels[channel] = true
	}
}

// clear returns once this gateway's connections have their members' current roles in some
// channels, or have left them.
func (r *Rooms) clear(ctx context.Context, q clearing) {
	grants := r.opts.Grants
	if grants == nil {
		return
	}
	if q.IsFirst {
		grants.Discard()
	}
	var (
		relied []postgres.Membership
		held   [][]string
	)
	for _, channel := range q.Channels {
		for member, roles := range grants.RolesIn(channel) {
			held = append(held, roles)
			relied = append(relied, postgres.Membership{Channel: channel, Member: member})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, checker.Timeout) // the gateway that asks waits no longer
	defer cancel()
	roles, _ := r.lookups.Do(ctx, "", relied) // failed ones are checked again
	var removed []postgres.Change
	for i, m := range relied {
		if roles[i].Role == "" || slices.ContainsFunc(held[i], func(role string) bool { return role != roles[i].Role }) {
			removed = append(removed, postgres.Change{Membership: m})
		}
	}
	recheck(grants, removed)
}
