package reload

import (
	"bytes"
	"errors"
	"regexp"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text returns a secret as UTF-8, without a byte order mark and without plain quotes around all of
// it, which `kubectl --from-env-file` keeps. Binary content without a mark stays as it is.
func Text(content []byte) []byte {
	content = decode(content)
	text := bytes.TrimSpace(content)
	if last := len(text) - 1; last > 0 && text[0] == text[last] && utf8.Valid(text) {
		if text[0] == '"' || text[0] == '\'' {
			return text[1:last]
		}
	}
	return content
}

var typographicQuotes = regexp.MustCompile(`(?s)^\s*(?:“.*”|‘.*’)\s*$`)

// CheckText refuses characters that an editor has added, and that would make a secret another one.
// Errors continue a sentence about the secret, and never contain it.
func CheckText(content []byte) error {
	switch text := decode(content); {
	case !utf8.Valid(text):
		return nil
	case bytes.ContainsRune(text, '\ufeff'):
		return errors.New("must not have a byte order mark (U+FEFF) after its start, as when files are joined")
	case typographicQuotes.Match(text):
		return errors.New("must have plain quotes or none, not typographic ones")
	}
	return nil
}

// decode follows a byte order mark, which Windows and some editors write.
func decode(content []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), content) // it replaces invalid input
	return text
}
