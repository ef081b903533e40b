package slack

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/cmd/internal/importer/source"
)

type message struct {
	Subtype    string `json:"subtype"`
	TS         string `json:"ts"`
	ThreadTS   string `json:"thread_ts"`
	ReplyCount int    `json:"reply_count"`
	Edited     struct {
		TS string `json:"ts"`
	} `json:"edited"`
	Hidden bool `json:"hidden"`

	User        string  `json:"user"`
	UserProfile profile `json:"user_profile"`
	BotID       string  `json:"bot_id"`
	Username    string  `json:"username"`
	BotProfile  struct {
		Name  string  `json:"name"`
		Icons profile `json:"icons"`
	} `json:"bot_profile"`

	Text        string       `json:"text"`
	Blocks      []block      `json:"blocks"`
	Attachments []attachment `json:"attachments"`
	Files       []file       `json:"files"`
	File        *file        `json:"file"` // until 2018
	Comment     struct {
		User string `json:"user"`
	} `json:"comment"`
	Reactions []struct {
		Name  string   `json:"name"`
		Users []string `json:"users"`
	} `json:"reactions"`
}

type file struct {
	Name       string `json:"name"`
	Title      string `json:"title"`
	Mimetype   string `json:"mimetype"`
	URL        string `json:"url_private"`
	IsExternal bool   `json:"is_external"`
	// These are strings in some exports.
	Width  any `json:"original_w"`
	Height any `json:"original_h"`
}

// An attachment is a card of an app, the preview of a link, or a message that somebody has shared.
type attachment struct {
	Pretext   string `json:"pretext"`
	Title     string `json:"title"`
	TitleLink string `json:"title_link"`
	Text      string `json:"text"`
	Fallback  string `json:"fallback"`
	Fields    []struct {
		Title string `json:"title"`
		Value string `json:"value"`
	} `json:"fields"`
	Blocks []block `json:"blocks"`

	FromURL     string `json:"from_url"`
	OriginalURL string `json:"original_url"`

	IsShare    bool   `json:"is_share"`
	ChannelID  string `json:"channel_id"`
	TS         any    `json:"ts"` // a number in the cards of apps
	AuthorName string `json:"author_name"`
}

// A block is a part of an app's layout. Its text is a string, or another block.
type block struct {
	Type     string         `json:"type"`
	Text     jsontext.Value `json:"text"`
	Fields   []block        `json:"fields"`
	Elements []block        `json:"elements"`
}

// events are the beginnings of the subtypes that Slack writes itself.
var events = []string{
	"channel_", "group_", "pinned_item", "unpinned_item", "bot_add", "bot_remove", "bot_enable", "bot_disable",
	"reminder_", "sh_room_", "app_conversation_", "joiner_notification", "tabbed_canvas_",
}

// leftOut returns the kind of a message that is not imported.
func (m message) leftOut() string {
	switch {
	case m.Subtype == "message_changed", m.Subtype == "message_deleted", m.Hidden && m.Subtype != "tombstone":
		return "records of edits and deletions"
	case m.ReplyCount > 0:
		return ""
	case strings.HasSuffix(m.Subtype, "_join"), strings.HasSuffix(m.Subtype, "_leave"):
		return "joins and leaves"
	case slices.ContainsFunc(events, func(start string) bool { return strings.HasPrefix(m.Subtype, start) }):
		return "changes of topics, pins and settings"
	}
	return ""
}

// timeOf returns the zero time for what is no number of seconds.
func timeOf(ts string) time.Time {
	sinceEpoch, err := time.ParseDuration(ts + "s")
	if err != nil {
		return time.Time{}
	}
	return time.Unix(0, 0).Add(sinceEpoch)
}

func (w *workspace) add(where, roomID string, m message) error {
	if kind := m.leftOut(); kind != "" {
		w.chat.LeaveOut(where, kind)
		return nil
	}
	at := timeOf(m.TS)
	if at.IsZero() {
		return errors.New(`"ts" must be a time such as "1709544600.000200"`)
	}
	converted := source.Message{
		Room: roomID, ID: m.TS, At: at, Author: w.author(m),
		EditedAt: timeOf(m.Edited.TS), Deleted: m.Subtype == "tombstone", HasReplies: m.ReplyCount > 0,
	}
	if converted.Deleted {
		converted.Author = source.Person{} // Slackbot stands in for the author.
	}
	if m.ThreadTS != m.TS {
		converted.Thread = m.ThreadTS
	}
	parts := []string{cmp.Or(textOf(m.Blocks), m.Text)}
	for _, a := range m.Attachments {
		if ts, ok := a.TS.(string); ok && a.IsShare && a.ChannelID == roomID && converted.Quote == "" {
			converted.Quote = ts
		} else {
			parts = append(parts, a.text())
		}
	}
	if m.File != nil && m.Subtype == "file_share" && len(m.Files) == 0 {
		m.Files = []file{*m.File}
	}
	for _, f := range m.Files {
		if f.IsExternal && f.URL != "" {
			parts = append(parts, "<"+f.URL+"|"+withoutBrackets(cmp.Or(f.Title, f.Name))+">")
			continue
		}
		width, _ := f.Width.(float64)
		height, _ := f.Height.(float64)
		converted.Files = append(converted.Files, source.File{
			URL: f.URL, Name: withoutTokens(cmp.Or(f.Name, f.Title)), Type: f.Mimetype,
			Width: int(width), Height: int(height),
		})
	}
	converted.Text, converted.Mentions = w.markdown(joinLines(parts...))
	if strings.TrimSpace(converted.Text) == "" && converted.Quote != "" {
		// A quote can't stand alone.
		converted.Text, _ = w.markdown(m.Attachments[0].text())
	}
	for _, reaction := range m.Reactions {
		for _, id := range reaction.Users {
			by := w.author(message{User: id})
			converted.Reactions = append(converted.Reactions, source.Reaction{Emoji: reaction.Name, Author: by})
		}
	}
	return w.chat.Message(where, converted)
}

// author also knows apps, and guests from other workspaces, which are not in the list of users.
func (w *workspace) author(m message) source.Person {
	id := cmp.Or(m.User, m.Comment.User, m.BotID)
	listed, inline := w.users[id].person(), user{Profile: m.UserProfile}.person()
	if id == "USLACKBOT" {
		inline.Name = "Slackbot"
	}
	return source.Person{
		ID:     id,
		Name:   cmp.Or(listed.Name, inline.Name, m.Username, m.BotProfile.Name),
		Avatar: cmp.Or(listed.Avatar, inline.Avatar, withoutTokens(m.BotProfile.Icons.Image)),
	}
}

// textOf returns the markup of an app's layout, for which the message's text is only a summary.
// For what people write, it returns nothing: their text has it all.
func textOf(blocks []block) string {
	var lines []string
	for _, b := range blocks {
		var text string
		var inner block
		switch b.Type {
		case "rich_text":
			return ""
		case "mrkdwn", "plain_text":
			_ = json.Unmarshal(b.Text, &text)
		case "section", "header", "context":
			_ = json.Unmarshal(b.Text, &inner)
			text = textOf(slices.Concat([]block{inner}, b.Fields, b.Elements))
		}
		lines = append(lines, text)
	}
	return joinLines(lines...)
}

// text returns an attachment as a quote in Slack's markup, or nothing for the preview of a link.
func (a attachment) text() string {
	if !a.IsShare && cmp.Or(a.FromURL, a.OriginalURL) != "" {
		return ""
	}
	title := a.Title
	if title != "" && a.TitleLink != "" {
		title = "<" + a.TitleLink + "|" + withoutBrackets(title) + ">"
	}
	lines := []string{a.AuthorName, title, a.Text, textOf(a.Blocks)}
	for _, field := range a.Fields {
		lines = append(lines, strings.TrimPrefix(field.Title+": "+field.Value, ": "))
	}
	text := cmp.Or(joinLines(lines...), a.Fallback)
	if text != "" && !strings.Contains(text, "```") {
		text = "&gt; " + strings.ReplaceAll(text, "\n", "\n&gt; ")
	}
	return joinLines(a.Pretext, text)
}

func withoutBrackets(label string) string {
	return strings.NewReplacer("<", "&lt;", ">", "&gt;", "\n", " ").Replace(label)
}

func joinLines(lines ...string) string {
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}
