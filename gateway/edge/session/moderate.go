package session

import (
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// do calls fn while no request of the client is being handled: now, or after the current one.
func (s *Session) do(fn func()) {
	s.mu.Lock()
	s.tasks = append(s.tasks, fn)
	s.mu.Unlock()
	s.runTasks()
}

// endTurn unlocks turn, and runs the tasks that have waited for that.
func (s *Session) endTurn() {
	s.turn.Unlock()
	s.runTasks()
}

func (s *Session) runTasks() {
	for s.hasTasks() && s.turn.TryLock() {
		s.mu.Lock()
		tasks := s.tasks
		s.tasks = nil
		s.mu.Unlock()
		for _, fn := range tasks {
			fn()
		}
		s.turn.Unlock()
	}
}

func (s *Session) hasTasks() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.tasks) > 0
}

// expel keeps all events of some channels from the client at once, even if one of its requests
// takes long. leave must take the client out of them, and is called as by do.
func (s *Session) expel(channels []string, leave func()) {
	s.mute(func(muted []string) []string { return append(muted, channels...) })
	for _, channel := range channels {
		_, _ = s.server.opts.Hub.Leave(channel, s.Member(), s)
	}
	s.do(func() {
		leave()
		if slices.ContainsFunc(channels, s.client.IsIn) { // allowed again, but it has missed events
			s.End(protocol.CloseAtCapacity, "permissions have changed: reconnect")
		}
		s.mute(func(muted []string) []string {
			for _, channel := range channels {
				i := slices.Index(muted, channel)
				muted = slices.Delete(muted, i, i+1)
			}
			return muted
		})
	})
}

// mute changes a copy of the muted channels, and replaces them with that.
func (s *Session) mute(change func(muted []string) []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var muted []string
	if old := s.muted.Load(); old != nil {
		muted = slices.Clone(*old)
	}
	muted = change(muted)
	if len(muted) == 0 {
		s.muted.Store(nil)
	} else {
		s.muted.Store(&muted)
	}
}

// Remove takes a member's connections out of a channel, and returns their number. It also refuses
// their joins of the channel that wait for a check.
func (srv *Server) Remove(channel, member string) (connections int) {
	for _, s := range srv.MemberSessions(member) {
		if srv.opts.Hub.IsJoined(channel, s.id) {
			connections++
		}
		s.expel([]string{channel}, func() {
			s.waitlist.cancelJoins(channel)
			if err := s.client.Remove(channel); err != nil {
				s.refuse(err)
			}
		})
	}
	return connections
}

// UsesTokens reports whether clients have tokens that they can renew.
func (srv *Server) UsesTokens() bool {
	_, ok := srv.opts.Auth.(auth.TokenVerifier)
	return ok
}

// Renew asks a member's clients for tokens that were issued at or after a time, in Unix
// milliseconds. Clients of other protocols must reconnect. It returns the number of connections.
func (srv *Server) Renew(member string, from int64) (connections int) {
	for _, s := range srv.MemberSessions(member) {
		if s.receiver != nil || srv.UsesTokens() {
			connections++
			s.do(func() { s.askToRenew(from) })
		}
	}
	return connections
}

// renewIfRevoked asks for a new token if the member had to renew its tokens since this one was
// checked.
func (s *Session) renewIfRevoked() {
	if from := s.server.opts.ValidFrom(s.Member()); from > 0 && (s.receiver != nil || s.server.UsesTokens()) {
		s.do(func() { s.askToRenew(from) })
	}
}

// renewIfKeyEnded asks for a new token if the key of this one is gone. It may have leaked, and then
// the token may never expire.
func (s *Session) renewIfKeyEnded() {
	key := s.key.Load()
	hasEnded := key != 0 && !s.server.opts.HasKey(key) && s.key.CompareAndSwap(key, 0)
	if hasEnded || s.receiver != nil && s.receiver.IsRevoked() {
		s.do(func() { s.askToRenew(math.MaxInt64) }) // whenever it was issued
	}
}

// renewWithin is how long clients have for a new token.
const renewWithin = 10 * time.Second

// askToRenew asks the client for a token that was issued at or after a time, unless it has one or
// was already asked. Until then, its requests are refused.
func (s *Session) askToRenew(from int64) {
	switch {
	case s.issued >= from, s.renewFrom >= from:
		return
	case s.stream != nil: // its clients cannot send a token
		s.End(protocol.CloseExpired, "token must be renewed: reconnect with a new one")
		return
	case s.receiver != nil: // what an app's backend has signed is only valid for this connection
		s.End(protocol.CloseRestart, "permissions must be renewed: reconnect")
		return
	}
	s.renewFrom = from
	deadline := nowMs() + renewWithin.Milliseconds()
	if expires := s.expires.Load(); expires == 0 || expires > deadline {
		s.expires.Store(deadline)
	}
	s.send(protocol.RenewFrame(renewWithin.Milliseconds(), nowMs()))
}

// renewFirst returns an error if the client must renew its token before the request.
func (s *Session) renewFirst(r protocol.RequestType) *protocol.Error {
	if s.renewFrom == 0 || r == protocol.Auth || r == protocol.Leave || r == protocol.Ping {
		return nil
	}
	return protocol.Errorf(protocol.CodeUnavailable, "the token must be renewed first: send a new one").
		WithRetryAfter(shortRetry.Milliseconds()).Because(protocol.ReasonRenew, protocol.ScopeConnection)
}

// checkIssued returns an error if a member had to renew its tokens after this one was issued.
func (srv *Server) checkIssued(identity *auth.Identity) error {
	from := srv.opts.ValidFrom(identity.MemberID)
	if from == 0 || !srv.UsesTokens() || identity.Issued.UnixMilli() >= from {
		return nil
	}
	message := "token was issued before this member had to renew it: get a new one"
	if identity.Issued.IsZero() {
		message = "token must have iat, because this member had to renew earlier ones"
	}
	return &auth.Error{
		Status: http.StatusUnauthorized, Code: "forbidden", Message: message,
		Challenge: `Bearer realm="starling", error="invalid_token"`,
	}
}
