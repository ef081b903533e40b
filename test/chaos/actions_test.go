package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"
)

// An action is something that a member, or its backend, does in a room. It records what it sends
// and gets, and leaves the judgement to the promises.
type action struct {
	weight int
	do     func(m *member, r *room)
}

// roomActions only concern one room, and need no outbox.
var roomActions = []action{
	{40, (*member).publishOnSocket},
	{24, func(m *member, r *room) { m.publishOverHTTP(r) }},
	{8, (*member).publishTwice},
	{30, (*member).repeat},
	{30, func(m *member, r *room) { m.change(r, "edit") }},
	{14, func(m *member, r *room) { m.change(r, "delete") }},
	{16, (*member).markRead},
	{12, func(m *member, _ *room) { m.countUnread() }},
	{24, (*member).page},
	{12, (*member).pageRelated},
	{6, (*member).pageAround},
	{10, (*member).leaveAndReturn},
}

var allActions = append([]action{
	{16, (*member).publishInSQL},
	{1, (*member).erase},
	{6, (*member).write},
	{20, func(m *member, _ *room) { m.fill(m.gateway(), 3) }},
}, roomActions...)

// A member is a user with one connection, which is in all of its rooms.
type member struct {
	*episode
	name     string
	rooms    []*room
	gateways []*gateway
	actions  []action
	rand     *rand.Rand
	conn     *conn
	sql      database
	keys     map[*room]int

	mu    sync.Mutex
	feeds map[string]*feed // by channel
}

// newMember returns a member who does everything, in all rooms and at all gateways of the mesh.
func (e *episode) newMember(name string) *member {
	return &member{
		episode: e, name: name, rooms: e.rooms, gateways: e.gateways, actions: allActions, sql: database{url: e.sql.url},
		rand: rand.New(rand.NewPCG(e.rand.Uint64(), 0)), keys: map[*room]int{}, feeds: map[string]*feed{},
	}
}

func (m *member) close() {
	m.sql.close()
	if m.conn != nil {
		m.conn.close()
	}
}

func choose[T any](random *rand.Rand, list []T, weight func(T) int) T {
	for {
		if item := list[random.IntN(len(list))]; random.IntN(100) < weight(item) {
			return item
		}
	}
}

func (m *member) oneIn(n int) bool { return m.rand.IntN(n) == 0 }

// act does one random thing.
func (m *member) act() {
	time.Sleep(time.Duration(m.rand.IntN(200)) * time.Millisecond)
	if m.enter() {
		r := choose(m.rand, m.rooms, func(r *room) int { return r.weight })
		choose(m.rand, m.actions, func(a action) int { return a.weight }).do(m, r)
	}
}

// gateway returns one that works, if there is any, as a load balancer does.
func (m *member) gateway() *gateway { return m.pick(func(g *gateway) bool { return !g.paused.Load() }) }

// pick returns a gateway that is ready and suits, if there is any.
func (m *member) pick(suits func(*gateway) bool) (g *gateway) {
	for _, i := range m.rand.Perm(len(m.gateways)) {
		g = m.gateways[i]
		if g.serves() && suits(g) {
			break
		}
	}
	return g
}

// enter connects and joins all rooms, unless the member is in them. It reports whether it is.
func (m *member) enter() bool {
	m.mu.Lock()
	isIn := m.conn != nil && m.conn.isOpen()
	for _, f := range m.feeds {
		isIn = isIn && !f.gap
	}
	m.mu.Unlock()
	if isIn {
		return true
	}
	if m.conn != nil {
		m.conn.close()
	}
	g, joins := m.gateway(), map[string]*join{}
	m.conn = m.connect(g, m.name, func(e event) { m.receive(joins[e.Channel], e) })
	for _, r := range m.rooms {
		j := &join{source: fromJoin, limit: 1 + m.rand.IntN(60)}
		j.who, j.sent, j.born = fmt.Sprintf("the connection of %s to %s", m.name, g.Name), m.now(), moment(g.born.Load())
		request := object{"channel": r.channel, "presence": "none", "limit": j.limit}
		m.mu.Lock()
		f := m.feeds[r.channel]
		if f != nil && !f.gap && !m.oneIn(8) {
			request["after"] = f.offset
		}
		m.mu.Unlock()
		answer := m.conn.send("join", request, func(answer reply) {
			if answer.Code != "" {
				return
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			if request["after"] != nil && !answer.Recovered && f.waitsAgain(span{j.sent, m.now()}) {
				return
			}
			j.answered, j.partial, joins[r.channel] = m.now(), answer.Partial, j
			if !answer.Recovered {
				if request["after"] != nil {
					f.refusal = &view{who: j.who, span: span{cmp.Or(f.firstTry, j.sent), j.answered}}
				}
				f = &feed{member: m.name}
				m.feeds[r.channel] = f
				add(r, &r.feeds, f)
			}
			f.joins, f.offset, f.firstTry = append(f.joins, j), answer.Offset, 0
			if len(f.offset) > len(f.longest) {
				f.longest = f.offset
			}
		})()
		if answer.Code != "" || j.answered == 0 {
			m.conn.close()
			return false
		}
	}
	return true
}

// waitsAgain reports whether to try the same offset again after a refusal. A gateway only waits a
// second for what it lacks, which a busy machine can exceed, but not several times in a row.
func (f *feed) waitsAgain(refusal span) bool {
	if refusal.answered-refusal.sent < time.Second {
		return false
	}
	f.firstTry = cmp.Or(f.firstTry, refusal.sent)
	return refusal.sent-f.firstTry < 2*time.Second
}

func (m *member) receive(j *join, e event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f := m.feeds[e.Channel]
	if j == nil || f.gap {
		return
	}
	if e.Offset != "" {
		f.offset = e.Offset
	}
	switch e.Type {
	case "gap":
		f.gap = true
	case messageType, "starling:edited", "starling:deleted":
		j.sights = append(j.sights, e.sight())
	}
}

func (m *member) leaveAndReturn(*room) {
	m.conn.close()
	time.Sleep(time.Duration(m.rand.IntN(1000)) * time.Millisecond)
}

// begin records the start of a request, and end its answer.
func (m *member) begin(verb, via string, x *message) *op {
	return &op{verb: verb, who: m.name, via: via, message: x, sent: m.now()}
}

func (m *member) end(o *op, answer reply) {
	o.answered, o.outcome, o.code = m.now(), answer.outcome(), answer.Code
	m.loaded(o.sent, writeBytes)
	if o.verb == "publish" || o.verb == "repeat" {
		o.mid = answer.MID
	}
	if o.verb == "publish" && o.isAnswered() {
		add(o.message.room, &o.message.room.targets, o)
	}
}

func (m *member) newMessage(r *room, via string, sequence int64) *message {
	x := &message{room: r, from: m.name, sequence: sequence, number: m.ids.Add(1)}
	x.text, x.publish = fmt.Sprint("m", x.number), m.begin("publish", via, x)
	x.publish.text = x.text
	if via != "an old row" {
		x.about, x.publish.names = m.subject(r), m.someGuests(r)
	}
	add(r, &r.messages, x)
	return x
}

// target returns the publish of a message, usually a recent one, or nil.
func (m *member) target(r *room) *op {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := len(r.targets)
	if n == 0 {
		return nil
	}
	return r.targets[n-1-m.rand.IntN(min(n, []int{2, 10, n}[m.rand.IntN(3)]))]
}

// publishOnSocket sends a few messages without waiting. Other members and rooms have the same keys.
func (m *member) publishOnSocket(r *room) {
	waits := map[*op]func() reply{}
	for range 1 + m.rand.IntN(2) {
		x := m.newMessage(r, m.conn.gateway.Name, m.conn.id)
		m.keys[r]++
		request := object{
			"channel": r.channel, "type": messageType, "payload": x.publish.payload(), "except": "none",
			"key": fmt.Sprint(m.keys[r]),
		}
		if x.about != "" {
			request["about"] = x.about
		}
		waits[x.publish] = m.conn.send("publish", request, nil)
	}
	for o, wait := range waits {
		m.end(o, wait())
	}
	for o := range waits {
		m.witness(o)
	}
}

func (m *member) publishOverHTTP(r *room) *message {
	x := m.newMessage(r, "HTTP", 0)
	x.key = "key-" + x.text
	if m.oneIn(4) && !m.stopping.Load() {
		x.except = m.members[m.rand.IntN(len(m.members))].name
	}
	var answer reply
	var tried []string
	eventually(timeout, func() bool {
		g := m.gateway()
		answer, tried = m.post(g, x), append(tried, g.Name)
		return answer.outcome() != unknown
	})
	x.publish.via += " to " + strings.Join(tried[max(0, len(tried)-3):], ",")
	m.end(x.publish, answer)
	m.witness(x.publish)
	return x
}

// publishTwice sends one request to two gateways, as a backend does whose timeout is too short.
func (m *member) publishTwice(r *room) {
	first, second := m.pick(func(*gateway) bool { return true }), m.gateway()
	x := m.newMessage(r, "HTTP to "+first.Name, 0)
	x.key = "key-" + x.text
	retry := m.begin("repeat", "HTTP to "+second.Name, x)
	add(r, &x.repeats, retry)
	together(func() { m.end(x.publish, m.post(first, x)) }, func() { m.end(retry, m.post(second, x)) })
	m.witness(retry)
}

func together(tasks ...func()) {
	var running sync.WaitGroup
	for _, task := range tasks {
		running.Go(task)
	}
	running.Wait()
}

func (m *member) post(g *gateway, x *message) reply {
	body := object{"type": messageType, "payload": x.publish.payload(), "from": x.from, "about": x.about}
	if x.except != "" {
		body["exceptMember"] = x.except
	}
	return m.api(g, "POST", "channels/"+x.room.channel+"/publish", x.key, body)
}

// repeat sends a request again, as a backend does that has lost the response, or got partial.
func (m *member) repeat(r *room) {
	if first := m.target(r); first != nil && first.message.key != "" && m.now()-first.sent < time.Minute {
		m.retry(first.message)
	}
}

func (m *member) retry(x *message) {
	g := m.gateway()
	o := m.begin("repeat", "HTTP to "+g.Name, x)
	add(x.room, &x.repeats, o)
	m.end(o, m.post(g, x))
	m.witness(o)
}

func (m *member) publishInSQL(r *room) {
	n, sequence := 1+m.rand.IntN(3), m.ids.Add(1)
	if m.oneIn(30) {
		n = 40
	}
	var list []*message
	var calls []string
	for range n {
		x := m.newMessage(r, "SQL", sequence)
		x.inSQL, list = true, append(list, x)
		calls = append(calls, fmt.Sprintf(`starling.publish('%s', '%s', '%s', '%s', NULL, nullif('%s', ''))`,
			r.channel, messageType, marshal(x.publish.payload()), x.from, x.about))
	}
	mids, ok := m.sql.query("BEGIN; SELECT " + strings.Join(calls, ", "))
	time.Sleep(time.Duration(m.rand.IntN(100)) * time.Millisecond) // so that transactions overtake each other
	var answer reply
	switch {
	case !ok:
		answer.Code = "failed"
	case m.oneIn(4):
		m.sql.try("ROLLBACK")
		answer.Code = "rolled back"
	case !m.sql.try("COMMIT"):
		answer.Code = noAnswer
	}
	for i, x := range list {
		if ok {
			answer.MID = mids[0][i]
		}
		m.end(x.publish, answer)
	}
}

// change edits or deletes a message, often several times.
func (m *member) change(r *room, verb string) {
	target := m.target(r)
	for again := target != nil; again; again = m.oneIn(2) {
		m.changeOnce(target, verb)
	}
}

// changeOnce acts as a moderator or as a backend.
func (m *member) changeOnce(target *op, verb string) {
	r, g := target.message.room, m.gateway()
	o := m.begin(verb, "HTTP to "+g.Name, target.message)
	o.mid = target.mid
	add(r, &o.message.changes, o)
	method, request := "DELETE", object{"channel": r.channel, "mid": o.mid}
	var body any
	if verb == "edit" {
		// The letter keeps a later edit from winning only because its text sorts last.
		o.text = fmt.Sprintf("%s/%c%d", o.message.text, 'a'+m.rand.IntN(26), m.ids.Add(1))
		if o.names = o.message.publish.names; m.oneIn(4) {
			o.names = m.someGuests(r)
		}
		method, request["payload"], body = "PUT", o.payload(), object{"payload": o.payload()}
	}
	if m.conn == nil || m.oneIn(2) {
		m.end(o, m.api(g, method, "channels/"+r.channel+"/messages/"+o.mid, "", body))
	} else {
		o.via = m.conn.gateway.Name
		m.end(o, m.conn.ask(verb, request))
	}
	m.witness(o)
}

// erase deletes the messages of one of two members, while that member goes on writing.
func (m *member) erase(*room) {
	g := m.gateway()
	o := m.begin("erase", "HTTP to "+g.Name, nil)
	o.who = m.members[m.rand.IntN(2)].name
	answer := m.api(g, "DELETE", "members/"+o.who+"/messages", "", nil)
	if answer.More {
		answer.Code = noAnswer
	}
	m.end(o, answer)
	m.note(func() { m.erasures = append(m.erasures, o) })
}

func (m *member) markRead(r *room) {
	if target := m.target(r); target != nil {
		o := m.begin("read", m.conn.gateway.Name, target.message)
		o.mid = target.mid
		add(r, &r.reads, o)
		m.end(o, m.conn.ask("read", object{"channel": r.channel, "mid": target.mid}))
		m.witness(o)
	}
}

func (m *member) countUnread() bool {
	if m.oneIn(2) {
		return m.count(m.conn.gateway, m.conn)
	}
	return m.count(m.gateway(), nil)
}

// count asks over a connection, or over HTTP if that is nil.
func (m *member) count(g *gateway, n *conn) bool {
	var channels []string
	for _, r := range m.rooms {
		channels = append(channels, r.channel)
	}
	sent, request := m.now(), object{"channels": channels}
	var answer reply
	if n != nil {
		answer = n.ask("unread", request)
	} else {
		answer = m.api(g, "POST", "members/"+m.name+"/unread", "", request)
	}
	v := view{span: span{sent, m.now()}, who: "the count of " + m.name + " at " + g.Name, born: moment(g.born.Load())}
	for _, r := range m.rooms {
		if answer.outcome() == done {
			add(r, &r.counts, &count{v, m.name, answer.Read[r.channel], answer.Unread[r.channel]})
		}
	}
	return answer.outcome() == done
}

func (m *member) page(r *room) {
	limit, pages, deleted := 1+m.rand.IntN(40), 1+m.rand.IntN(6), m.oneIn(2)
	if m.oneIn(2) {
		m.pageOverHTTP(r, m.gateway(), limit, pages, deleted)
		return
	}
	m.walk(r, m.conn.gateway, pages, func(before string) reply {
		request := object{"channel": r.channel, "limit": limit, "deleted": deleted}
		if before != "" {
			request["before"] = before
		}
		answer := m.conn.ask("history", request)
		if len(answer.Messages) > 0 {
			answer.Next = answer.Messages[0].MID
		}
		return answer
	})
}

func (c *cluster) pageOverHTTP(r *room, g *gateway, limit, pages int, deleted bool) *view {
	return c.walk(r, g, pages, func(cursor string) reply {
		path := fmt.Sprintf("channels/%s/history?limit=%d&deleted=%t", r.channel, limit, deleted)
		if cursor != "" {
			path += "&cursor=" + cursor
		}
		return c.api(g, "GET", path, "", nil)
	})
}

// walk records pages, from the latest one backwards, as one list.
func (c *cluster) walk(r *room, g *gateway, pages int, load func(cursor string) reply) *view {
	v := &view{who: "a list from " + g.Name, sent: c.now()}
	for cursor := ""; pages > 0 && !v.whole; pages-- {
		answer := load(cursor)
		if answer.Code != "" {
			break
		}
		var sights []sight
		for _, e := range answer.Messages {
			sights = append(sights, e.sight())
		}
		v.sights, v.whole = append(sights, v.sights...), !answer.More
		if answer.Next != "" {
			cursor = answer.Next
		}
	}
	v.answered, v.born = c.now(), moment(g.born.Load())
	add(r, &r.lists, v)
	return v
}
