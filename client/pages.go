package client

import (
	"context"
	"encoding/json"
	"fmt"
)

// PageOptions select stored messages. Without any, a page has the latest 50.
type PageOptions struct {
	// Before, After and Around are message ids. Set at most one: the page has the messages before that
	// one, after it, or the message itself with up to Limit/2 older ones and then newer ones.
	Before string `json:"before,omitempty"`
	After  string `json:"afterMid,omitempty"`
	Around string `json:"around,omitempty"`
	// About selects the events about the message with this id: its thread.
	About string `json:"about,omitempty"`
	// Related is how many of the latest events about each message are attached to it, from 0 to 100.
	// Without About, it also leaves these events out of the page.
	Related *int `json:"related,omitempty"`
	// Limit is at most 10,000; 0 means 50.
	Limit int `json:"limit,omitempty"`
}

// A Page is a part of a channel's history.
type Page struct {
	// Messages are sorted by time, the oldest first.
	Messages []Item
	// More reports whether there are older messages. Newer reports whether there are later ones,
	// unless the options only have Before and Limit.
	More, Newer bool
}

// An Item is a message in a page.
type Item struct {
	Message
	// Related has the latest events about the message, oldest first. Counts has their number by type,
	// up to 1,000 of each. Both require [PageOptions.Related].
	Related []Message
	Counts  map[string]int
	// Quoted is the message whose id is in the payload's "quote". It requires [FeatureQuotes], and is
	// also nil if the gateway has left it out: then load it with [PageOptions.Around].
	Quoted *Quoted
}

// Quoted is the original of a quote.
type Quoted struct {
	Message
	// Gone reports whether it is deleted, expired, hidden from the member, or not in the channel.
	// Then it only has Channel and MID.
	Gone bool
}

func (f *frame) quoted() *Quoted {
	switch {
	case f.Quoted == nil:
		return nil
	case f.Quoted.Gone:
		return &Quoted{Channel: f.Channel, MID: f.Quoted.MID, Gone: true}
	}
	f.Quoted.Channel = f.Channel
	return &Quoted{Message: f.Quoted.message()}
}

// Page returns stored messages, with the errors of [Channel.History]. The error also wraps an
// [*Error] with [CodeNotFound] if the message After or Around is not stored.
func (ch *Channel) Page(ctx context.Context, opts PageOptions) (Page, error) {
	payload, _ := json.Marshal(struct { //nolint:errchkjson // strings and numbers always encode
		Channel string `json:"channel"`
		PageOptions
	}{ch.name, opts})
	b, err := ch.c.query(ctx, "history", payload)
	if err != nil {
		return Page{}, fmt.Errorf("getting the history of %q: %w", ch.name, err)
	}
	page := Page{More: b.More, Newer: b.Newer}
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	for _, f := range b.Messages {
		item := Item{Message: f.message(), Counts: f.Counts, Quoted: f.quoted()}
		ch.noteOpen(&item.Message, true)
		for i, related := range f.Related {
			item.Related = append(item.Related, related.message())
			ch.noteOpen(&item.Related[i], true)
		}
		page.Messages = append(page.Messages, item)
	}
	return page, nil
}

// History returns old messages, oldest first: those that precede the message with the id before, or
// the latest if before is empty. The limit is at most 10,000; 0 means 50. more reports whether
// there are older ones. Without a connection, it waits for one. The error wraps an [*Error] if the
// channel has no history or the member may not read it, and with [CodeUnavailable] while the
// database with these messages cannot be read.
func (ch *Channel) History(ctx context.Context, before string, limit int) (messages []Message, more bool, err error) {
	page, err := ch.Page(ctx, PageOptions{Before: before, Limit: limit})
	for _, item := range page.Messages {
		messages = append(messages, item.Message)
	}
	return messages, page.More, err
}
