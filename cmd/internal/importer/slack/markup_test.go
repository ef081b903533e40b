package slack

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// client/ui/test/imported.test.mjs checks what the components show for these.
func examples(t testing.TB) (list []struct{ Slack, Markdown string }) {
	text, err := os.ReadFile("testdata/markup.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &list))
	return list
}

func convert(text string) string {
	w := workspace{
		users:       map[string]user{"U1": {ID: "U1", RealName: "Ann Meyer"}},
		publicNames: map[string]string{"C1": "general"},
	}
	markdown, _ := w.markdown(text)
	return markdown
}

func TestMarkupBecomesOurs(t *testing.T) {
	for _, example := range examples(t) {
		assert.Equal(t, example.Markdown, convert(example.Slack))
	}
}

func FuzzMarkupKeepsEveryWord(f *testing.F) {
	for _, example := range examples(f) {
		f.Add(example.Slack)
	}
	letters := func(s string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsLetter(r) {
				return r
			}
			return -1
		}, s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) { // JSON has none
			return
		}
		markdown := convert(text)
		assert.True(t, utf8.ValidString(markdown))
		if !strings.ContainsAny(text, "<&:=") { // References, entities, emojis and tokens have letters of their own.
			assert.Equal(t, letters(text), letters(markdown))
		}
	})
}
