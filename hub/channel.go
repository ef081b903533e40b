package hub

import (
	"slices"
	"time"
)

// A channel holds the merged view of one channel and its local subscriptions. Its shard's lock
// protects all fields.
type channel struct {
	name string
	// members is the merged presence.
	members memberSet
	// hasHistory reports whether publishes are stored.
	hasHistory bool
	// subscriptions are the local connections in the channel, in no particular order.
	subscriptions []*subscription
	// locals has the members that are present at localBoot.
	locals map[internID]*localMember
	// held has the members that are present only at heldBoot, each with its batch.
	held map[internID]uint64
	// data has the members that have data or whose data was removed.
	data map[internID]*dataState
	// typing has the members that are typing at any boot.
	typing map[internID]*typingState
	// interested lists the other boots that want the channel's publishes.
	interested []Boot
	// interestSeq is the replicator's log position of this hub's own interest.
	interestSeq uint64
	// published is the sequence number of the last publish that this hub accepted.
	published uint64
	// full and counting are the numbers of subscriptions with PresenceFull and PresenceCount. They
	// save a look through all subscriptions when nobody wants presence events.
	full, counting int32
	countTimer     *timer
}

// A subscription is one local connection in one channel.
type subscription struct {
	conn    Conn
	id      string
	session string
	channel *channel
	index   int // in channel.subscriptions
	member  internID
	mode    PresenceMode
	// wantsShort is set for a [ShortOffsetConn]. offset is the last one that it got, if that was long.
	// All subscriptions of a channel that have one share it.
	wantsShort bool
	offset     *string
}

// A localMember is a member with local connections in a channel, or in its grace period after them.
type localMember struct {
	connections int
	// graceUntil is when the grace period ends; zero if there is none.
	graceUntil time.Time
	timer      *timer
}

// empty reports whether the channel can be dropped.
func (c *channel) empty() bool {
	return len(c.subscriptions) == 0 && c.members.used == 0 && len(c.interested) == 0 && len(c.data) == 0
}

func (c *channel) subscribe(s *subscription) {
	s.index = len(c.subscriptions)
	c.subscriptions = append(c.subscriptions, s)
	c.countMode(s.mode, 1)
}

func (c *channel) unsubscribe(s *subscription) {
	last := len(c.subscriptions) - 1
	moved := c.subscriptions[last]
	c.subscriptions[s.index] = moved
	moved.index = s.index
	c.subscriptions[last] = nil
	c.subscriptions = c.subscriptions[:last]
	c.countMode(s.mode, -1)
	// Return the memory of a channel that used to be huge.
	if cap(c.subscriptions) > 64 && last < cap(c.subscriptions)/4 {
		c.subscriptions = append(make([]*subscription, 0, 2*last), c.subscriptions...)
	}
}

func (c *channel) setMode(s *subscription, mode PresenceMode) {
	c.countMode(s.mode, -1)
	c.countMode(mode, 1)
	s.mode = mode
}

func (c *channel) countMode(mode PresenceMode, change int32) {
	switch mode {
	case PresenceFull:
		c.full += change
	case PresenceCount:
		c.counting += change
	}
}

// setInterested records whether a boot wants the channel's publishes, and reports whether that
// changed.
func (c *channel) setInterested(b Boot, wants bool) bool {
	at := slices.Index(c.interested, b)
	if at >= 0 == wants {
		return false
	}
	if wants {
		c.interested = append(c.interested, b)
	} else {
		c.interested = slices.Delete(c.interested, at, at+1)
	}
	return true
}

func (c *channel) isInterested(b Boot) bool { return slices.Contains(c.interested, b) }
