package gateway_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
)

type markedInbox struct {
	Channels, Entries []struct {
		Unread       int
		MarkedUnread bool
	}
	Unread int
}

// String has the mark and the count of the only room, and the total.
func (box markedInbox) String() string {
	e := append(box.Channels, box.Entries...)[0]
	return fmt.Sprint(e.MarkedUnread, e.Unread, box.Unread)
}

// awaitMark only asks again after an event, as clients do.
func (p *peer) awaitMark(want string) {
	p.t.Helper()
	for {
		p.say(`{"type":"inbox","id":"mark","payload":{"total":true}}`)
		isStale, f := false, p.next()
		for ; string(f.ID) != `"mark"`; f = p.next() {
			isStale = isStale || f.Type == protocol.TypeInbox
		}
		if f.Type == "reply" && result[markedInbox](p.t, f).String() == want {
			return
		}
		if !isStale && f.Type == "reply" {
			p.t.Logf("want %s, got %s", want, f.Payload)
			p.await(protocol.TypeInbox)
		}
	}
}

func TestAMarkLastsUntilAnyRead(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withEverything)
	r.add("chat:1", "ann", "ben")
	phone, laptop := r.connect(0, "ann"), r.connect(1, "ann")
	ask := func(typ, fields string, args ...any) {
		t.Helper()
		result[any](t, phone.ask(typ, `{"channel":"chat:1",`+fields+"}", args...))
	}
	ask("join", `"presence":"none"`)
	mark := func() {
		t.Helper()
		ask("membership", `"markedUnread":true`)
		laptop.awaitMark("true 0 1")
	}
	mark() // in an empty room
	first := r.write("chat:1", "", "1")
	second := r.write("chat:1", "", "2")
	laptop.awaitMark("true 2 2")
	ask("read", `"mid":%q`, second)
	laptop.awaitMark("false 0 0")
	reply := r.write("chat:1", second, "3")
	for _, end := range []func(){
		func() { ask("read", `"mid":%q`, second) },
		func() { ask("read", `"mid":%q`, first) },
		func() { ask("read", `"mid":%q,"about":%q`, reply, second) },
		func() { ask("read", `"mentions":true`) },
		func() { ask("membership", `"markedUnread":false`) },
		func() { r.gws[1].retried("POST", "/v1/members/ann/read", `{"channel":"chat:1"}`).ok(new(any)) },
		func() { ask("read", `"mid":%q`, r.post("chat:1", "ben", "just now")) },
	} {
		mark()
		end()
		laptop.awaitMark("false 0 0")
	}

	// A read that is still on its way to the table does not end a later mark, but repeating it does.
	last := r.post("chat:1", "ben", "last")
	phone.say(`{"type":"read","payload":{"channel":"chat:1","mid":%q}}`, last)
	ask("membership", `"markedUnread":true`)
	require.Equal(t, "true 0 1", result[markedInbox](t, phone.ask("inbox", `{"total":true}`)).String())
	ask("read", `"mid":%q`, last)
	laptop.awaitMark("false 0 0")

	mark()
	var box markedInbox
	r.gws[1].retried("GET", "/v1/members/ann/inbox", "").ok(&box)
	require.Equal(t, "true 0 1", box.String())
	ben := r.connect(1, "ben")
	members := string(ben.ask("memberships", `{"channel":"chat:1"}`).Payload)
	require.Contains(t, members, `"member":"ann","role":"member","read":"`+last)
	require.NotContains(t, members+string(ben.ask("inbox", "{}").Payload), "marked")
	ask("membership", `"muted":true`)
	laptop.awaitMark("true 0 0")

	r.remove("chat:1", "ann")
	require.Equal(t, "not_found", phone.ask("membership", `{"channel":"chat:1","markedUnread":true}`).get(t, "code"))
	r.add("chat:1", "ann")
	r.connect(1, "ann").awaitMark("false 0 0")
	for _, bad := range []string{`"markedUnread":1`, `"markedUnread":null`, `"markedUnread":true,"markedUnread":true`} {
		require.Equal(t, "bad_request", phone.ask("membership", `{"channel":"chat:1",%s}`, bad).get(t, "code"), bad)
	}
}
