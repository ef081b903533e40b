package archiver

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Frames are exchanged between releases, so changing their bytes breaks the mesh's wire format.
func TestStatusFormat(t *testing.T) {
	status := &Status{
		Reaches: true, Token: [16]byte{15: 2}, Kept: 3, Epoch: 4,
		Logs: []log.Progress{{Boot: 7, Number: 8, Missed: 5, Seen: 6}},
	}
	frame := status.Encode()
	require.Equal(t, "01"+"00000000000000000000000000000002"+"0000000000000003"+"0000000000000004"+
		"01"+"0000000000000007"+"080506", hex.EncodeToString(frame))
	parsed, err := DecodeStatus(frame)
	require.NoError(t, err)
	require.Equal(t, status, parsed)
	_, err = DecodeStatus(frame[:len(frame)-1])
	require.ErrorIs(t, err, codec.ErrTruncated)
	parsed, err = DecodeStatus(append(frame, 1, 2, 3))
	require.NoError(t, err)
	require.Equal(t, status, parsed, "later releases can add fields")

	status.Doubled, status.Rewound = []string{"c"}, 9
	longer := status.Encode()
	require.Equal(t, "0d"+hex.EncodeToString(frame[1:])+"010163"+"09", hex.EncodeToString(longer))
	parsed, err = DecodeStatus(longer)
	require.NoError(t, err)
	require.Equal(t, status, parsed)
}

// Later releases read the progress from the database, so its bytes must not change.
func TestProgressFormat(t *testing.T) {
	want := &Status{Token: [16]byte{2}, Kept: 3}
	want.Logs = []log.Progress{{Boot: 7, Number: 8, Missed: 5, Seen: 6}}
	logs := encodeProgress(want, losses{breaks: []uint64{255}})
	require.Equal(t, "01"+"0000000000000003"+"01"+"00000000000000ff"+"01"+"0000000000000007"+"080506",
		hex.EncodeToString(logs))
	got, lost, err := decodeProgress(postgres.Progress{Token: want.Token, Logs: logs})
	require.NoError(t, err)
	require.Equal(t, want, got)
	require.Equal(t, losses{breaks: []uint64{255}}, lost)
	_, _, err = decodeProgress(postgres.Progress{Token: want.Token, Logs: logs[:len(logs)-1]})
	require.ErrorIs(t, err, codec.ErrTruncated)
	logs[0]++
	_, _, err = decodeProgress(postgres.Progress{Token: want.Token, Logs: logs})
	require.EqualError(t, err, "unknown version of the archive's progress: 2")
}

// Any input is either refused, or unchanged after encoding it again.
func FuzzDecodeStatus(f *testing.F) {
	f.Add((&Status{Reaches: true, Kept: 3, Epoch: 4, Logs: []log.Progress{{Boot: 7, Number: 8}}}).Encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		s, err := DecodeStatus(body)
		if err != nil {
			return
		}
		again, err := DecodeStatus(s.Encode())
		require.NoError(t, err)
		require.Equal(t, s, again)
	})
}

func FuzzDecodeProgress(f *testing.F) {
	f.Add(encodeProgress(&Status{Kept: 3, Logs: []log.Progress{{Boot: 7, Number: 8}}}, losses{breaks: []uint64{255}}))
	f.Fuzz(func(t *testing.T, logs []byte) {
		s, lost, err := decodeProgress(postgres.Progress{Token: postgres.Token{1}, Logs: logs})
		if err != nil {
			return
		}
		again, same, err := decodeProgress(postgres.Progress{Token: s.Token, Logs: encodeProgress(s, lost)})
		require.NoError(t, err)
		require.Equal(t, s, again)
		require.Equal(t, lost, same)
	})
}
