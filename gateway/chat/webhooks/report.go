package webhooks

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// A report carries messages and mismatches from a follower to the leader.
type report struct {
	From uint64 `json:"from"`
	// Messages are the first messages in the follower's queue. Sent counts the messages before them.
	Messages   []pushed   `json:"messages,omitempty"`
	Sent       uint64     `json:"sent"`
	Mismatches []mismatch `json:"doubts,omitempty"`
	// OnlyAsks is set if the follower has known no other leader, and so no other events. Its
	// mismatches need no correction: it has guessed wrong what was reported before it started.
	OnlyAsks bool `json:"onlyAsks,omitempty"`
}

// A mismatch is a subject's state that a follower has seen for a while, although the last event
// said the opposite. This happens after a partition in which each side had its own leader.
type mismatch struct {
	Channel string `json:"channel"`
	Member  string `json:"member,omitempty"`
	Present bool   `json:"present"`
}

// unreported returns the next report for the leader, if there is anything to report.
func (j *journal) unreported() (leader hub.Boot, r report, found bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.isLeading() || !j.stateLocked().Led {
		return 0, report{}, false
	}
	r.From, r.Sent, r.OnlyAsks = uint64(j.self), j.sent, j.hasFirstLeader
	now, bytes := j.now(), 0
	for i := 0; i < len(j.queue) && bytes < maxPushBytes; i++ {
		m := &j.queue[i]
		r.Messages = append(r.Messages, m.push(now))
		bytes += m.size()
	}
	if now.Sub(j.compared) > mismatchAfter/3 {
		j.compared, r.Mismatches = now, j.mismatches(now)
	}
	return hub.Boot(j.epoch.Boot), r, len(r.Messages)+len(r.Mismatches) > 0
}

// mismatches returns differences that the leader should have reported by now. The lock is held.
func (j *journal) mismatches(now time.Time) (list []mismatch) {
	for s, d := range j.differs {
		if now.Sub(d.since) <= mismatchAfter {
			continue
		}
		list = append(list, mismatch{s.channel, s.member, d.present})
		j.differs[s] = difference{d.present, now, d.uncertain}
		if len(list) == maxMismatches {
			break
		}
	}
	return list
}

// confirmed removes a report's messages from the queue, because the leader has them.
func (j *journal) confirmed(r report) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if done := r.Sent + uint64(len(r.Messages)); done > j.sent {
		j.removeSent(min(int(done-j.sent), len(j.queue)))
	}
}

// agreed returns the leader's answer to a report that only asks.
func (r report) agreed(look look) (list []mismatch) {
	for _, d := range r.Mismatches {
		look(subject{d.Channel, d.Member}, func(present bool) {
			if r.OnlyAsks && present == d.Present {
				list = append(list, d)
			}
		})
	}
	return list
}

// dismiss forgets the mismatches that the leader has agreed with, unless they have changed since.
func (j *journal) dismiss(agreed []mismatch) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, d := range agreed {
		s := subject{d.Channel, d.Member}
		if j.hasFirstLeader && j.differs[s].since.Equal(j.compared) {
			delete(j.differs, s)
		}
	}
}

// take adds a follower's messages, and an event for each mismatch that this gateway sees too.
// after is the position after the messages. leading is false if this gateway does not lead.
func (j *journal) take(r report, look look) (after uint64, leading bool) {
	for _, d := range r.Mismatches {
		s := subject{d.Channel, d.Member}
		look(s, func(present bool) {
			j.mu.Lock()
			defer j.mu.Unlock()
			if !r.OnlyAsks && j.isLeading() && present == d.Present && j.isReported(s) {
				j.report(s, present)
			}
		})
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isLeading() {
		return 0, false
	}
	from := hub.Boot(r.From)
	for i, m := range r.Messages {
		if number := r.Sent + uint64(i); number >= j.taken[from] {
			j.add(m.record(j.now()))
			j.taken[from] = number + 1
		}
	}
	return j.end(), true
}

// awaitStored waits until another gateway has all events before a position.
func (j *journal) awaitStored(ctx context.Context, position uint64) error {
	for {
		j.mu.Lock()
		stored, released := j.stored >= position, j.released
		j.mu.Unlock()
		if stored {
			return nil
		}
		select {
		case <-released:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
