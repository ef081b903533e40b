package chaos

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// The promises of docs/open-messages.md.
const (
	oneOpening  = "Of two different openings with one key, only one is confirmed"
	oneEnd      = "Webhooks report one end of an open message"
	answersEnd  = "An open message ends, in the same way in pages, in the table and for subscribers"
	answersLast = "An open message keeps its confirmed items, each once and in order"
	answersMove = "An open message from the old instance can be ended on the new one, with its whole text"
)

const lease = 5 * time.Second

// An answer is an open message in a kept channel of its own. Its items are the numbers from 0.
type answer struct {
	span
	channel, mid string
	watcher      *conn
	// confirmed counts the items that were confirmed before anybody stopped or deleted it. end is the
	// state that a gateway has confirmed.
	confirmed      int
	end            string
	stops, deletes bool

	mu     sync.Mutex
	heard  string // the watcher's last version
	hasGap bool
}

// endsFrom returns when an answer has ended if its lease begins at t. After the lease, the gateways
// ask each other for its last items, and then store the end.
func endsFrom(t moment) moment { return t + lease + 2*time.Second }

// write streams an answer through any gateways. Then it ends it, has it stopped or deleted, or goes
// away as a killed backend does.
func (m *member) write(*room) {
	a := &answer{channel: fmt.Sprint("kept:answer-", m.ids.Add(1)), sent: m.now()}
	a.watcher = m.connect(m.gateway(), m.name, func(e event) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.hasGap = a.hasGap || e.Type == "gap"; e.Type == "starling:edited" {
			a.heard = string(e.Payload)
		}
	})
	joined := a.watcher.ask("join", object{"channel": a.channel, "presence": "none"})
	a.mid = m.open(a.channel)
	if joined.outcome() != done || a.mid == "" {
		a.watcher.close()
		return
	}
	path, total, at := "channels/"+a.channel+"/messages/"+a.mid, 2+m.rand.IntN(20), 0
	send := func(body object) reply {
		defer m.loaded(m.now(), writeBytes)
		r := m.api(m.gateway(), "POST", path+"/append", "", body)
		if r.outcome() == done && r.State != "open" && body["end"] != nil {
			a.end = r.State
		}
		return r
	}
	for state := "open"; at < total && state == "open" && m.now()-a.sent < timeout; time.Sleep(30 * time.Millisecond) {
		r := send(object{"at": at, "items": []string{fmt.Sprint(at, " "), fmt.Sprint(at+1, " ")}})
		if r.Code == "" {
			if state = r.State; r.outcome() == done && state == "open" && r.Length >= at+2 {
				a.confirmed = max(a.confirmed, at+2)
			}
			at = r.Length
		}
	}
	stop := func() { a.watcher.ask("stop", object{"channel": a.channel, "mid": a.mid}) }
	finish := func() { send(object{"at": at, "end": "done"}) }
	switch m.rand.IntN(6) {
	case 0:
	case 1:
		a.stops = true
		stop()
	case 2:
		a.stops = true
		together(stop, finish)
	case 3:
		a.deletes = true
		m.api(m.gateway(), "DELETE", path, "", nil)
	default:
		finish()
	}
	a.answered = m.now()
	m.note(func() { m.answers = append(m.answers, a) })
}

// open sends two different openings with one key, as two devices do that act at once. It returns
// the mid of the one that has succeeded, or nothing.
func (m *member) open(channel string) (mid string) {
	var replies [2]reply
	device := func(i int) func() {
		g, body := m.gateway(), object{"type": "answer", "payload": object{"device": i}, "leaseSeconds": lease.Seconds()}
		return func() { replies[i] = m.api(g, "POST", "channels/"+channel+"/open", channel, body) }
	}
	sent := m.now()
	together(device(0), device(1))
	m.loaded(sent, 2*writeBytes)
	m.judge(oneOpening).that(replies[0].outcome() != done || replies[1].outcome() != done, nil,
		"at %s, %s and %s were opened in %s", span{sent, m.now()}, replies[0].MID, replies[1].MID, channel)
	for i, r := range replies {
		if r.outcome() == done && replies[1-i].outcome() == refused {
			return r.MID
		}
	}
	return ""
}

// auditAnswer checks an answer once the cluster is calm.
func (e *episode) auditAnswer(a *answer) {
	m := e.snapshot()
	var versions []string
	agree := func() bool {
		rows, _ := e.sql.query("SELECT coalesce(payload::text, 'null') FROM starling.messages WHERE mid = '" + a.mid + "'")
		versions = []string{fmt.Sprint(rows)}
		for _, g := range e.gateways {
			for _, x := range e.api(g, "GET", "channels/"+a.channel+"/history?deleted=true", "", nil).Messages {
				versions = append(versions, "[["+string(x.Payload)+"]]")
			}
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.watcher.isOpen() && !a.hasGap && !a.deletes {
			versions = append(versions, "[["+a.heard+"]]")
		}
		return len(versions) > len(e.gateways) && strings.Join(versions, "") == strings.Repeat(versions[0], len(versions)) &&
			!strings.Contains(versions[0], `"open"`)
	}
	if m.answerFailedOver(a) {
		return
	}
	e.judge(answersEnd).that(eventually(patience, agree), nil, "%s, written at %s, is %.200q", a.channel, a.span, versions)
	if !m.reportedAgain(a) {
		e.endpoint.mu.Lock()
		ends := slices.Compact(slices.Clone(e.endpoint.ends[a.channel]))
		e.endpoint.mu.Unlock()
		e.judge(oneEnd).that(len(ends) <= 1, nil, "%s, written at %s, has ended as %.200q", a.channel, a.span, ends)
	}
	var final [][]*struct {
		State string
		Items []string
	}
	if json.Unmarshal([]byte(versions[0]), &final) != nil || len(final) == 0 || final[0][0] == nil {
		return
	}
	got, j := final[0][0], e.judge(answersLast)
	words := strings.Fields(strings.Join(got.Items, ""))
	for i, word := range words {
		j.that(word == strconv.Itoa(i), nil, "%s has %q", a.channel, words)
	}
	if !m.itemsLost(a) {
		j.that(len(words) >= a.confirmed, nil, "%s, written at %s, has %d items as %s, but %d were confirmed",
			a.channel, a.span, len(words), got.State, a.confirmed)
		j.that(a.end == "" || a.end == got.State, nil, "%s is %s, but was confirmed as %s", a.channel, got.State, a.end)
	}
}
