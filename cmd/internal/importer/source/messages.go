package source

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/portable"
)

// The components show this many of a message's files and mentions.
const (
	maxFiles    = 10
	maxMentions = 50
)

// A Message has the vendor's ids. Without an author, it is a notice.
type Message struct {
	Room, ID string
	At       time.Time
	Author   Person
	// Text is the Markdown of the components.
	Text string
	// Thread and Quote are ids of other messages.
	Thread, Quote string
	Mentions      []Person
	Files         []File
	Reactions     []Reaction
	EditedAt      time.Time
	Deleted       bool
	// LeftOut is the kind under which the message is counted, instead of being imported.
	LeftOut string
	// HasReplies keeps the place of a message that is left out, or has nothing to show.
	HasReplies bool
}

// A File is an entry of a payload that the command has yet to download. Its URL may be a secret.
type File struct {
	URL    string `json:"url"`
	Name   string `json:"name"`
	Type   string `json:"type,omitempty"`
	Width  int    `json:"width,omitzero"`
	Height int    `json:"height,omitzero"`
}

// A Reaction has an emoji or its name. At defaults to the time of its message.
type Reaction struct {
	Emoji  string
	Author Person
	At     time.Time
}

type payload struct {
	Text     string    `json:"text"`
	Files    []File    `json:"files,omitempty"`
	Mentions []mention `json:"mentions,omitempty"`
	Notify   []string  `json:"notify,omitempty"`
	Quote    string    `json:"quote,omitempty"`
}

type mention struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Message adds a message with its reactions. If it returns an error, it has added nothing.
func (c *Chat) Message(where string, m Message) error {
	if r := c.rooms[m.Room]; r != nil && c.survey != nil {
		c.survey(r, m)
	}
	if !c.IsChosen(m) {
		return nil
	}
	r, line, err := c.begin(m)
	if err != nil {
		return err
	}
	files := c.downloadable(where, m.Files)
	switch {
	case r.LeftOut != "" || !m.At.After(r.Cleared):
		c.LeaveOut(where, "messages of deleted or cleared rooms")
		return nil
	case m.Deleted || (m.isMissing() && m.HasReplies):
		line.Deleted, line.Info = true, nil
		c.line(where, line)
		return nil
	case m.isMissing():
		c.LeaveOut(where, cmp.Or(m.LeftOut, "messages without text or files"))
		return nil
	}
	content := payload{Text: m.Text, Files: files[:min(len(files), maxFiles)], Quote: foreignID(m.Quote)}
	if err := c.mention(&content, m.Mentions); err != nil {
		return err
	}
	if line.From == "" && len(files) == 0 && !m.HasReplies && m.Thread == "" {
		line.Type, content = "notice", payload{Text: m.Text}
	}
	line.Payload, line.Edited = encode(content), !m.EditedAt.IsZero()
	c.line(where, line)
	for i := maxFiles; i < len(files); i += maxFiles {
		line.ID = derivedID("files", m.ID, fmt.Sprint(i))
		line.Payload = encode(payload{Files: files[i:min(len(files), i+maxFiles)]})
		c.line(where, line)
	}
	if m.Thread == "" {
		r.pass(position{line.ID, m.At})
	}
	for _, reaction := range m.Reactions {
		c.React(where, m, reaction)
	}
	return nil
}

func (m Message) isMissing() bool {
	hasFile := slices.ContainsFunc(m.Files, func(f File) bool { return isWebAddress(f.URL) })
	return m.Deleted || m.LeftOut != "" || (strings.TrimSpace(m.Text) == "" && !hasFile)
}

// begin returns a message's line without its content.
func (c *Chat) begin(m Message) (r *room, line portable.Line, err error) {
	if m.ID == "" || m.At.Unix() <= 0 {
		return nil, line, errors.New("a message must have an id and a time")
	}
	if r, err = c.open(m.Room); err != nil {
		return nil, line, err
	}
	line = portable.Line{
		Kind: portable.Message, Channel: r.channel, ID: foreignID(m.ID), At: m.At.UTC(), Type: "message",
		About: foreignID(m.Thread),
	}
	if m.Author.ID != "" {
		line.Info = profile("name", m.Author.Name, m.Author.Avatar)
		line.From, err = c.ids.User(m.Author.ID)
	}
	return r, line, err
}

// React adds a reaction that the export has apart from its message.
func (c *Chat) React(where string, to Message, reaction Reaction) {
	emoji, ok := Emoji(reaction.Emoji)
	if !ok {
		c.LeaveOut(where, "reactions with custom emojis")
		return
	}
	r, line, err := c.begin(Message{
		Room: to.Room, ID: derivedID("reaction", to.ID, reaction.Author.ID, reaction.Emoji),
		At: later(reaction.At, to.At), Author: reaction.Author, Thread: to.ID,
	})
	switch {
	case err != nil:
		c.Refuse(where, err)
	case line.From == "":
		c.Refuse(where, errors.New("a reaction must have a user"))
	case to.isMissing() || r.LeftOut != "" || !to.At.After(r.Cleared):
		c.LeaveOut(where, "reactions to missing messages")
	default:
		line.Type, line.Payload = "reaction", encode(payload{Text: emoji})
		c.line(where, line)
	}
}

// derivedID returns an id for something that has none. It is the same in each export.
func derivedID(kind string, parts ...string) string {
	sum := sha256.Sum256(encode(parts))
	return fmt.Sprintf("%s:%x", kind, sum[:16])
}

// foreignID keeps an id that a member has chosen from passing for one of our message IDs.
func foreignID(id string) string {
	if strings.HasPrefix(id, portable.OwnID) {
		return derivedID("message", id)
	}
	return id
}

// mention adds people to a payload. The components only accept mentions whose name is in the text,
// so the others, such as those who have changed their name since, go into notify.
func (c *Chat) mention(p *payload, people []Person) error {
	if len(people) == 0 {
		return nil
	}
	text, seen := strings.ToLower(p.Text), map[string]bool{}
	for _, person := range people {
		id, err := c.ids.User(person.ID)
		if err != nil {
			return err
		}
		if seen[id] || len(seen) == maxMentions {
			continue
		}
		seen[id] = true
		names := []string{person.Name, person.ID}
		i := slices.IndexFunc(names, func(name string) bool {
			return name != "" && strings.Contains(text, "@"+strings.ToLower(name))
		})
		if i < 0 {
			p.Notify = append(p.Notify, id)
		} else {
			p.Mentions = append(p.Mentions, mention{ID: id, Name: names[i]})
		}
	}
	return nil
}

func (c *Chat) downloadable(where string, files []File) []File {
	var list []File
	for _, file := range files {
		if !isWebAddress(file.URL) {
			c.LeaveOut(where, "files without an address")
			continue
		}
		if address, err := url.Parse(file.URL); err == nil && file.Name == "" {
			_, file.Name = path.Split(address.Path)
		}
		file.Name = cmp.Or(shortened(file.Name), "file")
		if file.Width <= 0 || file.Height <= 0 {
			file.Width, file.Height = 0, 0
		}
		list = append(list, file)
	}
	return list
}
