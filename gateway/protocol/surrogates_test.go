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
