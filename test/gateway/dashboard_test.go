package gateway_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/hub"
)

// view fetches data of the dashboard.
func view[T any](t *testing.T, s *server, path string) (got T) {
	t.Helper()
	code, body := s.get(path)
	require.Equal(t, http.StatusOK, code, body)
	require.NoError(t, json.Unmarshal([]byte(body), &got))
	return got
}

func TestOverviewShowsThisGateway(t *testing.T) {
	t.Parallel()
	cluster, use := newCluster()
	cluster.setPeers(gateway.PeerStatus{
		Node: "gw-1", Boot: "b1", Address: "a", Version: "v", State: "live", InStep: true, Draining: true,
		LinkedIn: true, LinkedOut: true, QueuedBytes: 7, HeardMs: 12, Error: "e",
	})
	s := serve(t, use).ready()
	ann := s.member("ann")
	ann.join("r")
	ann.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":1,"except":"none"}}`)
	ann.expect("m")
	ann.expect("reply")

	var o overview.Overview
	eventually(t, func() bool {
		o = view[overview.Overview](t, s, "/ui/api/overview")
		return len(o.Gateways[0].History) > 0
	}, "the first step of the history")
	require.False(t, o.Actions, "off by default")
	require.Equal(t, []string{"default", "gw-0"}, []string{o.Cluster, o.Answered})
	g := o.Gateways[0]
	require.Equal(t, []string{"gw-0", "default", "serving"}, []string{g.Node, g.Cluster, g.Drain.Phase})
	require.Equal(t, []int{1, 20_000, 1, 1}, []int{g.Connections, g.MaxConnections, g.Channels, g.Members})
	require.Equal(t, []overview.Peer{{
		Node: "gw-1", Boot: "b1", Address: "a", Version: "v", State: "live", InStep: true, Draining: true,
		LinkedIn: true, LinkedOut: true, QueuedBytes: 7, HeardMs: 12, Error: "e",
	}}, g.Peers)
	first := g.History[0]
	require.Equal(t, 1, first.Connections)
	require.InDelta(t, 1, first.In*first.Seconds, 0.01, "one publish")
	require.InDelta(t, 5, first.Out*first.Seconds, 0.01, "welcome, snapshot, join's reply, event, publish's reply")
	require.NotNil(t, first.P99Ms)
	require.Positive(t, *first.P99Ms)
	require.Equal(t, g.History[len(g.History)-1], *g.Figures)

	later := view[overview.Overview](t, s, "/ui/api/overview?since=99999999999")
	require.Empty(t, later.Gateways[0].History)

	// The fields of /status that the operator, `starling status` and `kubectl starling` read match.
	require.NoError(t, ann.Close())
	s.StartDrain(gateway.DrainRequest{Reason: "test", Lease: time.Hour})
	s.awaitPhase(drain.PhaseDrained)
	var status, shown overview.Gateway
	eventually(t, func() bool {
		status = view[overview.Gateway](t, s, "/status")
		shown = view[overview.Overview](t, s, "/ui/api/overview").Gateways[0]
		shown.History, shown.Errors, shown.Unseen = nil, nil, nil
		return status.Figures.At == shown.Figures.At
	}, "figures")
	require.Equal(t, shown, status)
}

func TestOverviewSaysThatOthersCannotBeAsked(t *testing.T) {
	cluster, use := newCluster()
	cluster.ask = func(context.Context, string, []byte) ([]gateway.Reply, error) {
		return nil, errors.New("too many questions")
	}
	code, body := serve(t, use).ready().get("/ui/api/overview")
	require.Equal(t, http.StatusOK, code)
	require.Contains(t, body, "too many questions")
}

func TestOverviewShowsWarnings(t *testing.T) {
	cluster, use := newCluster()
	s := serve(t, use).ready()
	require.Empty(t, view[overview.Overview](t, s, "/ui/api/overview").Gateways[0].Errors)
	cluster.host.Logger.Warn("link broke", "peer", "gw-1")
	cluster.host.Logger.Info("link works", "peer", "gw-1")
	got := view[overview.Overview](t, s, "/ui/api/overview").Gateways[0].Errors
	require.Len(t, got, 1)
	require.Equal(t, []string{"warn", "link broke", "peer=gw-1"}, []string{got[0].Level, got[0].Message, got[0].Detail})
}

func TestDashboardShowsTheHistory(t *testing.T) {
	s := serve(t, keepHistory)
	require.True(t, s.Status().Stored.Complete, "from the start")
	ann := s.member("ann")
	ann.join("chat")
	ann.join("chat2")
	for _, channel := range []string{"chat", "chat", "chat2"} {
		ann.send(channel, 1)
	}
	stored := view[overview.Overview](t, s, "/ui/api/overview").Gateways[0].Stored
	require.Positive(t, stored.Bytes)
	require.Equal(t, overview.Stored{Messages: 3, Bytes: stored.Bytes, MaxBytes: 64 << 20, Complete: true}, *stored)
	require.Equal(t, stored, view[overview.Gateway](t, s, "/status").Stored)
	for channel, want := range map[string]int{"chat": 2, "news": 0} {
		require.Equal(t, want, view[overview.ChannelDetail](t, s, "/ui/api/channel?name="+channel).Stored, channel)
	}
}

func TestDashboardDrainsAndDisconnects(t *testing.T) {
	_, use := newCluster()
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		use(c, o)
		c.UIActions, c.Drain.Deregister, c.Drain.Window = true, "0s", "1h"
	}).ready()
	ann := s.member("ann")
	before := view[overview.Overview](t, s, "/ui/api/overview")
	require.True(t, before.Actions)
	boot := `{"boot": "` + before.Gateways[0].Boot + `"`

	code, body := s.askAdmin(http.MethodPost, "/ui/api/drain", "localhost", "", boot+`}`)
	require.Equal(t, http.StatusOK, code, body)
	ann.expect("reconnect")
	require.Equal(t, "requested on the dashboard", s.DrainStatus().Reason)
	require.NotNil(t, s.DrainStatus().LeaseUntil, "must have a lease")
	code, body = s.askAdmin(http.MethodPost, "/ui/api/drain", "localhost", "", boot+`, "cancel": true}`)
	require.Equal(t, http.StatusOK, code, body)
	require.Equal(t, drain.PhaseServing, s.DrainStatus().Phase)

	code, body = s.askAdmin(http.MethodPost, "/ui/api/disconnect", "localhost", "", `{"member": "ann"}`)
	require.Equal(t, http.StatusOK, code, body)
	ann.expectClose(1008)
}

func TestDashboardShowsMessagesOfAllGateways(t *testing.T) {
	t.Parallel()
	a, b := meshedWith(t, func(c *gateway.Config) {
		configure(c, "auth.type=Anonymous", "uiActions=true", "history.rules=[{channels: [kept], messages: 5}]",
			"auth.rules=[{channels: ['*'], allow: [join, publish, presence, edit]}]")
	})
	for _, channel := range []string{"kept", "live"} {
		shown := func() []string {
			var list []string
			for _, m := range view[overview.ChannelDetail](t, a, "/ui/api/channel?name="+channel).Messages {
				list = append(list, m.From+" "+m.Type+" "+m.Payload)
			}
			return list
		}
		require.Empty(t, shown())
		ann := b.member("ann")
		ann.join(channel)
		ann.say(`{"type":"publish","id":1,"payload":{"channel":%q,"type":"m","payload":{"n":1}}}`, channel)
		mid := ann.reply().get(t, "mid")
		eventually(t, func() bool { return len(shown()) == 1 }, "the client's message")
		time.Sleep(2 * time.Millisecond) // messages of the same millisecond can have any order

		code, body := a.askAdmin(http.MethodPost, "/ui/api/publish", "localhost", "", `{"channel": "`+channel+`", "type": "test", "payload": [1]}`)
		require.Equal(t, http.StatusOK, code, body)
		eventually(t, func() bool { return len(shown()) == 2 }, "the test event")
		require.Equal(t, []string{`ann m {"n":1}`, ` test [1]`}, shown())
		if channel == "kept" {
			ann.say(`{"type":"edit","id":2,"payload":{"channel":"kept","mid":%q,"payload":2}}`, mid)
			eventually(t, func() bool { return shown()[0] == "ann m 2" }, "the edit")
			ann.say(`{"type":"delete","id":3,"payload":{"channel":"kept","mid":%q}}`, mid)
			eventually(t, func() bool { return !strings.ContainsAny(shown()[0], "{2") }, "neither version remains")
		}
	}
}

func TestDashboardAsksForAnAPIKey(t *testing.T) {
	s := serve(t, withAPI(t))
	for token, want := range map[string]int{"": http.StatusUnauthorized, shopKey: http.StatusOK} {
		status, body := s.askAdmin(http.MethodGet, "/ui/api/channels", "localhost", token, "")
		require.Equal(t, want, status, body)
	}
}

func TestOverviewShowsSlowClients(t *testing.T) {
	s := serve(t, set("capacity.sendQueueBytes=16777216"))
	s.member("ann").join("r") // and reads no more
	var shown overview.Gateway
	eventually(t, func() bool {
		_, err := s.Hub().Publish("r", "m", strings.Repeat("x", 200_000), hub.PublishOptions{})
		require.NoError(t, err)
		shown = view[overview.Overview](t, s, "/ui/api/overview").Gateways[0]
		return shown.SlowTotal == 1
	}, "a slow client")
	require.Equal(t, "ann", shown.Slow[0].Member)
}
