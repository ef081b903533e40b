package message_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

func plain() message.Message {
	return message.Message{
		Type: "chat", Channel: "room", From: "ann", MID: "m1", Payload: json.RawMessage(`{}`), Seq: 2,
		At: 3, Key: "k", Except: message.Except{ConnID: "c", Session: "s", Member: "ann"},
	}
}

// Gateways of different releases exchange these bytes.
func TestWireFormat(t *testing.T) {
	const start = "020304726f6f6d046368617403616e6e026d31016b0163017303616e6e027b7d"
	for fields, set := range map[string]func(*message.Message){
		"": func(*message.Message) {},
		"0118" + "0a00000000000000000000000000000b" + "0c0000000000000d" + "02027b7d": func(m *message.Message) {
			m.Info, m.Trace = "{}", &hub.Trace{TraceID: [16]byte{0xa, 15: 0xb}, SpanID: [8]byte{0xc, 7: 0xd}}
		},
		"040178":       func(m *message.Message) { m.Signal = &hub.Signal{Latest: "x"} },
		"0303000100":   func(m *message.Message) { m.Change = message.Change{Kind: message.Edit, Rev: 1} },
		"030401050161": func(m *message.Message) { m.Change = message.Change{Kind: message.Delete, Rev: 5, By: "a"} },
		"030d" + "030000" + "00000000000000070803": func(m *message.Message) {
			m.IsChange, m.Change.Kind, m.Boot, m.Number = true, message.Erase, 7, 8
		},
		"06040f000000": func(m *message.Message) { m.Growth = &message.Growth{Lease: 15 * time.Second} },
		"030d" + "040000" + "00000000000000070803" + "060400010209": func(m *message.Message) {
			m.IsChange, m.Boot, m.Number, m.Growth = true, 7, 8, &message.Growth{Index: 1, Length: 2, Size: 9}
		},
	} {
		m := plain()
		set(&m)
		require.Equal(t, start+fields, hex.EncodeToString(m.Encode()))
	}
	m := plain()
	m.Number = 5
	require.Equal(t, "0000000000000005"+"0000000000000003"+start, hex.EncodeToString(m.Record()))
}

func TestRecordsKeepEverything(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := anyMessage(t)
		record := m.Record()
		m.Place(anyPosition(t), record)
		got, err := record.Decode(m.Logged().Boot)
		require.NoError(t, err)
		require.Empty(t, cmp.Diff(m, got, cmpopts.EquateEmpty()))
		from, mid, key := record.Skim()
		require.Equal(t, []string{m.From, m.MID, m.Key}, []string{string(from), string(mid), string(key)})
		if m.Signal == nil { // logs keep the buffer, so a wrong size wastes memory
			require.InDelta(t, m.Size()-32, len(m.Encode()), 48)
		}
	})
}

func TestInvalidMessagesAreRefused(t *testing.T) {
	for want, m := range map[string]message.Message{
		"reading a publish: channel is empty":                         {Type: "chat"},
		"reading a publish: event type is empty":                      {Channel: "c"},
		"reading a publish: event type \"presence:join\" is reserved": {Channel: "c", Type: hub.TypePresenceJoin},
	} {
		_, err := message.Decode(m.Encode())
		require.ErrorContains(t, err, want)
	}
	record := new(plain()).Record()
	for cut := range record {
		_, err := record[:cut].Decode(1)
		require.ErrorIs(t, err, codec.ErrTruncated, "cut to %d bytes", cut)
	}
}

// Later releases can add fields, and a malformed one does not cost the message.
func TestUnknownAndMalformedFieldsAreIgnored(t *testing.T) {
	const info = "\x02\x02{}"
	for name, tt := range map[string]struct{ fields, info string }{
		"unknown field":          {"\x09\x02xy" + info, "{}"},
		"truncated field":        {info + "\x09\x05\x01", "{}"},
		"short trace":            {"\x01\x03abc" + info, "{}"},
		"trace without ids":      {"\x01\x18" + string(make([]byte, 24)) + info, "{}"},
		"truncated change":       {"\x03\x05\x00\x01\x00\x00\x00" + info, "{}"},
		"truncated info":         {"\x02\x03{}", ""},
		"only a tag":             {"\x01", ""},
		"number with many bytes": {string(bytes.Repeat([]byte{0xff}, 20)), ""},
	} {
		want := plain()
		got, err := message.Decode(append(want.Encode(), tt.fields...))
		require.NoError(t, err, name)
		want.Info = tt.info
		require.Equal(t, want, got, name)
	}
}

// Any input from a link is either refused, or valid for the hub and unchanged after encoding it
// again.
func FuzzRecord(f *testing.F) {
	for _, m := range []message.Message{plain(), original(), change(message.Edit, 1, "1"), change(message.Erase, 0, ""), new(plain()).Piece(nil, nil)} {
		f.Add([]byte(m.Record()))
		f.Add(append([]byte(m.Record()), 4, 0, 9, 2, 'x', 'y', 1, 24))
		f.Add(append([]byte(m.Record()), 5, 1, 'm'))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		m, err := message.Record(body).Decode(1)
		if err != nil {
			return
		}
		require.NoError(t, hub.CheckEventType(m.Type))
		from, mid, key := message.Record(body).Skim()
		require.Equal(t, []string{m.From, m.MID, m.Key}, []string{string(from), string(mid), string(key)})
		require.Equal(t, m.About, string(m.Record().About()))
		again, err := m.Record().Decode(1)
		require.NoError(t, err)
		require.Equal(t, m.Record(), again.Record())
	})
}

func anyPosition(t *rapid.T) message.Position {
	return message.Position{
		At: rapid.Int64Min(0).Draw(t, "at"), Boot: hub.Boot(rapid.Uint64Min(1).Draw(t, "boot")),
		Number: rapid.Uint64().Draw(t, "number"),
	}
}

func anyMessage(t *rapid.T) message.Message {
	name, text := rapid.StringMatching(`[a-zäß-][ -~]{0,60}`), rapid.StringN(0, 100, 200)
	m := message.Message{
		Position: anyPosition(t), Type: "t" + name.Draw(t, "type"), Channel: name.Draw(t, "channel"),
		From: text.Draw(t, "from"), Info: text.Draw(t, "info"), MID: text.Draw(t, "mid"), Key: text.Draw(t, "key"),
		Payload: rapid.SliceOf(rapid.Byte()).Draw(t, "payload"), Seq: rapid.Uint64().Draw(t, "seq"),
		Except: message.Except{ConnID: text.Draw(t, "conn"), Session: text.Draw(t, "session"), Member: text.Draw(t, "except")},
	}
	if kind := message.Kind(rapid.IntRange(0, 3).Draw(t, "kind")); kind != message.Original {
		m.Change = message.Change{Kind: kind, Rev: rapid.Uint64().Draw(t, "rev"), By: text.Draw(t, "by")}
		m.IsChange = rapid.Bool().Draw(t, "is change")
	}
	if rapid.Bool().Draw(t, "signal") {
		m.Signal = &hub.Signal{Latest: text.Draw(t, "latest")}
	}
	if rapid.Bool().Draw(t, "traced") {
		m.Trace = &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{7: rapid.ByteMin(1).Draw(t, "span")}}
	}
	return m
}

func BenchmarkPublish(b *testing.B) {
	m := message.Message{
		Type: "message", Channel: "room:1234", From: "alice", MID: "3f2a-1k", Seq: 7,
		At: 1767225600123, Except: message.Except{ConnID: "3f2a-1"},
		Payload: json.RawMessage(`{"text":"A message of ordinary length, as people write it in a chat."}`),
	}
	body := m.Encode()
	b.Run("encode", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			m.Encode()
		}
	})
	b.Run("parse", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			got, err := message.Decode(body)
			if err != nil {
				b.Fatal(err)
			}
			got.Event()
		}
	})
}
