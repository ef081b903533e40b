package log_test

import (
	"encoding/hex"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// requireFormat checks that a value is encoded as a frame, and that only the whole frame decodes.
func requireFormat[T interface{ Encode() []byte }](t *testing.T, decode func([]byte) (T, error), want T, frame string) {
	t.Helper()
	body := want.Encode()
	require.Equal(t, frame, hex.EncodeToString(body))
	got, err := decode(body)
	require.NoError(t, err)
	require.Equal(t, want, got)
	_, err = decode(body[:len(body)-1])
	require.ErrorIs(t, err, codec.ErrTruncated)
}

// Frames are exchanged between releases. Optional fields follow at the end.
func TestFormatOfRecords(t *testing.T) {
	const earlier = "0000000000000007" + "050801" + "01" + "0161" + "06e807" +
		"01" + "12" + "0000000000000008" + "00000000000003e9" + "6d31" + "0204" + "06" + "0801"
	r := &log.Records{
		Origin: 7, From: 5, To: 8, Floor: 1, Cuts: []log.Cut{{Channel: "a", Last: 6, At: 1000}},
		Messages: []message.Record{[]byte("\x00\x00\x00\x00\x00\x00\x00\x08\x00\x00\x00\x00\x00\x00\x03\xe9m1")},
		Times:    log.Times{Forgotten: 1, Evicted: 2, Cuts: []int64{3}, Vouched: []int64{4, -1}},
	}
	requireFormat(t, log.DecodeRecords, r, earlier)
	frame := r.Encode()
	for n := range frame {
		_, err := log.DecodeRecords(frame[:n])
		require.ErrorIs(t, err, codec.ErrTruncated, n)
	}

	r.Open = []string{"m0"}
	requireFormat(t, log.DecodeRecords, r, earlier+"01026d30")
	r.Open, r.Retried = nil, []uint64{8}
	requireFormat(t, log.DecodeRecords, r, earlier+"00"+"01"+"0000000000000008")
	r.Retried, r.Missed = nil, &log.Missed{Last: 6, Since: 1, Until: 1000}
	requireFormat(t, log.DecodeRecords, r, earlier+"00"+"00"+"0601e807")
	got, err := log.DecodeRecords(append(r.Encode(), 1, 2, 3))
	require.NoError(t, err)
	require.Equal(t, r, got, "later releases can add fields")
}

func TestFormatOfInventories(t *testing.T) {
	requireFormat(t, log.DecodeInventory, &log.Inventory{
		Asks: true, Replica: true, Patterns: []string{"*"}, Breaks: []uint64{255},
		Logs: []log.Extent{{Boot: 7, State: 1, Has: 8, Floor: 2, Age: 2 * time.Second}},
	}, "09"+"01"+"012a"+"01"+"0000000000000007"+"01"+"0802d00f"+"01"+"00000000000000ff"+"000000")

	const earlier = "00" + "00" + "01" + "0000000000000007" + "01" + "080000" + "00" + "00" + "00"
	i := &log.Inventory{Logs: []log.Extent{{Boot: 7, State: 1, Has: 8}}}
	requireFormat(t, log.DecodeInventory, i, earlier+"00")
	i.Watermark = 1000
	requireFormat(t, log.DecodeInventory, i, earlier+"e807")
	i.Lapses = []log.Lapse{{Patterns: []string{"a"}, Until: 1000}}
	requireFormat(t, log.DecodeInventory, i, earlier+"e807"+"01"+"010161"+"e807")
	i.Sync, i.Echo = 1, 2
	requireFormat(t, log.DecodeInventory, i, earlier+"e807"+"01"+"010161"+"e807"+"0102")
	got, err := log.DecodeInventory(append(i.Encode(), 1, 2, 3))
	require.NoError(t, err)
	require.Equal(t, i, got, "later releases can add fields")
}

func TestInventoriesKeepAllFields(t *testing.T) {
	for _, i := range []log.Inventory{
		{Asks: true, Patterns: []string{"a", "b"}},
		{Answers: true, Breaks: []uint64{1, 2}},
		{Leaves: true, Resets: []uint64{3, 4}},
		{Replica: true, Watermark: 6},
	} {
		i.Logs = []log.Extent{{Boot: 7, State: 1, Has: 8, Floor: 2, Age: time.Second}, {Boot: 9, State: 4}}
		got, err := log.DecodeInventory(i.Encode())
		require.NoError(t, err)
		require.Equal(t, &i, got)
	}
}

// Any input from a link is either refused, or valid for the hub and unchanged after encoding it
// again.
func FuzzDecodeRecords(f *testing.F) {
	m := message.Message{Type: "chat", Channel: "room", Payload: []byte(`1`)}
	f.Add((&log.Records{
		Origin: 7, From: 5, To: 8, Floor: 1, Cuts: []log.Cut{{Channel: "a", Last: 6, At: 1000}},
		Messages: []message.Record{m.Record()}, Open: []string{"m0"}, Retried: []uint64{8},
		Times:  log.Times{Forgotten: 1, Evicted: 2, Cuts: []int64{3}, Vouched: []int64{4, -1}},
		Missed: &log.Missed{Last: 6},
	}).Encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		r, err := log.DecodeRecords(body)
		if err != nil {
			return
		}
		for _, c := range r.Cuts {
			require.NoError(t, hub.CheckName("channel", c.Channel))
		}
		for _, record := range r.Messages {
			if m, err := record.Decode(r.Origin); err == nil {
				require.NoError(t, hub.CheckName("channel", m.Channel))
			}
		}
		again, err := log.DecodeRecords(r.Encode())
		require.NoError(t, err)
		require.Equal(t, r, again)
	})
}

func FuzzDecodeInventory(f *testing.F) {
	f.Add((&log.Inventory{
		Answers: true, Patterns: []string{"a", "b"}, Logs: []log.Extent{{Boot: 7, State: 1, Has: 8}},
		Breaks: []uint64{1}, Resets: []uint64{2, 3}, Watermark: 5,
		Lapses: []log.Lapse{{Patterns: []string{"a"}, Until: 6}},
	}).Encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		i, err := log.DecodeInventory(body)
		if err != nil {
			return
		}
		again, err := log.DecodeInventory(i.Encode())
		require.NoError(t, err)
		require.Equal(t, i, again)
	})
}
