package source

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Joiner is invisible. The components' Markdown has no escapes, but a sign behind this is no mark.
const Joiner = "\u2060"

var (
	// verbatim matches code and addresses, in which nothing is a mark.
	verbatim = regexp.MustCompile("(?s:```.*?```)|\\B`[^`\n]+`|\\bhttps?://[^\\s<>*~\\])]+")
	// blockSign matches a line through the sign of a heading, a quote, a rule, a fence or a table.
	blockSign = regexp.MustCompile(`(?m)^(?:[ \t]*(?:>|[-*][ \t]|\d+[.)][ \t]|\[[ xX]\] ))*?[ \t]*` +
		`(#{1,6}[ \t]|> |~~~|(?:-{3,}|[-*_] ?[-*_] ?[-*_])[ \t\r]*$|[|: \t-]*(?:-[: \t]*\||\|[: \t]*-)[|: \t\r-]*$)`)
	inlineSign = regexp.MustCompile(`\*+|_+|~+|\]\((?i:https?://|mailto:)|:[-+\w]{1,50}:`)
)

// A Text builds the Markdown of the components from marks, and from what must appear as it was
// typed. Lists and code between backticks are the exception: they look as their author meant them.
type Text struct {
	text   []byte
	markup []bool // for each byte
	// hasSigns spares most texts the search for marks.
	hasSigns bool
}

// Plain returns the Markdown that shows a text as it is.
func Plain(typed string) string {
	var t Text
	t.Typed(typed)
	return t.String()
}

// Typed adds text whose signs are no marks.
func (t *Text) Typed(s string) {
	t.hasSigns = t.hasSigns || strings.ContainsAny(s, "*_~#>:-(")
	t.add(s, false)
}

// Markup adds Markdown.
func (t *Text) Markup(s string) { t.add(s, true) }

func (t *Text) add(s string, isMarkup bool) {
	t.text = append(t.text, s...)
	for range len(s) {
		t.markup = append(t.markup, isMarkup)
	}
}

// String returns the Markdown. It only has a [Joiner] where a typed sign could be taken for a
// mark, so that most texts, and most of what people have pasted, stay the same to the byte.
func (t *Text) String() string {
	text := string(t.text)
	if !t.hasSigns {
		return text
	}
	signs := t.signs(text)
	if len(signs) == 0 {
		return text
	}
	safe := slices.Clone(t.markup)
	for _, span := range verbatim.FindAllStringIndex(text, -1) {
		for i := span[0]; i < span[1]; i++ {
			safe[i] = true
		}
	}
	var b strings.Builder
	done := 0
	for _, i := range signs {
		if !safe[i] {
			b.WriteString(text[done:i] + Joiner)
			done = i
		}
	}
	return b.String() + text[done:]
}

// signs returns the sorted indexes of the bytes that could begin a mark.
func (t *Text) signs(text string) (indexes []int) {
	// Our own quotes would hide the signs behind them, so the search for blocks sees spaces instead.
	lines := []byte(text)
	for i, sign := range lines {
		if sign == '>' && t.markup[i] {
			lines[i] = ' '
		}
	}
	for _, match := range blockSign.FindAllSubmatchIndex(lines, -1) {
		indexes = append(indexes, match[2])
	}
	for _, span := range inlineSign.FindAllStringIndex(text, -1) {
		for i, end := disarm(text, span[0], span[1]); i < end; i++ {
			indexes = append(indexes, i)
		}
	}
	slices.Sort(indexes)
	return slices.Compact(indexes)
}

// disarm returns the bytes of a sign that need a joiner before them.
func disarm(text string, start, end int) (from, to int) {
	sign, rest := text[start:end], text[end:]
	switch sign[0] {
	case ']':
		return start + 1, start + 2
	case ':':
		next, _ := utf8.DecodeRuneInString(rest)
		if _, ok := Emoji(strings.Trim(sign, ":")); ok && (next >= utf8.RuneSelf || !IsInWord(next)) {
			return start + 1, start + 2
		}
		return 0, 0
	}
	next, _ := utf8.DecodeRuneInString(rest)
	if unicode.IsSpace(next) || strings.ContainsRune(`.,;=/\)]}`, next) || !strings.Contains(rest, sign[:1]) {
		return 0, 0
	}
	switch sign {
	case "*", "_":
		const near = 12 // as far as the components look
		before := text[max(0, start-near):start]
		if last, size := utf8.DecodeLastRuneInString(strings.TrimRight(before, "([*_~")); size == 0 || isEdge(last) {
			return start, end
		}
	case "**", "***", "~~":
		if last, _ := utf8.DecodeLastRuneInString(text[:start]); last >= utf8.RuneSelf || !IsInWord(last) {
			return start, end
		}
	}
	return 0, 0
}

// isEdge reports whether a word can begin behind a character.
func isEdge(r rune) bool {
	return unicode.IsSpace(r) || (r >= utf8.RuneSelf && !IsInWord(r))
}

// IsInWord reports whether a character is a letter or a digit.
func IsInWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
