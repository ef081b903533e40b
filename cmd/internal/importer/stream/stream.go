// Package stream converts the exports of Stream Chat, and the files that Stream itself imports. It
// follows Stream's documentation and the types of its SDKs, and refuses all other forms.
package stream

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"slices"

	"github.com/starling-realtime/starling/cmd/internal/importer/source"
)

// maxWaiting is how many reactions wait for their messages, before the export is searched for them.
const maxWaiting = 200_000

// Read returns the records of a file, or of all exports in the folder name.
func Read(files fs.FS, name string, ids *source.IDs) iter.Seq2[source.Record, error] {
	return read(files, name, ids, maxWaiting)
}

func read(files fs.FS, name string, ids *source.IDs, maxWaiting int) iter.Seq2[source.Record, error] {
	return source.Convert("Stream", ids, func(chat *source.Chat) error {
		e := &export{chat: chat, files: files, name: name, users: map[string]user{}, maxWaiting: maxWaiting}
		return e.convert()
	})
}

type export struct {
	chat  *source.Chat
	files fs.FS
	name  string
	users map[string]user
	// members are those that came apart from their channel.
	members []located[member]

	// hasReactions says that some came apart from their message. waiting has those, by its id.
	hasReactions       bool
	waiting            map[string][]located[reaction]
	waited, maxWaiting int
}

type located[T any] struct {
	where string
	value T
}

// An entity is a user, a channel, a member, a message or a reaction, as its kind says.
type entity struct {
	kind, where string
	text        jsontext.Value
	// envelope has what is around it in version 1 of the export.
	envelope fields
}

type fields map[string]jsontext.Value

func (e *export) convert() error {
	err := e.each(func(one entity) error {
		switch one.kind {
		case "user":
			source.Use(e.chat, one.where, one.text, e.addUser)
		case "channel":
			source.Use(e.chat, one.where, one.text, e.addChannel)
		case "export":
			source.Use(e.chat, one.where, one.text, e.addExport)
		case "member":
			source.Use(e.chat, one.where, one.text, func(where string, m member) error {
				e.members = append(e.members, located[member]{where, m})
				return nil
			})
		case "message":
		case "reaction":
			e.hasReactions = true
		case "device":
			e.chat.LeaveOut(one.where, "devices")
		case "":
			e.chat.Refuse(one.where, errors.New(`must be a channel with its messages, {"type": …, "item": …}, `+
				"or a channel, member, message or reaction as in Stream's API"))
		default:
			e.chat.Refuse(one.where,
				fmt.Errorf(`"type" must be user, device, channel, member, message or reaction, not %.40q`, one.kind))
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, m := range e.members {
		if err := e.addMember(m.value); err != nil {
			e.chat.Refuse(m.where, err)
		}
	}
	err = e.chat.Messages(func() error {
		return e.each(func(one entity) error {
			if one.kind == "message" {
				source.Use(e.chat, one.where, one.text, func(where string, m message) error {
					return e.addMessage(where, m, one.envelope)
				})
			}
			return nil
		})
	})
	if err != nil || !e.hasReactions {
		return err
	}
	return e.addReactions()
}

// addReactions adds those that only name their message. It finds their channels in portions, so
// that it needs no list of all messages.
func (e *export) addReactions() error {
	e.waiting = map[string][]located[reaction]{}
	err := e.each(func(one entity) error {
		if one.kind != "reaction" {
			return nil
		}
		source.Use(e.chat, one.where, one.text, func(where string, r reaction) error {
			e.waiting[r.MessageID] = append(e.waiting[r.MessageID], located[reaction]{where, r})
			return nil
		})
		if e.waited++; e.waited%e.maxWaiting != 0 {
			return nil
		}
		return e.findMessages()
	})
	if err != nil {
		return err
	}
	return e.findMessages()
}

func (e *export) findMessages() error {
	if len(e.waiting) == 0 {
		return nil
	}
	err := e.each(func(one entity) error {
		var m message
		if one.kind != "message" || source.Unmarshal(one.text, &m) != nil || e.waiting[m.ID] == nil {
			return nil //nolint:nilerr // the message has been refused
		}
		converted, err := e.describe(m, one.envelope)
		if err != nil || !e.chat.IsChosen(converted) {
			return nil //nolint:nilerr // see above
		}
		for _, r := range e.waiting[m.ID] {
			e.chat.React(r.where, converted, e.reaction(r.value))
		}
		delete(e.waiting, m.ID)
		return nil
	})
	var left []string
	for _, reactions := range e.waiting {
		for _, r := range reactions {
			left = append(left, r.where)
		}
	}
	slices.Sort(left)
	for _, where := range left {
		e.chat.LeaveOut(where, "reactions to missing messages")
	}
	clear(e.waiting)
	return err
}

// each reads all files. They have objects, or arrays of objects.
func (e *export) each(visit func(entity) error) error {
	return e.chat.ReadAll(e.files, e.name, func(d *source.Decoder) error {
		if d.PeekKind() == jsontext.KindBeginArray {
			return d.Items(func() error { return readObject(d, visit) })
		}
		return readObject(d, visit)
	})
}

// readObject visits the messages in an object one by one, and then the rest of it.
func readObject(d *source.Decoder, visit func(entity) error) error {
	object := fields{}
	err := d.Fields(func(name string) error {
		if name == "messages" {
			return d.Items(func() error {
				text, err := d.ReadValue()
				if err != nil {
					return err
				}
				return visit(entity{"message", d.Next("message"), text, object})
			})
		}
		text, err := d.ReadValue()
		object[name] = text.Clone()
		return err
	})
	if err != nil {
		return err
	}
	one := entity{kind: object.kind(), where: d.Next("entry"), text: object["item"]}
	if one.text == nil {
		one.text, err = json.Marshal(object, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	}
	return cmp.Or(err, visit(one))
}

// kind recognizes the import format, version 1 of the export, and the entities of version 2.
func (f fields) kind() string {
	has := func(names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return f[name] == nil })
	}
	switch {
	case has("type", "item"):
		var kind string
		_ = json.Unmarshal(f["type"], &kind) // Anything but a string is no kind.
		return kind
	case has("message_id", "type"):
		return "reaction"
	case has("id", "cid", "text", "user"):
		return "message"
	case has("id", "cid", "type", "created_by"):
		return "channel"
	case has("user_id", "channel_role"):
		return "member"
	case has("channel") && !has("id"):
		return "export"
	case has("id", "role"):
		return "user"
	}
	return ""
}
