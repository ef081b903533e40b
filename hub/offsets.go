package hub

import "strconv"

// A ShortOffsetConn is a [Conn] that can get only what has changed of an offset. In that case,
// [Event.Offset] is "HEAD.TEXT.TAIL": the first HEAD characters of the connection's previous offset
// in the channel, then TEXT, then its last TAIL characters. The first offset after a join is whole.
type ShortOffsetConn interface {
	Conn
	// WantsShortOffsets is called at each join.
	WantsShortOffsets() bool
}

// longOffset is the length above which offsets are shortened. Those of a single gateway are not, as
// the second encoding would cost more than it saves.
const longOffset = 32

func (s *subscription) setConn(conn Conn) {
	short, ok := conn.(ShortOffsetConn)
	s.conn, s.wantsShort, s.offset = conn, ok && short.WantsShortOffsets(), nil
}

// fanOutShort is [Hub.fanOut] for a long offset. All connections that got the previous offset share
// one event with the change, so there are at most two encodings.
func (h *Hub) fanOutShort(c *channel, e *Event, skip exclusion) (delivered int) {
	var (
		offsets           = [2]string{e.Offset} // whole and short
		events, positions = [2]*Event{e}, [2]*Event{}
		shared            *string
	)
	for _, s := range c.subscriptions {
		form := 0
		if s.offset != nil {
			if form = 1; offsets[form] == "" {
				offsets[form] = shortOffset(*s.offset, e.Offset)
			}
		}
		if skip.any && skip.matches(s) {
			if positions[form] == nil {
				positions[form] = NewPosition(c.name, offsets[form])
			}
			h.deliver(s, positions[form])
		} else {
			if events[form] == nil {
				events[form] = e.withOffset(offsets[form])
			}
			if h.deliver(s, events[form]) {
				delivered++
			}
		}
		if s.wantsShort {
			if shared == nil {
				shared = new(e.Offset)
			}
			s.offset = shared
		}
	}
	return delivered
}

// shortOffset returns what has changed of an offset, or the offset if that is shorter.
func shortOffset(previous, offset string) string {
	const punctuation = len("999..999")
	common, head, tail := min(len(previous), len(offset)), 0, 0
	for head < common && previous[head] == offset[head] {
		head++
	}
	for head+tail < common && previous[len(previous)-1-tail] == offset[len(offset)-1-tail] {
		tail++
	}
	if head+tail <= punctuation {
		return offset
	}
	return strconv.Itoa(head) + "." + offset[head:len(offset)-tail] + "." + strconv.Itoa(tail)
}

func (e *Event) withOffset(offset string) *Event {
	return &Event{
		Type: e.Type, Channel: e.Channel, From: e.From, MID: e.MID, Info: e.Info, About: e.About, Offset: offset,
		Payload: e.Payload, Signal: e.Signal, Seq: e.Seq, UnixMilli: e.UnixMilli, Change: e.Change, Unopened: e.Unopened,
		Key: e.Key,
	}
}
