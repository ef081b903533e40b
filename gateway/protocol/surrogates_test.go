package protocol

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestRepairSurrogates(t *testing.T) {
	for text, want := range map[string]string{
		``: ``, `"a"`: `"a"`, `\`: `\`, `"\n\ud83d"`: `"\n\ufffd"`, `"\uDE00a"`: `"\ufffda"`, `"\ud7ff\uE000"`: `"\ud7ff\uE000"`,
		`"\ud83d\ude00"`: `"\ud83d\ude00"`, `"\ud83d\ud83d\ude00"`: `"\ufffd\ud83d\ude00"`, `"\\ud83d"`: `"\\ud83d"`,
		`"\\\ud83d"`: `"\\\ufffd"`, `"\ude00\ude00"`: `"\ufffd\ufffd"`, `"\ud83d", "\ude00"`: `"\ufffd", "\ufffd"`, `"\ud8`: `"\ud8`,
		`"\ud8zz"`: `"\ud8zz"`, "\"\\ud\x1800\"": "\"\\ud\x1800\"",
		`"\u4e00"`: `"\u4e00"`, `"\ndead"`: `"\ndead"`, `"\ud83d ude00"`: `"\ufffd ude00"`, `\ud83d`: `\ufffd`, `\u`: `\u`,
	} {
		b := []byte(text)
		RepairSurrogates(b)
		require.Equal(t, want, string(b))
	}
	parts := rapid.SliceOf(rapid.SampledFrom([]string{`\ud83d`, `\uDBFF`, `\ude00`, `\uDC00`, `\u00e9`, `\\`, `\"`, "ud83d", "é"}))
	rapid.Check(t, func(t *rapid.T) {
		text := `"`
		for _, part := range parts.Draw(t, "parts") {
			text += part
		}
		text += `"`
		b := []byte(text)
		RepairSurrogates(b)
		var before, after string
		require.NoError(t, json.Unmarshal([]byte(text), &before))
		require.NoError(t, json.Unmarshal(b, &after))
		require.Equal(t, before, after, "Go's decoder repairs strings in the same way")
		again := append([]byte(nil), b...)
		RepairSurrogates(again)
		require.Equal(t, b, again)
	})
}

// However a text is split, it is the same once its items are repaired and joined.
func FuzzRepairItems(f *testing.F) {
	f.Add(`a\ud83d`, `\ude42b`)
	f.Add(`\\ud83d`, `\ude42\ud83d`)
	f.Fuzz(func(t *testing.T, a, b string) {
		items := []json.RawMessage{[]byte(`"` + a + `"`), []byte(`"` + b + `"`)}
		if !json.Valid(items[0]) || !json.Valid(items[1]) {
			return
		}
		want := []byte(a + b)
		RepairSurrogates(want)
		RepairItems(items)
		require.Equal(t, `"`+string(want)+`"`, string(items[0][:len(items[0])-1])+string(items[1][1:]))
	})
}
