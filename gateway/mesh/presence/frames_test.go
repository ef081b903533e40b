package presence

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/hub"
)

// Frames are exchanged between releases, so changing their bytes breaks the mesh's wire format.
func TestWireFormat(t *testing.T) {
	join := hub.Delta{Op: hub.OpJoin, Channel: "room", Member: "ann"}
	named := join
	named.Data = hub.MemberData{Stamp: 300, Value: "1"}
	typing := hub.Delta{Op: hub.OpTyping, Channel: "room", Member: "ann", TTL: 5 * time.Second}
	part := bucketPart{bucket: 97, first: true, last: true, seq: 300, state: hub.BucketState{
		Presence: []hub.Entry{{Channel: "room", Member: "ann"}}, Interest: []string{"room"},
	}}
	withData := part
	withData.state.Data = []hub.EntryData{{Entry: part.state.Presence[0], Data: named.Data}}
	for _, tt := range []struct {
		name, want string
		got        []byte
	}{
		{"join", "010704726f6f6d03616e6e00", encodeDelta(7, join)},
		{"join with data", "010704726f6f6d03616e6e00ac020131", encodeDelta(7, named)},
		{"typing", "050704726f6f6d03616e6e8827", encodeDelta(7, typing)},
		{"bucket", "6103ac020104726f6f6d03616e6e0104726f6f6d", part.encode()},
		{"bucket with data", "6103ac020104726f6f6d03616e6e0104726f6f6d" + "0104726f6f6d03616e6eac020131", withData.encode()},
		{"checkpoint", "0702789e60e3d38b14e4", checkpoint{7, hub.Digest{Count: 2, Hash: 0x789e60e3d38b14e4}}.encode()},
		{
			"checkpoint with data", "07020000000000000003" + "0000000000000004",
			checkpoint{7, hub.Digest{Count: 2, Hash: 3, Data: 4}}.encode(),
		},
	} {
		require.Equal(t, tt.want, hex.EncodeToString(tt.got), tt.name)
	}
}

func TestDeltaRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d, seq := anyDelta(t), rapid.Uint64().Draw(t, "seq")
		gotSeq, got, err := parseDelta(encodeDelta(seq, d))
		require.NoError(t, err)
		require.Equal(t, seq, gotSeq)
		require.Equal(t, d, got)
	})
}

func TestDeltaKeepsShortTTLs(t *testing.T) {
	// A time to live must not be rounded down to 0, which means no expiry.
	for _, ttl := range []time.Duration{1, time.Microsecond, 1500 * time.Microsecond} {
		_, d, err := parseDelta(encodeDelta(1, hub.Delta{Op: hub.OpTyping, Channel: "c", Member: "m", TTL: ttl}))
		require.NoError(t, err)
		require.GreaterOrEqual(t, d.TTL, ttl)
	}
}

func TestDeltaBoundsTTLs(t *testing.T) {
	_, d, err := parseDelta(encodeDelta(1, hub.Delta{Op: hub.OpTyping, Channel: "c", Member: "m", TTL: 1 << 62}))
	require.NoError(t, err)
	require.Equal(t, 24*time.Hour, d.TTL)
}

func TestBadDeltas(t *testing.T) {
	long := strings.Repeat("x", hub.MaxNameBytes+1)
	tests := []struct {
		name string
		d    hub.Delta
		want string
	}{
		{"no channel", hub.Delta{Op: hub.OpJoin, Member: "m"}, "reading a delta: channel is empty"},
		{"long channel", hub.Delta{Op: hub.OpInterest, Channel: long}, "reading a delta: channel has 201 bytes"},
		{"no member", hub.Delta{Op: hub.OpLeave, Channel: "c"}, "reading a delta: member id is empty"},
		{
			"control character",
			hub.Delta{Op: hub.OpTyping, Channel: "c", Member: "\x00"},
			`reading a delta: member id "\x00" has a control`,
		},
		{
			"invalid data",
			hub.Delta{Op: hub.OpData, Channel: "c", Member: "m", Data: hub.MemberData{Stamp: 1, Value: "{"}},
			"reading a delta: invalid member data: not JSON",
		},
		{"unknown operation", hub.Delta{Op: 77, Channel: "c", Member: "m"}, "reading a delta: unknown operation 77"},
	}
	for _, tt := range tests {
		_, _, err := parseDelta(encodeDelta(1, tt.d))
		require.ErrorContains(t, err, tt.want, tt.name)
	}
}

func TestBucketRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := anyBucketPart(t)
		got, err := parseBucketPart(p.encode())
		require.NoError(t, err)
		require.Empty(t, cmp.Diff(p, got, cmp.AllowUnexported(bucketPart{}), cmpopts.EquateEmpty()))
	})
}

func TestBadBuckets(t *testing.T) {
	part := func(state hub.BucketState) []byte { // valid entries come first
		valid := hub.Entry{Channel: "c", Member: "m"}
		state.Presence = slices.Insert(state.Presence, 0, valid)
		state.Interest = slices.Insert(state.Interest, 0, "c")
		state.Data = slices.Insert(state.Data, 0, hub.EntryData{Entry: valid})
		return bucketPart{bucket: 7, last: true, state: state}.encode()
	}
	for want, body := range map[string][]byte{
		"reading bucket 7: channel is empty":   part(hub.BucketState{Presence: []hub.Entry{{Channel: "", Member: "m"}}}),
		"reading bucket 7: member id is empty": part(hub.BucketState{Presence: []hub.Entry{{Channel: "c", Member: ""}}}),
		"bucket 7: channel is empty":           part(hub.BucketState{Interest: []string{""}}),
		"bucket 7: invalid member data: not JSON": part(hub.BucketState{Data: []hub.EntryData{{
			Channel: "c", Member: "m", Data: hub.MemberData{Stamp: 1, Value: "x"},
		}}}),
		"reading a bucket: body is truncated": {7, 1, 0, 0xff, 0xff, 0xff, 0xff, 0x0f},
	} {
		_, err := parseBucketPart(body)
		require.ErrorContains(t, err, want)
	}
}

// The parts of a bucket are limited in size, contain every entry once and in order, and only the
// last one is marked as last.
func TestBucketParts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var state hub.BucketState
		length := rapid.IntRange(1, hub.MaxNameBytes)
		name := strings.Repeat("n", length.Draw(t, "channel"))
		entry := hub.Entry{Channel: name, Member: strings.Repeat("m", length.Draw(t, "member"))}
		for range rapid.IntRange(0, 3000).Draw(t, "presence") {
			state.Presence = append(state.Presence, entry)
		}
		for range rapid.IntRange(0, 3000).Draw(t, "interest") {
			state.Interest = append(state.Interest, name)
		}
		data := anyData(t)
		for range rapid.IntRange(0, 3000).Draw(t, "data") {
			state.Data = append(state.Data, hub.EntryData{Entry: entry, Data: data})
		}
		var all hub.BucketState
		parts := bucketParts(9, 42, state)
		for i, p := range parts {
			require.LessOrEqual(t, len(p.encode()), maxPart+1024)
			require.Equal(t, i == 0, p.first)
			require.Equal(t, i == len(parts)-1, p.last)
			require.Equal(t, 9, p.bucket)
			require.EqualValues(t, 42, p.seq)
			all.Presence = append(all.Presence, p.state.Presence...)
			all.Interest = append(all.Interest, p.state.Interest...)
			all.Data = append(all.Data, p.state.Data...)
		}
		require.Equal(t, state, all)
	})
}

func TestCheckpointRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := checkpoint{rapid.Uint64().Draw(t, "seq"), hub.Digest{
			Count: rapid.Uint64().Draw(t, "count"), Hash: rapid.Uint64().Draw(t, "hash"),
			Data: rapid.Uint64().Draw(t, "data"),
		}}
		got, err := parseCheckpoint(c.encode())
		require.NoError(t, err)
		require.Equal(t, c, got)
	})
}

// Later releases can append fields, which this one ignores. Truncated frames are refused.
func TestFramesCanGrowAndNotShrink(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		bucket, delta := anyBucketPart(t), anyDelta(t)
		bucket.state.Data, delta.Data = nil, hub.MemberData{} // optional fields at the end
		for name, f := range map[string]struct {
			body  []byte
			parse func([]byte) error
		}{
			"delta":  {encodeDelta(1, delta), func(b []byte) error { _, _, err := parseDelta(b); return err }},
			"bucket": {bucket.encode(), func(b []byte) error { _, err := parseBucketPart(b); return err }},
			"checkpoint": {
				checkpoint{1, hub.Digest{Count: 2, Hash: 3}}.encode(),
				func(b []byte) error { _, err := parseCheckpoint(b); return err },
			},
		} {
			// The first zeros stand for no data.
			require.NoError(t, f.parse(append(slices.Clip(f.body), 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3)), name)
			cut := rapid.IntRange(0, len(f.body)-1).Draw(t, "cut")
			require.ErrorIs(t, f.parse(f.body[:cut]), codec.ErrTruncated, "%s cut to %d of %d bytes", name, cut, len(f.body))
		}
	})
}

// Any input from a link is either refused, or valid for the hub and unchanged after encoding it
// again.
func FuzzParseDelta(f *testing.F) {
	f.Add(encodeDelta(7, hub.Delta{Op: hub.OpTyping, Channel: "room", Member: "ann", TTL: 5e9}))
	f.Add(encodeDelta(8, hub.Delta{
		Op: hub.OpJoin, Channel: "room", Member: "ann", Data: hub.MemberData{Stamp: 5, Value: `{"name":"Ann"}`},
	}))
	f.Add([]byte("\x01\x01\x01c\x01m\x00\x00\x011"))
	f.Add(encodeDelta(1<<63, hub.Delta{Op: hub.OpInterest, Channel: "room"}))
	f.Fuzz(func(t *testing.T, body []byte) {
		seq, d, err := parseDelta(body)
		if err != nil {
			return
		}
		require.NoError(t, hub.CheckName("channel", d.Channel))
		require.GreaterOrEqual(t, int64(d.TTL), int64(0))
		seq2, d2, err := parseDelta(encodeDelta(seq, d))
		require.NoError(t, err)
		require.Equal(t, seq, seq2)
		if d.Data.Stamp == 0 {
			d.Data.Value = "" // data without a stamp is never sent
		}
		require.Equal(t, d, d2)
	})
}

func FuzzParseBucket(f *testing.F) {
	f.Add(bucketPart{bucket: 7, last: true, seq: 9, state: hub.BucketState{
		Presence: []hub.Entry{{Channel: "room", Member: "ann"}}, Interest: []string{"room", "other"},
		Data: []hub.EntryData{{
			Channel: "room", Member: "ann", Data: hub.MemberData{Stamp: 5, Value: `{"name":"Ann"}`},
		}},
	}}.encode())
	f.Add(bucketPart{bucket: 255}.encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		p, err := parseBucketPart(body)
		if err != nil {
			return
		}
		require.Less(t, p.bucket, hub.Buckets)
		for _, e := range p.state.Presence {
			require.NoError(t, checkDelta(hub.Delta{Op: hub.OpJoin, Channel: e.Channel, Member: e.Member}))
		}
		for _, name := range p.state.Interest {
			require.NoError(t, checkDelta(hub.Delta{Op: hub.OpInterest, Channel: name}))
		}
		for _, e := range p.state.Data {
			require.NoError(t, checkDelta(hub.Delta{Op: hub.OpData, Channel: e.Channel, Member: e.Member, Data: e.Data}))
		}
		again, err := parseBucketPart(p.encode())
		require.NoError(t, err)
		require.Equal(t, p, again)
	})
}

func FuzzParseCheckpoint(f *testing.F) {
	f.Add(checkpoint{7, hub.Digest{Count: 2, Hash: 3}}.encode())
	f.Add(checkpoint{7, hub.Digest{Count: 2, Hash: 3, Data: 4}}.encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		c, err := parseCheckpoint(body)
		if err != nil {
			return
		}
		again, err := parseCheckpoint(c.encode())
		require.NoError(t, err)
		require.Equal(t, c, again)
	})
}

// name draws a valid name.
func name(t *rapid.T, label string) string {
	return rapid.StringMatching(`[a-zäß-][ -~]{0,60}`).Draw(t, label)
}

func anyDelta(t *rapid.T) hub.Delta {
	ops := []hub.Op{
		hub.OpJoin, hub.OpLeave, hub.OpInterest, hub.OpDisinterest, hub.OpTyping, hub.OpTypingStop, hub.OpData,
	}
	d := hub.Delta{
		Op:      rapid.SampledFrom(ops).Draw(t, "op"),
		Channel: name(t, "channel"),
	}
	if d.Op != hub.OpInterest && d.Op != hub.OpDisinterest {
		d.Member = name(t, "member")
	}
	if d.Op == hub.OpTyping {
		d.TTL = time.Duration(rapid.Int64Range(0, int64(24*time.Hour/time.Millisecond)).Draw(t, "ttl")) * time.Millisecond
	}
	if (d.Op == hub.OpJoin || d.Op == hub.OpData) && rapid.Bool().Draw(t, "has data") {
		d.Data = anyData(t)
	}
	return d
}

func anyData(t *rapid.T) hub.MemberData {
	return hub.MemberData{
		Stamp: rapid.Uint64Min(1).Draw(t, "stamp"),
		Value: rapid.SampledFrom([]string{"", `{"name":"Ann"}`, "[1, 2]"}).Draw(t, "data"),
	}
}

func anyBucketPart(t *rapid.T) bucketPart {
	p := bucketPart{
		bucket: rapid.IntRange(0, hub.Buckets-1).Draw(t, "bucket"),
		first:  rapid.Bool().Draw(t, "first"),
		last:   rapid.Bool().Draw(t, "last"),
		seq:    rapid.Uint64().Draw(t, "seq"),
	}
	for range rapid.IntRange(0, 20).Draw(t, "entries") {
		p.state.Presence = append(p.state.Presence, hub.Entry{Channel: name(t, "channel"), Member: name(t, "member")})
	}
	for range rapid.IntRange(0, 20).Draw(t, "interests") {
		p.state.Interest = append(p.state.Interest, name(t, "channel"))
	}
	for range rapid.IntRange(0, 5).Draw(t, "data") {
		entry := hub.Entry{Channel: name(t, "channel"), Member: name(t, "member")}
		p.state.Data = append(p.state.Data, hub.EntryData{Entry: entry, Data: anyData(t)})
	}
	return p
}
