package search

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/gateway/words"
	"github.com/starling-realtime/starling/internal/measure"
)

// Whatever a block contains, its entries can be tested, and are the same once they are stored
// again.
func FuzzEntries(f *testing.F) {
	start := postgres.Place{Channel: "chat:1", At: 1767225600123, Boot: 7, Number: 3}
	first := entry{start.Position, hashesOf([]byte(`{"text":"Two invoices"}`))}
	long := entry{message.Position{At: start.At + 5, Boot: 1 << 63}, bytes.Repeat([]byte{1, 2, 3}, blockBytes)}
	f.Add(long.appendTo(first.appendTo(nil, start.Position), start.Position))
	f.Add([]byte{0, 0, 0, 2, 1, 2, 0, 0, 0, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, stored []byte) {
		list := entriesOf(stored, start.Position)
		for _, e := range list {
			require.False(t, e.hasAll([]uint32{1 << (8 * hashBytes)}))
		}
		var again []entry
		for _, b := range blocksOf(start, list) {
			again = append(again, entriesOf(b.Entries, b.Position)...)
		}
		require.Equal(t, list, again)
	})
}

func TestThreeThousandDifferentWordsOfAMessageCount(t *testing.T) {
	list := measure.NewVocabulary()[:3000]
	e := entry{hashes: hashesOf([]byte(`{"text":"` + strings.Join(list, " ") + `"}`))}
	for _, word := range list {
		require.True(t, e.hasAll(newScan(nil, words.Parse(word), message.Position{}, 1).hashes[0]), word)
	}
}
