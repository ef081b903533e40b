package client

import (
	"bytes"
	"encoding/json"
)

// Chunks of an open message that differ only in a piece of text are packed, so that the stored
// message is small and its text searchable:
//
//	{"id":"1","delta":"Hel"}, {"id":"1","delta":"lo"}  ⇄  {"id":"1","delta":""}, "Hel", "lo"

// splitChunk returns a chunk's fields, and the name of the one with a piece of text, or "".
func splitChunk(chunk json.RawMessage) (fields map[string]json.RawMessage, name string) {
	if json.Unmarshal(chunk, &fields) == nil {
		for _, name := range [...]string{"delta", "inputTextDelta"} {
			if isText(fields[name]) {
				return fields, name
			}
		}
	}
	return nil, ""
}

func isText(value json.RawMessage) bool { return len(value) > 0 && value[0] == '"' }

// endsWithHalf reports whether an item ends with the first half of a surrogate pair, which must go
// into the same request as the second.
func endsWithHalf(item json.RawMessage) bool {
	at := len(item) - len(`\ud83d"`)
	if !isText(item) || at < 1 || !bytes.EqualFold(item[at:at+3], []byte(`\ud`)) {
		return false
	}
	backslashes := at - len(bytes.TrimRight(item[:at], `\`))
	return backslashes%2 == 0 && bytes.ContainsAny(item[at+3:at+4], "89abAB")
}

// A packer turns the chunks of one message into items.
type packer struct{ head json.RawMessage }

func (p *packer) pack(items []json.RawMessage, chunk json.RawMessage) []json.RawMessage {
	fields, name := splitChunk(chunk)
	if name == "" {
		p.head = nil
		return append(items, chunk)
	}
	text := fields[name]
	fields[name] = json.RawMessage(`""`)
	if head, _ := toJSON(fields); !bytes.Equal(head, p.head) { // the fields are valid
		p.head, items = head, append(items, head)
	}
	return append(items, text)
}

// An Unpacker turns the items of one message back into the chunks that its writer has added. Only
// chunks with a string in the field "delta" or "inputTextDelta" need that. The zero value is ready.
type Unpacker struct {
	fields map[string]json.RawMessage
	name   string
}

// Unpack returns the chunk for the next item, or nil if the item is only the start of later ones.
func (u *Unpacker) Unpack(item json.RawMessage) json.RawMessage {
	if isText(item) && u.name != "" {
		u.fields[u.name] = item
		chunk, _ := toJSON(u.fields) // the fields are valid
		return chunk
	}
	if u.fields, u.name = splitChunk(item); u.name != "" && string(u.fields[u.name]) == `""` {
		return nil
	}
	u.name = ""
	return item
}
