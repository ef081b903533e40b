package view

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

func invitation(url string) string { return "Open " + url + " in your browser" }

// clean replaces control characters. Logs may contain client input, which must not control the
// terminal.
func clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\t' && unicode.IsControl(r) {
			return '\uFFFD'
		}
		return r
	}, text)
}

// cut shortens text to a number of columns, assuming one column per rune.
func cut(text string, columns int) string {
	if utf8.RuneCountInString(text) <= columns {
		return text
	}
	runes := []rune(text)
	if columns < 2 {
		return string(runes[:max(columns, 0)])
	}
	return string(runes[:columns-1]) + "…"
}
