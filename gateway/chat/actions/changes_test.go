package actions

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// Authors with a token may change their messages where they may publish, and others with the
// permission "edit". Subscribers see who has done it.
func TestWhoMayChangeMessages(t *testing.T) {
	for _, tt := range []struct {
		member, signed string
		verified       bool
		allow          string
		admitted, may  bool
	}{
		{member: "ann", verified: true, allow: "join publish", admitted: true, may: true},
		{member: "ann", verified: false, allow: "join publish", admitted: true, may: false},
		{member: "bob", verified: true, allow: "join publish", admitted: true, may: false},
		{member: "bob", verified: false, allow: "join edit", admitted: true, may: true},
		{member: "ann", verified: true, allow: "join", admitted: false, may: false},
		{member: "bob", signed: "ann", verified: true, allow: "publish", admitted: true, may: true},
		{member: "ann", signed: "bob", verified: true, allow: "publish", admitted: true, may: false},
	} {
		f := withHistory(t, 10)
		mid := f.send(t, 1, hub.PublishOptions{From: "ann"})
		r, err := auth.NewRules([]settings.ChannelRule{{Channels: []string{"r"}, Allow: strings.Fields(tt.allow)}})
		require.NoError(t, err)
		subject := new(auth.Subject)
		if tt.verified {
			subject, err = auth.NewSubject(tt.member, nil)
			require.NoError(t, err)
		}
		conn := f.reader(auth.Permissions{})
		conn.client = f.Client(conn, tt.member, "", r.For(subject), "")
		_, refused := conn.client.Join(Join{Channel: "r", Presence: hub.PresenceNone, Signed: tt.signed})
		require.Nil(t, refused)
		require.Equal(t, tt.admitted, conn.client.AdmitChange(ChangeRequest{Channel: "r"}) == nil, "%+v", tt)
		require.Equal(t, tt.admitted, f.peers.waits == 1, "for room in the queues to other gateways")
		for i, payload := range []json.RawMessage{json.RawMessage("2"), nil} {
			refused = conn.client.Change(ChangeRequest{Channel: "r", MID: mid, Payload: payload})(t.Context(), true)
			require.Equal(t, tt.may, refused == nil, "%+v: %v", tt, refused)
			if tt.may {
				require.Equal(t, cmp.Or(tt.signed, tt.member), conn.events[i].Change.By)
			} else {
				require.Equal(t, protocol.CodeForbidden, refused.Code)
				require.Empty(t, conn.events)
			}
		}
	}
}

// Backends may change everything that is stored.
func TestBackendsChangeMessages(t *testing.T) {
	f := withHistory(t, 10)
	mid := f.send(t, 1, hub.PublishOptions{From: "ann"})
	change := func(channel, mid, payload string) protocol.ErrorCode {
		c := ChangeRequest{Channel: channel, MID: mid, OnStored: func(_ uint64, partial bool, err *protocol.Error) {
			require.False(t, partial)
			require.Nil(t, err)
		}}
		if payload != "" {
			c.Payload = json.RawMessage(payload)
		}
		if err := f.Change(t.Context(), c); err != nil {
			return err.Code
		}
		return ""
	}
	require.Empty(t, change("r", mid, "2"))
	require.Equal(t, protocol.CodeBadRequest, change("plain", mid, "2"))
	require.Equal(t, protocol.CodeNotFound, change("r", "unknown", "2"))
	require.Empty(t, change("r", mid, ""))
	require.Equal(t, protocol.CodeNotFound, change("r", mid, "3"), "it was deleted")
	f.send(t, 4, hub.PublishOptions{From: "ann"})
	deleted, more, err := f.Erase(t.Context(), history.Erasure{Member: "ann", ForgetReads: func() {}})
	require.Nil(t, err)
	require.False(t, more)
	require.Equal(t, 1, deleted, "the other one was deleted before")
}

// nobody stands for other gateways that never confirm anything.
type nobody struct{ replica.Peers }

func (nobody) ForwardStored(string, []byte, []hub.Boot) {}
func (nobody) CatchUp(context.Context, ...string)       {}
func (nobody) AllLeave() bool                           { return false }

// If others may lack a change, an edit is partial, but a deletion fails: the text could come back.
func TestUnconfirmedChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withOthers(t, 10, nobody{})
		mid := f.send(t, 1, hub.PublishOptions{From: "ann"})
		for _, isDeletion := range []bool{false, true} {
			c := ChangeRequest{Channel: "r", MID: mid, Payload: json.RawMessage("2")}
			want, code := protocol.ErrorCode(""), protocol.ErrorCode("")
			if isDeletion {
				c.Payload, want = nil, protocol.CodeUnavailable
			}
			answers, copies := 0, 0
			c.OnCopied = func() { copies++ }
			c.OnStored = func(rev uint64, partial bool, err *protocol.Error) {
				require.True(t, isDeletion || rev == 1)
				answers++
				require.True(t, partial)
				if err != nil {
					code = err.Code
				}
			}
			require.Nil(t, f.Change(t.Context(), c))
			time.Sleep(time.Minute)
			synctest.Wait()
			require.Equal(t, []any{1, 1, want}, []any{answers, copies, code})
		}
		f.send(t, 2, hub.PublishOptions{From: "ann"})
		_, _, err := f.Erase(t.Context(), history.Erasure{Member: "ann", ForgetReads: func() {}})
		require.Equal(t, protocol.CodeUnavailable, err.Code)
	})
}

// Subscribers get at most one send queue of deletions a second, and a long erasure needs several
// requests.
func TestErasuresArePaced(t *testing.T) {
	testPacedErasure(t, history.Erasure{Member: "ann", ForgetReads: func() {}})
	testPacedErasure(t, history.Erasure{Channel: "r"})
}

func testPacedErasure(t *testing.T, request history.Erasure) {
	synctest.Test(t, func(t *testing.T) {
		const messages, eventBytes = 2000, 200
		f := withHistory(t, messages)
		for n := range messages {
			f.send(t, n, hub.PublishOptions{From: "ann"})
		}
		require.Nil(t, join(f.client("bob"), "r"))
		begin, total, requests := time.Now(), 0, 0
		for more := true; more; requests++ {
			var deleted int
			var err *protocol.Error
			deleted, more, err = f.Erase(t.Context(), request)
			require.Nil(t, err)
			total += deleted
		}
		require.Equal(t, []int{messages, 2}, []int{total, requests})
		require.Greater(t, time.Since(begin), (messages*eventBytes-minPace/4)*time.Second/minPace)
	})
}
