package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// A Snapshot lists who is in a channel.
type Snapshot struct {
	// Members and Typing are in no particular order.
	Members, Typing []string
	// Data maps the listed members to their data, as JSON. Members without data are omitted.
	Data map[string]json.RawMessage
	// Count is the number of members.
	Count int
	// Truncated reports whether the channel has too many members to list them all.
	Truncated bool
}

// Presence returns who is in a channel, which the client need not have joined. Without a
// connection, it waits for one.
func (c *Client) Presence(ctx context.Context, channel string) (Snapshot, error) {
	b, err := c.query(ctx, "presence", channelPayload(quote(channel)))
	if err != nil {
		return Snapshot{}, fmt.Errorf("getting the presence of %q: %w", channel, err)
	}
	return Snapshot{
		Members: b.Members, Typing: b.typingMembers, Data: b.memberData, Count: b.MemberCount, Truncated: b.Truncated,
	}, nil
}

// maxHistory is the maximum number of old messages in one answer.
const maxHistory = 10_000

// Ping measures the time until the gateway responds. Without a connection, that includes the time
// to connect.
func (c *Client) Ping(ctx context.Context) (time.Duration, error) {
	begin := time.Now()
	if _, err := c.query(ctx, "ping", []byte("null")); err != nil {
		return 0, fmt.Errorf("pinging: %w", err)
	}
	return time.Since(begin), nil
}

// A query is a request that is safe to repeat. It is sent again if the answer is lost.
type query struct {
	needs   Feature // optional
	typ     string
	payload []byte
	done    chan answer // buffered
	sent    bool        // and not lost
}

func (c *Client) query(ctx context.Context, typ string, payload []byte) (body, error) {
	return c.queryFeature(ctx, "", typ, payload)
}

// queryFeature is like query, but never sends the request to a gateway that lacks a feature.
func (c *Client) queryFeature(ctx context.Context, needs Feature, typ string, payload []byte) (body, error) {
	q := &query{needs: needs, typ: typ, payload: payload, done: make(chan answer, 1)}
	c.mu.Lock()
	if c.err != nil {
		c.mu.Unlock()
		return body{}, c.err
	}
	c.queries[q] = struct{}{}
	c.send(q)
	c.mu.Unlock()
	select {
	case a := <-q.done:
		return a.body, a.err
	case <-ctx.Done():
		c.mu.Lock()
		delete(c.queries, q)
		c.mu.Unlock()
		return body{}, context.Cause(ctx)
	}
}

// send sends a query if there is a connection. Otherwise the next connection sends it. The caller
// holds the lock.
func (c *Client) send(q *query) {
	cn := c.newest()
	if cn == nil || q.sent {
		return
	}
	if q.needs != "" && !slices.Contains(cn.features, q.needs) {
		delete(c.queries, q)
		q.done <- answer{err: fmt.Errorf("the gateway does not offer %s: %w", q.needs, errors.ErrUnsupported)}
		return
	}
	q.sent = true
	cn.request(q.typ, q.payload, func(a answer) {
		if _, wanted := c.queries[q]; !wanted {
			return
		}
		if errors.Is(a.err, errLost) {
			q.sent = false
			c.send(q)
			return
		}
		delete(c.queries, q)
		q.done <- a
	})
}
