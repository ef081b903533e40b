package session

import (
	"bytes"
	"time"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/sleep"
)

// A lane has a connection's requests that wait for a check, or for an earlier request that does.
// Its own goroutine handles them in order, so that the read goroutine keeps reading. Requests that
// cannot depend on them take effect at once, and only their answers wait in the lane.
//
// A lane exists only while it has entries. Session.turn protects it.
type lane struct {
	entries []laneEntry // the first one is in progress
	bytes   int
	// channels counts the requests in each channel, and renewals the auth requests.
	channels map[string]int
	renewals int
	// beforeRenewal counts the entries before the reply to an auth request that has passed the lane
	// at renewedAt, by the gateway's clock.
	beforeRenewal int
	renewedAt     int64
	// overtaking is set while a request passes the lane. lost is set once the client has gone
	// without a close frame.
	overtaking, lost bool
	// shrunk gets a value when an entry is done, and is closed after the last one.
	shrunk chan struct{}
}

// A laneEntry is either a request, or the answer to one that has passed the lane.
type laneEntry struct {
	request *protocol.Request
	answer  *job
	bytes   int
	// readAt is when the request was read, by the gateway's clock.
	readAt int64
	// isCanceled is set for a join of a channel from which the member was removed since.
	isCanceled bool
}

// errMustWait is returned by a request that has found out that it belongs in the lane.
var errMustWait = &protocol.Error{Code: protocol.CodeUnavailable}

// dispatch handles a request with a size in bytes now, or in the lane.
func (s *Session) dispatch(r *protocol.Request, size int) {
	if s.client.MayWait(r) || s.lane != nil && !s.lane.mayPass(r) || !s.execute(r) {
		s.hold(r, size)
	}
}

// setOvertaking records whether the read goroutine has the turn. l may be nil.
func (l *lane) setOvertaking(overtaking bool) {
	if l != nil {
		l.overtaking = overtaking
	}
}

// mayPass reports whether a request may take effect before those in the lane. Others gain nothing
// from that, because their answers must wait.
func (l *lane) mayPass(r *protocol.Request) bool {
	isUrgent := r.Type == protocol.Publish || r.Type == protocol.Typing || r.Type == protocol.Auth
	return isUrgent && l.renewals == 0 && (r.Channel == "" || l.channels[r.Channel] == 0)
}

// cancelJoins makes the waiting joins of a channel fail. l may be nil.
func (l *lane) cancelJoins(channel string) {
	if l == nil {
		return
	}
	for i, e := range l.entries {
		if e.request != nil && e.request.Type == protocol.Join && e.request.Channel == channel {
			l.entries[i].isCanceled = true
		}
	}
}

// canceled returns an error if the current request is a canceled join. l may be nil.
func (l *lane) canceled() *protocol.Error {
	if l == nil || l.overtaking || !l.entries[0].isCanceled {
		return nil
	}
	return actions.Removed(l.entries[0].request.Channel)
}

// isOvertaking reports whether the current request's answer must wait for the lane.
func (s *Session) isOvertaking() bool { return s.lane != nil && s.lane.overtaking }

// hold adds a copy of a request to the lane.
func (s *Session) hold(r *protocol.Request, size int) {
	if s.lane == nil {
		s.lane = &lane{channels: make(map[string]int), shrunk: make(chan struct{}, 1)}
		go s.runLane(s.lane) // awaitLane waits for it
	}
	own := *r
	own.Payload, own.Data = bytes.Clone(r.Payload), bytes.Clone(r.Data)
	s.lane.count(r, 1)
	s.lane.add(laneEntry{request: &own, bytes: size + len(r.Channels)*stringBytes, readAt: s.server.opts.Clock()})
}

func (l *lane) add(e laneEntry) {
	e.bytes += 2 * jobBytes
	l.entries = append(l.entries, e)
	l.bytes += e.bytes
}

func (l *lane) count(r *protocol.Request, n int) {
	if r.Type == protocol.Auth {
		l.renewals += n
	}
	if l.channels[r.Channel] += n; l.channels[r.Channel] == 0 {
		delete(l.channels, r.Channel)
	}
}

// runLane handles the entries of a lane until there are none.
func (s *Session) runLane(l *lane) {
	for more := true; more; {
		s.turn.Lock()
		e := l.entries[0]
		switch {
		case e.answer != nil:
			s.push(e.answer)
		case !s.isAbandoned():
			s.execute(e.request)
			s.client.EndRequest()
		}
		if e.request != nil {
			l.count(e.request, -1)
		}
		l.entries[0], l.entries = laneEntry{}, l.entries[1:]
		l.bytes -= e.bytes
		l.beforeRenewal = max(0, l.beforeRenewal-1)
		if more = len(l.entries) > 0; !more {
			s.lane = nil
		}
		s.endTurn()
		if more {
			s.awaitQueue()
			sleep.Wake(l.shrunk)
		}
	}
	close(l.shrunk)
}

// isAbandoned reports whether the current request, which has waited, must be dropped. A client that
// has lost its connection repeats it elsewhere, and so does one that moves and lacks the answer.
// Others that have closed the connection expect it to take effect.
func (s *Session) isAbandoned() bool {
	closing := s.closing.Load()
	if closing == closedByClient {
		return s.lane != nil && s.moves.WasAsked() && s.lane.entries[0].request.ID != ""
	}
	return closing != 0 || s.lane != nil && s.lane.lost
}

// fullLane returns the lane if reading must pause. The caller holds turn.
func (s *Session) fullLane() *lane {
	if s.lane == nil || s.lane.bytes <= s.server.opts.Limits.SendQueueBytes {
		return nil
	}
	return s.lane
}

// awaitRoomIn pauses reading while the lane is full. The caller must not hold turn.
func (s *Session) awaitRoomIn(l *lane) {
	for l != nil {
		begin := time.Now()
		s.expectSilence()
		<-l.shrunk
		s.markAlive()
		s.server.metrics.answersPaused.Add(time.Since(begin).Seconds())
		s.turn.Lock()
		l = s.fullLane()
		s.endTurn()
	}
}

// awaitLane waits until the lane is empty, once the connection can no longer be read.
func (s *Session) awaitLane() {
	s.turn.Lock()
	l := s.lane
	if l != nil {
		l.lost = s.closing.Load() == 0
	}
	s.endTurn()
	for open := l != nil; open; {
		_, open = <-l.shrunk
	}
}
