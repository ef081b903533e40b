package words

import (
	"encoding/hex"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// escape matches the code of one character in an address, which may have been encoded again.
var escape = regexp.MustCompile(strings.ReplaceAll(
	`(?i)%(?:25)*(?:[0-7]H|[cd]H%(?:25)*[89ab]H|eH(?:%(?:25)*[89ab]H){2}|f[0-4](?:%(?:25)*[89ab]H){3})`, "H", "[0-9a-f]"))

// decode replaces the codes in addresses, such as "%20", and zero-width spaces. Either may be
// something else, as in "100%25" or inside of a Thai word, so a text is also read without this.
func decode(text string) string {
	if strings.Contains(text, "%") {
		text = escape.ReplaceAllStringFunc(text, func(code string) string {
			var b []byte
			for part := range strings.SplitSeq(code[1:], "%") {
				b, _ = hex.AppendDecode(b, []byte(part[len(part)-2:]))
			}
			return string(b)
		})
	}
	return strings.ReplaceAll(text, "\u200b", " ")
}

// fold removes case and accents, and makes all digits ASCII. Other marks stay, because they are
// letters in Thai or Japanese.
func fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	// A single Korean letter decomposes into a part of a syllable, which must not join its neighbors.
	var b strings.Builder
	start := 0
	for at, r := range text {
		if 0x3131 <= r && r <= 0x318e || 0xffa0 <= r && r <= 0xffdc {
			b.WriteString(foldPart(text[start:at]))
			start = at
		}
	}
	return b.String() + foldPart(text[start:])
}

func foldPart(text string) string {
	var b strings.Builder
	for _, r := range cases.Fold().String(norm.NFKD.String(strings.Map(plainSymbol, text))) {
		switch {
		case r == 'æ':
			b.WriteString("ae")
		case r == 'œ':
			b.WriteString("oe")
		case !isAccent(r):
			b.WriteRune(plain(r))
		}
	}
	return norm.NFC.String(b.String())
}

// plainSymbol keeps the likes of "™" and the frame of a keycap from becoming part of a word.
// It includes two Arabic ligatures of phrases, which would make a text up to 18 times as long.
func plainSymbol(r rune) rune {
	switch {
	case r == '´': // people type it as an apostrophe, but it decomposes into a space and an accent
		return '\''
	case r >= utf8.RuneSelf && (unicode.In(r, unicode.So, unicode.Me) || r == '\ufdfa' || r == '\ufdfb'):
		return ' '
	default:
		return r
	}
}

// isAccent includes the optional vowels of Hebrew and Arabic, and invisible characters in words.
func isAccent(r rune) bool {
	const tatweel = '\u0640'
	isMark := 0x300 <= r && r <= 0x36f || 0x591 <= r && r <= 0x6ed && unicode.Is(unicode.Mn, r)
	return isMark || r == tatweel || r >= utf8.RuneSelf && unicode.In(r, unicode.Cf, unicode.Variation_Selector)
}

// plain returns the usual form of a character that Unicode does not decompose.
func plain(r rune) rune {
	// Each is followed by its usual form: Latin letters, Arabic and Persian ones, Hebrew finals, and
	// then hyphens, apostrophes and the sharp of music.
	const pairs = "øołlđdıi" + "ٱاةهىيیيکك" + "ךכםמןנףפץצ" + "‐-־-–-’'‘'ʼ'ʻ'׳'״'♯#"
	if r < utf8.RuneSelf {
		return r
	}
	if unicode.IsDigit(r) { // each script has its ten in a row, and some rows touch
		zero := r
		for unicode.IsDigit(zero - 1) {
			zero--
		}
		return '0' + (r-zero)%10
	}
	if before, after, ok := strings.Cut(pairs, string(r)); ok && utf8.RuneCountInString(before)%2 == 0 {
		r, _ = utf8.DecodeRuneInString(after)
	}
	return r
}
