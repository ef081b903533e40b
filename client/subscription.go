package client

import (
	"cmp"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"time"
)

// A subscription is a channel on one connection. During a move, each channel has two.
type subscription struct {
	conn   *conn
	joined bool
	// joinedAt is the gateway's time of the last reply to a join, in Unix milliseconds.
	joinedAt int64
	allowed  []Action
	// after is the offset in the last join, and latest whether it requested the latest messages.
	after  string
	latest bool
	// recovered reports whether the connection also delivers what was missed before the join.
	recovered bool
	// pending is true while the connection's ready waits for this subscription.
	pending bool
	retry   *timer
	// renewal is the connection's latest one when the join was sent. renewed is true if a forbidden
	// join has already requested a new token.
	renewal *renewal
	renewed bool
	// memberCount is the connection's last member count, and counted whether there was one.
	memberCount int
	counted     bool
}

// minJoinRetry is the minimum wait before joining again after a refusal.
const minJoinRetry = 20 * time.Millisecond

// joinAll joins all channels on a new connection. The caller holds the client's lock.
func (c *Client) joinAll(cn *conn) {
	bySeq := func(a, b *Channel) int { return cmp.Compare(a.seq, b.seq) }
	for _, ch := range slices.SortedFunc(maps.Values(c.channels), bySeq) {
		ch.subscribe(cn)
	}
	cn.checkReady()
}

func (cn *conn) checkReady() {
	if cn.joining == 0 && !cn.isReady {
		cn.isReady = true
		close(cn.ready)
	}
}

// subscription returns the channel's subscription on a connection, or nil.
func (ch *Channel) subscription(cn *conn) *subscription {
	for _, s := range ch.subs {
		if s.conn == cn {
			return s
		}
	}
	return nil
}

// subscribe joins the channel on a connection.
func (ch *Channel) subscribe(cn *conn) {
	// If each token names another member, asking for a new one would never end.
	s := &subscription{conn: cn, pending: true, renewed: cn.replacing && !cn.isReady}
	ch.subs = append(ch.subs, s)
	cn.joining++
	ch.sendJoin(s)
}

func (ch *Channel) sendJoin(s *subscription) {
	b := append([]byte(`{"channel":`), ch.quoted...)
	if ch.mode != PresenceFull {
		b = appendOptional(b, `,"presence":`, string(ch.mode))
	}
	if ch.ownData != nil && ch.firstJoined() == nil { // otherwise the gateways still have it
		b = append(append(b, `,"data":`...), ch.ownData...)
	}
	s.after = ch.offset
	b = appendOptional(b, `,"after":`, s.after)
	s.latest = ch.latest > 0 && (ch.gap != nil || ch.firstJoined() == nil)
	if s.latest { // during a move, the old connection delivers them
		b = append(b, `,"limit":`...)
		b = strconv.AppendInt(b, int64(ch.latest), 10)
	}
	s.renewal = s.conn.renewal
	s.conn.request("join", append(b, '}'), func(a answer) { ch.joinAnswered(s, a) })
}

func (ch *Channel) joinAnswered(s *subscription, a answer) {
	if ch.endErr != nil || !slices.Contains(ch.subs, s) {
		return
	}
	var refused *Error
	switch {
	case a.err == nil:
		ch.joinConfirmed(s, &a.body)
	case !errors.As(a.err, &refused): // the connection has ended
	case refused.temporary():
		s.retry = ch.c.after(max(refused.RetryAfter, minJoinRetry), func() { ch.sendJoin(s) })
	case refused.Code == CodeForbidden && ch.c.opts.TokenFunc != nil && !s.renewed:
		s.renewed = true
		ch.joinWithNewToken(s, a)
	default:
		ch.c.opts.Logger.Warn("channel join refused", "channel", ch.name, "error", a.err)
		delete(ch.c.channels, ch.name)
		ch.endLocally(a.err)
	}
}

// joinWithNewToken repeats a forbidden join with a new token, because the permission may be newer
// than the current token. Joins share a renewal that began after they were sent. The caller holds
// the client's lock.
func (ch *Channel) joinWithNewToken(s *subscription, forbidden answer) {
	if s.conn.renewal == s.renewal {
		s.conn.renew()
	}
	r := s.conn.renewal
	ch.c.tasks.Go(func() {
		<-r.done
		ch.c.mu.Lock()
		defer ch.c.mu.Unlock()
		switch {
		case errors.Is(r.err, ErrMemberChanged): // the next connection joins again
		case r.err != nil:
			ch.joinAnswered(s, forbidden)
		case slices.Contains(ch.subs, s):
			ch.sendJoin(s)
		}
	})
}

func (ch *Channel) joinConfirmed(s *subscription, b *body) {
	s.joined, s.recovered, s.joinedAt = true, b.Recovered, s.conn.answeredAt
	ch.c.opts.Logger.Debug("channel joined", "channel", ch.name, "recovered", b.Recovered)
	s.setAnswered()
	if s.conn == ch.newestJoined() {
		ch.features, ch.isKept = b.Features, b.Kept
	}
	ch.setAllowed(s, b.Allow)
	first := !ch.entered
	ch.entered = true
	// After a recovered join, an older connection may already be ahead of the reply.
	if ch.isComplete(s) && (ch.offset == s.after || !b.Recovered) {
		ch.offset = b.Offset
	}
	gap := ch.gap
	ch.gap = nil
	switch {
	case b.Recovered:
	case gap != nil && s.latest && b.Offset != "":
		ch.emit(*gap)
		ch.seed = maphash.MakeSeed() // the latest messages follow, including those already received
	case gap != nil:
		ch.reportGap(s, *gap, b.Offset)
	case b.Partial:
		ch.emit(Gap{Channel: ch.name, Cause: GapPartial})
	}
	if first {
		ch.info = JoinInfo{NewlyPresent: b.NewlyPresent, Partial: b.Partial}
		close(ch.answered)
	}
	if ch.ownTyping.active {
		ch.sendTyping(s.conn, true)
	}
	ch.repeat()
	ch.sendQueued()
	ch.sendUpdates()
}

// reportGap emits a gap. If the program wants the latest messages and there is an offset, the
// client first joins again, because they follow the reply.
func (ch *Channel) reportGap(s *subscription, gap Gap, offset string) {
	if !s.joined || ch.latest == 0 || offset == "" {
		ch.emit(gap)
		return
	}
	s.joined, ch.offset, ch.gap = false, "", &gap
	ch.sendJoin(s)
}

// setAnswered stops the connection's ready from waiting for this subscription.
func (s *subscription) setAnswered() {
	if s.pending {
		s.pending = false
		s.conn.joining--
		s.conn.checkReady()
	}
}

// connEnded removes the subscription of a connection that has ended.
func (ch *Channel) connEnded(cn *conn) {
	s := ch.subscription(cn)
	if s == nil {
		return
	}
	covered := ch.offset != "" && slices.ContainsFunc(ch.subs, func(other *subscription) bool {
		return other != s && ch.isComplete(other)
	})
	ch.removeSubscription(s)
	ch.showAllowed()
	other, gap := ch.firstJoined(), Gap{Channel: ch.name, Cause: GapReconnect}
	if other == nil && s.joined {
		ch.gap = &gap
	} else if other != nil && (ch.gap != nil || s.joined && !cn.closing && !covered) {
		// The overlap of a move was cut short: publishes that only this connection would have
		// delivered are missing.
		ch.reportGap(other, gap, ch.offset)
	}
}

func (ch *Channel) removeSubscription(s *subscription) {
	s.retry.stop()
	s.setAnswered()
	ch.subs = without(ch.subs, s)
	ch.endViews(s)
}

// isComplete reports whether a connection delivers every message that the program has not received.
// During a move without recovery, the new one lacks those from before its join.
func (ch *Channel) isComplete(s *subscription) bool {
	return s.joined && (s.recovered || s == ch.firstJoined())
}

// setOffset stores the position after an event.
func (ch *Channel) setOffset(s *subscription, offset string) {
	if offset != "" && ch.isComplete(s) {
		ch.offset = offset
	}
}

// newestJoined returns the newest connection that has joined the channel, or nil.
func (ch *Channel) newestJoined() *conn {
	for _, s := range slices.Backward(ch.subs) {
		if s.joined {
			return s.conn
		}
	}
	return nil
}

// firstJoined returns the oldest connection's subscription that is joined, or nil.
func (ch *Channel) firstJoined() *subscription {
	if i := slices.IndexFunc(ch.subs, func(s *subscription) bool { return s.joined }); i >= 0 {
		return ch.subs[i]
	}
	return nil
}
