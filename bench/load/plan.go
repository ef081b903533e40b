package load

import (
	"math/rand/v2"
	"strconv"
)

// A Plan describes the connections of a load. With several processes (Parts), each runs the
// connections whose number modulo Parts is its Part.
type Plan struct {
	// Dialect is the name of the connections' protocol.
	Dialect string `json:"dialect"`
	Part    int    `json:"part"`
	Parts   int    `json:"parts"`
	// Sources are the local addresses to connect from, in turn. By default, the system chooses. One
	// address has about 28,000 ports.
	Sources []string `json:"sources,omitempty"`
	// Streams is the number of message streams. Stream s is published to channel s modulo Channels:
	// see [Group].Publishes.
	Streams  int     `json:"streams"`
	Channels int     `json:"channels"`
	Groups   []Group `json:"groups"`
	// TokenKey signs the members' tokens: with ES256 if it is a P-256 private key in PEM format,
	// otherwise with HS256. If it is empty, there are no tokens.
	TokenKey []byte `json:"tokenKey,omitempty"`
	// Tokens, by member ID, and Names, by the channel's number, are for servers that choose them.
	Tokens map[string]string `json:"tokens,omitempty"`
	Names  []string          `json:"names,omitempty"`
}

// A Member describes a connection of a plan.
type Member struct {
	ID, Target string
	// Channels are the numbers of the channels that it joins.
	Channels []int
}

// Members returns the connections of all processes.
func (p *Plan) Members() []Member {
	var all []Member
	for n := range p.Groups {
		g := &p.Groups[n]
		for i := range g.Count {
			m := Member{ID: g.member(i), Target: g.target(i)}
			for j := range g.PerConnection {
				m.Channels = append(m.Channels, p.channel(g, i, j))
			}
			all = append(all, m)
		}
	}
	return all
}

// neighbors returns, for each member and channel, the next member of that channel.
func (p *Plan) neighbors() map[seat]string {
	members, next := make([][]string, p.Channels), map[seat]string{}
	for _, m := range p.Members() {
		for _, n := range m.Channels {
			members[n] = append(members[n], m.ID)
		}
	}
	for n, list := range members {
		for i, member := range list {
			next[seat{member, n}] = list[(i+1)%len(list)]
		}
	}
	return next
}

// A seat is a member in the channel with some number.
type seat struct {
	member  string
	channel int
}

// A Group is a set of connections that behave the same. Connection i joins PerConnection channels,
// starting with number i*PerConnection, modulo the plan's channels.
type Group struct {
	// Name is the prefix of the member IDs.
	Name  string `json:"name"`
	Count int    `json:"count"`
	// Targets are ws:// or wss:// addresses without a path. The connections use them in turn.
	Targets       []string `json:"targets"`
	PerConnection int      `json:"perConnection"`
	// Scattered makes each connection choose its target at random, but the same in every run.
	Scattered bool `json:"scattered,omitempty"`
	// Presence is the presence mode for joins. By default, the server chooses.
	Presence string `json:"presence,omitempty"`
	// Publishes makes connection i publish the streams from i*PerConnection to
	// (i+1)*PerConnection-1, if they exist.
	Publishes bool `json:"publishes,omitempty"`
	// Deaf connections are not expected to receive messages.
	Deaf bool `json:"deaf,omitempty"`
	// Stalled is the number of connections that stop reading once they are open, starting with the
	// first.
	Stalled int `json:"stalled,omitempty"`
	// Toggles makes connection i repeatedly join and leave channel i instead of joining channels
	// when it opens.
	Toggles bool `json:"toggles,omitempty"`
}

// channel returns the number of the jth channel of connection i.
func (p *Plan) channel(g *Group, i, j int) int { return (i*g.PerConnection + j) % max(1, p.Channels) }

// target returns the address of connection i.
func (g *Group) target(i int) string {
	if g.Scattered {
		i = rand.New(rand.NewPCG(uint64(i), 0)).Int()
	}
	return g.Targets[i%len(g.Targets)]
}

// member returns the member ID of connection i.
func (g *Group) member(i int) string { return g.Name + "-" + strconv.Itoa(i) }

// Name returns the server's name for channel n.
func (p *Plan) Name(n int) string {
	if p.Names != nil {
		return p.Names[n]
	}
	return ChannelName(n)
}

// ChannelName returns the name of channel n, unless the server chooses it.
func ChannelName(n int) string { return "c" + strconv.Itoa(n) }

// Connections returns the number of connections in all processes.
func (p *Plan) Connections() int {
	n := 0
	for i := range p.Groups {
		n += p.Groups[i].Count
	}
	return n
}

// Receivers returns the number of receiving connections per channel.
func (p *Plan) Receivers() []int {
	counts := make([]int, p.Channels)
	for n := range p.Groups {
		g := &p.Groups[n]
		if g.Deaf || g.Toggles {
			continue
		}
		for i := g.Stalled; i < g.Count; i++ {
			for j := range g.PerConnection {
				counts[p.channel(g, i, j)]++
			}
		}
	}
	return counts
}

// Expected returns the number of deliveries for the messages sent on each stream.
func (p *Plan) Expected(sent []uint32) uint64 {
	receivers, total := p.Receivers(), uint64(0)
	for s, n := range sent {
		total += uint64(n) * uint64(receivers[s%p.Channels])
	}
	return total
}

// Opening describes how connections are opened. Times are in nanoseconds.
type Opening struct {
	// Rate is the number of connections per second in this process. With 0, only InFlight limits
	// the rate.
	Rate float64 `json:"rate"`
	// Spread makes each connection due at a random time within it, like clients that lost their
	// server. It requires Rate 0.
	Spread int64 `json:"spread"`
	// InFlight is the maximum number of concurrent attempts. With 0, there is no limit, so a slow
	// server does not slow down the clients.
	InFlight int `json:"inFlight"`
	// Timeout is the time after which connections that are not open count as failed.
	Timeout int64 `json:"timeout"`
	// Missed is the number of messages that each connection must receive before it counts as open.
	Missed int `json:"missed,omitempty"`
}

// Pacing describes what open connections do. Times are in nanoseconds.
type Pacing struct {
	// Start is the start time on the load generators' [Clock].
	Start    int64 `json:"start"`
	WarmUp   int64 `json:"warmUp"`
	Duration int64 `json:"duration"`
	// Rate is the number of publishes or joins per second in all processes. With 0, it is as high
	// as the server allows.
	Rate float64 `json:"rate"`
	// Payload is the size of a message's payload in bytes.
	Payload int `json:"payload"`
	// Echo sends publishers their own messages if they are in the channel.
	Echo bool `json:"echo"`
	// Mentions makes each payload mention another member of its channel.
	Mentions bool `json:"mentions,omitempty"`
	// Toggle joins and leaves channels instead of publishing.
	Toggle bool `json:"toggle"`
}
