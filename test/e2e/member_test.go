//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// channel is the channel of all members.
const channel = "room:e2e"

// A member is a client that reconnects as docs/protocol.md requires: when its gateway drains, it
// connects to another one before it closes the old connection, and after a broken connection, it
// reconnects after a random delay. It stores all frames that it receives.
type member struct {
	name    string
	session string
	// address returns the current address of the Service.
	address func() string
	// reconnects is set if the member reconnects after a broken connection.
	reconnects bool

	ctx   context.Context // until the member leaves
	end   context.CancelFunc
	tasks sync.WaitGroup

	mu      sync.Mutex
	conn    *conn // nil while not connected
	records []record
	seen    map[string]bool // message IDs
	moves   int
	breaks  int
	errors  []string
}

// newMember returns a member that is not connected.
func newMember(name string, reconnects bool, address func() string) *member {
	ctx, end := context.WithCancel(context.Background())
	return &member{
		name: name, session: fmt.Sprintf("%s-%x", name, rand.Uint64()), address: address, reconnects: reconnects,
		ctx: ctx, end: end, seen: map[string]bool{},
	}
}

// leave closes all connections and waits for the goroutines.
func (m *member) leave() {
	m.end()
	m.tasks.Wait()
}

// enter opens a connection, joins the channel and makes this the connection in use. It fails if
// accept rejects the gateway.
func (m *member) enter(accept func(gateway string) bool) error {
	ctx, cancel := context.WithTimeout(m.ctx, answerTimeout)
	defer cancel()
	c, err := open(ctx, m.address(), m.name, m.session)
	if err != nil {
		return err
	}
	if accept != nil && !accept(c.gateway) {
		c.close()
		return fmt.Errorf("connected to %s instead", c.gateway)
	}
	id, err := c.Send("join", map[string]any{"channel": channel})
	if err != nil {
		c.close()
		return fmt.Errorf("joining: %w", err)
	}
	joined := make(chan error, 1)
	m.tasks.Go(func() { m.follow(c, id, joined) })
	select {
	case err = <-joined:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		c.close()
		return fmt.Errorf("joining: %w", err)
	}
	return nil
}

// follow reads a connection until it ends, and starts a move when the gateway asks for one.
func (m *member) follow(c *conn, joinID int64, joined chan<- error) {
	stop := context.AfterFunc(m.ctx, c.close)
	defer stop()
	replaced := false
	for {
		f, err := c.Read()
		if err != nil {
			select {
			case joined <- err:
			default:
			}
			m.broke(c, err, replaced)
			return
		}
		m.remember(c, f)
		switch {
		case f.Type == "reply" && f.Answers(joinID):
			m.adopt(c)
			joined <- nil
		case f.Type == "reconnect" && !replaced:
			replaced = true
			b := f.Body()
			m.tasks.Go(func() { m.move(c, b) })
		}
	}
}

func (m *member) remember(c *conn, f raw.Frame) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if f.MID != "" {
		if m.seen[f.MID] {
			return
		}
		m.seen[f.MID] = true
	}
	m.records = append(m.records, record{Frame: f, at: time.Now(), conn: c, gateway: c.gateway})
}

func (m *member) adopt(c *conn) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.conn = c
}

// move connects to another gateway before it closes the old connection.
func (m *member) move(old *conn, request raw.Body) {
	if !pause(m.ctx, time.Duration(request.AfterMs)*time.Millisecond) {
		return
	}
	m.reconnect(0)
	pause(m.ctx, time.Duration(request.OverlapMs)*time.Millisecond)
	m.mu.Lock()
	m.moves++
	m.mu.Unlock()
	old.close()
}

// broke handles the end of a connection. The member reconnects if it was the one in use.
func (m *member) broke(c *conn, err error, replaced bool) {
	m.mu.Lock()
	used := m.conn == c
	if used {
		m.conn = nil
	}
	if used && m.ctx.Err() == nil {
		m.breaks++
		m.errors = append(m.errors, fmt.Sprintf("%s at %s: %v", time.Now().Format(clockFormat), c.gateway, err))
	}
	m.mu.Unlock()
	if used && m.reconnects && !replaced && m.ctx.Err() == nil {
		m.tasks.Go(func() { m.reconnect(time.Second) })
	}
}

// reconnect connects until it succeeds. Delays are random below a limit that doubles up to 4 s. For
// a move, the first limit is 0, because the gateway has already specified a delay.
func (m *member) reconnect(limit time.Duration) {
	for m.ctx.Err() == nil {
		if limit > 0 && !pause(m.ctx, rand.N(limit)) {
			return
		}
		limit = min(max(2*limit, time.Second), 4*time.Second)
		err := m.enter(nil)
		if err == nil {
			return
		}
		m.mu.Lock()
		m.errors = append(m.errors, fmt.Sprintf("%s %v", time.Now().Format(clockFormat), err))
		m.mu.Unlock()
	}
}

// request sends a request about the test's channel on the connection in use.
func (m *member) request(kind string, payload map[string]any) error {
	payload["channel"] = channel
	_, err := m.ask(kind, payload)
	return err
}

// ask sends a request on the connection in use and returns its ID.
func (m *member) ask(kind string, payload map[string]any) (int64, error) {
	m.mu.Lock()
	c := m.conn
	m.mu.Unlock()
	if c == nil {
		return 0, fmt.Errorf("%s has no connection", m.name)
	}
	return c.Send(kind, payload)
}

// at returns the gateway of the connection in use, or "".
func (m *member) at() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conn == nil {
		return ""
	}
	return m.conn.gateway
}

// got returns the matching frames from index since on.
func (m *member) got(since int, match func(record) bool) []record {
	m.mu.Lock()
	defer m.mu.Unlock()
	var found []record
	for _, r := range m.records[min(since, len(m.records)):] {
		if match(r) {
			found = append(found, r)
		}
	}
	return slices.Clip(found)
}

// view returns the members present according to the frames on the connection in use.
func (m *member) view() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var present []string
	for _, r := range m.records {
		if r.conn != m.conn {
			continue
		}
		switch r.Type {
		case "presence:snapshot":
			present = slices.Clone(r.Body().Members)
		case "presence:join":
			present = append(present, r.Body().MemberID)
		case "presence:leave":
			if i := slices.Index(present, r.Body().MemberID); i >= 0 {
				present = slices.Delete(present, i, i+1)
			}
		}
	}
	slices.Sort(present)
	return present
}

// now returns the number of frames so far.
func (m *member) now() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.records)
}

// String describes the member for the log.
func (m *member) String() string {
	at := m.at()
	m.mu.Lock()
	defer m.mu.Unlock()
	return fmt.Sprintf("%s on %q, %d frames, %d moves, %d breaks, errors: %q",
		m.name, at, len(m.records), m.moves, m.breaks, m.errors)
}

// pause waits, and returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
