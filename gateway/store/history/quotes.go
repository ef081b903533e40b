package history

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// addQuoted gives the quotes of a page their originals, as far as they fit into the rest of
// [Query.Bytes]. If the table fails, it only adds those that are in the page. Clients ask for the
// others.
func (h *History) addQuoted(ctx context.Context, q *Query, page *Page) {
	quoted, room := quotesOf(page.Messages), q.Bytes
	if quoted == nil {
		return
	}
	// known has nil for a message that is not stored.
	known := make(map[string]*hub.Event, 2*len(page.Messages))
	for _, e := range page.Messages {
		known[e.MID] = e
		room -= sizeInPage(e)
	}
	for _, r := range page.Related {
		for _, e := range r.Events {
			room -= sizeInPage(e)
		}
	}
	if page.isFromTable && room > 0 {
		h.findOriginals(ctx, q.Channel, quoted, room, known)
	}
	for i, quote := range quoted {
		original, isKnown := known[quote.MID]
		size := fieldBytes + len(quote.MID)
		if original != nil && (original.Change == nil || !original.Change.Deleted) {
			quoted[i].Original, size = original, sizeInPage(original)
		}
		if isKnown && size <= room {
			room -= size
		} else {
			quoted[i] = protocol.Quoted{}
		}
	}
	page.Quoted = quoted
}

// quotesOf returns the ID that each message quotes, if any. Without any quote, it returns nil.
func quotesOf(messages []*hub.Event) (quoted []protocol.Quoted) {
	for i, e := range messages {
		mid := (&message.Message{Payload: e.Payload}).Quote()
		if mid == "" || protocol.CheckMID("quote", mid) != nil {
			continue
		}
		if quoted == nil {
			quoted = make([]protocol.Quoted, len(messages))
		}
		quoted[i].MID = mid
	}
	return quoted
}

func sizeInPage(e *hub.Event) int {
	return fieldBytes + len(e.Type) + len(e.Channel) + len(e.From) + len(e.MID) + len(e.About) + len(e.Info) +
		len(e.Payload)
}

// findOriginals adds the quoted messages that known lacks. As for pages, the table and its tail
// decide what is stored: the memory may still have a message that has expired, or that another
// instance has deleted.
func (h *History) findOriginals(
	ctx context.Context, channel string, quoted []protocol.Quoted, bytes int, known map[string]*hub.Event,
) {
	var mids []string
	isWanted := make(map[string]bool)
	for _, quote := range quoted {
		if quote.MID != "" && known[quote.MID] == nil && !isWanted[quote.MID] {
			mids, isWanted[quote.MID] = append(mids, quote.MID), true
		}
	}
	if len(mids) == 0 {
		return
	}
	entries, token, err := h.unwritten(ctx, channel)
	if err != nil {
		return
	}
	tail := make(map[string]message.Message)
	for _, s := range entries {
		if _, mid, _ := s.Record.Skim(); !s.IsChange && isWanted[string(mid)] {
			tail[string(mid)] = s.Message()
		}
	}
	rows, err := h.cfg.DB.Originals(ctx, channel, mids, bytes, token)
	h.archiver.Count(err)
	for i, m := range rows {
		if m.MID == "" {
			m = tail[mids[i]]
		}
		known[mids[i]] = nil
		if m.MID != "" {
			known[mids[i]] = h.Current(m).Item()
		}
	}
}
