package httpapi

import "github.com/starling-realtime/starling/gateway/protocol"

func (a *API) listMemberships(c *call) (any, error) {
	after, limit, err := c.page()
	if err != nil {
		return nil, err
	}
	list, last, err := a.opts.Backend.Memberships(c.Context(), c.channel, after, limit)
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
	if err := c.noBody(); err != nil {
		return false, err
	}
	if changed, err = a.opts.Backend.SetMembership(c.Context(), c.channel, c.member, exists); changed {
		a.audit(c, action, "member", c.member, "channel", c.channel)
	}
	return changed, err
}
