package protocol

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// RepairSurrogates replaces each escape of half a character, such as \ud83d, with U+FFFD. It
// changes the JSON in place. Clients send such text if they cut it in the middle of an emoji. It is
// valid JSON, but some languages cannot decode it, and would lose the whole message.
func RepairSurrogates(text []byte) {
	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 || len(text) < i+2 {
			return
		}
		text = text[i:]
		n := len(`\n`)
		if half := halfOf(text); half != whole {
			n = len(`\ud83d`)
			if half == first && halfOf(text[n:]) == second {
				n *= 2
			} else {
				copy(text, `\ufffd`)
			}
		}
		text = text[n:]
	}
}

// RepairItems is [RepairSurrogates] for a list of valid JSON values whose neighboring strings will
// be joined. It moves a pair that is split between two of them into the second. It reports whether
// the last value is a string that has ended with a first half.
func RepairItems(items []json.RawMessage) (isCut bool) {
	for i, item := range items {
		at := cutHalf(item)
		isCut = at > 0
		if isCut && i+1 < len(items) && items[i+1][0] == '"' && halfOf(items[i+1][1:]) == second {
			items[i+1] = slices.Concat([]byte(`"`), item[at:len(item)-1], items[i+1][1:])
			items[i] = append(item[:at], '"')
		}
		RepairSurrogates(items[i])
	}
	return isCut
}

// cutHalf returns the index of the first half that a JSON string ends with, or 0.
func cutHalf(value []byte) int {
	at := len(value) - len(`\ud83d"`)
	if value[0] != '"' || at < 1 || halfOf(value[at:]) != first {
		return 0
	}
	if backslashes := at - len(bytes.TrimRight(value[:at], `\`)); backslashes%2 == 1 {
		return 0 // the backslash is itself escaped
	}
	return at
}

// A half says which part of a character an escape stands for.
type half byte

const (
	whole half = iota
	first
	second
)

func halfOf(text []byte) half {
	if len(text) < len(`\ud83d`) || text[0] != '\\' || text[1] != 'u' || text[2]|0x20 != 'd' {
		return whole
	}
	for _, digit := range text[3:len(`\ud83d`)] {
		if !strings.ContainsRune("0123456789abcdefABCDEF", rune(digit)) {
			return whole
		}
	}
	switch text[3] | 0x20 { // lower case; digits have this bit already
	case '8', '9', 'a', 'b':
		return first
	case 'c', 'd', 'e', 'f':
		return second
	}
	return whole
}
