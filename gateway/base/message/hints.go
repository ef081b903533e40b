package message

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/starling-realtime/starling/hub"
)

// Hints says which fields of a kept channel's payloads gateways read. For each, they store rows
// that point to the message.
type Hints struct {
	// Mentions are the fields "mentions" and "notify": see [Message.Names].
	Mentions bool
	// Files is the field "files": see [Message.Files].
	Files bool
	// Search is all that [Message.Text] returns.
	Search bool
}

// Or returns the hints that are in h, in other, or in both.
func (h Hints) Or(other Hints) Hints {
	return Hints{Mentions: h.Mentions || other.Mentions, Files: h.Files || other.Files, Search: h.Search || other.Search}
}

// Features returns the names by which clients know the hints, or nil if there are none.
func (h Hints) Features() (names []string) {
	if h.Mentions {
		names = append(names, "mentions")
	}
	if h.Files {
		names = append(names, "files")
	}
	if h.Search {
		names = append(names, "search")
	}
	return names
}

// MaxNames is how many members a message can name.
const MaxNames = 50

// A Name is a member whom a message names. IsDirect is set for those in "mentions", and not for
// those who are only in "notify".
type Name struct {
	Member   string
	IsDirect bool
}

// Names returns the first [MaxNames] members that the payload names, each once, and without the
// sender. It ignores everything that is not a valid member ID in the right place.
func (m *Message) Names() (names []Name) {
	add := func(id json.RawMessage, isDirect bool) {
		member := textOf(id)
		isKnown := slices.ContainsFunc(names, func(n Name) bool { return n.Member == member })
		if !isKnown && member != m.From && hub.CheckName("member", member) == nil {
			names = append(names, Name{member, isDirect})
		}
	}
	fields := m.fieldsIfAny(`"mentions"`, `"notify"`)
	for list := listOf(fields["mentions"]); len(list) > 0 && len(names) < MaxNames; list = list[1:] {
		add(fieldsOf(list[0])["id"], true)
	}
	for list := listOf(fields["notify"]); len(list) > 0 && len(names) < MaxNames; list = list[1:] {
		add(list[0], false)
	}
	return names
}

// MaxFiles is how many entries of a payload's "files" count.
const MaxFiles = 100

// Files returns the IDs of the files that the payload lists, and those of their previews.
func (m *Message) Files() (ids []string) {
	list := listOf(m.fieldsIfAny(`"files"`)["files"])
	for _, file := range list[:min(len(list), MaxFiles)] {
		fields := fieldsOf(file)
		for _, id := range [...]string{textOf(fields["id"]), textOf(fields["preview"])} {
			if hub.CheckName("id", id) == nil && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// Lists reports whether a file is among [Message.Files].
func (m *Message) Lists(id string) bool { return slices.Contains(m.Files(), id) }

// maxText limits the result of [Message.Text], in bytes.
const maxText = 256 << 10

// Text returns what a search reads: the payload's "text", the strings of an open message, which
// continue that text, and the names of its files.
func (m *Message) Text() string {
	fields := fieldsOf(m.Payload)
	text := []byte(textOf(fields["text"]))
	if textOf(fields["state"]) != "" {
		for _, item := range listOf(fields["items"]) {
			if isText(item) {
				text = append(text, textOf(item)...)
			} else {
				text = append(text, ' ')
			}
		}
	}
	for _, file := range listOf(fields["files"]) {
		text = append(append(text, ' '), textOf(fieldsOf(file)["name"])...)
	}
	return string(text[:min(len(text), maxText)])
}

// fieldsIfAny returns the payload's fields. It saves the parsing, and returns nil, if the payload
// contains none of the quoted names.
func (m *Message) fieldsIfAny(quoted ...string) map[string]json.RawMessage {
	const escapedLetter = `\u00`
	has := func(text string) bool { return bytes.Contains(m.Payload, []byte(text)) }
	if !slices.ContainsFunc(quoted, has) && !has(escapedLetter) {
		return nil
	}
	return fieldsOf(m.Payload)
}

// fieldsOf returns nil for anything but an object. Unlike a struct, and like JavaScript, a map only
// matches names in the same case.
func fieldsOf(value json.RawMessage) (fields map[string]json.RawMessage) {
	_ = json.Unmarshal(value, &fields) // otherwise, it stays empty
	return fields
}

// listOf returns nil for anything but an array.
func listOf(value json.RawMessage) (list []json.RawMessage) {
	if value != nil { // saves allocating an error
		_ = json.Unmarshal(value, &list) // otherwise, it stays empty
	}
	return list
}

// textOf returns "" for anything but a string.
func textOf(value json.RawMessage) (text string) {
	if value != nil {
		_ = json.Unmarshal(value, &text) // otherwise, it stays empty
	}
	return text
}
