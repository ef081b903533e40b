package apitest

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
)

// checkedBytes is how much of each direction a [Conversation] validates, so that tests under load
// keep their speed.
const checkedBytes = 64 << 10

// A Conversation validates the first frames of a connection to a real gateway. It only validates
// the requests that get a reply, because tests send bad ones on purpose.
type Conversation struct {
	mu             sync.Mutex
	sent, received int // in bytes
	// waiting has the unanswered requests by id, or nil if several have had an id at once.
	waiting map[string][]byte
	seen    map[Side][]string
	err     error
}

// NewConversation returns a conversation that fails the test at its end if a frame was invalid.
func NewConversation(t testing.TB) *Conversation {
	c := &Conversation{waiting: map[string][]byte{}, seen: map[Side][]string{}}
	t.Cleanup(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.err != nil {
			t.Error(c.err)
		}
	})
	return c
}

// Sent remembers a frame from the client.
func (c *Conversation) Sent(frame []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent += len(frame)
	if c.sent > checkedBytes {
		clear(c.waiting) // this frame may have the id of one of them
		return
	}
	id := idOf(frame)
	if _, isTaken := c.waiting[id]; isTaken || id == "" {
		c.waiting[id] = nil
		return
	}
	c.waiting[id] = bytes.Clone(frame)
}

// Received validates a frame from the gateway, and the request to which it replies.
func (c *Conversation) Received(frame []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.received > checkedBytes || c.err != nil {
		return
	}
	c.received += len(frame)
	typ := c.check(Gateway, frame)
	id := idOf(frame)
	request := c.waiting[id]
	if request == nil {
		return
	}
	delete(c.waiting, id)
	switch typ {
	case "pong":
		c.check(Client, request)
	case "reply":
		err := CheckReply(c.check(Client, withoutIgnoredFields(request)), frame)
		c.err = errors.Join(c.err, err)
	}
}

// Seen returns the type of each validated frame of a side.
func (c *Conversation) Seen(side Side) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.seen[side]
}

func (c *Conversation) check(side Side, frame []byte) string {
	typ, err := CheckFrame(side, frame)
	c.seen[side] = append(c.seen[side], typ)
	c.err = errors.Join(c.err, err)
	return typ
}

func idOf(frame []byte) string {
	var f struct{ ID json.RawMessage }
	_ = json.Unmarshal(frame, &f) // bad input has no id
	return string(f.ID)
}

// withoutIgnoredFields removes what gateways ignore in a request's payload, and tests send: fields
// that the request does not have, and optional ones that are null or empty.
func withoutIgnoredFields(request []byte) []byte {
	s, frame, err := readFrame(request)
	if err != nil {
		return request
	}
	typ, _ := frame["type"].(string)
	payload, isObject := frame["payload"].(map[string]any)
	if !isObject || s.frames[Client][typ] == nil {
		return request
	}
	schema := s.frames[Client][typ].Properties["payload"]
	maps.DeleteFunc(payload, func(name string, value any) bool {
		isEmpty := value == nil || value == ""
		return schema.Properties[name] == nil || isEmpty && !slices.Contains(schema.Required, name)
	})
	request, _ = json.Marshal(frame) //nolint:errchkjson // it was just parsed
	return request
}
