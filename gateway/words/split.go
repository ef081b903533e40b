package words

import (
	"iter"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// groups matches a separator that people may leave out of a number, and the digits after it: as in
	// 1,200, the Indian 1,20,000, or 555-0123.
	groups = regexp.MustCompile(`^(?:[,.' ٬،]\d{3}(?:\D|$)|(?:,\d\d){1,3},\d{3}|-\d{3})`)
	// particles matches the conjunctions, prepositions and articles that Arabic and Hebrew attach to
	// the front of a word.
	particles = regexp.MustCompile(`^(?:[وف]?(?:[بكل]?(?:ال)?|لل)|ו?(?:כ?ש)?[בכלמ]?ה?)$`)
)

// longestGroups is the most bytes that groups looks at. Its time grows with all that it gets.
const longestGroups = len(",00,00,00,000")

// A reading is one of the ways to split a text.
type reading struct {
	// isJoined reads "1,200" as "1200" instead of "1.200", and a query's "e-mail" as one word.
	isJoined bool
	// isQuery is not set for the text that is searched.
	isQuery bool
}

// A word consists of parts, such as the three numbers of a date.
type word struct {
	text string
	// parts has the offset of each.
	parts []int
}

// isUnspaced includes Korean, which appends particles to its short words.
func isUnspaced(r rune) bool {
	const firstThai, prolongedSound = '\u0e00', 'ー'
	return r >= firstThai && (r == prolongedSound || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana,
		unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar))
}

// isRun reports whether a word is in a script without spaces.
func isRun(text string) bool {
	r, _ := utf8.DecodeRuneInString(text)
	return isUnspaced(r)
}

// hasParticles reports whether a word is in Hebrew or Arabic script.
func hasParticles(text string) bool { return "\u05d0" <= text && text < "\u0700" }

func isInWord(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsNumber(r) || r >= utf8.RuneSelf && unicode.IsMark(r)
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }

// cutPart returns the first letters and digits of a text, and the gap before them.
func cutPart(text string) (gap, part string) {
	start := strings.IndexFunc(text, isInWord)
	if start < 0 {
		return text, ""
	}
	gap, part = text[:start], text[start:]
	unspaced := isRun(part)
	if end := strings.IndexFunc(part, func(r rune) bool { return !isInWord(r) || isUnspaced(r) != unspaced }); end >= 0 {
		part = part[:end]
	}
	return gap, part
}

// split returns the words of a folded text. The next word overwrites the list of parts.
func (r reading) split(text string) iter.Seq[word] {
	return func(yield func(word) bool) {
		var (
			b     []byte
			parts []int
		)
		gap, part := cutPart(text)
		for rest := text; part != ""; {
			left := part
			b, parts, rest = append(b, left...), append(parts, len(b)), rest[len(gap)+len(left):]
			gap, part = cutPart(rest)
			if glue, ok := r.glue(left, gap, part, rest); ok {
				b = append(b, glue...)
				continue
			}
			if !yield(word{string(append(b, r.signs(left, gap, part)...)), parts}) {
				return
			}
			b, parts = b[:0], parts[:0]
		}
	}
}

// glue reports whether two parts belong to one word, and returns what stands between them there.
// rest is the text from the gap on. A text joins more than a query, because each of its parts
// still begins a form.
func (r reading) glue(left, gap, right, rest string) (_ string, ok bool) {
	if right == "" || isRun(left) != isRun(right) {
		return "", false
	}
	// Texts write numbers in many ways, such as "(555) 123 4567", "10 - 12" or "ticket #12".
	const longestGap = 3
	isNear := !r.isQuery && utf8.RuneCountInString(gap) <= longestGap && !strings.Contains(gap, "\n")
	switch isAfterDigit := isDigit(left[len(left)-1]); {
	case isAfterDigit && isDigit(right[0]):
		if r.isJoined && len(right) > 1 && groups.MatchString(rest[:min(len(rest), longestGroups)]) {
			return "", true
		}
		return ".", isNear || isSingle(gap) && gap[0] > ' '
	case isDigit(right[0]): // "ABC-12" is one word, which also finds "ABC 12"
		ok = gap == "-" || isNear && r.signs(left, gap, right) == ""
		if isSingle(left) && (gap != "-" || !r.isJoined) { // "B-52" finds "B 52", but "A4" not "a 4"
			return ".", ok
		}
		return "", ok
	case gap == "-":
		return "", !r.isQuery || r.isJoined
	case gap == ".": // as in "U.S.A."
		return "", !isAfterDigit && isSingle(left) && (!r.isQuery || isSingle(right)) && !isRun(left)
	default:
		return "", (gap == "'" || gap == `"` || gap == "`") && !isRun(left)
	}
}

func isSingle(text string) bool { return utf8.RuneCountInString(text) == 1 }

// signs returns the end of a name such as "C#" or "C++". In a query, the sign in "Ctrl+C" only
// separates.
func (r reading) signs(left, gap, right string) string {
	if isDigit(left[len(left)-1]) || isRun(left) || r.isQuery && len(gap) == 1 && right != "" && !isRun(right) {
		return ""
	}
	return gap[:len(gap)-len(strings.TrimLeft(gap, "+#"))]
}

// forms returns the ends of a word that a query may begin, including the whole word.
func (w word) forms(yield func(string) bool) bool {
	for i, start := range w.parts {
		end := len(w.text)
		if i+1 < len(w.parts) {
			end = w.parts[i+1]
		}
		part := strings.TrimRight(w.text[start:end], ".+#")
		if isRun(part) {
			for at := range part {
				if !yield(w.text[start+at:]) {
					return false
				}
			}
			continue
		}
		if !yield(w.text[start:]) {
			return false
		}
		if at := numberIn(part); at > 0 && !yield(w.text[start+at:]) {
			return false
		}
		const letterBytes, mostLetters = 2, 5 // of the particles
		for at := letterBytes; hasParticles(part) && at <= mostLetters*letterBytes && at < len(part); at += letterBytes {
			if particles.MatchString(part[:at]) && !isSingle(part[at:]) && !yield(w.text[start+at:]) {
				return false
			}
		}
	}
	return true
}

// numberIn returns the offset of the first digit, as in "v3", or -1.
func numberIn(text string) int {
	return strings.IndexFunc(text, func(r rune) bool { return '0' <= r && r <= '9' })
}

// unitAsSlash lets "2024-03-15" find "2024年03月15日", and "10:30" find "10時30分".
func unitAsSlash(r rune) rune {
	if isUnspaced(r) && strings.ContainsRune("年月時时点分년월시분", r) {
		return '/'
	}
	return r
}

// formsOf returns the forms of a text's words, as it is and as decoded.
func formsOf(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		if !formsIn(fold(text), yield) {
			return
		}
		if decoded := decode(text); decoded != text {
			formsIn(fold(decoded), yield)
		}
	}
}

// formsIn yields the forms of a folded text in both readings, and reports whether to go on.
func formsIn(folded string, yield func(string) bool) bool {
	for w := range (reading{}).split(folded) {
		if !w.forms(yield) {
			return false
		}
	}
	if numberIn(folded) < 0 { // a text's readings only differ in numbers
		return true
	}
	for w := range (reading{isJoined: true}).split(strings.Map(unitAsSlash, folded)) {
		if len(w.parts) > 1 && numberIn(w.text) >= 0 && !w.forms(yield) {
			return false
		}
	}
	return true
}
