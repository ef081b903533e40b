package auth

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/starling-realtime/starling/hub"
)

const maxStars = 4

// A pattern matches channel names. "*" stands for any characters or none, and "{sub}" for the value
// of that claim. Matching never backtracks.
type pattern struct {
	sections []section // separated by the stars
}

// A section is a sequence of texts and placeholders.
type section []part

// A part is either a text or a placeholder for a claim.
type part struct {
	text, claim string
	// isDelimited marks a placeholder whose value must not contain a colon, because only a colon
	// says where it ends. Otherwise, ai:{sub}:* would give the member a the channels of a:b.
	isDelimited bool
}

func parsePattern(text string) (pattern, error) {
	switch {
	case text == "":
		return pattern{}, errors.New("pattern must not be empty")
	case utf8.RuneCountInString(text) > hub.MaxNameBytes:
		return pattern{}, fmt.Errorf("pattern must have at most %d characters", hub.MaxNameBytes)
	case !utf8.ValidString(text) || strings.ContainsFunc(text, isControl):
		return pattern{}, errors.New("pattern must be UTF-8 without control characters")
	case strings.Contains(text, "**"):
		return pattern{}, errors.New("pattern must not have two stars in a row")
	}
	var p pattern
	for s := range strings.SplitSeq(text, "*") {
		parsed, err := parseSection(s)
		if err != nil {
			return pattern{}, err
		}
		p.sections = append(p.sections, parsed)
	}
	if stars := len(p.sections) - 1; stars > maxStars {
		return pattern{}, fmt.Errorf("pattern must have at most %d stars, got %d", maxStars, stars)
	}
	p.markDelimited()
	return p, nil
}

// markDelimited finds the placeholders that a colon separates from a later star or placeholder, or
// from an earlier star.
func (p pattern) markDelimited() {
	isPlaceholder := func(x part) bool { return x.claim != "" }
	for s, parts := range p.sections {
		for i := range parts {
			rest := parts[i+1:]
			isRestVariable := s < len(p.sections)-1 || slices.ContainsFunc(rest, isPlaceholder)
			endsAtColon := isRestVariable && len(rest) > 0 && strings.HasPrefix(rest[0].text, ":")
			beginsAtColon := s > 0 && i > 0 && strings.HasSuffix(parts[i-1].text, ":")
			parts[i].isDelimited = isPlaceholder(parts[i]) && (endsAtColon || beginsAtColon)
		}
	}
}

// ambiguousClaim returns the claim whose colon keeps the pattern from matching a channel, or "".
func (p pattern) ambiguousClaim(channel string, who *Subject) (claim string) {
	var lenient pattern
	for _, parts := range p.sections {
		parts = slices.Clone(parts)
		for i, x := range parts {
			if x.isDelimited && x.value(who) == "" {
				claim, parts[i].isDelimited = x.claim, false
			}
		}
		lenient.sections = append(lenient.sections, parts)
	}
	if claim == "" || !lenient.matches(channel, who) {
		return ""
	}
	return claim
}

// literal returns the pattern that only matches one name, whatever characters that has.
func literal(name string) pattern { return pattern{sections: []section{{{text: name}}}} }

// MatchChannels returns a function that reports whether any of the patterns matches a channel.
// Invalid patterns and those with placeholders match nothing.
func MatchChannels(patterns []string) func(channel string) bool {
	var list []pattern
	for _, text := range patterns {
		if p, err := parsePattern(text); err == nil {
			list = append(list, p)
		}
	}
	nobody := new(Subject)
	return func(channel string) bool {
		return slices.ContainsFunc(list, func(p pattern) bool { return p.matches(channel, nobody) })
	}
}

func isControl(r rune) bool { return r < ' ' || r >= 0x7f && r < 0xa0 }

func parseSection(s string) (section, error) {
	var parts section
	for s != "" {
		text, rest, open := strings.Cut(s, "{")
		if strings.Contains(text, "}") {
			return nil, errBraces
		}
		if text != "" {
			parts = append(parts, part{text: text})
		}
		if !open {
			return parts, nil
		}
		claim, after, closed := strings.Cut(rest, "}")
		if !closed || !isClaimName(claim) {
			return nil, errBraces
		}
		parts = append(parts, part{claim: claim})
		s = after
	}
	return parts, nil
}

var errBraces = errors.New("pattern may only use braces around the name of a claim, such as {sub}")

// isClaimName also accepts names such as custom:tenant and https://example.com/tenant, and paths.
func isClaimName(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune("_-:./~", r)
	})
}

// matches reports whether the pattern matches a channel for this subject. Placeholders for missing
// or empty claims match nothing.
func (p pattern) matches(channel string, who *Subject) bool {
	if len(p.sections) == 0 {
		return false
	}
	rest, ok := p.sections[0].cutPrefix(channel, who)
	last := len(p.sections) - 1
	if !ok || last == 0 {
		return ok && rest == ""
	}
	// The first match of each section leaves the most text for the others, so there is no need to
	// backtrack.
	for _, middle := range p.sections[1:last] {
		if rest, ok = middle.cutFirst(rest, who); !ok {
			return false
		}
	}
	return p.sections[last].isSuffix(rest, who)
}

// startsWith reports whether everything that the pattern matches starts with a text.
func (p pattern) startsWith(text string) bool {
	return text == "" || len(p.sections[0]) > 0 && strings.HasPrefix(p.sections[0][0].text, text)
}

// appendClaims appends the claims that the pattern has placeholders for.
func (p pattern) appendClaims(claims []string) []string {
	for _, parts := range p.sections {
		for _, x := range parts {
			if x.claim != "" && x.claim != "sub" {
				claims = append(claims, x.claim)
			}
		}
	}
	return claims
}

// forAnyToken returns the pattern with a star in place of each claim, except {sub}.
func (p pattern) forAnyToken() (wide pattern) {
	for _, parts := range p.sections {
		start := 0
		for i, x := range parts {
			if x.claim != "" && x.claim != "sub" {
				wide.sections, start = append(wide.sections, parts[start:i]), i+1
			}
		}
		wide.sections = append(wide.sections, parts[start:])
	}
	return wide
}

// value returns the text that the part stands for, or "" if it can't match.
func (x part) value(who *Subject) string {
	if x.claim == "" {
		return x.text
	}
	value := who.placeholder(x.claim)
	if x.isDelimited && strings.Contains(value, ":") {
		return ""
	}
	return value
}

func (parts section) cutPrefix(s string, who *Subject) (rest string, ok bool) {
	for _, x := range parts {
		v := x.value(who)
		if v == "" || !strings.HasPrefix(s, v) {
			return "", false
		}
		s = s[len(v):]
	}
	return s, true
}

func (parts section) isSuffix(s string, who *Subject) bool {
	for _, x := range slices.Backward(parts) {
		v := x.value(who)
		if v == "" || !strings.HasSuffix(s, v) {
			return false
		}
		s = s[:len(s)-len(v)]
	}
	return true
}

// cutFirst returns the text after the section's first match.
func (parts section) cutFirst(s string, who *Subject) (rest string, ok bool) {
	if len(parts) == 0 {
		return s, true
	}
	first := parts[0].value(who)
	if first == "" {
		return "", false
	}
	for from := 0; ; from++ {
		at := strings.Index(s[from:], first)
		if at < 0 {
			return "", false
		}
		from += at
		if rest, ok := parts.cutPrefix(s[from:], who); ok {
			return rest, true
		}
	}
}
