package pusher

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// text returns the payload of a short frame.
func text(frame []byte) string {
	if len(frame) == 0 {
		return ""
	}
	header := 2
	if frame[1] == 126 {
		header = 4
	}
	return string(frame[header:])
}

func TestEvents(t *testing.T) {
	a := newApp(&auth.App{Key: "k", ChannelPrefix: "shop:"}, Options{})
	for name, tt := range map[string]struct {
		event *hub.Event
		want  string
	}{
		"native": {
			&hub.Event{Type: "placed", Channel: "shop:orders", From: "ann", Payload: json.RawMessage(`{"id": "<1>"}`)},
			`{"event":"placed","channel":"orders","data":"{\"id\": \"<1>\"}"}`,
		},
		"text": {
			&hub.Event{Type: "placed", Channel: "shop:orders", Payload: payloadOf("hello")},
			`{"event":"placed","channel":"orders","data":"hello"}`,
		},
		"empty text of a native client": {
			&hub.Event{Type: "placed", Channel: "shop:orders", Payload: json.RawMessage(`""`)},
			`{"event":"placed","channel":"orders","data":"\"\""}`,
		},
		"reserved natively": {
			&hub.Event{Type: "event:join", Channel: "shop:orders", Payload: json.RawMessage("1")},
			`{"event":"join","channel":"orders","data":"1"}`,
		},
		"client event": {
			&hub.Event{Type: "client-x", Channel: "shop:presence-a", From: "ann", Payload: json.RawMessage("1")},
			`{"event":"client-x","channel":"presence-a","data":"1","user_id":"ann"}`,
		},
		"private client event": {
			&hub.Event{Type: "client-x", Channel: "shop:private-a", From: "1.2", Payload: json.RawMessage("1")},
			`{"event":"client-x","channel":"private-a","data":"1"}`,
		},
		"server event": {
			&hub.Event{Type: "x", Channel: "shop:presence-a", From: "ann", Payload: json.RawMessage("1")},
			`{"event":"x","channel":"presence-a","data":"1"}`,
		},
		"join": {
			&hub.Event{Type: hub.TypePresenceJoin, Channel: "shop:presence-a", Payload: json.RawMessage(`{"memberId":"ann","data":[1]}`)},
			`{"event":"pusher_internal:member_added","channel":"presence-a","data":"{\"user_id\":\"ann\",\"user_info\":[1]}"}`,
		},
		"leave": {
			&hub.Event{Type: hub.TypePresenceLeave, Channel: "shop:presence-a", Payload: json.RawMessage(`{"memberId":"ann"}`)},
			`{"event":"pusher_internal:member_removed","channel":"presence-a","data":"{\"user_id\":\"ann\"}"}`,
		},
		"count": {
			&hub.Event{Type: hub.TypePresenceCount, Channel: "shop:orders", Payload: json.RawMessage(`{"memberCount":3}`)},
			`{"event":"pusher_internal:subscription_count","channel":"orders","data":"{\"subscription_count\":3}"}`,
		},
		"join in a public channel": {&hub.Event{Type: hub.TypePresenceJoin, Channel: "shop:orders"}, ""},
		"update":                   {&hub.Event{Type: hub.TypePresenceUpdate, Channel: "shop:presence-a"}, ""},
		"typing":                   {&hub.Event{Type: hub.TypeTyping, Channel: "shop:presence-a"}, ""},
		"gap":                      {&hub.Event{Type: hub.TypeGap, Channel: "shop:presence-a"}, ""},
		"position":                 {&hub.Event{Type: hub.TypePosition, Channel: "shop:presence-a"}, ""},
		"edited":                   {&hub.Event{Type: hub.TypeEdited, Channel: "shop:presence-a"}, ""},
		"deleted":                  {&hub.Event{Type: hub.TypeDeleted, Channel: "shop:presence-a"}, ""},
		"forged":                   {&hub.Event{Type: "pusher_internal:member_added", Channel: "shop:presence-a"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, tt.want, text(a.Event(tt.event)))
		})
	}
}

// What Pusher's SDKs publish arrives unchanged, and native clients get valid JSON.
func TestDataSurvives(t *testing.T) {
	check := func(t require.TestingT, data string) {
		payload := payloadOf(data)
		require.True(t, json.Valid(payload), "%q", payload)
		require.Equal(t, data, dataOf(payload))
	}
	for _, data := range []string{"", " ", ` "a"`, `"a"`, `  "a"`, "{}", " {}", "null", `{"a":`, "1", "\n1", `"\u00e9"`} {
		check(t, data)
	}
	rapid.Check(t, func(t *rapid.T) { check(t, rapid.String().Draw(t, "data")) })
	require.Equal(t, `{"n":1}`, string(payloadOf(`{"n":1}`)), "native clients get JSON as it is")
	for _, native := range []string{"", " null"} {
		require.Equal(t, native, dataOf(json.RawMessage(native)))
	}
}

func TestEstablished(t *testing.T) {
	require.JSONEq(t, `{"event":"pusher:connection_established","data":"{\"socket_id\":\"1.2\",\"activity_timeout\":30}"}`,
		text(established("1.2", 15*time.Second)))
	require.Contains(t, text(established("1.2", time.Millisecond)), `activity_timeout\":1}`)
}

// Clients expect to be in their own list, and the count to match it.
func TestPresenceDataHasTheClient(t *testing.T) {
	require.JSONEq(t, `{"presence":{"count":2,"ids":["ann","ben"],"hash":{"ann":null,"ben":null}}}`,
		presenceData(hub.Snapshot{Members: []string{"ben"}, MemberCount: 1}, member{UserID: "ann"}))
}

func TestSubscriptionErrorStatus(t *testing.T) {
	for code, want := range map[protocol.ErrorCode]string{
		protocol.CodeForbidden: `"status":403`, protocol.CodeUnavailable: `"status":503`, protocol.CodeBadRequest: `"status":400`,
		protocol.CodeRateLimited: `"status":429`, protocol.CodeTooManyChannels: `"status":429`,
	} {
		require.Contains(t, text(errorFrame(protocol.Errorf(code, "no"), "orders")), want, code)
	}
}

func TestCloseCodes(t *testing.T) {
	a := newApp(&auth.App{Key: "k"}, Options{})
	for code, want := range map[protocol.CloseCode]protocol.CloseCode{
		protocol.CloseRestart: 4200, protocol.CloseGoingAway: 4200, protocol.CloseAtCapacity: 4100,
		protocol.CloseTooSlow: 4100, protocol.ClosePolicy: 4009, protocol.CloseTooBig: 4009, closeUnknownApp: 4001,
	} {
		frame := a.CloseNotice(code, "x")
		require.Equal(t, want, protocol.CloseCode(frame[2])<<8|protocol.CloseCode(frame[3]), code)
		require.Equal(t, code != protocol.CloseTooSlow, string(frame[4:]) == "x", code)
	}
}

// A client is always closed to move it, because it doesn't move without.
func TestClientsMoveAtOnce(t *testing.T) {
	a := newApp(&auth.App{Key: "k"}, Options{})
	for after, want := range map[time.Duration]time.Duration{0: time.Millisecond, time.Second: time.Second} {
		frame, closeAfter := a.Move("drain", after, time.Hour)
		require.Nil(t, frame)
		require.Equal(t, want, closeAfter)
	}
}
