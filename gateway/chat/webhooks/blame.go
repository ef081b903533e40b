package webhooks

import (
	"maps"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// blameAfter is how many of a member's events must fail slowly in a row to blame the member.
const blameAfter = 2

// A blame is about a member whose events have failed slowly. Finding each of its channels would
// cost all others up to three timeouts, so they are set aside as culprits without a request. That
// ends when one of its events is delivered. sender.mu protects it.
type blame struct {
	failures int
	latest   time.Time
	// channels were set aside because of it.
	channels map[string]bool
}

func (b *blame) isOver() bool { return b.failures == 0 || time.Since(b.latest) > retryFor }

// A busyMember has made the events of others late with many of its own. For busyFor, these set
// their channels aside. Each of those needs requests of its own, so it is at most maxBusyChannels.
type busyMember struct {
	since    time.Time
	channels map[string]bool
}

const (
	busyFor, maxBusyChannels = time.Minute, 100
	// An endpoint that has never answered within quickRequest gains nothing from small requests.
	quickRequest = 300 * time.Millisecond
)

// noteBusyMembers records who has taken much of a delivered batch's time, if that was late.
func (s *sender) noteBusyMembers(events []Event, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.canBeQuick = s.canBeQuick || took < quickRequest
	if !s.canBeQuick || time.Since(time.UnixMilli(events[0].TS)) < took+requestTimeout {
		return
	}
	for member := range busyIn(events, took, func(e *Event) string { return e.Member }) {
		if member != "" && s.busy[member] == nil {
			s.busy[member] = &busyMember{since: time.Now(), channels: make(map[string]bool)}
		}
	}
}

// accuse records that a member's event has failed slowly, in a request of its own.
func (s *sender) accuse(member string) {
	if member == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.blames[member] == nil {
		s.blames[member] = &blame{channels: make(map[string]bool)}
	}
	s.blames[member].failures++
	s.blames[member].latest = time.Now()
}

// forgive ends the blames of the members of delivered events. The caller holds mu.
func (s *sender) forgive(events []Event) {
	for i := range events {
		if b := s.blames[events[i].Member]; b != nil {
			b.failures = 0
		}
	}
}

// next returns the next batch for [sender.run]. It leaves the channels of blamed and busy members
// behind.
func (s *sender) next(most int) batch {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.busy, func(_ string, m *busyMember) bool { return time.Since(m.since) > busyFor })
	if len(s.blames)+len(s.busy) == 0 {
		return s.journal.next(s.hook, most, nil)
	}
	room := s.journal.roomAside(s.hook)
	return s.journal.next(s.hook, most, func(e *Event) bool {
		blamed, busy := s.blames[e.Member], s.busy[e.Member]
		switch {
		case room <= 0:
			return false
		case blamed != nil && blamed.failures >= blameAfter:
			blamed.channels[e.Channel] = true
		case busy != nil && (busy.channels[e.Channel] || len(busy.channels) < maxBusyChannels):
			busy.channels[e.Channel] = true
		default:
			return false
		}
		const escape, position = 6, 24 // bytes in JSON, at most
		room -= escape*len(e.Channel) + position
		return true
	})
}

// isBlamed reports whether a channel was set aside for a member, and has had no request since. The
// caller holds mu.
func (s *sender) isBlamed(channel string) bool {
	if _, wasTried := s.stragglers[channel]; wasTried {
		return false
	}
	for _, b := range s.blames {
		if b.channels[channel] {
			return true
		}
	}
	return false
}

// endBlames forgets those that are over, and brings back their channels that have had no request.
// Only call it between two requests for culprits.
func (s *sender) endBlames() {
	var channels []string
	s.mu.Lock()
	defer s.mu.Unlock()
	for member, b := range s.blames {
		if !b.isOver() {
			continue
		}
		for channel := range b.channels {
			if s.isBlamed(channel) {
				channels = append(channels, channel)
			}
		}
		delete(s.blames, member)
	}
	if len(channels) > 0 {
		s.journal.bringBack(s.hook, channels)
		sleep.Wake(s.wake)
	}
}
