package discovery

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// Gossip is exchanged between releases, so changing its bytes breaks the mesh's wire format.
func TestWireFormat(t *testing.T) {
	require.Equal(t, "00000000000000ff0000000000000000", hex.EncodeToString(encodeHeard([]hub.Boot{255})))
	d := &delegate{&Discovery{cfg: Config{Boot: 0x1234, Version: "v1", History: true}}}
	require.Equal(t, "0000000000001234"+"02"+"027631", hex.EncodeToString(d.NodeMeta(memberlist.MetaMaxSize)))
}

func TestBadGossip(t *testing.T) {
	for _, n := range []int{0, 1, 15, 17, 31} {
		_, err := parseHeard(make([]byte, n))
		require.ErrorContains(t, err, "must be a positive multiple of 16")
	}
}

func TestMetadata(t *testing.T) {
	d := &delegate{&Discovery{cfg: Config{Boot: 0x1234, Version: strings.Repeat("v", 600)}}}
	require.LessOrEqual(t, len(d.NodeMeta(memberlist.MetaMaxSize)), 128, "memberlist panics on more than 512 bytes")
	for want, change := range map[byte]func(){
		0:                          func() {},
		metaDraining:               func() { d.draining.Store(true) },
		metaDraining | metaHistory: func() { d.draining.Store(true); d.cfg.History = true },
	} {
		d.draining.Store(false)
		d.cfg.History = false
		change()
		boot, flags, err := parseMeta(d.NodeMeta(memberlist.MetaMaxSize))
		require.NoError(t, err)
		require.Equal(t, hub.Boot(0x1234), boot)
		require.Equal(t, want, flags)
	}
	for _, bad := range [][]byte{nil, {1, 2, 3}, bytes.Repeat([]byte{1}, 8), make([]byte, 9)} {
		_, _, err := parseMeta(bad)
		require.ErrorContains(t, err, "no boot")
	}
}

func FuzzParseHeard(f *testing.F) {
	f.Add(encodeHeard([]hub.Boot{1, 3}))
	f.Add(bytes.Repeat([]byte{7}, 32)) // older releases send positions
	f.Fuzz(func(t *testing.T, body []byte) {
		boots, err := parseHeard(body)
		if err != nil {
			return
		}
		again, err := parseHeard(encodeHeard(boots))
		require.NoError(t, err)
		require.Equal(t, boots, again)
	})
}

func FuzzParseMeta(f *testing.F) {
	f.Add([]byte{0, 0, 0, 0, 0, 0, 0, 1, 2, 'v', '1'})
	f.Fuzz(func(t *testing.T, meta []byte) {
		if boot, _, err := parseMeta(meta); err == nil {
			require.NotZero(t, boot)
		}
	})
}
