package wire

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// fieldsOf returns the encoded optional fields of a publish.
func fieldsOf(info string, trace *hub.Trace) []byte {
	return Publish{Event: &hub.Event{Info: info}, Options: hub.PublishOptions{Trace: trace}}.appendFields(nil)
}

// The optional fields are also exchanged between releases.
func TestFieldsWireFormat(t *testing.T) {
	trace := &hub.Trace{TraceID: [16]byte{0xa, 15: 0xb}, SpanID: [8]byte{0xc, 7: 0xd}}
	require.Equal(t, "0118"+"0a00000000000000000000000000000b"+"0c0000000000000d"+"02027b7d",
		hex.EncodeToString(fieldsOf("{}", trace)))
	require.Empty(t, fieldsOf("", nil))
	require.Equal(t, "\x04\x01x", string(Publish{Event: &hub.Event{Signal: &hub.Signal{Latest: "x"}}}.appendFields(nil)))
	for want, c := range map[string]Change{
		"0304" + "01050161":                        {Deleted: true, Rev: 5, By: "a"},
		"030d" + "020000" + "00000000000000070809": {Erased: true, Boot: 7, Number: 8, At: 9},
	} {
		fields := Publish{Event: &hub.Event{}, Change: &c}.appendFields(nil)
		require.Equal(t, want, hex.EncodeToString(fields))
		require.Equal(t, &c, Publish{}.parseFields(fields).Change)
		require.Nil(t, parseChange(fields[2:len(fields)-1]), "truncated")
	}
}

// A release without these fields can read the same publish, because they are at the end.
func TestAPublishWithFieldsBeginsAsOneWithout(t *testing.T) {
	publish := Publish{Event: &hub.Event{Type: "chat", Channel: "room", Payload: json.RawMessage(`{}`)}}
	plain := publish.Append(nil)
	publish.Options.Trace = &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{2}}
	publish.Event.Info = `{"name":"Ann"}`
	require.True(t, bytes.HasPrefix(publish.Append(nil), plain))
	require.Len(t, publish.Append(nil), len(plain)+26+16)
}

func TestFields(t *testing.T) {
	trace := &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{2}}
	good := fieldsOf("", trace)
	with := func(parts ...[]byte) []byte { return bytes.Join(parts, nil) }
	for name, tc := range map[string]struct {
		fields []byte
		trace  *hub.Trace
		info   string
	}{
		"none":                           {nil, nil, ""},
		"trace":                          {good, trace, ""},
		"trace and info":                 {fieldsOf("{}", trace), trace, "{}"},
		"info and trace":                 {with(fieldsOf("{}", nil), good), trace, "{}"},
		"trace after an unknown field":   {with([]byte{9, 2, 'x', 'y'}, good), trace, ""},
		"trace before an unknown field":  {with(good, []byte{9, 0}), trace, ""},
		"trace before a truncated field": {with(good, []byte{9, 5, 1}), trace, ""},
		"trace before a truncated trace": {with(good, []byte{1, 24, 1}), trace, ""},
		"trace after a truncated field":  {with([]byte{9, 200}, good), nil, ""},
		"info after an invalid trace":    {with([]byte{1, 3, 1, 2, 3}, fieldsOf("{}", nil)), nil, "{}"},
		"truncated trace":                {good[:20], nil, ""},
		"truncated info":                 {[]byte{2, 3, '{', '}'}, nil, ""},
		"trace without a trace id":       {fieldsOf("", &hub.Trace{SpanID: [8]byte{2}}), nil, ""},
		"trace without a span id":        {fieldsOf("", &hub.Trace{TraceID: [16]byte{1}}), nil, ""},
		"only a tag":                     {[]byte{1}, nil, ""},
		"a number with too many bytes":   {bytes.Repeat([]byte{0xff}, 20), nil, ""},
	} {
		got := Publish{Event: &hub.Event{}}.parseFields(tc.fields)
		require.Equal(t, tc.trace, got.Options.Trace, name)
		require.Equal(t, tc.info, got.Event.Info, name)
	}
}

// The fields after a publish do not change the publish itself.
func FuzzPublishFields(f *testing.F) {
	f.Add(fieldsOf(`{"name":"Ann"}`, &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{2}}))
	f.Add([]byte{tagSignal, 0, tagChange, 13, 15: 1, 1})
	f.Add([]byte{9, 2, 'x', 'y', 1, 24})
	for _, c := range []Change{{Rev: 3, By: "ann"}, {Deleted: true, Erased: true, Boot: 7, Number: 300, At: 1 << 40}} {
		f.Add(Publish{Event: &hub.Event{}, Change: &c}.appendFields(nil))
	}
	plain := Publish{Event: &hub.Event{
		Type: "chat", Channel: "room", From: "ann", MID: "m", Payload: json.RawMessage(`{"a":1}`),
	}}
	plain.Options.From, plain.Options.MID = "ann", "m"
	body := plain.Append(nil)
	f.Fuzz(func(t *testing.T, fields []byte) {
		got, err := ParsePublish(append(bytes.Clone(body), fields...))
		require.NoError(t, err)
		again := Publish{Event: &hub.Event{}}.parseFields(got.appendFields(nil))
		require.Equal(t, got.Options.Trace, again.Options.Trace)
		require.Equal(t, got.Event.Info, again.Event.Info)
		require.Equal(t, got.Event.Signal, again.Event.Signal)
		if c := got.Change; c != nil && c.Boot == 0 {
			c.Number, c.At = 0, 0 // they are never sent without a boot
		}
		require.Equal(t, got.Change, again.Change)
		got.Options.Trace, got.Event.Info, got.Event.Signal, got.Change = nil, "", nil, nil
		require.Equal(t, plain, got)
	})
}
