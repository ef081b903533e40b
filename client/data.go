package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Data returns a member's data in the channel as JSON, or nil if there is none. It requires
// [PresenceFull]. Members set their data with [JoinOptions.Data] and [Channel.Update], or their
// token sets it.
func (ch *Channel) Data(member string) json.RawMessage {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	return ch.data[member]
}

// An update is a change to this member's data that no gateway has accepted yet.
type update struct {
	data []byte
	done chan error // buffered
	sent bool       // false again if the connection is lost
}

// Update changes the data that the member shows in the channel, and waits until a gateway has
// accepted it. The data is encoded as JSON, up to 1 KiB; nil removes it. If the member has several
// connections, the latest update wins. The client sends the data again after a reconnect. The error
// wraps an [*Error], [ErrLeft], [ErrClosed] or the context's error.
func (ch *Channel) Update(ctx context.Context, data any) error {
	value, err := toJSON(data)
	if err != nil {
		return fmt.Errorf("updating data in %q: %w", ch.name, err)
	}
	u := &update{data: value, done: make(chan error, 1)}
	ch.c.mu.Lock()
	if err = ch.endErr; err == nil {
		ch.updates = append(ch.updates, u)
		ch.sendUpdates()
	}
	ch.c.mu.Unlock()
	if err == nil {
		select {
		case err = <-u.done:
		case <-ctx.Done():
			err = context.Cause(ctx)
			ch.c.mu.Lock()
			ch.updates = without(ch.updates, u)
			ch.c.mu.Unlock()
		}
	}
	if err != nil {
		return fmt.Errorf("updating data in %q: %w", ch.name, err)
	}
	return nil
}

// sendUpdates sends the pending updates on the newest connection that has joined the channel, if
// any.
func (ch *Channel) sendUpdates() {
	cn := ch.newestJoined()
	for _, u := range slices.Clone(ch.updates) {
		if cn == nil || u.sent {
			continue
		}
		u.sent = true
		payload := fmt.Appendf(nil, `{"channel":%s,"data":%s}`, ch.quoted, u.data)
		cn.request("update", payload, func(a answer) { ch.updateAnswered(cn, u, a) })
	}
}

func (ch *Channel) updateAnswered(cn *conn, u *update, a answer) {
	if !slices.Contains(ch.updates, u) {
		return
	}
	again := func() {
		u.sent = false
		ch.sendUpdates()
	}
	var refused *Error
	switch {
	case errors.Is(a.err, errLost):
		again()
		return
	case errors.As(a.err, &refused) && refused.temporary():
		ch.c.after(max(refused.RetryAfter, minJoinRetry), again)
		return
	case a.err == nil:
		if ch.ownData = u.data; string(u.data) == "null" {
			ch.ownData = nil
		}
		ch.memberUpdated(cn.member, a.body.Data)
	}
	ch.updates = without(ch.updates, u)
	u.done <- a.err
}

// resetData replaces all data with the data of a snapshot. It returns the members whose data has
// changed, except those who have just joined.
func (ch *Channel) resetData(data map[string]json.RawMessage, joined []string) (updated []string) {
	for member := range ch.members.all {
		if _, isNew := slices.BinarySearch(joined, member); !isNew && !bytes.Equal(ch.data[member], data[member]) {
			updated = append(updated, member)
		}
	}
	ch.data = data
	slices.Sort(updated)
	return updated
}

// setData stores a member's data and reports whether it has changed.
func (ch *Channel) setData(member string, data json.RawMessage) (changed bool) {
	if string(data) == "null" {
		data = nil
	}
	if bytes.Equal(ch.data[member], data) {
		return false
	}
	if ch.data == nil {
		ch.data = make(map[string]json.RawMessage)
	}
	ch.data[member] = data
	if data == nil {
		delete(ch.data, member)
	}
	return true
}

func (ch *Channel) memberUpdated(member string, data json.RawMessage) {
	if ch.members.all.has(member) && ch.setData(member, data) {
		ch.emit(Presence{Channel: ch.name, Updated: []string{member}, Truncated: ch.truncated})
	}
}
