package chaos

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Promises of docs/rooms.md, which are checked on the spot.
const (
	onlyMembers   = "Only a committed membership lets a guest join"
	membersGetIn  = "An added member is not refused"
	inboxIsLive   = "A live inbox equals a fresh one and the table"
	noticesArrive = "Only members who have not read a message get its notice, always with one id"
	noticesOnce   = "A notice that was answered with 2xx is not sent again"
	noLateMessage = "A message after a confirmed removal does not reach the member"
)

// guestPrefix begins the names of members whose tokens allow nothing.
const guestPrefix = "guest-"

// A guest enters the kept rooms of an episode through memberships, which only it changes, and
// follows its inbox. It stays with one gateway.
type guest struct {
	*episode
	name    string
	gateway *gateway
	rand    *rand.Rand
	sql     database

	// acting is held while the guest does something.
	acting sync.Mutex
	conn   *conn
	since  moment // when it connected
	inbox  map[string]inboxEntry
	// removed says since when the guest surely has no membership, by channel.
	removed      map[string]moment
	removedInSQL map[string]bool
	// isResident is set if it belongs to all kept rooms all along.
	isResident bool
	// reads are its requests that clear mentions, by channel. lastRemoval says when it sent the last
	// removal that was confirmed.
	reads       map[string][]*op
	lastRemoval map[string]moment

	mu     sync.Mutex
	joined map[string]bool
	stale  map[string]bool // "" stands for all entries
}

type inboxEntry struct {
	Channel, Read    string
	Unread, Mentions int
	Threads          []string
	TS               int64
	Last             *event
}

func newGuest(e *episode, n, index int) *guest {
	g := &guest{
		episode: e, name: fmt.Sprint(guestPrefix, n, "-", index), gateway: e.gateways[index%len(e.gateways)],
		sql: database{url: e.sql.url}, reads: map[string][]*op{}, lastRemoval: map[string]moment{},
		rand: rand.New(rand.NewPCG(e.report.seed+1, uint64(n*memberCount+index))), removed: map[string]moment{},
		removedInSQL: map[string]bool{},
	}
	for _, r := range e.rooms {
		g.removed[r.channel] = e.now()
	}
	return g
}

func (g *guest) close() {
	if g.sql.close(); g.conn != nil {
		g.conn.close()
	}
}

// act does one random thing.
func (g *guest) act() {
	time.Sleep(time.Duration(g.rand.IntN(300)) * time.Millisecond)
	g.acting.Lock()
	defer g.acting.Unlock()
	r := g.rooms[g.rand.IntN(len(g.rooms))]
	if !g.follow() || !r.kept {
		return
	}
	switch last := g.inbox[r.channel].Last; g.rand.IntN(5) {
	case 0, 1:
		if g.isResident {
			g.readMention(r)
		} else {
			g.change(r.channel, g.rand.IntN(2) == 0)
		}
	case 2:
		if last != nil && (!g.isResident || g.rand.IntN(4) == 0) { // so that some mentions stay unread
			g.conn.ask("read", object{"channel": r.channel, "mid": last.MID})
		}
	default:
		g.join(r.channel)
	}
	if !g.isResident && g.rand.IntN(10) == 0 {
		g.probeRemoval(g.gateways[g.rand.IntN(len(g.gateways))])
		answer := g.conn.ask("join", object{"channel": "kept:private", "presence": "none"})
		g.judge(noPermission).that(answer.Code != "", nil, "at %s, %s has joined kept:private", seconds(g.now()), g.name)
	}
}

// probeRemoval removes a member of a new room, and at once publishes there: through a gateway, or
// in the same transaction if via is nil.
func (g *guest) probeRemoval(via *gateway) {
	begin, member, channel := g.now(), g.name+"-probe", fmt.Sprint("kept:secret-", g.ids.Add(1))
	var leaked, witnessed atomic.Bool
	enter := func(member string, got *atomic.Bool) (_ *conn, code string) {
		n := g.connect(g.gateway, member, func(e event) { got.CompareAndSwap(false, e.Type == messageType) })
		return n, n.ask("join", object{"channel": channel, "presence": "none"}).Code
	}
	isAdded := g.sql.try(fmt.Sprintf("SELECT starling.add_member('%s', '%s')", channel, member))
	removed, refusal := enter(member, &leaked)
	defer removed.close()
	witness, witnessRefusal := enter("witness", &witnessed)
	defer witness.close()
	if refusal == "" {
		refusal = removed.ask("publish", object{"channel": channel, "type": "hello", "store": false}).Code
	}
	if isAdded && !g.mayHaveLostCommits(begin) {
		g.judge(membersGetIn).that(refusal != "forbidden", nil,
			"at %s, %s was refused in %s", seconds(g.now()), member, channel)
	}
	switch {
	case !isAdded || refusal != "" || witnessRefusal != "":
		return
	case via == nil:
		g.sql.try(fmt.Sprintf(`BEGIN; SELECT starling.remove_member('%s', '%s');
			SELECT starling.publish('%[1]s', '%[3]s', '1'); COMMIT`, channel, member, messageType))
		g.loaded(begin, writeBytes)
	case g.api(via, "DELETE", "channels/"+channel+"/memberships/"+member, "", nil).outcome() == done:
		g.api(via, "POST", "channels/"+channel+"/publish", "", object{"type": messageType, "store": false})
	default:
		return
	}
	if !eventually(time.Second, witnessed.Load) {
		return
	}
	removed.ask("leave", object{"channel": channel}) // its answer follows the message
	mayBeUndone := (via == nil || g.report.isSeveral.Load()) && g.mayHaveLostCommits(begin)
	if !mayBeUndone && (via != nil || !g.snapshot().removedLate(span{begin, g.now()})) {
		g.judge(noLateMessage).that(!leaked.Load(), nil, "at %s, %s got a message in %s", seconds(g.now()), member, channel)
	}
}

func (g *guest) change(channel string, add bool) {
	method, function := "DELETE", "remove_member"
	if add {
		method, function = "PUT", "add_member"
	}
	call := fmt.Sprintf("SELECT starling.%s('%s', '%s')", function, channel, g.name)
	var ok, inSQL bool
	sent := g.now()
	switch g.rand.IntN(3) {
	case 0:
		g.sql.try("BEGIN; " + call + "; ROLLBACK")
		return
	case 1:
		ok, inSQL = g.sql.try(call), true
	default:
		ok = g.api(g.gateway, method, "channels/"+channel+"/memberships/"+g.name, "", nil).outcome() == done
	}
	if !add && ok {
		g.lastRemoval[channel] = sent
	}
	if since, wasRemoved := g.removed[channel]; add && !ok {
		g.removed[channel] = never // the request may take effect at any time
	} else if add && since != never {
		delete(g.removed, channel)
	} else if !add && ok && !wasRemoved {
		g.removed[channel], g.removedInSQL[channel] = g.now(), inSQL
	}
}

func (g *guest) join(channel string) {
	answer := g.conn.send("join", object{"channel": channel, "presence": "none"}, func(answer reply) {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.joined[channel] = g.joined[channel] || answer.Code == ""
	})()
	since, isRemoved := g.removed[channel]
	mayBeUndone := (g.removedInSQL[channel] || g.report.isSeveral.Load()) && g.mayHaveLostCommits(since)
	if isRemoved && since != never && !mayBeUndone {
		g.judge(onlyMembers).that(answer.Code != "", nil, "at %s, %s has joined %s, without a membership since %s",
			seconds(g.now()), g.name, channel, seconds(since))
	}
}

func (g *guest) receive(e event) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch e.Type {
	case "error":
		_ = json.Unmarshal(e.Payload, &e)
		delete(g.joined, e.Channel)
	case "starling:inbox":
		for _, channel := range e.Channels {
			g.stale[channel] = true
		}
		if len(e.Channels) == 0 {
			g.stale[""] = true
		}
	}
}

// follow connects if necessary, and requests the entries that events have named.
func (g *guest) follow() (ok bool) {
	if g.conn == nil || !g.conn.isOpen() {
		g.joined, g.stale, g.since = map[string]bool{}, map[string]bool{"": true}, g.now()
		g.conn = g.connect(g.gateway, g.name, g.receive)
	}
	g.mu.Lock()
	stale := maps.Clone(g.stale)
	clear(g.stale)
	g.mu.Unlock()
	if len(stale) == 0 {
		return true
	}
	request := object{}
	if !stale[""] {
		request["channels"] = slices.Collect(maps.Keys(stale))
	}
	entries, ok := g.readInbox(g.conn, request)
	g.mu.Lock()
	defer g.mu.Unlock()
	if !ok {
		maps.Copy(g.stale, stale)
		return false
	}
	maps.DeleteFunc(g.inbox, func(channel string, _ inboxEntry) bool { return stale[""] || stale[channel] })
	maps.Copy(entries, g.inbox)
	g.inbox = entries
	return true
}

// readInbox also records each preview as a list, so that the promises about texts apply to it.
func (g *guest) readInbox(n *conn, request object) (entries map[string]inboxEntry, ok bool) {
	sent := g.now()
	answer, entries := n.ask("inbox", request), map[string]inboxEntry{}
	for _, e := range answer.Channels {
		entries[e.Channel] = e
		if r := g.rooms[slices.IndexFunc(g.rooms, func(r *room) bool { return r.channel == e.Channel })]; e.Last != nil {
			add(r, &r.previews, &view{
				who: "the inbox of " + g.name, span: span{sent, g.now()}, born: moment(g.gateway.born.Load()),
				sights: []sight{e.Last.sight()}, about: new(""), source: fromMemory,
			})
		}
	}
	return entries, answer.Code == ""
}

// table returns the guest's channels, each with the mid of its last message.
func (g *guest) table() (last map[string]string, ok bool) {
	rows, ok := g.sql.query(`SELECT channel, (SELECT mid FROM starling.messages m WHERE m.channel = s.channel
		AND payload IS NOT NULL AND about IS NULL ORDER BY at DESC, boot DESC, number DESC LIMIT 1)
		FROM starling.memberships s WHERE member = '` + g.name + "'")
	last = map[string]string{}
	for _, row := range rows {
		last[row[0]] = row[1]
	}
	return last, ok
}

// checkRemovals waits until the guest has left the channels to which it does not belong. Without a
// removal, grants last for minutes.
func (g *guest) checkRemovals() {
	g.acting.Lock()
	defer g.acting.Unlock()
	g.probeRemoval(nil)
	if g.conn == nil || g.mayHaveLostCommits(g.since) {
		return
	}
	var others []string
	g.judge(removalsApply).that(eventually(patience, func() bool {
		table, ok := g.table()
		g.mu.Lock()
		defer g.mu.Unlock()
		others = slices.DeleteFunc(slices.Collect(maps.Keys(g.joined)), func(channel string) bool {
			_, belongs := table[channel]
			return belongs || !g.joined[channel]
		})
		return ok && len(others) == 0 || !g.conn.isOpen()
	}), nil, "at %s, %s is still in %s", seconds(g.now()), g.name, &others)
}

// checkInbox waits until the live inbox is current, after everybody has stopped.
func (g *guest) checkInbox() {
	var fresh map[string]inboxEntry
	isCurrent := eventually(patience, func() (ok bool) {
		other := g.connect(g.gateway, g.name, func(event) {})
		defer other.close()
		fresh, ok = g.readInbox(other, object{})
		table, _ := g.table()
		return g.follow() && ok && reflect.DeepEqual(g.inbox, fresh) &&
			maps.EqualFunc(fresh, table, func(e inboxEntry, mid string) bool { return cmp.Or(e.Last, &event{}).MID == mid })
	})
	g.judge(inboxIsLive).that(isCurrent, nil, "%s has\n%s instead of\n%s", g.name, marshal(g.inbox), marshal(fresh))
}

// An endpoint receives notices about the channels "kept:notice-*", and the ends of answers.
type endpoint struct {
	*httptest.Server
	// unread has the mids of the messages that "away" has not read, and gone
	// those that were read or deleted in time.
	unread, gone []string
	// past has the troubles of all episodes so far.
	past model

	mu   sync.Mutex
	ids  map[[2]string]map[string]bool // by member and mid
	ends map[string][]string           // payloads, by channel
	// accepted says when the notices of each mid were answered with 200.
	accepted map[string][]time.Time
	// miscounted has the mids whose notice did not name them as the only unread message.
	miscounted []string
}

func newEndpoint() *endpoint {
	p := &endpoint{ids: map[[2]string]map[string]bool{}, ends: map[string][]string{}, accepted: map[string][]time.Time{}}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			Events []struct {
				ID, Member, MID, Channel string
				Unread                   int
				First                    struct{ MID string }
				Message                  struct{ Payload json.RawMessage }
			}
		}
		fails := json.NewDecoder(r.Body).Decode(&body) != nil || rand.IntN(4) == 0
		for _, e := range body.Events {
			fails = fails || e.Member == "bounces"
		}
		if fails {
			defer w.WriteHeader(http.StatusServiceUnavailable)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, e := range body.Events {
			if r.URL.Path == "/ends" {
				p.ends[e.Channel] = append(p.ends[e.Channel], string(e.Message.Payload))
				continue
			}
			if e.Member == "bounces" {
				continue
			}
			if e.Unread != 1 || e.First.MID != e.MID {
				p.miscounted = append(p.miscounted, e.MID)
			}
			if !fails {
				p.accepted[e.MID] = append(p.accepted[e.MID], time.Now())
			}
			key := [2]string{e.Member, e.MID}
			if p.ids[key] == nil {
				p.ids[key] = map[string]bool{}
			}
			p.ids[key][e.ID] = true
		}
	}))
	return p
}

// leaveUnread stores three messages before a fault: one stays unread, one is read, and one deleted.
// The notices of "bounces" always fail.
func (c *cluster) leaveUnread(g *gateway) {
	reader := c.connect(g, "away", func(event) {})
	defer reader.close()
	for _, verb := range []string{"", "read", "delete"} {
		channel, sent := fmt.Sprint("kept:notice-", c.ids.Add(1)), c.now()
		isAdded := c.sql.try("SELECT starling.add_member('" + channel + "', unnest('{away,bounces,sender}'::text[]))")
		m := c.api(g, "POST", "channels/"+channel+"/publish", "", object{"type": messageType, "from": "sender"})
		switch p := c.endpoint; {
		case !isAdded || m.outcome() != done:
		case verb == "":
			p.unread = append(p.unread, m.MID)
		case reader.ask(verb, object{"channel": channel, "mid": m.MID}).outcome() == done && c.now()-sent < time.Second:
			p.gone = append(p.gone, m.MID)
		}
		c.loaded(sent, 3*writeBytes)
	}
}

// checkNotices waits for the last pass.
func (c *cluster) checkNotices() {
	c.await("all notices are sent", func() bool {
		rows, ok := c.sql.query(`SELECT FROM starling.messages WHERE channel LIKE 'kept:notice-%'
			AND (at <= (SELECT notices FROM starling.membership_progress)) IS NOT true`)
		return ok && len(rows) == 0
	})
	p, j := c.endpoint, c.judge(noticesArrive)
	eventually(patience, func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return !slices.ContainsFunc(p.unread, func(mid string) bool { return p.accepted[mid] == nil })
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	for mid, times := range p.accepted {
		sent := span{times[0].Sub(c.start), times[len(times)-1].Sub(c.start)}
		c.judge(noticesOnce).that(len(times) == 1 || p.past.noticedAgain(sent), nil, "the notice of %s came at %s and %s",
			mid, seconds(sent.sent), seconds(sent.answered))
	}
	for _, mid := range p.unread {
		ids := p.ids[[2]string{"away", mid}]
		j.that(len(ids) == 1 && p.accepted[mid] != nil, nil, "the notice of %s has the ids %v, and was accepted at %v",
			mid, ids, p.accepted[mid])
		j.that(!slices.Contains(p.miscounted, mid), nil, "the notice of %s has the wrong unread or first", mid)
	}
	for key := range p.ids {
		j.that(key[0] == "away" && !slices.Contains(p.gone, key[1]), nil, "%s got a notice of %s", key[0], key[1])
	}
}

func isGuest(member string) bool { return strings.HasPrefix(member, guestPrefix) }
