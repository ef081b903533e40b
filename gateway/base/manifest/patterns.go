package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/starling-realtime/starling/internal/nearest"
)

// A pattern is a valid pattern for channels, with the path of its field.
type pattern struct{ field, text string }

func (p pattern) String() string { return fmt.Sprintf("spec.%s (%q)", p.field, p.text) }

// patternsOf returns the patterns in a list, whose path is the format and its arguments.
func patternsOf(texts []string, format string, args ...any) []pattern {
	list := make([]pattern, len(texts))
	for i, text := range texts {
		list[i] = pattern{fmt.Sprintf("%s[%d]", fmt.Sprintf(format, args...), i), text}
	}
	return list
}

var placeholder = regexp.MustCompile(`\{[^}]*\}`)

// covers reports whether the pattern a matches every channel that b matches, for the same member.
// That is the case if it matches b's text, because only a star matches a star.
func covers(a, b string) bool {
	parts := strings.Split(a, "*")
	rest, ok := strings.CutPrefix(b, parts[0])
	last := len(parts) - 1
	if last == 0 {
		return a == b
	}
	for _, part := range parts[1:last] {
		if ok {
			_, rest, ok = strings.Cut(rest, part)
		}
	}
	return ok && strings.HasSuffix(rest, parts[last])
}

// overlap reports whether a channel can match both patterns. Their placeholders must have been
// replaced by [anyValue].
func overlap(a, b string) bool {
	aStart, _, aHasStar := strings.Cut(a, "*")
	bStart, _, bHasStar := strings.Cut(b, "*")
	if !aHasStar || !bHasStar {
		return covers(a, b) || covers(b, a)
	}
	aEnd, bEnd := a[strings.LastIndex(a, "*")+1:], b[strings.LastIndex(b, "*")+1:]
	return (strings.HasPrefix(aStart, bStart) || strings.HasPrefix(bStart, aStart)) &&
		(strings.HasSuffix(aEnd, bEnd) || strings.HasSuffix(bEnd, aEnd))
}

// anyValue replaces a pattern's placeholders with stars.
func anyValue(text string) string { return placeholder.ReplaceAllString(text, "*") }

// firstWord also matches the separator after the word, as in "chat:".
var firstWord = regexp.MustCompile(`^(\pL{3,})[^\pL\pN*]?`)

// isMisspelling reports whether two patterns without placeholders would overlap after a small
// change to the first word or its separator, such as "chta:*", "Chat:*" or "chat-*" and "chat:*".
func isMisspelling(a, b string) bool {
	aWord, bWord := firstWord.FindStringSubmatch(a), firstWord.FindStringSubmatch(b)
	if aWord == nil || bWord == nil {
		return false
	}
	_, isNear := nearest.Name(aWord[1], bWord[1:])
	return isNear && overlap(bWord[0]+a[len(aWord[0]):], b)
}

var (
	// foreignSyntax is that of regular expressions, SQL, NATS, MQTT, shells and routers, and the
	// stars and colons of other keyboards.
	foreignSyntax = regexp.MustCompile(`^\^|(?:^|[:/-])\.[*+]|\[(?:0-9|a-z|A-Z)|\\[dw.]|[:/.][%>#+]$|\$\{|\$sub\b|` +
		`<\w+>|[＊∗：｛]`)
	severalInOne = regexp.MustCompile(`\*(?:, *| +)[^\s*{]+\*|\*, |, \S*\*`)
)

// patternMistake says why a pattern probably does not match what its author meant, or returns "".
func patternMistake(text string) string {
	if mistake := pasteMistake(text); mistake != "" {
		return mistake
	}
	isMisspelledSub := func(name string) bool { return name != "{sub}" && strings.EqualFold(name, "{sub}") }
	switch foreign := foreignSyntax.FindString(text); {
	case foreign != "":
		return fmt.Sprintf("has %q, which only matches itself: the only wildcard is *", foreign)
	case severalInOne.MatchString(text):
		return `is one pattern: write several as ["a:*", "b:*"]`
	case strings.HasSuffix(text, ":"):
		return "only matches the one channel of this name: add * to match all that start with it"
	case slices.ContainsFunc(placeholder.FindAllString(text, -1), isMisspelledSub):
		return "must have {sub} in lower case to match the member's id"
	}
	return ""
}

// pasteMistake describes what an editor or a website has added to a text, or returns "".
func pasteMistake(text string) string {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(text)
	const quotes = "“”„‟‘’‚‛«»‹›＂＇″′`´\"'"
	switch {
	case strings.ContainsRune(quotes, first), strings.ContainsRune(quotes, last):
		return `has quotes as part of its text: put only straight ones (") around it`
	case first == ' ', last == ' ':
		return "starts or ends with a space: remove it"
	}
	previous := ' '
	for _, r := range text {
		// Emoji and some scripts need joiners.
		isJoiner := unicode.Is(unicode.Join_Control, r) && previous > unicode.MaxASCII
		if !isJoiner && (unicode.Is(unicode.Cf, r) || r != ' ' && unicode.IsSpace(r)) {
			return fmt.Sprintf("has an invisible character (%U): type it again", r)
		}
		previous = r
	}
	return ""
}
