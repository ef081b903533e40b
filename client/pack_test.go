package client

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// Any list of chunks is the same after packing and unpacking, unless it mixes them with strings.
func FuzzPack(f *testing.F) {
	f.Add([]byte(`[{"id":1,"delta":"a"},{"delta":"","id":1},{"id":2,"delta":"b"},null,"c",{"delta":1,"inputTextDelta":"d"}]`))
	f.Fuzz(func(t *testing.T, list []byte) {
		var chunks, items, unpacked []json.RawMessage
		if json.Unmarshal(list, &chunks) != nil || len(chunks) == 0 {
			return
		}
		var p packer
		for _, chunk := range chunks {
			if isText(chunk) && p.head != nil {
				return
			}
			items = p.pack(items, chunk)
		}
		var u Unpacker
		for _, item := range items {
			if chunk := u.Unpack(item); chunk != nil {
				unpacked = append(unpacked, chunk)
			}
		}
		plain := func(chunk json.RawMessage) (value any) {
			d := json.NewDecoder(bytes.NewReader(chunk))
			d.UseNumber()
			require.NoError(t, d.Decode(&value))
			return value
		}
		require.Len(t, unpacked, len(chunks))
		for i, chunk := range chunks {
			require.Equal(t, plain(chunk), plain(unpacked[i]))
		}
	})
}
