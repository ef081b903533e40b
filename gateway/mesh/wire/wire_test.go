package wire_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
)

// Frames are exchanged between releases, so changing their bytes breaks the mesh's wire format.
func TestWireFormat(t *testing.T) {
	require.Equal(t, "202122232425262728292a2bb0b1b2b3b4b6b7b8b9", hex.EncodeToString([]byte{
		byte(wire.KindDelta), byte(wire.KindBucket), byte(wire.KindInSync), byte(wire.KindCheckpoint),
		byte(wire.KindPublish), byte(wire.KindGap), byte(wire.KindCloseNotice), byte(wire.KindResync),
		byte(wire.KindEcho), byte(wire.KindStored), byte(wire.KindRecords), byte(wire.KindInventory),
		byte(wire.KindKey), byte(wire.KindLoad), byte(wire.KindData), byte(wire.KindArchived),
		byte(wire.KindReads), byte(wire.KindRenewals), byte(wire.KindDeletions), byte(wire.KindPublishes),
		byte(wire.KindOutboxRows),
	}))
	require.EqualValues(t, 0xc0, wire.KindCaughtUp)
	require.True(t, wire.KindKey.IsOptional())
	require.True(t, wire.KindLoad.IsOptional())
	require.True(t, wire.KindData.IsOptional())
	for k := range 256 {
		want := k == 0x10 || k == 0x11 || k >= 0x20 && k <= 0x2b || k >= 0xb0 && k <= 0xb4 || k >= 0xb6 && k <= 0xb9
		want = want || k == 0xc0
		lane, known := wire.LaneOf(link.Kind(k))
		presence := slices.Contains([]int{0x20, 0x21, 0x22, 0x23, 0x27, 0x28, 0xb1, 0xb2}, k)
		require.Equal(t, presence, known && lane == wire.Presence, "kind %#x", k)
		require.Equal(t, want, known, "kind %#x", k)
	}
	require.Equal(t, "d7d8d9", hex.EncodeToString([]byte{
		wire.Presence.FirstByte(), wire.Messages.FirstByte(), wire.FirstCallback,
	}))
	require.Equal(t, []int{0x2, 0x20}, []int{wire.FeatureHistory, wire.FeatureDeletions})
}
