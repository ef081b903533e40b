package rooms

import (
	"maps"
	"time"

	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// A notice can be given up once it has failed for failFor, or has been refused for refuseFor.
	failFor, refuseFor = 30 * time.Second, 3 * time.Second
	// After a failure that has taken slowFailure or more, all notices of the member wait holdFactor
	// times as long, so that it leaves most of the time to others.
	slowFailure, holdFactor = time.Second, 3
	// The same follows a success that has taken slowSuccess. If a request has taken that for each of
	// its notices, their members count as slow for slowFor.
	slowSuccess, slowFor = 2 * time.Second, time.Minute
)

// failures tell a recipient that cannot get notices from an endpoint that is broken for everybody.
type failures struct {
	// members has those whose notices have failed since their last delivered one.
	members map[string]failingMember
	// since has the first failure of each notice that is still waiting.
	since map[postgres.Membership]time.Time
	// slow has the members whose notices were delivered slowly, and until when their next ones wait.
	slow map[string]time.Time
	// sending has the members with a notice in an open request, and when that began.
	sending map[string]time.Time
	// delivered counts the notices of all members.
	delivered int
}

type failingMember struct {
	// delivered is the count of the same name at the member's first failure.
	delivered         int
	latest, heldUntil time.Time
}

func newFailures() failures {
	return failures{
		members: make(map[string]failingMember), since: make(map[postgres.Membership]time.Time),
		slow: make(map[string]time.Time), sending: make(map[string]time.Time),
	}
}

// An attempt is an open request.
type attempt struct {
	sent  []*postgres.Notice
	began time.Time
	// delivered is how many notices had been delivered when it began.
	delivered int
}

// begin records that a request begins. The other notices of its members wait until end is called.
func (f *failures) begin(sent []*postgres.Notice, now time.Time) attempt {
	for _, n := range sent {
		f.sending[n.Member] = now
	}
	return attempt{sent, now, f.delivered}
}

// end records the outcomes of a request, and reports which of its notices should be given up.
func (f *failures) end(a attempt, outcomes []webhooks.Outcome, now time.Time) (isHopeless []bool) {
	// Requests that overtook this one prove nothing: an outage may have ended just before them.
	overtaking := f.delivered - a.delivered
	f.note(a.sent, outcomes, a.began, now)
	for i, outcome := range outcomes {
		n := a.sent[i]
		delete(f.sending, n.Member)
		isHopeless = append(isHopeless, f.isHopeless(n.Membership, outcome, f.delivered-overtaking, now))
	}
	return isHopeless
}

// note records outcomes. Their order matters: if several fail at the end of a request, the endpoint
// may have broken down halfway.
func (f *failures) note(sent []*postgres.Notice, outcomes []webhooks.Outcome, begin, end time.Time) {
	before := f.delivered
	for i, n := range sent {
		switch outcomes[i] {
		case webhooks.Delivered:
			f.delivered++
			delete(f.members, n.Member)
			f.noteSuccess(n.Member, len(sent), begin, end)
		case webhooks.Failed, webhooks.Refused:
			member, isKnown := f.members[n.Member]
			if !isKnown {
				member.delivered = f.delivered
			}
			if f.delivered-before == len(sent)-1 { // it is the only one
				member.delivered = min(member.delivered, before)
			}
			member.latest = end
			if took := end.Sub(begin); len(sent) == 1 && took >= slowFailure {
				member.heldUntil = end.Add(holdFactor * took)
			}
			f.members[n.Member] = member
			if f.since[n.Membership].IsZero() {
				f.since[n.Membership] = end
			}
		case webhooks.Postponed, webhooks.Suspected:
		}
	}
}

// noteSuccess records the time of a request with a number of notices, one of them for a member.
func (f *failures) noteSuccess(member string, notices int, begin, end time.Time) {
	switch took := end.Sub(begin); {
	case took < slowSuccess*time.Duration(notices):
		delete(f.slow, member)
	case notices == 1:
		f.slow[member] = end.Add(holdFactor * took)
	default:
		f.slow[member] = end
	}
}

// standing reports whether a member's notices need requests of their own, and until when they wait.
func (f *failures) standing(member string, now time.Time) (isApart bool, heldUntil time.Time) {
	if began, isSending := f.sending[member]; isSending {
		// Otherwise, one member whose e-mail hangs could block every open request.
		return false, now.Add(max(retryPause, now.Sub(began)))
	}
	if m, isFailing := f.members[member]; isFailing {
		return true, m.heldUntil
	}
	heldUntil = f.slow[member]
	return now.Sub(heldUntil) < slowFor, heldUntil
}

// isHopeless reports whether a notice should be given up: it has failed for long enough, and the
// count of delivered notices has grown since its member began to fail.
func (f *failures) isHopeless(notice postgres.Membership, outcome webhooks.Outcome, delivered int, now time.Time) bool {
	patience := failFor
	if outcome == webhooks.Refused {
		patience = refuseFor
	} else if outcome != webhooks.Failed {
		return false
	}
	member, isFailing := f.members[notice.Member]
	return isFailing && delivered > member.delivered && now.Sub(f.since[notice]) >= patience
}

// sweep forgets the members whose notices have neither failed nor been slow for a long time.
func (f *failures) sweep(now time.Time) {
	maps.DeleteFunc(f.members, func(_ string, m failingMember) bool { return now.Sub(m.latest) > maxLate })
	maps.DeleteFunc(f.slow, func(_ string, at time.Time) bool { return now.Sub(at) > slowFor })
}
