package source

import (
	"strings"
	"unicode/utf8"

	"github.com/kyokomi/emoji/v2"
)

// presentation asks for the colorful form of a character. Only some keyboards add it to emojis.
const presentation = "\ufe0f"

// Emoji returns the emoji with a name such as "tada", "flag-de" or "+1::skin-tone-3". It also
// accepts an emoji itself.
func Emoji(name string) (text string, ok bool) {
	name, tone, _ := strings.Cut(name, "::")
	if country, isFlag := strings.CutPrefix(name, "flag-"); isFlag && len(country) == 2 {
		text = strings.Map(func(letter rune) rune { return letter - 'a' + '🇦' }, country)
		return text, isEmoji(text)
	}
	if text, ok = emoji.CodeMap()[":"+name+":"]; !ok {
		return name, isEmoji(name)
	}
	if modifier, ok := emoji.CodeMap()[":"+tone+":"]; ok && strings.HasPrefix(tone, "skin-tone-") {
		_, size := utf8.DecodeRuneInString(text)
		text = text[:size] + modifier + strings.TrimPrefix(text[size:], presentation)
	}
	return text, true
}

func isEmoji(text string) bool {
	text = strings.Map(func(r rune) rune {
		if r >= '🏻' && r <= '🏿' { // skin tones
			return -1
		}
		return r
	}, text)
	names, bare := emoji.RevCodeMap(), strings.TrimSuffix(text, presentation)
	return names[bare] != nil || names[bare+presentation] != nil
}
