package rooms

import (
	"context"
	"sync"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/checks"
)

// maxLookups limits the memberships of one query, and maxRechecks the members that a reload checks
// at a time, so that joins need not wait.
const maxLookups, maxRechecks = 1000, 200

// Grants are the permissions that this gateway's connections hold because of memberships.
type Grants interface {
	// Members returns the members that are connected.
	Members() []string
	// Recheck makes a member's connections look up their memberships again, and returns once the
	// results apply. If that fails, they try again later, or close if mayHaveLost is set.
	Recheck(member string, mayHaveLost bool)
}

func (r *Rooms) newLookups(ctx context.Context) *checks.Batcher[archive.Membership, bool] {
	return checks.NewBatcher(ctx, checks.BatchOptions[archive.Membership, bool]{
		Open: 1, Items: maxLookups,
		Call: func(ctx context.Context, list []archive.Membership) ([]bool, error) {
			exists, err := r.opts.Archive.HasMemberships(ctx, list)
			r.failed("lookup", err)
			return exists, err
		},
	})
}

// Access implements [actions.Source]: a member gets everything that the rules allow in the channels
// to which it belongs. Concurrent calls share a query.
func (r *Rooms) Access(ctx context.Context, member string, channels []string) (_ map[string]auth.Action, err error) {
	list := make([]archive.Membership, len(channels))
	for i, channel := range channels {
		list[i] = archive.Membership{Channel: channel, Member: member}
	}
	exists, errs := r.lookups.Do(ctx, list)
	allowed := make(map[string]auth.Action, len(channels))
	for i, channel := range channels {
		switch {
		case errs[i] != nil:
			err = errs[i]
		case exists[i]:
			allowed[channel] = ^auth.Action(0)
		default:
			allowed[channel] = 0
		}
	}
	return allowed, err
}

// rechecks start rechecks for callers that must not wait. None waits for another.
type rechecks struct {
	grants Grants
	wake   signal

	mu sync.Mutex
	// waiting has the argument mayHaveLost by member.
	waiting map[string]bool
}

func (r *rechecks) add(list []archive.Change) {
	if r.grants == nil || len(list) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waiting == nil {
		r.waiting = make(map[string]bool)
	}
	for _, c := range list {
		r.waiting[c.Member] = r.waiting[c.Member] || !c.Added
	}
	r.wake.raise()
}

func (r *rechecks) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for r.wake.await(ctx) {
		r.mu.Lock()
		members := r.waiting
		r.waiting = nil
		r.mu.Unlock()
		for member, mayHaveLost := range members {
			running.Go(func() { r.grants.Recheck(member, mayHaveLost) })
		}
	}
}
