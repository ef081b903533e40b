package chaos

import (
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// subject returns the mid that a new message is about, or none.
func (m *member) subject(r *room) string {
	if target := m.target(r); target != nil && m.oneIn(4) {
		return target.mid
	}
	return ""
}

// pageRelated records the latest messages without their events, and the events of each as a list of
// its own. Half of the time, these messages are a thread.
func (m *member) pageRelated(r *room) {
	g, about, limit := m.gateway(), "", 1+m.rand.IntN(5)
	if target := m.target(r); target != nil && m.oneIn(2) {
		about = target.message.about
	}
	var messages []event
	mayLackFirst := make(map[string]bool) // a partial page says so about its messages from SQL
	v := m.walk(r, g, 1+m.rand.IntN(3), func(cursor string) reply {
		answer := m.api(g, "GET", fmt.Sprintf("channels/%s/history?limit=10&related=%d&about=%s&cursor=%s",
			r.channel, limit, about, cursor), "", nil)
		messages = append(messages, answer.Messages...)
		for _, e := range answer.Messages {
			mayLackFirst[e.MID] = answer.Partial && dedupe.IsOutboxID(e.MID)
		}
		return answer
	})
	v.about = &about
	for _, e := range messages {
		events := &view{who: "the events of " + e.MID + " in " + v.who, span: v.span, born: v.born, about: &e.MID}
		events.source = fromMemory
		events.whole = e.Counts[messageType] == len(e.Related) && !mayLackFirst[e.MID]
		for _, related := range e.Related {
			events.sights = append(events.sights, related.sight())
		}
		m.judge(countsOfEvents).that(e.Counts[messageType] >= len(e.Related) && len(e.Related) <= limit, nil,
			"%s are %d, but counted as %v", events, len(e.Related), e.Counts)
		add(r, &r.lists, events)
	}
}

// pageAround records the pages around a message, and from there to the latest one, as one list.
func (m *member) pageAround(r *room) {
	target, g := m.target(r), m.gateway()
	if target == nil {
		return
	}
	v := &view{who: "a list around " + target.message.text + " from " + g.Name, sent: m.now()}
	for query := "around=" + target.mid; query != ""; {
		answer := m.api(g, "GET", fmt.Sprintf("channels/%s/history?limit=%d&deleted=true&%s",
			r.channel, 1+m.rand.IntN(40), query), "", nil)
		if answer.Code != "" {
			return
		}
		if query = ""; len(v.sights) == 0 {
			v.whole = !answer.More
		}
		for _, e := range answer.Messages {
			if v.sights = append(v.sights, e.sight()); answer.Newer {
				query = "afterMid=" + e.MID
			}
		}
	}
	v.answered, v.born = m.now(), moment(g.born.Load())
	add(r, &r.lists, v)
}

// selects reports whether a message belongs into a list. The events of a message that has moved may
// precede it, and then be left out.
func (j judge) selects(v *view, x *message) bool {
	if v.only != nil {
		return v.only == x
	}
	return v.about == nil || *v.about == x.about && (x.about == "" || j.placed(x.room.byMID[x.about]))
}

func aboutLasts(j judge, r *room) {
	same := func(mid, other string) bool {
		return mid == other || r.byMID[mid] != nil && r.byMID[mid] == r.byMID[other]
	}
	for _, v := range r.views() {
		for _, s := range slices.DeleteFunc(slices.Clone(v.sights), func(s sight) bool { return s.of == nil }) {
			if s.isForgotten {
				j.that(!r.kept && s.About == "", s.of, "%s has a deletion of unknown type, about %q", v, s.About)
				continue
			}
			j.that(same(s.About, s.of.about), s.of, "%s has it about %q instead of %q", v, s.About, s.of.about)
			j.that(v.about == nil || same(s.About, *v.about), s.of, "%s has it, but it is about %q", v, s.About)
		}
	}
}
