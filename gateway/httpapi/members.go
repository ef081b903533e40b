package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func memberOperations() []operation {
	return []operation{
		{"getMember", http.MethodGet, "/v1/members/{member}", auth.Members, (*API).getMember},
		{"disconnectMember", http.MethodPost, "/v1/members/{member}/disconnect", auth.Members, (*API).disconnect},
		{"countUnread", http.MethodPost, "/v1/members/{member}/unread", auth.History, (*API).unread},
		{"removeMember", http.MethodPost, "/v1/channels/{channel}/members/{member}/remove", auth.Members, (*API).remove},
		{"renewMember", http.MethodPost, "/v1/members/{member}/renew", auth.Members, (*API).renew},
		{"recheckMember", http.MethodPost, "/v1/members/{member}/recheck", auth.Members, (*API).recheck},
		{"sendToMember", http.MethodPost, "/v1/members/{member}/send", auth.Members, (*API).send},
	}
}

func (a *API) getMember(c *call) (any, error) {
	member, err := c.pathName("member", "member id")
	if err := errors.Join(err, c.onlyParameters()); err != nil {
		return nil, err
	}
	found, err := a.opts.Backend.Member(c.Context(), member)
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
	member, err := c.pathName("member", "member id")
	if err := errors.Join(err, c.onlyParameters()); err != nil {
		return nil, err
	}
	var body disconnectRequest
	if c.ContentLength != 0 {
		if err := c.decode(&body); err != nil {
			return nil, err
		}
	}
	if len(body.Reason) > MaxReasonBytes || strings.ContainsFunc(body.Reason, unicode.IsControl) {
		return nil, &Problem{
			Code: CodeBadRequest, Pointer: "/reason",
			Detail: fmt.Sprintf("reason must have at most %d bytes and no control characters", MaxReasonBytes),
		}
	}
	result, err := a.opts.Backend.Disconnect(c.Context(), member, body.Reason)
	if err != nil {
		return nil, err
	}
	a.logger.Info("audit", "action", "disconnect member", "by", "API key "+c.key.Name, "address", c.RemoteAddr,
		"member", member, "connections", result.Disconnected, "reason", body.Reason, "missing", len(result.Missing))
	return result, nil
}

func (a *API) send(c *call) (any, error) {
	member, err := c.pathName("member", "member id")
	if err != nil {
		return nil, err
	}
	var body Direct
	if err := errors.Join(c.onlyParameters(), c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	if err := c.checkEvent(body.Type, body.Payload, body.From, ""); err != nil {
		return nil, err
	}
	if body.Channel != "" {
		if err := hub.CheckName("channel", body.Channel); err != nil {
			return nil, &Problem{Code: CodeBadRequest, Pointer: "/channel", Detail: err.Error()}
		}
		if err := c.checkChannel(body.Channel); err != nil {
			return nil, err
		}
	}
	return a.opts.Backend.Send(c.Context(), c.caller, member, body)
}

type unreadRequest struct {
	Channels []string `json:"channels"`
}

func (a *API) unread(c *call) (any, error) {
	member, err := c.pathName("member", "member id")
	var body unreadRequest
	if err := errors.Join(err, c.onlyParameters(), c.decode(&body)); err != nil {
		return nil, err
	}
	if n := len(body.Channels); n == 0 || n > protocol.MaxUnreadChannels {
		return nil, &Problem{
			Code: CodeBadRequest, Pointer: "/channels",
			Detail: fmt.Sprintf("channels has %d entries: must have 1 to %d", n, protocol.MaxUnreadChannels),
		}
	}
	for i, channel := range body.Channels {
		if err := hub.CheckName("channel", channel); err != nil {
			return nil, &Problem{Code: CodeBadRequest, Pointer: fmt.Sprint("/channels/", i), Detail: err.Error()}
		}
		if err := c.checkChannel(channel); err != nil {
			return nil, err
		}
	}
	if err := a.Admit(c.caller.Key, (len(body.Channels)-1)/protocol.UnreadPerRequest); err != nil {
		return nil, err
	}
	return a.opts.Backend.Unread(c.Context(), member, body.Channels)
}

func (a *API) remove(c *call) (any, error) {
	channel, err := c.channel()
	member, wrong := c.pathName("member", "member id")
	if err := errors.Join(err, wrong, c.onlyParameters(), c.noBody()); err != nil {
		return nil, err
	}
	result, err := a.opts.Backend.Remove(c.Context(), channel, member)
	if err != nil {
		return nil, err
	}
	a.logger.Info("audit", "action", "remove member", "by", "API key "+c.key.Name, "address", c.RemoteAddr,
		"member", member, "channel", channel, "connections", result.Removed, "missing", len(result.Missing))
	return result, nil
}

func (a *API) renew(c *call) (any, error) {
	member, err := c.pathName("member", "member id")
	if err := errors.Join(err, c.onlyParameters(), c.noBody()); err != nil {
		return nil, err
	}
	result, err := a.opts.Backend.Renew(c.Context(), member)
	if err != nil {
		return nil, err
	}
	a.logger.Info("audit", "action", "renew tokens", "by", "API key "+c.key.Name, "address", c.RemoteAddr,
		"member", member, "connections", result.Connections, "missing", len(result.Missing))
	return result, nil
}

func (a *API) recheck(c *call) (any, error) {
	member, err := c.pathName("member", "member id")
	if err := errors.Join(err, c.onlyParameters(), c.noBody()); err != nil {
		return nil, err
	}
	result, err := a.opts.Backend.Recheck(c.Context(), member)
	if err != nil {
		return nil, err
	}
	a.logger.Info("audit", "action", "recheck member", "by", "API key "+c.key.Name, "address", c.RemoteAddr,
		"member", member, "connections", result.Connections, "missing", len(result.Missing))
	return result, nil
}

// noBody accepts an empty body or object.
func (c *call) noBody() error {
	if c.ContentLength == 0 {
		return nil
	}
	return c.decode(&struct{}{})
}
