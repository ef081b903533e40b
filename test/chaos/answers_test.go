package chaos

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"
)

// The promises of docs/open-messages.md.
const (
	answersEnd  = "An open message ends, in the same way in pages, in the table and for subscribers"
	answersLast = "An open message keeps its confirmed items, each once and in order"
)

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

// write streams an answer through any gateways. Then it ends it, has it stopped or deleted, or goes
// away as a killed backend does.
func (m *member) write(*room) {
	a := &answer{channel: fmt.Sprint("kept:answer-", m.ids.Add(1)), span: span{sent: m.now()}}
	a.watcher = m.connect(m.gateway(), m.name, func(e event) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.hasGap = a.hasGap || e.Type == "gap"; e.Type == "starling:edited" {
			a.heard = string(e.Payload)
		}
	})
	joined := a.watcher.ask("join", object{"channel": a.channel, "presence": "none"})
	opened := m.api(m.gateway(), "POST", "channels/"+a.channel+"/open", "", object{"type": "answer", "leaseSeconds": 5})
	if a.mid = opened.MID; joined.outcome() != done || opened.outcome() != done {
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
		if r := send(object{"at": at, "items": []string{fmt.Sprint(at, " "), fmt.Sprint(at+1, " ")}}); r.Code == "" {
			if state = r.State; r.outcome() == done && state == "open" && r.Length >= at+2 {
				a.confirmed = max(a.confirmed, at+2)
			}
			at = r.Length
		}
	}
	switch m.rand.IntN(5) {
	case 0:
	case 1:
		a.stops = true
		a.watcher.ask("stop", object{"channel": a.channel, "mid": a.mid})
	case 2:
		a.deletes = true
		m.api(m.gateway(), "DELETE", path, "", nil)
	default:
		send(object{"at": at, "end": "done"})
	}
	a.answered = m.now()
	m.note(func() { m.answers = append(m.answers, a) })
}

// auditAnswer checks an answer once the cluster is calm.
func (e *episode) auditAnswer(a *answer) {
	defer a.watcher.close()
	var m model
	e.note(func() { m = model{troubles: e.troubles, calms: e.calms, loads: e.loads} })
	// A cold start may not load it, and a failover may lose what has left the memory.
	mayBeForgotten := m.harmed(emptied|lostCommits, a.sent, e.now())
	limit := patience
	if mayBeForgotten {
		limit = 8 * time.Second
	}
	var versions []string
	agree := eventually(limit, func() bool {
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
	})
	if !agree && mayBeForgotten {
		return
	}
	e.judge(answersEnd).that(agree, nil, "%s, written at %s, is %q", a.channel, a.span, versions)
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
		j.that(word == strconv.Itoa(i), nil, "%s has %q", a.channel, got.Items)
	}
	// A stop does not wait long for a gateway that fails.
	isCut := a.stops && m.harmed(split|crashed, a.sent, a.answered)
	if !mayBeForgotten && !isCut && m.fits(a.sent, a.answered) {
		j.that(len(words) >= a.confirmed, nil, "%s, written at %s, has %d items as %s, but %d were confirmed",
			a.channel, a.span, len(words), got.State, a.confirmed)
		j.that(a.end == "" || a.end == got.State, nil, "%s is %s, but was confirmed as %s", a.channel, got.State, a.end)
	}
}
