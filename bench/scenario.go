package bench

import (
	"time"

	"github.com/starling-realtime/starling/bench/load"
)

// A Scenario describes a load.
type Scenario struct {
	Name string
	// Groups, Channels and Streams are as in [load.Plan], except that groups have a Side instead of
	// targets.
	Groups   []Group
	Channels int
	Streams  int
	// Replies requests a reply to each publish, which then has an idempotency key.
	Replies bool
	// History gives the channels a history in memory.
	History bool
	// App is set for a whole chat: see [App].
	App bool
	// Rule has more fields for the history rule of a whole chat, such as "notify: true".
	Rule string
	// InThreads makes each message of a whole chat a reply, whose readers read its thread.
	InThreads bool
	// Checking is set if the gateways ask a backend: see [Server].Backend.
	Checking *Checking
	// Probe is a second load that publishes while the first one opens its connections. Optional.
	Probe *Scenario

	// Answers replaces the groups: see [Streaming]. Optional.
	Answers *Answers

	Opening load.Opening
	// Storm closes all connections once they are open and reopens them as described. If it has Missed
	// messages, they are published in between. Optional.
	Storm *load.Opening
	// Cold restarts the servers before the connections reopen.
	Cold bool
	// Pacing describes what is published. Optional. Its Start, WarmUp and Duration are set by the
	// run.
	Pacing *load.Pacing
	// Settle is how long to wait before measuring memory.
	Settle time.Duration
	// Rest measures the server's CPU without traffic, before the publishes and for as long.
	Rest bool
	// AfterGC also measures memory after the gateways have collected garbage, which takes up to two
	// minutes.
	AfterGC bool
	// Entries is the number of presence entries that the scenario creates.
	Entries int
	// MemorySide selects the gateways whose memory is divided by Entries.
	MemorySide Side
}

// A Group is a [load.Group] on a side.
type Group struct {
	load.Group
	Side Side
}

// A Side selects the gateways that a group connects to.
type Side uint8

// The sides. With a single gateway, they are all the same.
const (
	// Everywhere selects all gateways in turn.
	Everywhere Side = iota
	// First selects the first gateway.
	First
	// Others selects all gateways except the first.
	Others
)

func (s Side) of(addresses []string) []string {
	switch {
	case len(addresses) < 2 || s == Everywhere:
		return addresses
	case s == First:
		return addresses[:1]
	default:
		return addresses[1:]
	}
}

// openTimeout is the maximum time for opening all connections.
const openTimeout = 5 * time.Minute

// inFlight is the number of concurrent attempts in scenarios that do not measure opening.
const inFlight = 128

func plainOpening() load.Opening {
	return load.Opening{InFlight: inFlight, Timeout: int64(openTimeout)}
}

// Fanout publishes to one channel with many subscribers. Stalled subscribers stop reading.
func Fanout(subscribers, publishers, stalled int, rate float64, payload int) Scenario {
	return Scenario{
		Name: "fanout",
		Groups: []Group{
			{Name: "subscriber", Count: subscribers, PerConnection: 1, Stalled: stalled, Presence: "none"},
			{
				Name: "publisher", Count: publishers, PerConnection: 1, Publishes: true, Deaf: true, Presence: "none", Side: First,
			},
		},
		Channels: 1, Streams: publishers,
		Opening: plainOpening(),
		Pacing:  &load.Pacing{Rate: rate, Payload: payload},
	}
}

// Rooms has many small channels whose members publish. Publishers receive their own messages.
func Rooms(channels, members, connections int, rate float64, payload int) Scenario {
	return Scenario{
		Name: "rooms",
		Groups: []Group{{
			Name: "member", Count: connections, PerConnection: channels * members / connections,
			Publishes: true, Presence: "none",
		}},
		Channels: channels, Streams: channels,
		Opening: plainOpening(),
		Pacing:  &load.Pacing{Rate: rate, Payload: payload, Echo: true},
	}
}

// Keep has channels whose messages are kept in a database. Each has a member that publishes,
// receives its own messages, and gets a reply once they are stored.
func Keep(channels int, rate float64, payload int) Scenario {
	s := Rooms(channels, 1, channels, rate, payload)
	s.Name, s.Replies = "keep", true
	return s
}

// Chat has rooms of two with history, whose members are on random gateways. One of them publishes
// as the client libraries do: with a key, and waiting for a reply.
func Chat(rooms int, rate float64, payload int) Scenario {
	s := Rooms(rooms, 2, 2*rooms, rate, payload)
	s.Name, s.Replies, s.History, s.Rest, s.Settle = "chat", true, true, true, 3*time.Second
	s.Groups[0].Scattered = true
	return s
}

// Idle has connections that only receive presence events.
func Idle(connections, channels int, settle time.Duration, afterGC bool) Scenario {
	return Scenario{
		Name:     "idle",
		Groups:   []Group{{Name: "member", Count: connections, PerConnection: 1}},
		Channels: channels, Opening: plainOpening(), Settle: settle, AfterGC: afterGC,
	}
}

// JoinStorm opens connections at a rate, or with rate 0, as fast as atOnce concurrent attempts
// allow.
func JoinStorm(connections, channels, atOnce int, rate float64) Scenario {
	opening := load.Opening{InFlight: atOnce, Timeout: int64(openTimeout)}
	if rate > 0 {
		opening = load.Opening{Rate: rate, Timeout: int64(openTimeout)}
	}
	return Scenario{
		Name:     "join-storm",
		Groups:   []Group{{Name: "member", Count: connections, PerConnection: 1}},
		Channels: channels, Opening: opening,
	}
}

// ReconnectStorm closes all connections at once. They reconnect within spread.
func ReconnectStorm(connections, channels int, spread time.Duration) Scenario {
	s := JoinStorm(connections, channels, inFlight, 0)
	s.Name = "reconnect-storm"
	s.Storm = &load.Opening{Spread: int64(spread), Timeout: int64(openTimeout)}
	return s
}

// Recovery closes all subscribers of a channel with history and publishes messages. Then the
// subscribers reconnect at once and must receive them.
func Recovery(subscribers, messages, payload int) Scenario {
	const rate = 1000
	s := Fanout(subscribers, 1, 0, rate, payload)
	s.Name, s.Storm = "recovery", &load.Opening{Missed: messages, Timeout: int64(30 * time.Second)}
	return s
}

// Presence creates many entries on the first gateway while connections on the others measure
// latency.
func Presence(entries, channels, connections int) Scenario {
	probe := Fanout(1, 1, 0, 1000, 200)
	for i := range probe.Groups {
		probe.Groups[i].Side = Others
		probe.Groups[i].Name = "probe-" + probe.Groups[i].Name
	}
	return Scenario{
		Name: "presence",
		Groups: []Group{{
			Name: "member", Count: connections, PerConnection: entries / connections, Presence: "none", Side: First,
		}},
		Channels: channels, Opening: plainOpening(), Probe: &probe,
		Settle: 5 * time.Second, Entries: entries, MemorySide: Others,
	}
}

// Mesh publishes on the first gateway to channels whose subscribers are on the others.
func Mesh(channels, subscribers int, rate float64, payload int) Scenario {
	const each = 100 // channels per publisher, the default limit of a gateway
	return Scenario{
		Name: "mesh",
		Groups: []Group{
			{
				Name: "subscriber", Count: channels * subscribers, PerConnection: 1, Presence: "none", Side: Others,
			},
			{
				Name: "publisher", Count: (channels + each - 1) / each, PerConnection: min(each, channels),
				Publishes: true, Deaf: true, Presence: "none", Side: First,
			},
		},
		Channels: channels, Streams: channels,
		Opening: plainOpening(),
		Pacing:  &load.Pacing{Rate: rate, Payload: payload},
	}
}

// Joins has members join and leave channels on the first gateway. Connections on the others observe
// them.
func Joins(channels int, rate float64) Scenario {
	const each = 50
	return Scenario{
		Name: "mesh-joins",
		Groups: []Group{
			{
				Name: "observer", Count: (channels + each - 1) / each, PerConnection: min(each, channels), Presence: "full",
				Side: Others,
			},
			{Name: "joiner", Count: channels, Toggles: true, Side: First},
		},
		Channels: channels,
		Opening:  plainOpening(),
		Pacing:   &load.Pacing{Rate: rate, Toggle: true},
	}
}

// Missed returns the number of messages that are published while the subscribers are disconnected.
func (s *Scenario) Missed() int {
	if s.Storm == nil {
		return 0
	}
	return s.Storm.Missed
}

// Connections returns the number of connections, excluding the probe's.
func (s *Scenario) Connections() int {
	n := 0
	for i := range s.Groups {
		n += s.Groups[i].Count
	}
	return n
}

// Receivers returns the average number of connections that receive a message.
func (s *Scenario) Receivers() float64 {
	n := 0
	for i := range s.Groups {
		if g := &s.Groups[i]; !g.Deaf && !g.Toggles {
			n += (g.Count - g.Stalled) * g.PerConnection
		}
	}
	return float64(n) / float64(max(1, s.Channels))
}

// MostChannels returns the largest number of channels of any connection.
func (s *Scenario) MostChannels() int {
	n := 1
	for i := range s.Groups {
		n = max(n, s.Groups[i].PerConnection)
	}
	return n
}

// Gateways returns the number of gateways that the scenario needs.
func (s *Scenario) Gateways() int {
	if s.Answers != nil || s.Rest || s.App {
		return 3
	}
	for i := range s.Groups {
		if s.Groups[i].Side != Everywhere && s.Name != "fanout" {
			return 2
		}
	}
	return 1
}
