package hub

import (
	"encoding/json"
	"fmt"
	"time"
)

// PublishOptions configure one publish. By default it reaches every connection in the channel.
type PublishOptions struct {
	// From is the publishing member's id, which receivers see. Optional.
	From string
	// Info is a JSON object that describes the publisher, such as their name. Receivers see it in
	// channels with history, also after the publisher has left. Optional.
	Info string
	// About is the id of a message that this one belongs to, as a reaction or a reply does. Receivers
	// see it in channels with history. Optional.
	About string
	// MID is the message id, which receivers see. Optional.
	MID string
	// Key is the publisher's deduplication key, for the [Replicator] only. Optional.
	Key string
	// Lease makes the event an open message of the [History], which ends if nothing is appended for so
	// long. Optional.
	Lease time.Duration
	// NotStored keeps the event out of the history.
	NotStored bool
	// Signal marks the event as a signal, which is not stored either. Optional.
	Signal *Signal
	// OnStored is called once another hub has the event, or with partial if that took too long. It
	// must not call the hub. Optional, and only for channels with history.
	OnStored func(partial bool)
	// OnCopied is called before OnStored, once another hub has the event. OnStored can take longer if
	// the event also has to be archived. It must not call the hub. Optional.
	OnCopied func()
	// Trace continues a sampled trace, for the [Replicator] only. Optional.
	Trace *Trace
	// MayWait lets a stored event reach the hubs without connections in the channel a moment later.
	MayWait bool
	// OthersOnly sends the event to the other hubs only, because it was already published here.
	OthersOnly bool
	// ExceptConnID excludes one connection.
	ExceptConnID string
	// ExceptSession excludes the connections of member From that joined with this session.
	ExceptSession string
	// ExceptMemberID excludes all connections of one member.
	ExceptMemberID string
}

// A Trace identifies a span as defined by W3C Trace Context.
type Trace struct {
	TraceID [16]byte
	SpanID  [8]byte
}

// Publish delivers an event to the channel's connections, here and on the hubs that are interested
// in it, and returns how many local connections accepted it. Anyone may publish, present or not,
// and publishing to an empty channel is not an error.
//
// The payload is encoded as JSON once. A json.RawMessage is sent verbatim, without a check, and
// must not be modified afterwards. The error is an [ErrInvalidName], [ErrReservedType] or
// [ErrInvalidPayload].
func (h *Hub) Publish(channelName, typ string, payload any, opts PublishOptions) (int, error) {
	if err := CheckName("channel", channelName); err != nil {
		return 0, fmt.Errorf("publishing: %w", err)
	}
	if err := CheckEventType(typ); err != nil {
		return 0, fmt.Errorf("publishing to channel %q: %w", channelName, err)
	}
	body, err := encodePayload(payload)
	if err != nil {
		return 0, fmt.Errorf("publishing to channel %q: %w", channelName, err)
	}
	e := &Event{
		Type: typ, Channel: channelName, From: opts.From, MID: opts.MID, Payload: body, Signal: opts.Signal,
		Key: opts.Key, UnixMilli: time.Now().UnixMilli(),
	}
	s := h.shardOf(channelName)
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.channels[channelName]
	if c != nil {
		c.published++
		e.Seq = c.published
	}
	h.forward(c, e, opts)
	if c == nil || opts.OthersOnly {
		return 0, nil
	}
	return h.fanOut(c, e, opts), nil
}

// forward stores an event in the history, if there is one, or passes it to the hubs that need it. c
// may be nil.
func (h *Hub) forward(c *channel, e *Event, opts PublishOptions) {
	var to []Boot
	if c != nil {
		to = c.interested
	}
	isStored := !opts.NotStored && opts.Signal == nil
	if isStored && (c != nil && c.hasHistory || c == nil && h.hasHistory(e.Channel)) {
		e.Info, e.About = opts.Info, opts.About
		e.Unopened = e.Type == TypeTurn && opts.Lease == 0
		if h.opts.History.Append(e, opts, to) {
			return
		}
	}
	// All hubs must learn of a key, since a retry may arrive at any of them.
	if r := h.opts.Replicator; r != nil && (opts.Key != "" || len(to) > 0) {
		r.Forward(e, opts, to)
	}
}

func encodePayload(payload any) (json.RawMessage, error) {
	switch p := payload.(type) {
	case nil:
		return json.RawMessage("null"), nil
	case json.RawMessage:
		if len(p) == 0 {
			return json.RawMessage("null"), nil
		}
		return p, nil
	}
	body, err := json.Marshal(payload)
	if err != nil {
		return nil, fmt.Errorf("%w: encoding %T: %w", ErrInvalidPayload, payload, err)
	}
	return body, nil
}

// fanOut delivers an event to the local connections that the options do not exclude. The others
// only get the offset, because theirs becomes useless once the event is removed from the history.
func (h *Hub) fanOut(c *channel, e *Event, opts PublishOptions) (delivered int) {
	skip := h.exclusion(c, opts)
	if len(e.Offset) > longOffset {
		return h.fanOutShort(c, e, skip)
	}
	var position *Event
	for _, s := range c.subscriptions {
		if skip.any && skip.matches(s) {
			if position == nil && e.Offset != "" {
				position = NewPosition(c.name, e.Offset)
			}
			if position != nil {
				h.deliver(s, position)
			}
			continue
		}
		if h.deliver(s, e) {
			delivered++
		}
	}
	return delivered
}

// An exclusion has the Except fields of [PublishOptions], in a form that is quick to compare.
type exclusion struct {
	any     bool
	conn    *subscription
	member  internID
	session string
	from    internID
}

func (h *Hub) exclusion(c *channel, opts PublishOptions) exclusion {
	x := exclusion{session: opts.ExceptSession}
	if opts.ExceptConnID != "" {
		x.conn = h.connections.get(opts.ExceptConnID, c.name)
	}
	if opts.ExceptMemberID != "" {
		x.member = h.ids.lookup(opts.ExceptMemberID)
	}
	if opts.ExceptSession != "" {
		x.from = h.ids.lookup(opts.From)
	}
	x.any = x.conn != nil || x.member != 0 || x.from != 0
	return x
}

func (x *exclusion) matches(s *subscription) bool {
	return s == x.conn ||
		x.member != 0 && s.member == x.member ||
		x.from != 0 && s.member == x.from && s.session == x.session
}

// DeliverToOthers delivers an event to the channel's local connections with [PresenceFull], except
// those of a member, if at most maxMembers are present. event must not call the hub.
func (h *Hub) DeliverToOthers(channelName, memberID string, maxMembers int, event func() *Event) {
	h.shardOf(channelName).locked(func(s *shard) {
		c := s.channels[channelName]
		if c == nil || c.full == 0 || c.members.members > maxMembers {
			return
		}
		e, except := event(), h.ids.lookup(memberID)
		for _, sub := range c.subscriptions {
			if sub.mode == PresenceFull && sub.member != except {
				h.deliver(sub, e)
			}
		}
	})
}

// DeliverRemote delivers another hub's publish to the local connections that the options do not
// exclude, and returns how many accepted it.
func (h *Hub) DeliverRemote(e *Event, opts PublishOptions) int {
	return h.DeliverStored(e, opts, func() bool { return true })
}

// DeliverStored is like DeliverRemote, but first calls store while the channel is locked. If it
// returns false, the event is not delivered.
func (h *Hub) DeliverStored(e *Event, opts PublishOptions, store func() bool) int {
	s := h.shardOf(e.Channel)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !store() {
		return 0
	}
	c := s.channels[e.Channel]
	if c == nil {
		return 0
	}
	return h.fanOut(c, e, opts)
}
