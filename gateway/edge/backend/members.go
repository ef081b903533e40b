package backend

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// maxListed is how many connections of a member each gateway lists.
const maxListed = 1000

// A memberRequest is about a member's connections.
type memberRequest struct {
	Member string `json:"member"`
	// Reason is only for disconnects.
	Reason string `json:"reason,omitempty"`
	// App limits a disconnect to the connections to one Pusher app.
	App string `json:"app,omitempty"`
	// Channel is the one from which to remove the connections, or whose messages to delete.
	Channel string `json:"channel,omitempty"`
	// IssuedFrom is from when on their tokens must have been issued, in Unix milliseconds.
	IssuedFrom int64 `json:"issuedFrom,omitempty"`
}

type memberReply struct {
	Connections []httpapi.Connection `json:"connections"`
	Truncated   bool                 `json:"truncated,omitempty"`
}

// Member implements [httpapi.Backend].
func (b *Backend) Member(ctx context.Context, memberID string) (httpapi.Member, error) {
	m := httpapi.Member{Member: memberID, Connections: []httpapi.Connection{}}
	var err error
	m.Missing, err = Each(ctx, b, askMember, memberRequest{Member: memberID}, func(answer memberReply) {
		m.Connections = append(m.Connections, answer.Connections...)
		m.Truncated = m.Truncated || answer.Truncated
	})
	slices.SortFunc(m.Connections, func(x, y httpapi.Connection) int {
		return cmp.Or(x.ConnectedAt.Compare(y.ConnectedAt), cmp.Compare(x.ID, y.ID))
	})
	return m, err
}

// handleMember lists a member's connections on this gateway.
func (b *Backend) handleMember(q memberRequest) memberReply {
	sessions := b.opts.Sessions.MemberSessions(q.Member)
	var answer memberReply
	if answer.Truncated = len(sessions) > maxListed; answer.Truncated {
		sessions = sessions[:maxListed]
	}
	size := 0
	for _, s := range sessions {
		channels := b.opts.Hub.ChannelsOf(s.ID())
		slices.Sort(channels)
		c := httpapi.Connection{
			ID: s.ID(), Gateway: b.opts.Node, Session: s.ClientSession(), ConnectedAt: s.ConnectedAt(),
			Channels: orEmpty(channels),
		}
		// Replies between gateways have a maximum size.
		if size += listedBytes(c); size > maxListedBytes {
			answer.Truncated = true
			break
		}
		answer.Connections = append(answer.Connections, c)
	}
	return answer
}

// maxListedBytes is the approximate maximum size of a reply.
const maxListedBytes = 256 << 10

// listedBytes returns the approximate size of a connection in a reply, ignoring escaped characters.
func listedBytes(c httpapi.Connection) int {
	const around = 128
	n := around + len(c.ID) + len(c.Gateway) + len(c.Session)
	for _, name := range c.Channels {
		n += len(name) + len(`"",`)
	}
	return n
}

type countReply struct {
	Connections int `json:"connections"`
	// MID is the ID of an event that was delivered before, in reply to a [sendRequest].
	MID string `json:"mid,omitempty"`
}

// count asks all gateways, and returns the sum of the connections in their replies.
func (b *Backend) count(
	ctx context.Context, kind ask.Kind[memberRequest, countReply], question memberRequest,
) (connections int, missing []httpapi.Missing, err error) {
	missing, err = Each(ctx, b, kind, question, func(answer countReply) { connections += answer.Connections })
	return connections, missing, err
}

// Disconnect implements [httpapi.Backend].
func (b *Backend) Disconnect(ctx context.Context, memberID, reason string) (httpapi.Disconnected, error) {
	n, missing, err := b.count(ctx, askDisconnect, memberRequest{Member: memberID, Reason: reason})
	return httpapi.Disconnected{Disconnected: n, Missing: missing}, err
}

// DisconnectFrom implements [pusher.Backend].
func (b *Backend) DisconnectFrom(ctx context.Context, app, user string) error {
	_, _, err := b.count(ctx, askDisconnect, memberRequest{Member: user, App: app})
	return err
}

// handleDisconnect closes a member's connections on this gateway.
func (b *Backend) handleDisconnect(_ context.Context, from string, q memberRequest) (countReply, error) {
	reason := "disconnected by the application"
	if q.Reason != "" {
		reason += ": " + q.Reason
	}
	n := 0
	for _, s := range b.opts.Sessions.MemberSessions(q.Member) {
		if (q.App == "" || q.App == s.AppID()) && s.End(protocol.ClosePolicy, reason) {
			n++
		}
	}
	b.opts.Logger.Debug("member disconnected", "member", q.Member, "connections", n, "peer", from)
	return countReply{Connections: n}, nil
}

// A sendRequest contains an event for a single member.
type sendRequest struct {
	Member string `json:"member"`
	httpapi.Direct
	MID string `json:"mid"`
	// Key identifies retries. Gateways that have delivered the event remember it. It may be empty.
	Key       string `json:"key,omitempty"`
	UnixMilli int64  `json:"ts"`
}

// Send implements [httpapi.Backend]. A retry goes to all gateways again, and those that have
// already delivered the event ignore it.
func (b *Backend) Send(
	ctx context.Context, caller httpapi.Caller, memberID string, event httpapi.Direct,
) (httpapi.Sent, error) {
	q := sendRequest{Member: memberID, Direct: event, MID: b.opts.NextID(), UnixMilli: time.Now().UnixMilli()}
	if caller.IdempotencyKey != "" {
		tie := func(operation string) string {
			return dedupe.WithBody(dedupeKey(caller, operation+" "+memberID, 0), event.Type, canonical(event.Payload),
				event.From)
		}
		sent := tie("sent")
		q.Key = tie("send")
		if b.opts.Keys.Conflicts("", event.Channel, q.Key) {
			return httpapi.Sent{}, keyReused("the event")
		}
		q.MID, _ = b.opts.Keys.Remember("", event.Channel, sent, q.MID)
		if b.opts.Keys.Conflicts("", event.Channel, sent) { // perhaps with a concurrent request
			return httpapi.Sent{}, keyReused("the event")
		}
	}
	b.pace(caller, len(event.Payload))
	sent := httpapi.Sent{MID: q.MID}
	var err error
	sent.Missing, err = Each(ctx, b, askSend, q, func(answer countReply) {
		sent.Connections += answer.Connections
		sent.MID = cmp.Or(answer.MID, sent.MID) // the first request may have come to another gateway
	})
	return sent, err
}

// handleSend delivers an event to a member's connections on this gateway.
func (b *Backend) handleSend(q sendRequest) (answer countReply) {
	if first, duplicate := b.opts.Keys.Remember("", q.Channel, q.Key, q.MID); duplicate {
		return countReply{MID: first}
	}
	event := &hub.Event{
		Type: q.Type, Channel: q.Channel, From: q.From, MID: q.MID, Payload: q.Payload, UnixMilli: q.UnixMilli,
	}
	for _, s := range b.opts.Sessions.MemberSessions(q.Member) {
		if (q.Channel == "" || b.opts.Hub.IsJoined(q.Channel, s.ID())) && s.Deliver(event) == nil {
			answer.Connections++
		}
	}
	return answer
}
