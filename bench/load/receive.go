package load

import (
	"bytes"
	"strconv"

	"github.com/starling-realtime/starling/bench/dialect"
)

// messages handles the messages in a frame.
func (c *conn) messages(payload []byte, now int64) {
	if !c.e.dialect.Lines() {
		c.message(payload, now)
		return
	}
	for len(payload) > 0 {
		line, rest, _ := bytes.Cut(payload, []byte{'\n'})
		c.message(line, now)
		payload = rest
	}
}

func (c *conn) message(msg []byte, now int64) {
	if c.e.app == nil && c.takeMarks(msg, now) {
		return
	}
	if c.e.app != nil && c.e.window.holds(now) {
		c.e.result.Bytes += uint64(len(msg))
	}
	m := c.e.dialect.Read(msg)
	if m.Partial && (c.e.app != nil || c.e.window.holds(m.At)) {
		c.e.result.Partial++
	}
	switch m.Kind {
	case dialect.Delivery:
		c.takeMarks(msg, now)
		c.markRead(msg, m)
	case dialect.Ready:
		c.greeted()
	case dialect.Joined:
		c.joined(msg)
	case dialect.Answer:
		c.send(m.Answer)
	case dialect.Stored:
		c.e.stored(m, now)
	case dialect.Appeared:
		c.e.appeared(m.Channel, now)
	case dialect.Vanished:
		c.e.result.Vanished++
	case dialect.Gap:
		c.e.result.Gaps++
	case dialect.Refused:
		c.e.refused(msg)
		if c.e.app != nil { // report a refused setup now, instead of waiting for the timeout
			c.joined(msg)
		}
	case dialect.Other:
	}
}

func (c *conn) markRead(msg []byte, m dialect.Message) {
	mark, _, _ := dialect.FindMark(msg)
	first, end := c.publishes()
	isOwn := first <= int(mark.Stream) && int(mark.Stream) < end
	if !isOwn || !m.SkipsOwn {
		c.send(m.Answer)
	}
}

// takeMarks records the deliveries in a message. It reports whether the message is nothing else.
func (c *conn) takeMarks(msg []byte, now int64) bool {
	mark, rest, ok := dialect.FindMark(msg)
	if ok && c.phase == ready {
		c.delivered(mark, now)
		return true
	}
	for ; ok; mark, rest, ok = dialect.FindMark(rest) { // a reply can contain missed messages
		c.delivered(mark, now)
		c.missed--
		c.settle()
	}
	return false
}

// delivered records a delivery.
func (c *conn) delivered(m dialect.Mark, now int64) {
	r, w := &c.e.result, &c.e.window
	r.Delivered++
	if w.holds(now) {
		r.InWindow++
	}
	if w.holds(m.At) {
		r.Latency.Record(now - m.At)
	}
	for i := range c.subs {
		if c.subs[i].stream == m.Stream {
			switch c.subs[i].take(m.Seq) {
			case reordered:
				r.Reordered++
			case duplicate:
				r.Duplicates++
			case inOrder:
			}
			return
		}
	}
	r.Untracked++
}

// A window is the time of the measurement.
type window struct{ start, end int64 }

func (w *window) holds(at int64) bool { return at >= w.start && at < w.end }

// appeared records that a connection saw a member join a channel.
func (e *engine) appeared(channel []byte, now int64) {
	n, err := strconv.Atoi(string(bytes.TrimPrefix(channel, []byte("c"))))
	if err != nil || n >= len(e.toggled) {
		return
	}
	due := e.toggled[n].Load()
	if due == 0 {
		return // joined before the measurement
	}
	e.result.Delivered++
	if e.window.holds(now) {
		e.result.InWindow++
	}
	if e.window.holds(due) {
		e.result.Latency.Record(now - due)
	}
}

// stored records the reply to a publish.
func (e *engine) stored(m dialect.Message, now int64) {
	e.result.Answered++
	if e.window.holds(m.At) {
		e.result.Replies.Record(now - m.At)
	}
}

// refused records an error from the server.
func (e *engine) refused(msg []byte) {
	if e.result.Errors == 0 {
		e.result.FirstError = string(msg[:min(len(msg), 300)])
	}
	e.result.Errors++
}
