package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/starling-realtime/starling/gateway/protocol"
)

func (a *API) getMember(c *call) (any, error) {
	found, err := a.opts.Backend.Member(c.Context(), c.member)
	for i := range found.Connections {
		conn := &found.Connections[i]
		conn.Channels = slices.DeleteFunc(conn.Channels, func(name string) bool { return !c.key.AllowsChannel(name) })
	}
	return found, err
}

// MaxReasonBytes limits the reason of a disconnect, which is sent in a close frame.
const MaxReasonBytes = 100

type disconnectRequest struct {
	Reason string `json:"reason"`
}

func (a *API) disconnect(c *call) (any, error) {
	var body disconnectRequest
	if err := c.decodeOptional(&body); err != nil {
		return nil, err
	}
	if len(body.Reason) > MaxReasonBytes || strings.ContainsFunc(body.Reason, unicode.IsControl) {
		return nil, badField("/reason", "reason must have at most %d bytes and no control characters", MaxReasonBytes)
	}
	result, err := a.opts.Backend.Disconnect(c.Context(), c.member, body.Reason)
	if err != nil {
		return nil, err
	}
	a.audit(c, "disconnect member", "member", c.member, "connections", result.Disconnected, "reason", body.Reason,
		"missing", len(result.Missing))
	return result, nil
}

func (a *API) send(c *call) (any, error) {
	var body Direct
	if err := cmp.Or(c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	if err := c.checkEvent(body.Type, body.Payload, body.From, ""); err != nil {
		return nil, err
	}
	if body.Channel != "" {
		if err := c.checkChannelAt("/channel", body.Channel); err != nil {
			return nil, err
		}
	}
	return a.opts.Backend.Send(c.Context(), c.caller, c.member, body)
}

type unreadRequest struct {
	Channels []string `json:"channels"`
}

func (a *API) unread(c *call) (any, error) {
	var body unreadRequest
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if n := len(body.Channels); n == 0 || n > protocol.MaxUnreadChannels {
		return nil, badField("/channels", "channels has %d entries: must have 1 to %d", n, protocol.MaxUnreadChannels)
	}
	for i, channel := range body.Channels {
		if err := c.checkChannelAt(fmt.Sprint("/channels/", i), channel); err != nil {
			return nil, err
		}
	}
	if err := a.Admit(c.caller.Key, (len(body.Channels)-1)/protocol.UnreadPerRequest); err != nil {
		return nil, err
	}
	return a.opts.Backend.Unread(c.Context(), c.member, body.Channels)
}

type readRequest struct {
	Channel  string  `json:"channel"`
	MID      *string `json:"mid"`
	About    string  `json:"about"`
	Mentions bool    `json:"mentions"`
}

func (a *API) markRead(c *call) (any, error) {
	var body readRequest
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if err := c.checkChannelAt("/channel", body.Channel); err != nil {
		return nil, err
	}
	mid := ""
	if body.MID != nil {
		mid = *body.MID
		if mid == "" || len(mid) > protocol.MaxMIDBytes {
			return nil, badField("/mid", "mid has %d bytes: must have 1 to %d, or be left out", len(mid), protocol.MaxMIDBytes)
		}
	}
	if err := protocol.CheckMID("about", body.About); err != nil {
		return nil, badField("/about", "%v", err)
	}
	switch {
	case body.Mentions && mid+body.About != "":
		return nil, badField("/mentions", "mentions cannot be used with mid or about")
	case body.About != "" && mid == "":
		return nil, badField("/mid", "mid is missing: required with about")
	case body.Mentions || body.About != "":
		return MarkedRead{}, a.opts.Backend.ReadMentions(c.Context(), c.member, body.Channel, body.About, mid)
	default:
		return a.opts.Backend.MarkRead(c.Context(), c.member, body.Channel, mid)
	}
}

func (a *API) remove(c *call) (any, error) {
	if err := c.noBody(); err != nil {
		return nil, err
	}
	result, err := a.opts.Backend.Remove(c.Context(), c.channel, c.member)
	if err != nil {
		return nil, err
	}
	a.audit(c, "remove member", "member", c.member, "channel", c.channel, "connections", result.Removed,
		"missing", len(result.Missing))
	return result, nil
}

func (a *API) renew(c *call) (any, error) { return a.refresh(c, "renew tokens", a.opts.Backend.Renew) }

func (a *API) recheck(c *call) (any, error) {
	return a.refresh(c, "recheck member", a.opts.Backend.Recheck)
}

// refresh brings the permissions of a member's connections up to date.
func (a *API) refresh(c *call, action string, do func(context.Context, string) (Renewed, error)) (any, error) {
	if err := c.noBody(); err != nil {
		return nil, err
	}
	result, err := do(c.Context(), c.member)
	if err != nil {
		return nil, err
	}
	a.audit(c, action, "member", c.member, "connections", result.Connections, "missing", len(result.Missing))
	return result, nil
}

// decodeOptional is like decode, but accepts an empty body.
func (c *call) decodeOptional(into any) error {
	if c.ContentLength == 0 {
		return nil
	}
	return c.decode(into)
}

// noBody accepts an empty body or object.
func (c *call) noBody() error { return c.decodeOptional(&struct{}{}) }
