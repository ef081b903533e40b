package hub

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// errRefused is returned by the Deliver method of a failing fakeConn.
var errRefused = errors.New("refused")

// A fakeConn records its events. It is safe for concurrent use.
type fakeConn struct {
	id string

	mu      sync.Mutex
	events  []*Event
	failing bool
	closed  bool
	onClose []func()
}

var _ Conn = (*fakeConn)(nil)

func newConn(id string) *fakeConn { return &fakeConn{id: id} }

func (c *fakeConn) ID() string { return c.id }

func (c *fakeConn) Deliver(e *Event) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failing || c.closed {
		return errRefused
	}
	c.events = append(c.events, e)
	return nil
}

func (c *fakeConn) OnClose(fn func()) {
	c.mu.Lock()
	closed := c.closed
	if !closed {
		c.onClose = append(c.onClose, fn)
	}
	c.mu.Unlock()
	if closed {
		fn()
	}
}

// close runs the callbacks once, like a transport whose socket has closed.
func (c *fakeConn) close() {
	c.mu.Lock()
	fns := c.onClose
	c.closed, c.onClose = true, nil
	c.mu.Unlock()
	for _, fn := range fns {
		fn()
	}
}

func (c *fakeConn) fail(failing bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failing = failing
}

// takeEvents returns the events since the last call.
func (c *fakeConn) takeEvents() []*Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	events := c.events
	c.events = nil
	return events
}

// give returns taken events to the front of the queue.
func (c *fakeConn) give(events []*Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events = append(events, c.events...)
}

// take returns the events since the last call as short lines.
func (c *fakeConn) take() []string {
	var lines []string
	for _, e := range c.takeEvents() {
		lines = append(lines, line(e))
	}
	return lines
}

// line formats an event: "presence:join room ann", "typing room ann true", "presence:count room 3",
// `chat room "hi"`.
func line(e *Event) string {
	b := bodyOf(e)
	switch e.Type {
	case TypePresenceJoin, TypePresenceLeave:
		return strings.TrimSpace(fmt.Sprintf("%s %s %s %s", e.Type, b.Channel, b.MemberID, string(b.Data)))
	case TypePresenceUpdate:
		return fmt.Sprintf("%s %s %s %s", e.Type, b.Channel, b.MemberID, string(b.Data))
	case TypeTyping:
		return fmt.Sprintf("%s %s %s %t", e.Type, b.Channel, b.MemberID, b.Typing)
	case TypePresenceCount:
		return fmt.Sprintf("%s %s %d", e.Type, b.Channel, b.MemberCount)
	case TypeGap:
		return fmt.Sprintf("%s %s %s", e.Type, b.Channel, b.Gateway)
	default:
		return fmt.Sprintf("%s %s %s", e.Type, e.Channel, string(e.Payload))
	}
}

// An eventBody has the fields of all payloads of the hub's own events.
type eventBody struct {
	Channel     string          `json:"channel"`
	MemberID    string          `json:"memberId"`
	Data        json.RawMessage `json:"data,omitempty"`
	MemberCount int             `json:"memberCount"`
	Typing      bool            `json:"typing"`
	Gateway     string          `json:"gateway"`
}

// bodyOf decodes the payload of one of the hub's own events.
func bodyOf(e *Event) (b eventBody) {
	switch e.Type {
	case TypePresenceJoin, TypePresenceLeave, TypePresenceUpdate, TypePresenceCount, TypeTyping, TypeGap:
		if err := json.Unmarshal(e.Payload, &b); err != nil {
			panic(fmt.Sprintf("payload of %s: %v", e.Type, err))
		}
	}
	return b
}

// A fakeReplicator records the hub's calls.
type fakeReplicator struct {
	mu       sync.Mutex
	log      []Delta
	forwards []forward
	// batch is what Hold returns: 0 if there are no other hubs.
	batch uint64
}

type forward struct {
	event *Event
	opts  PublishOptions
	to    []Boot
}

func (r *fakeReplicator) Append(d Delta) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.log = append(r.log, d)
	return uint64(len(r.log))
}

func (r *fakeReplicator) Forward(e *Event, opts PublishOptions, to []Boot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forwards = append(r.forwards, forward{e, opts, slices.Clone(to)})
}

func (r *fakeReplicator) Hold() uint64 { return r.batch }

// take returns the deltas since the last call as short lines.
func (r *fakeReplicator) take() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var lines []string
	for _, d := range r.log {
		lines = append(lines, deltaLine(d))
	}
	r.log = nil
	return lines
}

func (r *fakeReplicator) takeForwards() []forward {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.forwards
	r.forwards = nil
	return f
}

func deltaLine(d Delta) string {
	name := map[Op]string{
		OpJoin: "join", OpLeave: "leave", OpInterest: "interest", OpDisinterest: "disinterest",
		OpTyping: "typing", OpTypingStop: "stop", OpData: "data",
	}[d.Op]
	switch d.Op {
	case OpInterest, OpDisinterest:
		return fmt.Sprintf("%s %s", name, d.Channel)
	case OpTyping:
		return fmt.Sprintf("%s %s %s %s", name, d.Channel, d.Member, d.TTL)
	default:
		return strings.TrimSpace(fmt.Sprintf("%s %s %s %s", name, d.Channel, d.Member, d.Data.Value))
	}
}
