package rooms

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// askIsThere only tests that all gateways answer. Its name is part of the mesh's wire format.
const askIsThere ask.Kind[ask.None, ask.None] = "rooms.hidesPast"

// addWithoutPast is [Rooms.Set] for a member who may not see what was published before the call.
func (r *Rooms) addWithoutPast(
	ctx context.Context, m postgres.Membership, fields postgres.MemberFields,
) (added, partial bool, _ *protocol.Error) {
	if !r.opts.History.IsKept(m.Channel) {
		return false, false, protocol.Errorf(protocol.CodeBadRequest,
			"hidePast requires keep in the history rule of channel %q", m.Channel)
	}
	stored, err := r.lookups.Ask(ctx, m.Channel, m)
	switch {
	case err != nil:
		return false, false, unavailable("memberships cannot be changed")
	case stored.Role != "" && stored.HiddenUntil == 0:
		return false, false, protocol.Errorf(protocol.CodeBadRequest,
			"member %q already sees the past of channel %q: hidePast only applies to a new member", m.Member, m.Channel)
	case stored.Role != "": // a repeated request
		exists, partial, err := r.Update(ctx, m, fields)
		if err == nil && !exists {
			err = unavailable("the member was just removed, and cannot be added")
		}
		return false, partial, err
	}
	if err := r.awaitPast(ctx, m.Channel); err != nil {
		return false, false, err
	}
	added, err = r.opts.DB.AddWithoutPast(ctx, m, fields)
	if err != nil {
		return false, false, r.refusalOf(err)
	}
	if !added {
		return false, false, unavailable("another request has just added the member, so the past cannot be hidden")
	}
	return true, !r.confirm(ctx, postgres.Change{Membership: m, EndsNoRole: true}), nil
}

// awaitPast waits until the table has all of a channel's messages so far. It fails unless all
// gateways that may run answer.
func (r *Rooms) awaitPast(ctx context.Context, channel string) *protocol.Error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	h := r.opts.History
	_, allAnswer := askAll(ctx, r.opts.Cluster, askIsThere, ask.None{})
	if !allAnswer || h.HasUnreachableGateways() || h.MayOverlap() || !h.AllHaveHistory(channel) {
		return unavailable("a gateway is starting or out of reach, so the past cannot be hidden")
	}
	if !r.AwaitOutbox(ctx, channel) || !h.AwaitOthers(ctx, channel) || h.AwaitArchived(ctx, channel) != nil {
		return unavailable("earlier messages are not stored yet, so the past cannot be hidden")
	}
	return nil
}

// Reload makes all gateways read memberships again whose hidden past has grown, and reports whether
// that has worked.
func (r *Rooms) Reload(ctx context.Context, list []postgres.Membership) bool {
	if r.opts.Grants == nil || len(list) == 0 {
		return true
	}
	changes := make([]postgres.Change, len(list))
	for i, m := range list {
		changes[i] = postgres.Change{Membership: m, EndsNoRole: true}
	}
	isComplete, _ := r.confirmations.Do(ctx, "", changes) // false after an error
	return !slices.Contains(isComplete, false)
}
