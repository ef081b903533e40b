package slack

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/starling-realtime/starling/cmd/internal/importer/source"
)

//nolint:gochecknoglobals // compiled patterns never change
var (
	// accessToken matches what an export adds to the address of each file, also in a text.
	accessToken = regexp.MustCompile(`(?:\?|&amp;|&)(?:t|token)=xox[a-z][-.\w%]*`)
	codeBlock   = regexp.MustCompile("(?s)```(.+?)```")
	reference   = regexp.MustCompile(`<[^<>\n]+>`)
	// atom matches what has no marks inside: code, a reference or an emoji.
	atom = regexp.MustCompile("`[^`]+`|<[^<>]+>|:[-+\\w]{1,100}:(?::skin-tone-[2-6]:)?")
	// braces matches where the components show no marks.
	braces   = regexp.MustCompile(`\{[^{}]*\}`)
	entities = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
	// inTarget encodes what would end the address of a link.
	inTarget = strings.NewReplacer("(", "%28", ")", "%29", " ", "%20")
)

// marks has our mark for each of Slack's.
var marks = map[byte]string{'*': "**", '_': "_", '~': "~~"}

func withoutTokens(s string) string {
	if !strings.Contains(s, "=xox") {
		return s
	}
	return accessToken.ReplaceAllString(s, "")
}

// A converter turns one message from Slack's markup into the Markdown of the components.
type converter struct {
	workspace *workspace
	out       source.Text
	mentions  []source.Person
}

func (w *workspace) markdown(text string) (markdown string, mentions []source.Person) {
	c := converter{workspace: w}
	text = withoutTokens(text)
	done := 0
	for _, match := range codeBlock.FindAllStringSubmatchIndex(text, -1) {
		if before := strings.TrimRight(text[done:match[0]], " \n"); before != "" {
			c.lines(before)
			c.out.Markup("\n")
		}
		c.out.Markup("```\n" + strings.Trim(c.code(text[match[2]:match[3]]), "\n") + "\n```\n")
		done = len(text) - len(strings.TrimLeft(text[match[1]:], " \n"))
	}
	c.lines(text[done:])
	return strings.TrimRight(c.out.String(), "\n"), c.mentions
}

// code returns code as it was typed. Slack finds addresses and names there, too.
func (c *converter) code(text string) string {
	return entities.Replace(reference.ReplaceAllStringFunc(text, c.label))
}

func (c *converter) lines(text string) {
	quotesRest := false
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, "&gt;&gt;&gt;"); ok && !quotesRest {
			line, quotesRest = strings.TrimPrefix(rest, " "), true
		}
		if rest, ok := strings.CutPrefix(line, "&gt;"); quotesRest {
			c.out.Markup("> ")
		} else if ok {
			c.out.Markup("> ")
			line = strings.TrimPrefix(rest, " ")
		}
		c.line(line)
	}
}

// A span is a line with what is known about each byte.
type span struct {
	text string
	// atoms has the end of the atom that begins at an index.
	atoms map[int]int
	// inert is set where a sign is no mark.
	inert []bool
}

func (c *converter) line(text string) {
	if !strings.ContainsAny(text, "*_~`<:") {
		c.typed(text)
		return
	}
	s := span{text: text, atoms: map[int]int{}, inert: make([]bool, len(text))}
	atoms := atom.FindAllStringIndex(text, -1)
	for _, match := range atoms {
		s.atoms[match[0]] = match[1]
	}
	for _, match := range append(atoms, braces.FindAllStringIndex(text, -1)...) {
		for i := match[0]; i < match[1]; i++ {
			s.inert[i] = true
		}
	}
	c.styled(s, 0, len(text), "")
}

// styled converts a part of a line. Signs that are open, or that have no end, are in spent, so
// that the time is linear.
func (c *converter) styled(s span, from, to int, spent string) {
	done := from
	for i := from; i < to; i++ {
		if end, ok := s.atoms[i]; ok {
			c.typed(s.text[done:i])
			c.atom(s.text, i, end)
			done, i = end, end-1
			continue
		}
		sign := s.text[i : i+1]
		if !s.opens(i) || strings.Contains(spent, sign) {
			continue
		}
		end := i + 2
		for end < to && (s.text[end] != sign[0] || !s.closes(end)) {
			end++
		}
		if end >= to {
			spent += sign
			continue
		}
		c.typed(s.text[done:i])
		// The components take these for paths and patterns, unless something is in between.
		c.out.Markup(marks[sign[0]] + joinerIf(strings.ContainsAny(s.text[i+1:i+2], `.,;=/\)]}`)))
		c.styled(s, i+1, end, spent+sign)
		c.out.Markup(joinerIf(strings.ContainsAny(s.text[end-1:end], `/([{\`)) + marks[sign[0]])
		c.out.Markup(joinerIf(sign != "_" && strings.HasPrefix(s.text[end+1:], "(")))
		done, i = end+1, end
	}
	c.typed(s.text[done:to])
}

func joinerIf(isNeeded bool) string {
	if isNeeded {
		return source.Joiner
	}
	return ""
}

// around returns the characters beside a sign. It is no mark if one of them is the same sign.
func (s span) around(i int) (before, after rune, isMark bool) {
	if marks[s.text[i]] == "" || s.inert[i] {
		return 0, 0, false
	}
	before, after = ' ', ' '
	if i > 0 {
		before, _ = utf8.DecodeLastRuneInString(s.text[:i])
	}
	if i+1 < len(s.text) {
		after, _ = utf8.DecodeRuneInString(s.text[i+1:])
	}
	return before, after, before != rune(s.text[i]) && after != rune(s.text[i])
}

func (s span) opens(i int) bool {
	before, after, isMark := s.around(i)
	return isMark && !unicode.IsSpace(after) && !source.IsInWord(before) && !strings.ContainsRune(`/\)]`, before)
}

func (s span) closes(i int) bool {
	before, after, isMark := s.around(i)
	return isMark && !unicode.IsSpace(before) && !source.IsInWord(after)
}

func (c *converter) typed(text string) { c.out.Typed(entities.Replace(text)) }

func (c *converter) atom(line string, start, end int) {
	text := line[start:end]
	switch {
	case text[0] == '`':
		c.out.Markup(c.code(text))
	case text[0] == ':':
		// Times such as 10:100:20 and paths such as a::b::c have no emojis.
		before, _ := utf8.DecodeLastRuneInString(line[:start])
		after, _ := utf8.DecodeRuneInString(line[end:])
		inWord := (source.IsInWord(before) || before == ':') && (source.IsInWord(after) || after == ':')
		isRow := before == ':' && strings.Count(line[max(0, start-100):start], ":")%2 == 0
		if emoji, ok := source.Emoji(text[1 : len(text)-1]); ok && (!inWord || isRow && !source.IsInWord(after)) {
			text = emoji
		}
		c.out.Typed(text)
	case text[1] == '@':
		person := c.person(text)
		c.mentions = append(c.mentions, person)
		c.out.Markup("@" + person.Name)
	default:
		c.link(text, line[end:])
	}
}

func split(reference string) (target, label string) {
	target, label, _ = strings.Cut(reference[1:len(reference)-1], "|")
	return target, label
}

// person returns whom a reference such as <@U024BE7LH> or <@U024BE7LH|ann> means.
func (c *converter) person(reference string) source.Person {
	target, label := split(reference)
	id := cmp.Or(target[1:], "unknown")
	return source.Person{ID: id, Name: cmp.Or(c.workspace.users[id].person().Name, label, id)}
}

// label returns what Slack shows for a reference, with its entities.
func (c *converter) label(reference string) string {
	switch target, label := split(reference); reference[1] {
	case '@':
		return "@" + c.person(reference).Name
	case '#':
		return "#" + cmp.Or(label, c.workspace.publicNames[target[1:]], target[1:])
	case '!':
		return cmp.Or(label, "@"+target[1:])
	default:
		if !strings.Contains(target, ":") {
			return reference // Apps don't always encode their brackets.
		}
		return cmp.Or(label, target)
	}
}

// link converts a reference to anything but a person. rest is what follows it in its line.
func (c *converter) link(reference, rest string) {
	target, _ := split(reference)
	target, label := entities.Replace(target), entities.Replace(c.label(reference))
	scheme, _, _ := strings.Cut(target, ":")
	last, _ := utf8.DecodeLastRuneInString(target)
	// The components must be able to tell where a bare address ends.
	isApart := (rest == "" || rest[0] == ' ' || rest[0] == '\n') && (source.IsInWord(last) || last == '/') &&
		!strings.ContainsAny(target, `()[]{}"' `)
	switch {
	case scheme != "http" && scheme != "https" && scheme != "mailto", target == "mailto:"+label:
		c.out.Typed(label)
	case label == target && isApart:
		c.out.Markup(target)
	case strings.Count(label, "[") != strings.Count(label, "]"):
		c.out.Typed(label + " ")
		c.out.Markup("(" + inTarget.Replace(target) + ")")
	default:
		c.out.Markup("[")
		c.out.Typed(label)
		c.out.Markup("](" + inTarget.Replace(target) + ")")
	}
}
