package log

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// sorted returns an offset with its parts in the order of packed ones.
func sorted(t require.TestingT, text string) string {
	p, err := parseOffset(text)
	require.NoError(t, err)
	p.sortParts()
	return p.encode()
}

// Each offset comes back as it was, or not at all if there is no room.
func TestPackedOffsets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) string {
			p := offset{
				version: 2, minute: rapid.Uint32Max(1<<24-1).Draw(t, "minute"), sum: rapid.Uint32().Draw(t, "sum"),
				watermark: rapid.Int64Range(0, 1<<48-1).Draw(t, "watermark"),
			}
			for _, id := range rapid.SliceOfDistinct(rapid.Uint32Max(9), rapid.ID).Draw(t, "gateways") {
				p.parts = append(p.parts, part{id: id << 28, number: rapid.Uint64Max(1<<63-1).Draw(t, "number")})
			}
			return p.encode()
		}), 1, 20).Draw(t, "offsets")
		texts = slices.Insert(texts, rapid.IntRange(0, len(texts)).Draw(t, "invalid"), "-")
		size := rapid.SampledFrom([]int{400, 10_000}).Draw(t, "size")
		packed, ok := PackOffsets(texts, size)
		require.True(t, ok)
		require.LessOrEqual(t, len(packed), size)
		got := UnpackOffsets(packed)
		require.Len(t, got, len(texts))
		for i, text := range texts {
			if text == "-" || got[i] == "" && size == 400 {
				require.Empty(t, got[i])
			} else {
				require.Equal(t, sorted(t, text), got[i])
			}
		}
	})
	_, ok := PackOffsets([]string{(&offset{version: 2}).encode(), (&offset{version: 1}).encode()}, 100)
	require.False(t, ok, "the format has no version 1")
}

// Twelve gateways have accepted 1,000 messages a second each for a month. All of them have written
// in each channel, and the channels' last events are spread over ten minutes.
func TestHundredChannelsFitIntoAnID(t *testing.T) {
	const perSecond, month = 1000, 30 * 24 * 3600
	random, texts := rand.New(rand.NewPCG(1, 2)), make([]string, 100)
	for i := range texts {
		second := month - random.IntN(600)
		p := offset{version: 2, minute: uint32(second / 60), sum: random.Uint32(), watermark: int64(second-60) * 1000}
		for id := range uint32(12) {
			p.parts = append(p.parts, part{id: id << 28, number: uint64(second*perSecond - random.IntN(60*perSecond))})
		}
		texts[i] = p.encode()
	}
	packed, _ := PackOffsets(texts, 7<<10-1)
	t.Logf("%d characters instead of %d", len(packed), len(texts)*(len(texts[0])+1))
	require.Equal(t, texts, UnpackOffsets(packed))
}

func FuzzUnpackOffsets(f *testing.F) {
	p := offset{version: 2, minute: 5, parts: []part{{id: 7, number: 300}, {id: 9, number: 1}}}
	q := offset{version: 2, watermark: 9, parts: []part{{id: 9, number: 70}}}
	packed, _ := PackOffsets([]string{p.encode(), "-", q.encode()}, 1000)
	f.Add(packed)
	f.Add(packed[:len(packed)-2])
	f.Add("AQAA_____w8")
	f.Fuzz(func(t *testing.T, text string) {
		texts := UnpackOffsets(text)
		size := 0
		for _, offset := range texts {
			size += len(offset)
		}
		require.LessOrEqual(t, size, 20*len(text))
		if packed, ok := PackOffsets(texts, 1<<30); ok {
			for i, again := range UnpackOffsets(packed) {
				require.True(t, again == "" || again == sorted(t, texts[i]))
			}
		}
	})
}
