package protocol_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// serverSent parses one server-sent event as specified by the HTML standard.
func serverSent(t testing.TB, text []byte) (id, data string) {
	t.Helper()
	normal := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))
	block, rest, ended := strings.Cut(normal, "\n\n")
	require.True(t, ended)
	require.Empty(t, rest, "one event")
	var lines []string
	for line := range strings.SplitSeq(block, "\n") {
		field, value, _ := strings.Cut(line, ":")
		value = strings.TrimPrefix(value, " ")
		switch field {
		case "id":
			id = value
		case "data":
			lines = append(lines, value)
		default:
			t.Fatalf("field %q", field)
		}
	}
	return id, strings.Join(lines, "\n")
}

func TestStreamEvent(t *testing.T) {
	e := &hub.Event{
		Type: "m", Channel: "r", From: "ann", MID: "x-1", Payload: json.RawMessage("{\r\n\"a\":\n1,\r\"b\":2}"), UnixMilli: 5,
	}
	id, data := serverSent(t, protocol.StreamEvent(e))
	require.Equal(t, "x-1", id)
	require.JSONEq(t, `{"type":"m","channel":"r","from":"ann","mid":"x-1","payload":{"a":1,"b":2},"ts":5}`, data)
	require.Same(t, &protocol.StreamEvent(e)[0], &protocol.StreamEvent(e)[0], "encoded once")
	require.NotEqual(t, protocol.EventFrame(e), protocol.StreamEvent(e))

	id, data = serverSent(t, protocol.StreamEvent(&hub.Event{Type: hub.TypePresenceJoin, Payload: json.RawMessage(`{}`)}))
	require.Empty(t, id)
	require.JSONEq(t, `{"type":"presence:join","payload":{},"ts":0}`, data)
}

func TestStreamEventWithID(t *testing.T) {
	for _, e := range []*hub.Event{
		{Type: "m", Channel: "r", MID: "x-1", Offset: "ATAq", Payload: json.RawMessage("{\n\"a\":1}")},
		{Type: hub.TypePresenceJoin, Payload: json.RawMessage(`{}`)},
	} {
		_, want := serverSent(t, protocol.StreamEvent(e))
		for _, position := range []string{"", "ATAq,,BTAq"} {
			event := protocol.StreamEventWithID(e, position)
			require.Equal(t, position != "", bytes.HasPrefix(event, []byte("id:")), "an empty id would reset the client's")
			id, data := serverSent(t, event)
			require.Equal(t, position, id)
			require.Equal(t, want, data)
		}
		require.Equal(t, 1.0, testing.AllocsPerRun(100, func() { protocol.StreamEventWithID(e, "ATAq") }), "encoded once")
	}
}

// The sizes cover all header lengths.
func TestStreamFrame(t *testing.T) {
	for _, size := range []int{0, 100, 125, 126, 1000, 65_535, 65_536, 100_000} {
		text := `"` + strings.Repeat("x", size) + `"`
		id, data := serverSent(t, protocol.StreamFrame(protocol.TextFrame([]byte(text)), "c"))
		require.Equal(t, "c", id)
		require.Equal(t, text, data)
	}
}

func TestStreamFrames(t *testing.T) {
	for _, test := range []struct {
		frame []byte
		want  string
	}{
		{
			protocol.StreamJoinedFrame(protocol.JoinReply{Channel: "r", NewlyPresent: true, Partial: true}, 7),
			`{"type":"starling:joined","payload":{"channel":"r","newlyPresent":true,"partial":true},"ts":7}`,
		},
		{
			protocol.StreamJoinedFrame(protocol.JoinReply{Channel: "r", Resumes: true, Recovered: true, Offset: "ATAq"}, 7),
			`{"type":"starling:joined","payload":{"channel":"r","newlyPresent":false,"recovered":true,"offset":"ATAq"},"ts":7}`,
		},
		{
			protocol.StreamCloseFrame(protocol.CloseRestart, "draining", 7),
			`{"type":"starling:close","payload":{"code":1012,"reason":"draining"},"ts":7}`,
		},
		{
			protocol.StreamGapFrame("r", 7),
			`{"type":"gap","payload":{"channel":"r","gateway":"*"},"ts":7}`,
		},
	} {
		_, data := serverSent(t, protocol.StreamFrame(test.frame, ""))
		require.Equal(t, test.want, data)
	}
	require.Equal(t, "retry: 1500\n\n", string(protocol.StreamRetry(1500)))
	require.Equal(t, "id: c1\nretry: 500\n\n", string(protocol.StreamStart("c1", 500)))
	require.Equal(t, ":\n\n", string(protocol.StreamHeartbeat()))
}

// Clients receive the same JSON, whatever line endings a payload has.
func FuzzStreamEvent(f *testing.F) {
	for _, seed := range []string{`1`, "{\"a\":\r\n[1,\n\n2]}", "\r\r\"x\\n\"", `"\u2028"`, "\" \"", "[\n]\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		if !json.Valid(payload) {
			return
		}
		e := &hub.Event{Type: "m", Channel: "r", MID: "1", Payload: payload}
		id, data := serverSent(t, protocol.StreamEvent(e))
		require.Equal(t, "1", id)
		var got struct{ Payload json.RawMessage }
		require.NoError(t, json.Unmarshal([]byte(data), &got), "%q", data)
		var a, b bytes.Buffer
		require.NoError(t, json.Compact(&a, payload))
		require.NoError(t, json.Compact(&b, got.Payload))
		require.Equal(t, a.String(), b.String())
	})
}

func TestLineEndsInPayloads(t *testing.T) {
	for _, text := range []string{"[1,\n2]", "[1,\r2]", "[1,\r\n2]"} {
		require.Equal(t, "data: [1,\ndata: 2]\n\n", string(protocol.StreamFrame(protocol.TextFrame([]byte(text)), "")), "%q", text)
	}
}
