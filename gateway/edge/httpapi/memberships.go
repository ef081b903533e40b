package httpapi

import (
	"regexp"

	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// starling.set_member has the same limits for data and roles.
const maxMemberData = 2048

var validRole = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)

func (a *API) listMemberships(c *call) (any, error) {
	after, limit, err := c.page()
	if err != nil {
		return nil, err
	}
	list, last, err := a.opts.Backend.Memberships(c.Context(), c.channel, after, limit)
	return protocol.MembershipsReply{Memberships: list, Next: cursor(last)}, err
}

// memberFields returns the valid fields in the body, which is optional.
func (c *call) memberFields() (body postgres.MemberFields, _ error) {
	if err := c.decodeOptional(&body); err != nil {
		return body, err
	}
	if body.Role != nil && !validRole.MatchString(*body.Role) {
		return body, badField("/role", "role is %.80q: must be 1 to 64 letters, digits, - or _", *body.Role)
	}
	if len(body.Data) > maxMemberData {
		return body, badField("/data", "data has %d bytes, over the limit of %d", len(body.Data), maxMemberData)
	}
	return body, nil
}

func (a *API) addMembership(c *call) (any, error) {
	body, err := c.memberFields()
	if err != nil {
		return nil, err
	}
	result, err := a.setMembership(c, "add membership", "added", &body)
	if err == nil {
		a.auditRole(c, body.Role)
	}
	return result, err
}

// updateMembership never adds a member. Gateways of earlier releases refuse its method.
func (a *API) updateMembership(c *call) (any, error) {
	body, err := c.memberFields()
	if err != nil {
		return nil, err
	}
	if body.CaughtUp {
		return nil, badField("/caughtUp", "caughtUp only applies to a new member: use PUT to add one")
	}
	exists, partial, err := a.opts.Backend.UpdateMembership(c.Context(), c.channel, c.member, body)
	if exists {
		a.auditRole(c, body.Role)
	}
	return membershipResult("updated", exists, partial), err
}

func (a *API) auditRole(c *call, role *string) {
	if role != nil {
		a.audit(c, "set role", "member", c.member, "channel", c.channel, "role", *role)
	}
}

func (a *API) removeMembership(c *call) (any, error) {
	if err := c.noBody(); err != nil {
		return nil, err
	}
	return a.setMembership(c, "remove membership", "removed", nil)
}

// setMembership returns an object whose field says whether the member was added or removed.
func (a *API) setMembership(c *call, action, field string, fields *postgres.MemberFields) (map[string]bool, error) {
	changed, partial, err := a.opts.Backend.SetMembership(c.Context(), c.channel, c.member, fields)
	if changed {
		a.audit(c, action, "member", c.member, "channel", c.channel)
	}
	return membershipResult(field, changed, partial), err
}

func membershipResult(field string, value, partial bool) map[string]bool {
	result := map[string]bool{field: value}
	if partial {
		result["partial"] = true
	}
	return result
}

// cursorPage returns the query's cursor and limit, for an inbox or a list of messages.
func (c *call) cursorPage(maxLimit int) (after protocol.Cursor, limit int, err error) {
	if limit, err = c.limit(1, protocol.DefaultLimit, maxLimit); err != nil {
		return after, 0, err
	}
	after, ok := protocol.ParseCursor(c.URL.Query().Get("cursor"))
	if !ok {
		return after, 0, badParameter("cursor", "cursor must be the next value of an earlier page")
	}
	return after, limit, nil
}

func (a *API) getInbox(c *call) (any, error) {
	after, limit, err := c.cursorPage(protocol.MaxInbox)
	if err != nil {
		return nil, err
	}
	return a.opts.Backend.Inbox(c.Context(), c.member, after, limit, c.key.AllowsChannel)
}

func (a *API) listMentions(c *call) (any, error) {
	after, limit, err := c.cursorPage(protocol.MaxFound)
	if err != nil {
		return nil, err
	}
	return a.opts.Backend.Mentions(c.Context(), c.member, after, limit, c.key.AllowsChannel)
}
