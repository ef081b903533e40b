package protocol_test

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

var update = flag.Bool("update", false, "update the golden file")

const now = 1767225600123

// frames returns one frame of each kind by name.
func frames() map[string][]byte {
	event := func(e *hub.Event) []byte { e.UnixMilli = now; return protocol.EventFrame(e) }
	snapshot := hub.Snapshot{Channel: "room:1", Members: []string{"ann", "bob"}, MemberCount: 2, Typing: []string{"bob"}}
	refusal := protocol.Errorf(protocol.CodeBadRequest, "payload.channel is %s", "missing: must be a string")
	refusal.Request = protocol.Join
	full := &protocol.Error{
		Code: protocol.CodeRateLimited, Message: "more than 20 joins a second", ID: `"j1"`, Channel: "room:1",
		Request: protocol.Join, RetryAfterMs: 150,
	}
	return map[string][]byte{
		"welcome": protocol.Welcome{
			ConnID: "c1", MemberID: "ann", Gateway: "gw-0", HeartbeatMs: 15000, MaxMessageBytes: 65536,
		}.Frame(now),
		"presence:snapshot":       protocol.SnapshotFrame(snapshot, now),
		"presence:snapshot empty": protocol.SnapshotFrame(hub.Snapshot{Channel: "room:1"}, now),
		"presence:snapshot truncated": protocol.SnapshotFrame(hub.Snapshot{
			Channel: "room:1", Members: []string{"ann"}, MemberCount: 5, Truncated: true,
		}, now),
		"reply to join":          protocol.JoinReply{Channel: "room:1", NewlyPresent: true}.Frame("1", now),
		"reply to join, partial": protocol.JoinReply{Channel: "room:1", Partial: true}.Frame(`"é\u0041"`, now),
		"reply to join, recovered": protocol.JoinReply{
			Channel: "room:1", Partial: true, Resumes: true, Recovered: true, Offset: "ATAq",
		}.Frame("1", now),
		"reply to join, not recovered": protocol.JoinReply{Channel: "room:1", Resumes: true}.Frame("1", now),
		"reply to leave":               protocol.LeaveReply{Channel: "room:1", NowAbsent: true}.Frame("2", now),
		"reply to publish":             protocol.PublishReplyFrame("3", "m1", false, now),
		"reply to publish, partial":    protocol.PublishReplyFrame("3", "m1", true, now),
		"reply to edit":                protocol.ChangeReplyFrame("3", "m1", 2, false, now),
		"reply to edit, partial":       protocol.ChangeReplyFrame("3", "m1", 2, true, now),
		"reply to history": (&protocol.Page{More: true, Messages: []*hub.Event{
			{Type: "message", Channel: "room:1", From: "ann", MID: "m1", Offset: "ATAq", Payload: []byte("1"), UnixMilli: now - 2},
			{Type: "message", Channel: "room:1", MID: "m2", Payload: []byte("2"), UnixMilli: now - 1},
			{Type: "message", Channel: "room:1", MID: "m3", UnixMilli: now - 1, Change: &hub.Change{Rev: 3, Deleted: true}},
		}}).Frame("8", "room:1", now),
		"reply to history, empty": new(protocol.Page).Frame("8", "room:1", now),
		"presence:snapshot with data": protocol.SnapshotFrame(hub.Snapshot{
			Channel: "room:1", Members: []string{"ann", `"bob"`, "cid"}, MemberCount: 3,
			Data: map[string]string{"ann": `{"name":"Ann"}`, `"bob"`: "1"},
		}, now),
		"reply to typing":          protocol.EmptyReplyFrame("4", now),
		"reply to update":          protocol.UpdateReplyFrame("9", `{"name":"Ann"}`, now),
		"reply to update, removed": protocol.UpdateReplyFrame("9", "", now),
		"reply to presence":        protocol.PresenceReplyFrame("5", snapshot, now),
		"reply to auth":            protocol.AuthReplyFrame("7", 1767229205000, now),
		"reply to read":            protocol.ReadReplyFrame("11", "room:1", "m1", false, now),
		"reply to unread": protocol.UnreadReply{
			Unread: map[string]int{"room:1": 3, "<room>": 100}, Read: map[string]string{"room:1": "m1"},
		}.Frame("12", now),
		"starling:renew":          protocol.RenewFrame(10_000, now),
		"starling:read":           protocol.ReadFrame("room:1", "m1", now),
		"pong":                    protocol.PongReplyFrame("", json.RawMessage(`{"n" : 1}`), now),
		"pong with id":            protocol.PongReplyFrame("6", nil, now),
		"error":                   refusal.Frame(now),
		"error without a request": protocol.Errorf(protocol.CodeTooLarge, "escapes: \n\r\t\x1f\x80").Frame(now),
		"error with everything":   full.Frame(now),
		"reconnect":               protocol.Reconnect{Reason: "drain", AfterMs: 1200, OverlapMs: 5000}.Frame(now),
		"presence:join": event(&hub.Event{
			Type: hub.TypePresenceJoin, Channel: "room:1", Payload: []byte(`{"channel":"room:1","memberId":"ann"}`),
		}),
		"presence:update": event(&hub.Event{
			Type: hub.TypePresenceUpdate, Channel: "room:1", Payload: []byte(`{"channel":"room:1","memberId":"ann","data":1}`),
		}),
		"presence:leave": event(&hub.Event{
			Type: hub.TypePresenceLeave, Channel: "room:1", Payload: []byte(`{"channel":"room:1","memberId":"ann"}`),
		}),
		"presence:count": event(&hub.Event{
			Type: hub.TypePresenceCount, Channel: "room:1", Payload: []byte(`{"channel":"room:1","memberCount":3}`),
		}),
		"typing": event(&hub.Event{
			Type: hub.TypeTyping, Channel: "room:1", Payload: []byte(`{"channel":"room:1","memberId":"ann","typing":true}`),
		}),
		"gap": event(&hub.Event{
			Type: hub.TypeGap, Channel: "room:1", Payload: []byte(`{"channel":"room:1","gateway":"gw-1"}`),
		}),
		"gap in the history": event(&hub.Event{
			Type: hub.TypeGap, Channel: "room:1", Payload: []byte(`{"channel":"room:1","gateway":"*","offset":"ATAq"}`),
		}),
		"starling:position": event(&hub.Event{
			Type: hub.TypePosition, Channel: "room:1", Payload: []byte(`{"channel":"room:1","offset":"ATAq"}`),
		}),
		"starling:edited": event(&hub.Event{
			Type: hub.TypeEdited, Channel: "room:1", From: "ann", MID: "m1", Offset: "ATAq", Payload: []byte("1"),
			Change: &hub.Change{Rev: 2, By: "bob", Type: "message", At: now - 5},
		}),
		"starling:deleted": event(&hub.Event{
			Type: hub.TypeDeleted, Channel: "room:1", From: "ann", MID: "m1", Offset: "ATAq",
			Change: &hub.Change{Deleted: true, By: "bob", Type: "message", At: now - 5},
		}),
		"starling:deleted by a backend, without an author": event(&hub.Event{
			Type: hub.TypeDeleted, Channel: "room:1", MID: "m1", Change: &hub.Change{Deleted: true, Type: "message", At: now - 5},
		}),
		"event that was edited": event(&hub.Event{
			Type: "message", Channel: "room:1", From: "ann", MID: "m1", Payload: []byte("1"), Change: &hub.Change{Rev: 2},
		}),
		"event with an offset": event(&hub.Event{
			Type: "message", Channel: "room:1", From: "ann", MID: "m1", Offset: "ATAq", Payload: []byte("1"),
		}),
		"event": event(&hub.Event{
			Type: "message", Channel: "room:\"1\"\u2028<é>", From: "ann\\", MID: "m1",
			Payload: []byte(`{"text" : "<b>&\u00e9"}`),
		}),
		"event for a member":            event(&hub.Event{Type: "message", MID: "m1"}),
		"event of an embedding program": event(&hub.Event{Type: "notice", Channel: "room:1"}),
	}
}

func TestFramesMatchGoldenFile(t *testing.T) {
	path := filepath.Join("testdata", "frames.golden")
	all := frames()
	var text strings.Builder
	for _, name := range sortedKeys(all) {
		text.WriteString(name + "\n    " + string(payloadOf(t, all[name])) + "\n")
	}
	if *update {
		require.NoError(t, os.MkdirAll("testdata", 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text.String()), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err, "run go test -update to create it")
	require.Equal(t, string(want), text.String())
}

func TestEventIsEncodedOnce(t *testing.T) {
	e := &hub.Event{Type: "m", Channel: "r", Payload: []byte("1")}
	require.Same(t, &protocol.EventFrame(e)[0], &protocol.EventFrame(e)[0])
}

// Snapshots and history pages can be large, so their buffers must not grow while they are encoded.
func TestLargeRepliesAreAllocatedOnce(t *testing.T) {
	name := strings.Repeat("n", hub.MaxNameBytes)
	snapshot := hub.Snapshot{Members: []string{name}, Typing: []string{name}, Data: map[string]string{name: name + name}}
	messages := slices.Repeat([]*hub.Event{{Type: name, From: name, Payload: []byte("1")}}, 10)
	require.Equal(t, 1.0, testing.AllocsPerRun(100, func() { protocol.SnapshotFrame(snapshot, now) }))
	require.Equal(t, 1.0, testing.AllocsPerRun(100, func() { (&protocol.Page{Messages: messages}).Frame("1", "r", now) }))
}

// Frames are encoded for every message, so long fields must not make their buffers grow either.
func TestLongFieldsNeedNoAllocations(t *testing.T) {
	event := func(e *hub.Event) { protocol.EventFrame(e) }
	for name, encode := range map[string]func(s string, b []byte){
		"type":    func(s string, _ []byte) { event(&hub.Event{Type: s}) },
		"channel": func(s string, _ []byte) { event(&hub.Event{Channel: s}) },
		"from":    func(s string, _ []byte) { event(&hub.Event{From: s}) },
		"info":    func(s string, _ []byte) { event(&hub.Event{Info: s}) },
		"mid":     func(s string, _ []byte) { event(&hub.Event{MID: s}) },
		"offset":  func(s string, _ []byte) { event(&hub.Event{Offset: s}) },
		"payload": func(_ string, b []byte) { event(&hub.Event{Payload: b}) },
		"editor":  func(s string, _ []byte) { event(&hub.Event{Type: hub.TypeEdited, Change: &hub.Change{By: s}}) },
		"deleted": func(s string, _ []byte) { event(&hub.Event{Type: hub.TypeDeleted, Change: &hub.Change{Type: s}}) },
		"text":    func(_ string, b []byte) { protocol.TextFrame(b) },
		"pong":    func(_ string, b []byte) { protocol.PongReplyFrame("1", b, now) },
		"id":      func(s string, _ []byte) { protocol.EmptyReplyFrame(protocol.ID(s), now) },
		"update":  func(s string, _ []byte) { protocol.UpdateReplyFrame("1", s, now) },
		"join":    func(s string, _ []byte) { protocol.JoinReply{Offset: s}.Frame("1", now) },
		"error":   func(s string, _ []byte) { (&protocol.Error{Message: s}).Frame(now) },
		"members": func(s string, _ []byte) { protocol.PresenceReplyFrame("1", hub.Snapshot{Members: []string{s}}, now) },
	} {
		allocations := func(bytes int) int {
			s := strings.Repeat("1", bytes)
			b := []byte(s)
			return int(testing.AllocsPerRun(100, func() { encode(s, b) }))
		}
		require.Equal(t, allocations(50), allocations(1000), name)
	}
}

func TestErrorText(t *testing.T) {
	require.EqualError(t, protocol.Errorf(protocol.CodeNotFound, "no message %q", "m1"), `not_found: no message "m1"`)
}

func TestCodesAreListedOnce(t *testing.T) {
	codes := map[protocol.ErrorCode]bool{}
	for _, c := range protocol.ErrorCodes() {
		require.False(t, codes[c], c)
		codes[c] = true
	}
	closes := map[protocol.CloseCode]bool{}
	for _, c := range protocol.CloseCodes() {
		require.False(t, closes[c], c)
		closes[c] = true
	}
	types := map[protocol.RequestType]bool{}
	for _, r := range protocol.RequestTypes() {
		require.False(t, types[r], r)
		types[r] = true
	}
}
