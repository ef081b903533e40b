package session

import (
	"hash/maphash"
	"math/bits"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// setShards is the number of locks that the sessions are spread over, so that a sweep blocks few of
// them at a time.
const setShards = 16

// A sessionSet is the set of open sessions.
type sessionSet struct {
	next   atomic.Uint32
	count  atomic.Int64
	shards [setShards]setShard
}

type setShard struct {
	mu       sync.Mutex
	sessions []*Session
}

func (r *sessionSet) add(s *Session) {
	r.count.Add(1)
	s.setShard = uint8(r.next.Add(1) % setShards)
	shard := &r.shards[s.setShard]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	s.setIndex = len(shard.sessions)
	shard.sessions = append(shard.sessions, s)
}

func (r *sessionSet) remove(s *Session) {
	shard := &r.shards[s.setShard]
	shard.mu.Lock()
	last := len(shard.sessions) - 1
	tail := shard.sessions[last]
	shard.sessions[s.setIndex] = tail
	tail.setIndex = s.setIndex
	shard.sessions[last] = nil
	shard.sessions = shard.sessions[:last]
	shard.mu.Unlock()
	r.count.Add(-1)
}

func (r *sessionSet) len() int { return int(r.count.Load()) }

// copyShard appends the sessions of one shard to buf, so that the caller can visit them without
// holding the lock.
func (r *sessionSet) copyShard(i int, buf []*Session) []*Session {
	shard := &r.shards[i]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	return append(buf, shard.sessions...)
}

func (r *sessionSet) all() []*Session {
	var list []*Session
	for i := range r.shards {
		list = r.copyShard(i, list)
	}
	return list
}

// memberShards must be a power of two.
const memberShards = 16

// memberSessions finds the sessions of a member. The sessions form a linked list, which takes less
// memory than a slice per member.
type memberSessions struct {
	seed   maphash.Seed
	shards [memberShards]memberShard
}

type memberShard struct {
	mu sync.Mutex
	// members has each member's newest session. The others follow in Session.older.
	members map[string]*Session
}

func (m *memberSessions) init() {
	m.seed = maphash.MakeSeed()
	for i := range m.shards {
		m.shards[i].members = make(map[string]*Session)
	}
}

func (m *memberSessions) shard(member string) *memberShard {
	return &m.shards[maphash.String(m.seed, member)%memberShards]
}

func (m *memberSessions) add(s *Session) {
	shard := m.shard(s.Member())
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if s.older = shard.members[s.Member()]; s.older != nil {
		s.older.newer = s
	}
	shard.members[s.Member()] = s
}

func (m *memberSessions) remove(s *Session) {
	shard := m.shard(s.Member())
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if s.older != nil {
		s.older.newer = s.newer
	}
	switch {
	case s.newer != nil:
		s.newer.older = s.older
	case s.older != nil:
		shard.members[s.Member()] = s.older
	default:
		delete(shard.members, s.Member())
	}
	s.newer, s.older = nil, nil
}

// of returns a member's sessions, newest first.
func (m *memberSessions) of(member string) []*Session {
	shard := m.shard(member)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	var list []*Session
	for s := shard.members[member]; s != nil; s = s.older {
		list = append(list, s)
	}
	return list
}

const (
	// sweepPeriod is the longest time between two checks of the same session.
	sweepPeriod = time.Second
	// sweepSessions is how many sessions are worth a step of their own.
	sweepSessions = 500
)

// Run pings all sessions, and closes those that are silent or whose credentials have expired, until
// the server's context is done. It uses one goroutine for all sessions, because a timer per
// connection would take more memory. The more sessions there are, the more steps a sweep has.
func (srv *Server) Run() {
	period := min(sweepPeriod, srv.opts.Heartbeat/4)
	defer srv.refreshes.Wait()
	var batch []*Session
	for {
		steps := min(setShards, 1<<bits.Len(uint(srv.sessions.len()/sweepSessions)))
		for i := range setShards {
			if i%(setShards/steps) == 0 && !sleep.For(srv.ctx, sleep.ToBeat(period/time.Duration(steps))) {
				return
			}
			batch = srv.sessions.copyShard(i, batch[:0])
			now, wall := srv.opts.Clock(), nowMs()
			for _, s := range batch {
				s.check(now, wall)
			}
			clear(batch)
		}
	}
}

// check pings the session or closes it, if either is due. Only the sweep calls it.
func (s *Session) check(now, wall int64) {
	if s.closing.Load() != 0 {
		return
	}
	s.refreshIfDue(now)
	s.renewIfKeyEnded()
	expires := s.expires.Load()
	heartbeat := s.server.opts.Heartbeat.Milliseconds()
	switch {
	case expires != 0 && wall >= expires:
		s.server.metrics.expired.Inc()
		s.End(protocol.CloseExpired, "credentials expired: reconnect with new ones")
	case s.mustMove(now):
		s.endsAt.Store(moved) // first, because the client may answer at once
		s.End(protocol.CloseRestart, "draining: reconnect to another gateway")
	case s.stream == nil && now-s.heard.Load() > 2*heartbeat: // stream clients send nothing; TCP detects dead ones
		s.server.metrics.silent.Inc()
		s.End(protocol.CloseGoingAway, "no data received for two heartbeats")
	case s.takesTooLong(now, heartbeat):
		s.server.opts.OnLimit("unfinishedBytes")
		s.End(protocol.ClosePolicy, "message incomplete after four heartbeats")
	case now-s.pinged >= heartbeat:
		s.pinged = now
		_ = s.socket.Enqueue(s.wire.Ping())
	}
}
