package chaos

import (
	"fmt"
	"slices"
)

// Promises of docs/mentions.md, which are checked at the end of an episode.
const (
	mentionsAreListed  = "A member's mentions are the stored messages that name them"
	mentionsAreRead    = "A mention is unread until the member has read or cleared it"
	mentionsAreCounted = "An inbox counts the unread mentions of the list"
)

// newResident returns a guest who belongs to all kept rooms, and reads some of its mentions.
func newResident(e *episode, n, index int) *guest {
	g := newGuest(e, n, index)
	g.isResident = true
	clear(g.removed)
	for _, r := range e.rooms {
		if r.kept {
			e.db.SQL(fmt.Sprintf("SELECT starling.add_member('%s', '%s')", r.channel, g.name))
		}
	}
	return g
}

// someGuests returns those that a payload names. Often, that is nobody.
func (m *member) someGuests(r *room) (names []string) {
	if !slices.Contains(m.episode.rooms, r) { // screens only show texts
		return nil
	}
	for _, i := range m.rand.Perm(len(m.guests)) {
		if m.oneIn(4) {
			names = append(names, m.guests[i].name)
		}
	}
	return names
}

// payload returns that of a publish or an edit. The first name is in "mentions".
func (o *op) payload() any {
	if len(o.names) == 0 {
		return o.text
	}
	return object{"text": o.text, "mentions": []object{{"id": o.names[0]}}, "notify": o.names[1:]}
}

// readMention reads a thread up to one of the latest replies, which may have no row yet. Rarely, it
// clears all mentions of the room.
func (g *guest) readMention(r *room) {
	o, request := &op{verb: "clear", who: g.name, via: g.gateway.Name}, object{"channel": r.channel, "mentions": true}
	if g.rand.IntN(10) > 0 {
		r.mu.Lock()
		recent := slices.Clone(r.targets[max(0, len(r.targets)-8):])
		r.mu.Unlock()
		i := slices.IndexFunc(recent, func(p *op) bool { return p.message.about != "" && slices.Contains(p.names, g.name) })
		if i < 0 || g.rand.IntN(2) == 0 {
			return
		}
		o.verb, o.message, o.mid = "read a thread", recent[i].message, recent[i].mid
		request = object{"channel": r.channel, "about": o.message.about, "mid": o.mid}
	}
	o.sent = g.now()
	answer := g.conn.ask("read", request)
	o.answered, o.outcome, o.code = g.now(), answer.outcome(), answer.Code
	g.reads[r.channel] = append(g.reads[r.channel], o)
}

// checkMentions compares the guest's list with the tables and its requests, and its inbox with the
// list. Everybody has stopped.
func (g *guest) checkMentions() {
	var (
		listed map[string]event
		inbox  reply
		rooms  map[string]string
	)
	g.await(g.name+" gets its mentions", func() (ok bool) {
		n := g.connect(g.gateway, g.name, func(event) {})
		defer n.close()
		listed = map[string]event{}
		for request := (object{"limit": 1 + g.rand.IntN(100)}); request["cursor"] != ""; {
			page := n.ask("mentions", request)
			if page.Code != "" {
				return false
			}
			for _, e := range page.Messages {
				_, isRepeated := listed[e.MID]
				g.judge(mentionsAreListed).that(!isRepeated, nil, "%s has %s twice", g.name, e.MID)
				listed[e.MID] = e
			}
			request["cursor"] = page.Next
		}
		inbox = n.ask("inbox", object{"total": true})
		rooms, ok = g.table()
		return ok && inbox.Code == ""
	})
	g.checkCounts(inbox, listed)
	for _, r := range g.rooms {
		_, belongs := rooms[r.channel]
		final := slices.IndexFunc(r.lists, func(v *view) bool { return v.final })
		entry := slices.IndexFunc(inbox.Channels, func(e inboxEntry) bool { return e.Channel == r.channel })
		if belongs && entry >= 0 {
			g.checkRoom(r, r.lists[final].sights, inbox.Channels[entry].Read, listed)
		}
	}
	g.judge(mentionsAreListed).that(len(listed) == 0, nil, "%s has mentions that its rooms lack: %s", g.name, marshal(listed))
}

func (g *guest) checkCounts(inbox reply, listed map[string]event) {
	const most = 100
	total := 0
	for _, entry := range inbox.Channels {
		unread, threads := 0, []string(nil)
		for mid := range listed {
			if listed[mid].Channel == entry.Channel && listed[mid].Unread {
				unread, threads = unread+1, append(threads, listed[mid].About)
			}
		}
		slices.Sort(threads)
		threads = slices.DeleteFunc(slices.Compact(threads), func(about string) bool { return about == "" })
		total += min(unread, most)
		isRight := entry.Mentions == min(unread, most) && (unread > most || slices.Equal(entry.Threads, threads))
		g.judge(mentionsAreCounted).that(isRight, nil, "%s has %d mentions in %s, in the threads %q, but lists %d, in %q",
			g.name, entry.Mentions, entry.Channel, entry.Threads, unread, threads)
	}
	g.judge(mentionsAreCounted).that(inbox.Mentions == total, nil, "%s has a total of %d instead of %d",
		g.name, inbox.Mentions, total)
}

// checkRoom takes the rows of a room in order, and the guest's read position. It removes the room's
// mentions from listed.
func (g *guest) checkRoom(r *room, table []sight, position string, listed map[string]event) {
	m := g.snapshot()
	rank := func(mid string) int { return slices.IndexFunc(table, func(s sight) bool { return s.MID == mid }) }
	for i := range table {
		row := &table[i]
		o := r.wrote(row.text)
		if o == nil { // it is deleted
			continue
		}
		x := o.message
		e, isListed := listed[row.MID]
		delete(listed, row.MID)
		j := judge{m, g.report, mentionsAreListed}
		if !isListed {
			if slices.Contains(o.names, g.name) {
				j.that(!g.mustList(x), x, "%s lacks the mention", g.name)
			}
			continue
		}
		j.that(slices.Contains(o.names, g.name) && g.mayList(x), x, "%s has a mention in %q", g.name, row.text)
		j.that(textOf(e.Payload) == row.text && e.About == row.About, x, "%s lists %s about %q", g.name, e.Payload, e.About)

		// Outside threads, only the position and a request to clear count. The position can be on a copy.
		mustBeRead := row.About == "" && rank(position) >= i
		mayBeRead := mustBeRead || row.About == "" && position != "" && rank(position) < 0
		for _, read := range g.reads[r.channel] {
			must, may := g.clears(read, x)
			if read.verb != "clear" {
				at := rank(read.mid)
				covers := at >= i && row.About != "" && table[at].About == row.About
				must = covers && read.outcome == done && !g.mayHaveLostCommits(read.sent)
				may = read.outcome != refused && row.About != "" && (covers || at < 0)
			}
			mustBeRead, mayBeRead = mustBeRead || must, mayBeRead || may
		}
		j.promise = mentionsAreRead
		j.that(e.Unread && !mustBeRead || !e.Unread && mayBeRead, x, "%s has it as unread: %t, about %q, at %q, after %v",
			g.name, e.Unread, row.About, position, g.reads[r.channel])
	}
}

// wrote returns the publish or the edit that has a text, or nil.
func (r *room) wrote(text string) *op {
	for _, x := range r.messages {
		for _, o := range append([]*op{x.publish}, x.changes...) {
			if text != "" && o.text == text {
				return o
			}
		}
	}
	return nil
}

// mustList reports whether the guest has belonged to the room, and every version has named it.
func (g *guest) mustList(x *message) bool {
	return g.isResident && slices.Contains(x.publish.names, g.name) && !slices.ContainsFunc(x.changes, func(o *op) bool {
		return o.verb == "edit" && o.outcome != refused && !slices.Contains(o.names, g.name)
	})
}

// mayList reports whether the guest may have been named, and in the room since, when the message's
// row was written.
func (g *guest) mayList(x *message) bool {
	isEditedFirst := slices.ContainsFunc(x.changes, func(o *op) bool {
		return slices.Contains(o.names, g.name) && !g.hasRowBy(x, o.sent)
	})
	return (slices.Contains(x.publish.names, g.name) || isEditedFirst) && !g.hasRowBy(x, g.lastRemoval[x.room.channel])
}

// clears says whether a request to clear all mentions must have covered a message, or may have.
func (g *guest) clears(o *op, x *message) (must, may bool) {
	return o.outcome == done && g.hasRowBy(x, o.sent),
		o.outcome == unknown || o.outcome != refused && x.publish.sent < o.answered
}

// hasRowBy reports whether a message's row was written before t, and never again.
func (g *guest) hasRowBy(x *message, t moment) bool {
	o := x.publish
	return o.outcome == done && !x.inSQL && o.answered < t && !g.mayHaveLostCommits(o.sent)
}
