package actions

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

func TestDataNeedsPermission(t *testing.T) {
	f := newFixture(t, nil)
	c := f.Client(&fakeConn{id: "c1"}, "ann", "", rules(t, map[string]string{"blind": "join", "r": "join presence"}), "")
	enter := func(channel, data string) *protocol.Error {
		j := Join{Channel: channel, Presence: hub.PresenceNone}
		if data != "" {
			j.Data = json.RawMessage(data)
		}
		_, err := c.Join(j)
		return err
	}
	err := enter("blind", "1")
	require.Equal(t, protocol.CodeForbidden, err.Code)
	require.Equal(t, `data needs the permission "presence" in channel "blind": join it without data`, err.Message)
	_, err = c.Join(Join{Channel: "blind", Presence: hub.PresenceCount})
	require.Equal(t, protocol.CodeForbidden, err.Code)
	require.Nil(t, enter("blind", ""))
	require.Equal(t, protocol.CodeForbidden, c.AdmitMessage(auth.Presence, "blind", 1).Code)
	require.Nil(t, enter("r", "1"))
	require.Nil(t, c.AdmitMessage(auth.Presence, "r", 1))
	value, err := c.Update("r", json.RawMessage("2"))
	require.Nil(t, err)
	require.Equal(t, "2", value)
	require.Nil(t, enter("r", ""), "a join without data keeps it")
	require.Equal(t, "2", f.opts.Hub.Snapshot("r").Data["ann"])
}

// A renewed token's info replaces the fields of the old one at once.
func TestInfoIsRenewed(t *testing.T) {
	f := withHistory(t, 10)
	may := auth.Permissions{}
	c := f.Client(&fakeConn{id: "c1"}, "ann", "", may, `{"name":"Ann"}`)
	data := func() string { return f.opts.Hub.Snapshot("r").Data["ann"] }
	_, err := c.Join(Join{Channel: "r", Data: json.RawMessage(`{"status":"away"}`)})
	require.Nil(t, err)
	require.JSONEq(t, `{"name":"Ann","status":"away"}`, data())
	require.Empty(t, c.Permit(may, `{"name":"Anna"}`))
	require.JSONEq(t, `{"name":"Anna","status":"away"}`, data())
	_, err = c.Publish(Message{Channel: "r", Type: "m"}, protocol.ExceptNone)
	require.Nil(t, err)
	page, err := f.Page(t.Context(), history.Query{Channel: "r", Limit: 1, Bytes: 1})
	require.Nil(t, err)
	require.JSONEq(t, `{"name":"Anna"}`, page.Messages[0].Info)

	require.Equal(t, "data must be an object, because the token has an info claim", c.CheckData(json.RawMessage("1")).Message)
	_, err = c.Join(Join{Channel: "new", Data: json.RawMessage("1")})
	require.Equal(t, protocol.CodeBadRequest, err.Code)
	require.False(t, c.channels.has("new"))
	long := json.RawMessage(`{"a":"` + strings.Repeat("x", 1010) + `"}`)
	_, err = c.Update("r", long)
	require.Equal(t, "data and the token's info claim have 1032 bytes, over the limit of 1024", err.Message)

	// Data of another connection may not fit together with the info.
	require.NoError(t, f.opts.Hub.Update("r", "ann", nil, hub.SetData(string(long))))
	_, err = c.Join(Join{Channel: "r"})
	require.Nil(t, err)
	require.JSONEq(t, `{"name":"Anna"}`, data())
}
