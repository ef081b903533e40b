// Package words splits texts and queries into words, and decides whether a text matches a query.
// Case and accents don't matter. Scripts without spaces, such as Chinese, match anywhere in a text.
//
// A term is what an index stores of a text: its words, their beginnings, and pairs of characters
// in scripts without spaces. A text that matches a query has all of the query's terms.
package words

import (
	"iter"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

const (
	// Version changes whenever a text gets other terms, so that indexes are built again.
	Version = 1
	// A query's last word may be a beginning of at least minPrefix characters. Beginnings are terms up
	// to maxPrefix characters.
	minPrefix, maxPrefix = 3, 10
)

// A word is folded. isRun is set for characters of a script without spaces.
type word struct {
	text  string
	isRun bool
}

// fold removes case and accents. Other marks stay, because they are letters in Thai or Japanese.
func fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	var b strings.Builder
	for _, r := range cases.Fold().String(norm.NFKD.String(strings.Map(spaceForSymbol, text))) {
		if plain := withoutStroke(r); plain != "" {
			b.WriteString(plain)
		} else if !isAccent(r) {
			b.WriteRune(r)
		}
	}
	return norm.NFC.String(b.String())
}

// spaceForSymbol keeps the likes of "™" and the frame of a keycap from becoming part of a word.
// It includes two Arabic ligatures of phrases, which would make a text up to 18 times as long.
func spaceForSymbol(r rune) rune {
	if r >= utf8.RuneSelf && (unicode.In(r, unicode.So, unicode.Me) || r == '\ufdfa' || r == '\ufdfb') {
		return ' '
	}
	return r
}

// isAccent includes the optional vowels of Hebrew and Arabic, and invisible characters in words.
func isAccent(r rune) bool {
	const tatweel = '\u0640'
	isMark := 0x300 <= r && r <= 0x36f || 0x591 <= r && r <= 0x6ed && unicode.Is(unicode.Mn, r)
	return isMark || r == tatweel || r >= utf8.RuneSelf && unicode.In(r, unicode.Cf, unicode.Variation_Selector)
}

// withoutStroke returns how people type a letter that Unicode does not decompose, or "".
func withoutStroke(r rune) string {
	switch r {
	case 'ø':
		return "o"
	case 'ł':
		return "l"
	case 'đ':
		return "d"
	case 'ı':
		return "i"
	case 'æ':
		return "ae"
	case 'œ':
		return "oe"
	default:
		return ""
	}
}

// isUnspaced includes Korean, which appends particles to its short words.
func isUnspaced(r rune) bool {
	const firstThai, prolongedSound = '\u0e00', 'ー'
	return r >= firstThai && (r == prolongedSound || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana,
		unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar))
}

// split returns the words of a folded text. All but letters, marks and digits separates them.
func split(text string) iter.Seq[word] {
	return func(yield func(word) bool) {
		start, isRun := -1, false
		for i, r := range text + " " {
			isInWord := unicode.IsLetter(r) || unicode.IsNumber(r) || r >= utf8.RuneSelf && unicode.IsMark(r)
			if start >= 0 && (!isInWord || isUnspaced(r) != isRun) {
				if !yield(word{text[start:i], isRun}) {
					return
				}
				start = -1
			}
			if start < 0 && isInWord {
				start, isRun = i, isUnspaced(r)
			}
		}
	}
}

// Terms returns those of a text. They can repeat.
func Terms(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		var terms []string
		for w := range split(fold(text)) {
			if w.isRun {
				terms = appendPairs(append(terms[:0], strings.Split(w.text, "")...), w.text)
			} else {
				terms = append(appendPrefixes(terms[:0], w.text), w.text)
			}
			for _, term := range terms {
				if !yield(term) {
					return
				}
			}
		}
	}
}

// appendPrefixes appends the beginnings of a word that are terms, without the word itself.
func appendPrefixes(terms []string, text string) []string {
	length := 0
	for i := range text {
		if length > maxPrefix {
			break
		}
		if length >= minPrefix {
			terms = append(terms, text[:i])
		}
		length++
	}
	return terms
}

// appendPairs appends each character together with the next one.
func appendPairs(terms []string, text string) []string {
	previous := -1
	for i, r := range text {
		if previous >= 0 {
			terms = append(terms, text[previous:i+utf8.RuneLen(r)])
		}
		previous = i
	}
	return terms
}

// A Query has words that a text must all have, in any order. It has no operators.
type Query struct{ words []word }

// Parse returns the query for any text.
func Parse(text string) Query { return Query{slices.Collect(split(fold(text)))} }

// isPrefix reports whether a word of the query may be the beginning of a longer one.
func (q Query) isPrefix(i int) bool {
	return i == len(q.words)-1 && utf8.RuneCountInString(q.words[i].text) >= minPrefix
}

// Terms returns terms that each matching text has. A query without any matches nothing.
func (q Query) Terms() (terms []string) {
	for i, w := range q.words {
		switch length := utf8.RuneCountInString(w.text); {
		case w.isRun && length > 1:
			terms = appendPairs(terms, w.text)
		case q.isPrefix(i) && length > maxPrefix:
			terms = append(terms, string([]rune(w.text)[:maxPrefix]))
		default:
			terms = append(terms, w.text)
		}
	}
	return terms
}

// Matches reports whether a text has all words of the query.
func (q Query) Matches(text string) bool {
	folded, missing, prefix := fold(text), make(map[string]bool, len(q.words)), ""
	for i, w := range q.words {
		switch {
		case w.isRun && !strings.Contains(folded, w.text):
			return false
		case w.isRun:
		case q.isPrefix(i):
			prefix = w.text
		default:
			missing[w.text] = true
		}
	}
	for w := range split(folded) {
		if len(missing) == 0 && prefix == "" {
			break
		}
		if delete(missing, w.text); strings.HasPrefix(w.text, prefix) {
			prefix = ""
		}
	}
	return len(q.words) > 0 && len(missing) == 0 && prefix == ""
}
