package client

import (
	"encoding/json"
	"time"
)

// An Event is a [Message], [Edited], [Deleted], [Appended], [Read], [Seen], [Presence], [Typing],
// [Count], [Allowed], [MembershipsChanged], [Gap] or [Ended].
type Event interface {
	// ChannelName returns the channel's name, or "" for events of [Options.OnDirect].
	ChannelName() string
	// size returns the approximate size in memory, in bytes.
	size() int
}

// A Message is a published event.
type Message struct {
	// Channel is empty for messages to the member itself.
	Channel string
	// Type is the event type, chosen by the publisher.
	Type string
	// From is the publisher's member id; empty if a backend published without one.
	From string
	// MID is the message id, the same on every client. It may be empty if a program that embeds the
	// gateway published the message. Such a message may arrive twice during a move.
	MID string
	// Payload is the published JSON.
	Payload json.RawMessage
	// Time is when the message was published. [Channel.History] is sorted by it. Simultaneous
	// messages at two gateways can arrive in another order.
	Time time.Time
	// Info is the info claim of the publisher's token, or the info that a backend gave, as JSON. It is
	// nil without one, and in channels without history.
	Info json.RawMessage
	// Rev is how often the message was edited.
	Rev int
	// About is the id of the message that this one belongs to: see [PublishOptions.About].
	About string
}

// Edited reports that a message has a new payload.
type Edited struct {
	Channel, MID string
	// Rev is how often the message was edited. A payload with a lower number is older. Of two with the
	// same number, the one that arrives last is current.
	Rev     int
	Payload json.RawMessage
	// By is the member who edited it; empty if a backend did.
	By string
	// About is that of the message.
	About string
}

// Deleted reports that a message was deleted.
type Deleted struct {
	Channel, MID string
	// Type, From and Time are those of the deleted message. If the channel has forgotten it, Type is
	// "unknown", and the others are zero.
	Type, From string
	Time       time.Time
	// By is the member who deleted it; empty if a backend did.
	By string
	// About is that of the deleted message.
	About string
}

// Read reports that the member has read the messages up to this one, maybe on another device. It
// only arrives in joined channels.
type Read struct {
	Channel, MID string
}

// Presence reports who joined, who left and whose data has changed. It requires [PresenceFull].
type Presence struct {
	Channel string
	// Joined and Left have no member in common. They may have many members after a reconnect, or if
	// the program was slow.
	Joined, Left []string
	// Updated has the other members whose data has changed: see [Channel.Data].
	Updated []string
	// Initial marks the channel's first Presence, with everyone who was already there.
	Initial bool
	// Truncated reports whether the channel has too many members to list them all. Then Joined and
	// Left are incomplete, but [Channel.MemberCount] is exact.
	Truncated bool
}

// Typing reports who started and stopped typing, with [PresenceFull]. When a member leaves, only
// Presence reports it.
type Typing struct {
	Channel          string
	Started, Stopped []string
}

// Count reports the number of members, with [PresenceCount].
type Count struct {
	Channel string
	Members int
}

// A GapCause is why publishes may be missing.
type GapCause string

// Causes of a [Gap].
const (
	// GapGateway: publishes from another gateway may have been lost.
	GapGateway GapCause = "gateway"
	// GapReconnect: the client was disconnected, and the channel's history did not cover that time
	// or the time since [JoinOptions.After].
	GapReconnect GapCause = "reconnect"
	// GapPartial: not all gateways had confirmed the join.
	GapPartial GapCause = "partial"
	// GapSlow: the program was too slow to handle all events. The client does not recover them.
	GapSlow GapCause = "slow"
)

// A Gap means that publishes before it may be missing. Load what you need with [Channel.History] or
// from your own storage.
type Gap struct {
	Channel string
	Cause   GapCause
	// Gateway is the name of the gateway concerned, or "*" for any, with GapGateway.
	Gateway string
	// Lost is the number of dropped messages, with GapSlow.
	Lost int
}

// Ended is a channel's last event. It means that the client could not stay in the channel, and does
// not follow [Channel.Leave] or [Client.Close].
type Ended struct {
	Channel string
	Err     error
}

// ChannelName implements [Event].
func (e Message) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Edited) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Deleted) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Read) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Presence) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Typing) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Count) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Gap) ChannelName() string { return e.Channel }

// ChannelName implements [Event].
func (e Ended) ChannelName() string { return e.Channel }

// eventBytes is the approximate size of an event without its strings.
const eventBytes = 128

func (e Message) size() int {
	return eventBytes + len(e.Channel) + len(e.Type) + len(e.From) + len(e.MID) + len(e.Payload) + len(e.Info) +
		len(e.About)
}

func (e Edited) size() int {
	return eventBytes + len(e.Channel) + len(e.MID) + len(e.Payload) + len(e.By) + len(e.About)
}

func (e Deleted) size() int {
	return eventBytes + len(e.Channel) + len(e.MID) + len(e.Type) + len(e.From) + len(e.By) + len(e.About)
}
func (e Read) size() int { return eventBytes + len(e.Channel) + len(e.MID) }

func (e Presence) size() int {
	return eventBytes + sizeOf(e.Joined) + sizeOf(e.Left) + sizeOf(e.Updated)
}
func (e Typing) size() int { return eventBytes + sizeOf(e.Started) + sizeOf(e.Stopped) }
func (e Count) size() int  { return eventBytes }
func (e Gap) size() int    { return eventBytes }
func (e Ended) size() int  { return eventBytes }

func sizeOf(names []string) int {
	const header = 16
	n := header * len(names)
	for _, name := range names {
		n += len(name)
	}
	return n
}
