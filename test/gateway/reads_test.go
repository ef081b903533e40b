package gateway_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// unread returns the member's unread counts. On a busy machine, the database may not answer in time
// at first.
func (p *peer) unread(channels string) map[string]any {
	p.t.Helper()
	var f frame
	eventually(p.t, func() bool {
		p.say(`{"type":"unread","id":1,"payload":{"channels":%s}}`, channels)
		f = p.next()
		return f.Type != "error" || f.get(p.t, "code") != string(protocol.CodeUnavailable)
	}, "the counts")
	require.Equal(p.t, "reply", f.Type, "%s", f.Payload)
	return f.get(p.t, "unread").(map[string]any)
}

// Reading on the phone clears the laptop's badge, also on another gateway.
func TestUnreadCounts(t *testing.T) {
	t.Parallel()
	a, b := meshed(t, `history.rules=[{channels: ["r*"]}]`,
		`auth.rules=[{channels: ["*"], allow: [join, presence, publish, history, edit]}]`)
	ann, phone, laptop := a.member("ann"), a.member("bob"), b.member("bob")
	ann.join("r1")
	var mids []string
	for i := range 3 {
		mids = append(mids, ann.send("r1", i).get(t, "mid").(string))
	}
	require.Equal(t, map[string]any{"r1": 0.0, "r2": 0.0}, ann.unread(`["r1", "r2"]`), "without own messages")
	require.Equal(t, map[string]any{"r1": 3.0}, phone.unread(`["r1"]`))
	require.Equal(t, map[string]any{"r1": 3.0}, laptop.unread(`["r1"]`))

	phone.say(`{"type":"read","id":1,"payload":{"channel":"r1","mid":%q}}`, mids[1])
	require.Equal(t, mids[1], phone.expect(protocol.TypeRead).get(t, "mid"))
	require.Equal(t, mids[1], phone.expect("reply").get(t, "mid"))
	require.Equal(t, map[string]any{"channel": "r1", "mid": mids[1]}, map[string]any{
		"channel": "r1", "mid": laptop.expect(protocol.TypeRead).get(t, "mid"),
	})
	require.Equal(t, map[string]any{"r1": 1.0}, laptop.unread(`["r1"]`))

	ann.say(`{"type":"delete","id":1,"payload":{"channel":"r1","mid":%q}}`, mids[2])
	eventually(t, func() bool { return laptop.unread(`["r1"]`)["r1"] == 0.0 }, "deleted messages don't count")

	laptop.say(`{"type":"read","id":1,"payload":{"channel":"r1","mid":%q}}`, mids[0])
	require.Equal(t, mids[1], laptop.expect("reply").get(t, "mid"), "it only moves forward")
	laptop.say(`{"type":"read","id":1,"payload":{"channel":"r1","mid":"none"}}`)
	require.Equal(t, `no message "none" in channel "r1"`, laptop.expectError(protocol.CodeNotFound))
	laptop.say(`{"type":"unread","id":1,"payload":{"channels":["r1", "plain"]}}`)
	require.Equal(t, `no history in channel "plain"`, laptop.expectError(protocol.CodeBadRequest))
}

// In kept channels, counts continue in the database, and positions outlive all gateways.
func TestReadPositionsAreKept(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	gws := serveCluster(t, 2, keepIn(t, db.URL()))
	gws[0].publishNumbers("chat", 1, 20) // the memory has the last 5
	messages := gws[0].history("chat", "limit=20").Messages
	var first, last struct{ MID string }
	require.NoError(t, json.Unmarshal(messages[2], &first))
	require.NoError(t, json.Unmarshal(messages[17], &last))
	bob := gws[1].member("bob")
	require.Equal(t, map[string]any{"chat": 20.0, "chat:2": 0.0}, bob.unread(`["chat", "chat:2", "chat"]`))
	bob.say(`{"type":"read","id":1,"payload":{"channel":"chat","mid":%q}}`, first.MID)
	bob.expect(protocol.TypeRead)
	bob.expect("reply")
	require.Equal(t, map[string]any{"chat": 17.0}, bob.unread(`["chat"]`))
	for _, g := range gws {
		g.Stop()
	}
	db.SQL("INSERT INTO starling.reads VALUES ('old', 'chat', 'm', '2000-01-01', 1, 1)")
	later := serveCluster(t, 2, keepIn(t, db.URL()))
	bob = later[0].member("bob")
	require.Equal(t, map[string]any{"chat": 17.0}, bob.unread(`["chat"]`))
	bob.say(`{"type":"read","id":1,"payload":{"channel":"chat","mid":%q}}`, last.MID)
	bob.expect(protocol.TypeRead)
	bob.expect("reply")
	require.JSONEq(t, `{"unread":{"chat":2},"read":{"chat":"`+last.MID+`"}}`,
		string(later[0].retried("POST", "/v1/members/bob/unread", `{"channels":["chat"]}`).Body))
	eventually(t, func() bool {
		return len(db.SQL("SELECT member FROM starling.reads WHERE member = 'old'")) == 0
	}, "old positions are deleted")
}
