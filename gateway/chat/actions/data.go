package actions

import (
	"encoding/json"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Update changes the member's data in a channel after AdmitMessage has succeeded. "null" removes
// everything except the info from the client's token. Update returns the member's new data. It may
// wait for a check.
func (c *Client) Update(channel string, data json.RawMessage) (value string, _ *protocol.Error) {
	value, refused := c.withInfo(data)
	if refused != nil {
		return "", refused
	}
	if c.actions.opts.Checks.Covers(checks.Data, channel) {
		if refused = c.checkUpdate(channel, data); refused != nil {
			return "", refused
		}
		if value, refused = c.withInfo(data); refused != nil { // the token may be a new one
			return "", refused
		}
	}
	if err := c.actions.opts.Hub.Update(channel, c.memberIn(channel), c.conn, hub.SetData(value)); err != nil {
		return "", c.actions.refused(err)
	}
	return value, nil
}

// CheckData returns an error if the client can't join with this data.
func (c *Client) CheckData(data json.RawMessage) *protocol.Error {
	_, err := c.withInfo(data)
	return err
}

// withInfo adds the info from the client's token to data that the client sets.
func (c *Client) withInfo(data json.RawMessage) (string, *protocol.Error) {
	value, err := auth.WithInfo(string(data), c.info)
	if err != nil {
		return "", protocol.Errorf(protocol.CodeBadRequest, "%v", err)
	}
	return value, nil
}

// keepData returns a change that only updates the token's info, or nil if there is no info.
func (c *Client) keepData() hub.DataChange {
	if c.info == "" {
		return nil
	}
	return func(current string) string {
		value, err := auth.WithInfo(current, c.info)
		if err != nil {
			return c.info
		}
		return value
	}
}
