package httpapi

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

func (a *API) listChannels(c *call) (any, error) {
	after, limit, err := c.page()
	if err != nil {
		return nil, err
	}
	prefix := c.URL.Query().Get("prefix")
	if len(prefix) > hub.MaxNameBytes {
		return nil, badParameter("prefix", "prefix has %d bytes, over the limit of %d", len(prefix), hub.MaxNameBytes)
	}
	// Other keys' channels must not count for the page: its cursor or its length would reveal them.
	match := func(name string) bool { return strings.HasPrefix(name, prefix) && c.key.AllowsChannel(name) }
	list, err := a.opts.Backend.Channels(c.Context(), match, after, limit)
	if err != nil {
		return nil, err
	}
	if list.More && len(list.Channels) > 0 {
		list.Next = cursor(list.Channels[len(list.Channels)-1].Name)
	}
	return list, nil
}

func (a *API) getChannel(c *call) (any, error) {
	return a.opts.Backend.Channel(c.Context(), c.channel)
}

func (a *API) listMembers(c *call) (any, error) {
	after, limit, err := c.page()
	if err != nil {
		return nil, err
	}
	list, err := a.opts.Backend.Members(c.Context(), c.channel, after, limit)
	if err != nil {
		return nil, err
	}
	if list.More && len(list.Members) > 0 {
		list.Next = cursor(list.Members[len(list.Members)-1])
	}
	return list, nil
}

// defaultHistory is the default number of messages on a page of the history.
const defaultHistory = 50

func (a *API) getHistory(c *call) (any, error) {
	limit, err := c.limit(0, defaultHistory, MaxPage)
	if err != nil {
		return nil, err
	}
	query := c.URL.Query()
	q := history.Query{Channel: c.channel, Before: query.Get("cursor"), After: query.Get("after"), Limit: limit}
	switch deleted := query.Get("deleted"); deleted {
	case "", "false":
	case "true":
		q.Deleted = true
	default:
		return nil, badParameter("deleted", "deleted is %.20q: must be true or false", deleted)
	}
	if q.Before != "" && q.After != "" {
		return nil, badParameter("after", "after and cursor cannot be used together")
	}
	if err := setSelection(&q, query); err != nil {
		return nil, err
	}
	return a.opts.Backend.History(c.Context(), q)
}

// setSelection reads the parameters for threads and links.
func setSelection(q *history.Query, query url.Values) error {
	for _, name := range []string{"about", "afterMid", "around"} {
		if err := protocol.CheckMID(name, query.Get(name)); err != nil {
			return badParameter(name, "%v", err)
		}
	}
	q.About, q.AfterMID, q.Around = query.Get("about"), query.Get("afterMid"), query.Get("around")
	if text := query.Get("related"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 || n > protocol.MaxRelated {
			return badParameter("related", "related is %.20q: must be 0 to %d", text, protocol.MaxRelated)
		}
		q.Related = &n
	}
	const onlyOne = "only one of cursor, afterMid and around can be used"
	switch {
	case q.After != "" && q.Selection != protocol.Selection{}:
		return badParameter("after", "after is an offset, and cannot be used with related, about, afterMid or around")
	case q.Around != "" && q.Before+q.AfterMID != "":
		return badParameter("around", onlyOne)
	case q.AfterMID != "" && q.Before != "":
		return badParameter("afterMid", onlyOne)
	}
	return nil
}
