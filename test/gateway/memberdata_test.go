package gateway_test

import (
	"encoding/json"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Members on any gateway see each other's data, and its changes.
func TestMemberData(t *testing.T) {
	t.Parallel()
	a, b := meshed(t)
	ann, bob := a.member("ann"), b.member("bob")
	ann.say(`{"type":"join","id":1,"payload":{"channel":"r","data":{"name":"Ann"}}}`)
	require.Equal(t, map[string]any{"ann": map[string]any{"name": "Ann"}}, ann.expect("presence:snapshot").get(t, "data"))
	ann.expect("reply")
	eventually(t, func() bool { return b.Hub().IsPresent("r", "ann") }, "the other gateway knows ann")

	bob.say(`{"type":"join","id":1,"payload":{"channel":"r","data":"Bob"}}`)
	require.Equal(t, map[string]any{"ann": map[string]any{"name": "Ann"}, "bob": "Bob"},
		bob.expect("presence:snapshot").get(t, "data"))
	bob.expect("reply")
	require.JSONEq(t, `{"channel":"r","memberId":"bob","data":"Bob"}`, string(ann.expect("presence:join").Payload))

	ann.say(`{"type":"update","id":2,"payload":{"channel":"r","data":[1, 2]}}`)
	require.Equal(t, []any{1.0, 2.0}, ann.expect("reply").get(t, "data"))
	require.JSONEq(t, `{"channel":"r","memberId":"ann","data":[1,2]}`, string(bob.expect("presence:update").Payload))
	bob.say(`{"type":"update","payload":{"channel":"r","data":null}}`)
	require.JSONEq(t, `{"channel":"r","memberId":"bob","data":null}`, string(ann.expect("presence:update").Payload))
	bob.say(`{"type":"presence","id":3,"payload":{"channel":"r"}}`)
	require.Equal(t, map[string]any{"ann": []any{1.0, 2.0}}, bob.expect("reply").get(t, "data"))

	// A second connection on the other gateway keeps the data, also without the first one.
	second := b.member("ann")
	second.join("r")
	second.say(`{"type":"typing","payload":{"channel":"r","typing":true}}`)
	ann.expect("typing") // so its gateway knows the second connection
	bob.expect("typing")
	ann.say(`{"type":"leave","id":4,"payload":{"channel":"r"}}`)
	require.Equal(t, false, ann.expect("reply").get(t, "nowAbsent"))
	bob.settle()
	require.Equal(t, map[string]string{"ann": "[1, 2]"}, b.Hub().Snapshot("r").Data)

	ann.say(`{"type":"update","id":5,"payload":{"channel":"r","data":1}}`)
	require.Equal(t, `this connection is not in channel "r": join it first`, ann.expectError(protocol.CodeNotJoined))
}

// informed gives members the info in the query.
type informed struct{ auth.Anonymous }

func (i informed) Authenticate(r *http.Request) (auth.Identity, error) {
	identity, err := i.Anonymous.Authenticate(r)
	identity.Info = r.URL.Query().Get("info")
	return identity, err
}

func TestInfoIsTrusted(t *testing.T) {
	s := serve(t, func(_ *gateway.Config, o *gateway.Options) { o.Authenticator = informed{} })
	ann := s.dial(`member=ann&info={"name":"Ann"}`)
	for _, data := range []struct{ given, want string }{
		{``, `{"name":"Ann"}`},
		{`,"data":{"name":"Eve","status":"away"}`, `{"name":"Ann","status":"away"}`},
		{``, `{"name":"Ann","status":"away"}`},
		{`,"data":null`, `{"name":"Ann"}`},
	} {
		ann.say(`{"type":"join","id":1,"payload":{"channel":"r"%s}}`, data.given)
		ann.expect("presence:snapshot")
		ann.expect("reply")
		require.Equal(t, map[string]string{"ann": data.want}, s.Hub().Snapshot("r").Data)
	}
	ann.say(`{"type":"update","id":1,"payload":{"channel":"r","data":"away"}}`)
	require.Equal(t, "data must be an object, because the token has an info claim", ann.expectError(protocol.CodeBadRequest))

	e := s.follow(`member=bob&channel=q&channel=r&data=&data={"n":1}&info={"name":"Bob"}`, nil)
	require.Equal(t, map[string]any{"bob": map[string]any{"name": "Bob"}}, e.expect("presence:snapshot").get(t, "data"))
	require.Equal(t, map[string]any{"name": "Bob", "n": 1.0},
		e.expect("presence:snapshot").get(t, "data").(map[string]any)["bob"])
	require.Contains(t, s.events(`member=bob&channel=r&data=1&info={}`, nil).problem(
		http.StatusBadRequest, protocol.CodeBadRequest), "data must be an object")
}

// Messages keep the info of their author's token, on all gateways and after all have stopped.
func TestOldMessagesDescribeTheirAuthor(t *testing.T) {
	t.Parallel()
	keep := keepIn(t, databases.Database(t).URL())
	edit := func(cfg *gateway.Config, opts *gateway.Options) {
		keep(cfg, opts)
		opts.Authenticator = informed{}
	}
	const named = `{"name":"Ann"}`
	gws := serveCluster(t, 2, edit)
	ann, bob := gws[0].dial("member=ann&info="+named), gws[1].member("bob")
	for _, channel := range []string{"chat", "plain"} {
		bob.say(`{"type":"join","id":1,"payload":{"channel":%q,"presence":"none"}}`, channel)
		bob.expect("reply")
		ann.say(`{"type":"join","id":1,"payload":{"channel":%q,"presence":"none"}}`, channel)
		ann.expect("reply")
	}
	stream := gws[1].follow("member=eve&channel=chat&presence=none", nil)
	stream.expect("starling:joined")
	for _, step := range []struct {
		from    *peer
		channel string
		info    string
	}{
		{ann, "chat", named},
		{bob, "chat", ""},  // his token has no info
		{ann, "plain", ""}, // it has no history
	} {
		step.from.say(`{"type":"publish","payload":{"channel":%q,"type":"m","payload":1,"except":"none"}}`, step.channel)
		require.Equal(t, step.info, string(ann.expect("m").Info))
		require.Equal(t, step.info, string(bob.expect("m").Info))
		if step.channel == "chat" {
			require.Equal(t, step.info, string(stream.expect("m").Info))
		}
		time.Sleep(2 * time.Millisecond) // messages of the same millisecond can be in any order
	}

	check := func(g *server) {
		eve := g.member("eve")
		eve.say(`{"type":"join","id":1,"payload":{"channel":"chat","presence":"none","limit":5}}`)
		eve.expect("reply")
		require.JSONEq(t, named, string(eve.expect("m").Info), "replayed")
		require.Empty(t, eve.expect("m").Info)
		eve.say(`{"type":"history","id":2,"payload":{"channel":"chat"}}`)
		var page historyPage
		require.NoError(t, json.Unmarshal(eve.expect("reply").Payload, &page))
		for _, messages := range [][]json.RawMessage{page.Messages, g.history("chat", "").Messages} {
			require.Len(t, messages, 2)
			require.Contains(t, string(messages[0]), `"info":`+named)
			require.NotContains(t, string(messages[1]), "info")
		}
		require.NoError(t, eve.Close())
	}
	for _, g := range gws {
		check(g)
	}
	for _, conn := range []io.Closer{ann, bob, stream.response.Body} {
		require.NoError(t, conn.Close())
	}
	for _, g := range gws {
		g.Stop()
	}
	check(serveCluster(t, 1, edit)[0])
}
