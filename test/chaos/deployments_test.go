package chaos

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// rollOut replaces the gateways one at a time, with no calm in between.
func (e *episode) rollOut(*gateway) (end func()) {
	for _, i := range e.rand.Perm(len(e.gateways)) {
		e.restart(syscall.SIGTERM, e.gateways[i])
	}
	return func() {}
}

// scale stops all other gateways together. up starts them together.
func (e *episode) scale(g *gateway) (up func()) {
	others := slices.DeleteFunc(slices.Clone(e.gateways), func(other *gateway) bool { return other == g })
	e.stop(syscall.SIGTERM, others...)
	e.linger()
	return func() { e.run(others...) }
}

// changeRules rolls out a rule that no room uses. Meanwhile, old and new gateways each have their
// own archiver.
func (e *episode) changeRules(g *gateway) {
	rule := object{"channels": []string{fmt.Sprintf("other-%d:*", e.ids.Add(1))}}
	e.rules = append(e.rules[:len(roomKinds)], rule)
	e.writeManifest()
	e.rollOut(g)()
}

// startSlowly replaces a gateway with one that is late. That does no harm until it is ready.
func (e *episode) startSlowly(g *gateway) {
	e.stop(syscall.SIGTERM, g)
	e.disturb(600*time.Millisecond, towards, g)
	e.launch(g)
	eventually(6*time.Second, g.serves)
	e.net.heal()
	e.await(g.Name+" is ready", g.serves)
}

// deploy replaces the only gateway as a hosting platform does: the new instance starts before the
// old one stops. It does that twice, because the members only know one address.
func (e *episode) deploy(g *gateway) {
	for _, instances := range [][2]*gateway{{g, e.outsider}, {e.outsider, g}} {
		old, next := instances[0], instances[1]
		e.run(next)
		finish := e.answerAcross(old, next)
		e.share(g)
		e.stop(syscall.SIGTERM, old)
		finish()
	}
	e.hadExternalWriter.Store(true)
}

// intrude runs an instance beside the mesh.
func (e *episode) intrude(g *gateway) {
	e.run(e.outsider)
	e.share(g)
	e.stop(syscall.SIGTERM, e.outsider)
	e.hadExternalWriter.Store(true)
}

// share lets two more members use both g and the outsider, in a room of their own.
func (e *episode) share(g *gateway) {
	r := &room{roomKind: roomKinds[0], channel: fmt.Sprint("kept:shared-", e.ids.Add(1))}
	r.shared, e.shared = true, append(e.shared, r)
	visit := func(name string) func() {
		m := e.newMember(name + r.channel)
		m.rooms, m.gateways, m.actions = []*room{r}, []*gateway{g, e.outsider}, roomActions
		return func() {
			defer m.close()
			for begin := e.now(); e.now()-begin < 4*time.Second; {
				m.act()
			}
		}
	}
	together(visit("y-"), visit("z-"), func() {
		for _, guest := range e.guests {
			guest.acting.Lock()
			guest.probeRemoval(nil) // either instance can take the removal, and either the message
			guest.acting.Unlock()
		}
	})
	e.missOutsider(g)
}

// missOutsider has a subscriber in the mesh miss a message, which only the table can tell it.
func (e *episode) missOutsider(g *gateway) {
	var hasGap atomic.Bool
	channel := fmt.Sprint("kept:missed-", e.ids.Add(1))
	conn := e.connect(g, "subscriber", func(x event) { hasGap.CompareAndSwap(false, x.Type == "gap") })
	defer conn.close()
	if conn.ask("join", object{"channel": channel, "presence": "none"}).outcome() != done ||
		e.api(e.outsider, "POST", "channels/"+channel+"/publish", "", object{"type": messageType}).outcome() != done {
		return
	}
	isTold := persist(func() bool {
		e.publishKept(g)
		return hasGap.Load() || !conn.isOpen()
	})
	e.judge(outsiderGap).that(isTold, nil,
		"at %s, a subscriber of %s on %s has got none", seconds(e.now()), channel, g.Name)
}

// answerAcross begins an open message on the old instance. finish ends it on the new one, as
// docs/open-messages.md tells a backend to.
func (e *episode) answerAcross(old, next *gateway) (finish func()) {
	channel, words := fmt.Sprint("kept:deployed-", e.ids.Add(1)), strings.Fields("one two three four")
	opening := object{"type": "answer", "payload": object{}, "leaseSeconds": 600}
	var r reply
	e.await("an answer is opened", func() bool {
		r = e.api(old, "POST", "channels/"+channel+"/open", channel, opening)
		return r.outcome() == done
	})
	mid, path := r.MID, "channels/"+channel+"/messages/"+r.MID+"/append"
	at := e.api(old, "POST", path, "", object{"at": 0, "items": words[:2]}).Length
	return func() {
		var payload string
		isWhole := persist(func() bool {
			if r = e.api(next, "POST", path, "", object{"at": at, "items": words[at:], "end": "done"}); r.Code == "" {
				at = r.Length
			}
			rows, _ := e.sql.query("SELECT payload FROM starling.messages WHERE mid = '" + mid + "'")
			payload = fmt.Sprint(rows)
			return strings.Contains(payload, `"done"`) && strings.Contains(payload, strings.Join(words, ""))
		})
		e.judge(answersMove).that(isWhole, nil, "at %s, %s answers %q%s in %s, and the table has %s",
			seconds(e.now()), next.Name, r.State, r.Code, channel, payload)
	}
}
