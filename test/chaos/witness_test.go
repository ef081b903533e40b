package chaos

import (
	"fmt"
	"strconv"
	"strings"
)

// witness looks at a confirmed write at once, in the table and on another gateway.
func (m *member) witness(o *op) {
	if o.outcome != done {
		return
	}
	x, r := o.message, o.message.room
	g := m.pick(func(g *gateway) bool { return !g.paused.Load() && !strings.HasSuffix(o.via, g.Name) })
	together(func() {
		switch o.verb {
		case "read":
			m.count(g, nil)
		case "publish", "repeat":
			m.pageOverHTTP(r, g, 10, 1, false)
		default:
			m.lookUp(g, x, o.mid)
		}
	}, func() {
		switch {
		case !r.kept:
		case o.verb == "read":
			m.readPosition(r)
		default: // a copy has another mid
			m.readTable(&m.sql, r, fmt.Sprintf(`mid = '%s' OR payload::text ~ '"%s["/]'`, o.mid, x.text), x)
		}
	})
}

// lookUp records the smallest page around a message.
func (m *member) lookUp(g *gateway, x *message, mid string) {
	o := m.begin("look up", "HTTP to "+g.Name, x)
	answer := m.api(g, "GET", "channels/"+x.room.channel+"/history?limit=1&deleted=true&around="+mid, "", nil)
	o.answered, o.outcome, o.code, o.mid = m.now(), answer.outcome(), answer.Code, mid
	add(x.room, &x.room.lookups, o)
	v := &view{who: "a page around it from " + g.Name, span: o.span, born: moment(g.born.Load()), only: x}
	v.whole = answer.Code == ""
	for _, e := range answer.Messages {
		v.sights = append(v.sights, e.sight())
	}
	add(x.room, &x.room.lists, v)
}

// readTable records the rows of a room that meet a condition: all, or only those of one message. It
// returns nil if the table cannot be read.
func (c *cluster) readTable(sql *database, r *room, condition string, only *message) *view {
	v := &view{who: "the table", source: fromTable, sent: c.now(), whole: true, only: only}
	rows, ok := sql.query(`SELECT mid, sender, payload, rev, (extract(epoch FROM at) * 1000)::bigint, about
		FROM starling.messages WHERE channel = '` + r.channel + "' AND (" + condition + ") ORDER BY at, boot, number")
	if !ok {
		return nil
	}
	for _, row := range rows {
		x := event{Type: messageType, MID: row[0], From: row[1], Payload: []byte(row[2]), About: row[5]}
		x.Rev, _ = strconv.Atoi(row[3])
		x.TS, _ = strconv.ParseInt(row[4], 10, 64)
		v.sights = append(v.sights, x.sight())
	}
	v.answered = c.now()
	add(r, &r.lists, v)
	return v
}

// readPosition records the member's position as the table has it.
func (m *member) readPosition(r *room) {
	sent := m.now()
	rows, ok := m.sql.query(fmt.Sprintf("SELECT max(mid) FROM starling.reads WHERE member = '%s' AND channel = '%s'",
		m.name, r.channel))
	if ok {
		v := view{who: "the row of " + m.name + " in the table", source: fromTable, span: span{sent, m.now()}}
		add(r, &r.counts, &count{view: v, member: m.name, position: rows[0][0]})
	}
}
