package httpapi

import (
	"errors"
	"net/http"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func membershipOperations() []operation {
	const path = "/v1/channels/{channel}/memberships"
	return []operation{
		{"listMemberships", http.MethodGet, path, auth.Members, (*API).listMemberships},
		{"addMembership", http.MethodPut, path + "/{member}", auth.Members, (*API).addMembership},
		{"removeMembership", http.MethodDelete, path + "/{member}", auth.Members, (*API).removeMembership},
	}
}

func (a *API) listMemberships(c *call) (any, error) {
	channel, err := c.channel()
	if err := errors.Join(err, c.onlyParameters("limit", "cursor")); err != nil {
		return nil, err
	}
	after, limit, err := c.page()
	if err != nil {
		return nil, err
	}
	list, last, err := a.opts.Backend.Memberships(c.Context(), channel, after, limit)
	return protocol.MembershipsReply{Memberships: list, Next: cursor(last)}, err
}

func (a *API) addMembership(c *call) (any, error) {
	added, err := a.setMembership(c, "add membership", true)
	return map[string]bool{"added": added}, err
}

func (a *API) removeMembership(c *call) (any, error) {
	removed, err := a.setMembership(c, "remove membership", false)
	return map[string]bool{"removed": removed}, err
}

func (a *API) setMembership(c *call, action string, exists bool) (changed bool, err error) {
	channel, err := c.channel()
	member, wrong := c.pathName("member", "member id")
	if err := errors.Join(err, wrong, c.onlyParameters(), c.noBody()); err != nil {
		return false, err
	}
	if changed, err = a.opts.Backend.SetMembership(c.Context(), channel, member, exists); changed {
		a.logger.Info("audit", "action", action, "by", "API key "+c.key.Name, "address", c.RemoteAddr,
			"member", member, "channel", channel)
	}
	return changed, err
}
