package rooms

import (
	"context"
	"errors"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// maxSingles is how many memberships of a batch are set one by one at a time.
const maxSingles = 16

// A Result is what [Rooms.Set] returns.
type Result struct {
	Added, Partial bool
	Refusal        *protocol.Error
}

// SetAll is [Rooms.Set] for each of some different memberships. Most share their transactions, and
// one wait for the gateways.
func (r *Rooms) SetAll(ctx context.Context, list []postgres.MemberSetting) []Result {
	results := make([]Result, len(list))
	shared, singles := r.sortOut(ctx, list)
	var (
		done    []int
		changes []postgres.Change
		failure *protocol.Error
	)
	for some := range slices.Chunk(shared, postgres.MaxTogether) {
		var added []bool
		if failure == nil {
			settings := make([]postgres.MemberSetting, len(some))
			for n, i := range some {
				settings[n] = list[i]
			}
			var err error
			if added, err = r.opts.DB.SetMembers(ctx, settings); errors.Is(err, postgres.ErrTooManyMemberships) {
				singles = append(singles, some...) // to find out which
				continue
			}
			failure = r.refusalOf(err)
		}
		for n, i := range some {
			if results[i].Refusal = failure; failure == nil {
				results[i].Added, done = added[n], append(done, i)
				changes = append(changes, changeOf(list[i].Membership, list[i].MemberFields, added[n]))
			}
		}
	}
	isConfirmed := r.confirm(ctx, changes...)
	for _, i := range done {
		results[i].Partial = !isConfirmed
	}
	r.setEach(ctx, list, singles, results)
	return results
}

// sortOut returns the indexes of the memberships that can share a transaction, and of those that
// need more steps.
func (r *Rooms) sortOut(ctx context.Context, list []postgres.MemberSetting) (shared, singles []int) {
	isBehind := make(map[string]*bool)
	var waiting sync.WaitGroup
	for _, m := range list {
		if m.CaughtUp && isBehind[m.Channel] == nil && r.opts.History.IsKept(m.Channel) {
			behind := new(false)
			isBehind[m.Channel] = behind
			waiting.Go(func() { *behind = !r.AwaitOutbox(ctx, m.Channel) }) // they share their statements
		}
	}
	waiting.Wait()
	for i, m := range list {
		if behind := isBehind[m.Channel]; m.HidePast != nil || m.CaughtUp && behind != nil && *behind {
			singles = append(singles, i)
		} else {
			shared = append(shared, i)
		}
	}
	return shared, singles
}

// setEach sets the memberships with some indexes. It gives up after a temporary failure, for which
// each further one would wait again.
func (r *Rooms) setEach(ctx context.Context, list []postgres.MemberSetting, indexes []int, results []Result) {
	setting, healthy := errgroup.WithContext(ctx)
	setting.SetLimit(maxSingles)
	for _, i := range indexes {
		setting.Go(func() error {
			result := &results[i]
			if healthy.Err() != nil {
				result.Refusal = unavailable("memberships cannot be changed")
				return result.Refusal
			}
			result.Added, result.Partial, result.Refusal = r.Set(ctx, list[i].Membership, list[i].MemberFields)
			if result.Refusal != nil && result.Refusal.Code == protocol.CodeUnavailable {
				return result.Refusal
			}
			return nil
		})
	}
	_ = setting.Wait() // the results have the errors
}

// changeOf returns what gateways must hear after a membership was set.
func changeOf(m postgres.Membership, fields postgres.MemberFields, added bool) postgres.Change {
	return postgres.Change{Membership: m, EndsNoRole: added || fields.Role == nil}
}
