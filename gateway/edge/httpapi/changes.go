package httpapi

import (
	"cmp"
	"encoding/json"

	"github.com/starling-realtime/starling/gateway/auth"
)

type editRequest struct {
	Payload json.RawMessage `json:"payload"`
}

func (a *API) editMessage(c *call) (any, error) {
	var body editRequest
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if len(body.Payload) == 0 {
		return nil, Problemf(CodeBadRequest, "payload is missing: must be the message's new content")
	}
	if err := c.checkPayload(body.Payload, ""); err != nil {
		return nil, err
	}
	return a.opts.Backend.Edit(c.Context(), c.caller, c.channel, c.mid, body.Payload)
}

func (a *API) deleteMessage(c *call) (any, error) {
	return a.opts.Backend.Delete(c.Context(), c.channel, c.mid)
}

func (c *call) checkEveryChannel() error {
	if !c.key.AllowsEveryChannel() {
		return Problemf(CodeForbidden, "the API key %q is only for some channels: use one for all", c.key.Name)
	}
	return nil
}

func (a *API) deleteMember(c *call) (any, error) {
	if !c.key.Allows(auth.Edit, "") {
		return nil, Problemf(CodeForbidden, "the API key %q must allow both members and edit", c.key.Name)
	}
	if err := cmp.Or(c.checkEveryChannel(), c.noBody()); err != nil {
		return nil, err
	}
	c.allowBulk()
	result, err := a.opts.Backend.DeleteMember(c.Context(), c.member)
	if err != nil {
		return nil, err
	}
	a.audit(c, "delete member", "deleted", result.Deleted, "more", result.More)
	return result, nil
}

func (a *API) eraseMember(c *call) (any, error) {
	if err := c.checkEveryChannel(); err != nil {
		return nil, err
	}
	result, err := a.opts.Backend.Erase(c.Context(), c.member)
	if err != nil {
		return nil, err
	}
	a.audit(c, "delete messages of member", "deleted", result.Deleted, "more", result.More)
	return result, nil
}

func (a *API) eraseChannel(c *call) (any, error) {
	if err := c.noBody(); err != nil { // a caller who lists some messages must not lose all
		return nil, err
	}
	result, err := a.opts.Backend.EraseChannel(c.Context(), c.channel)
	if err != nil {
		return nil, err
	}
	a.audit(c, "delete messages of channel", "channel", c.channel, "deleted", result.Deleted, "more", result.More)
	return result, nil
}
