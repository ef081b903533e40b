package messages

import (
	"encoding/hex"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/link/linktest"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/otlp"
)

// add adds a gateway without history.
func (p *pair) add(boot hub.Boot) (*Peer, *linktest.Sender) {
	sent := &linktest.Sender{}
	g := roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, boot, "", time.Now())
	g.LinkedOut(0)
	peer := p.Add(g, sent)
	peer.SetBudget(1<<20, 1<<20)
	return peer, sent
}

// Interested gateways get a publish, and all others its key. A gateway that has stopped gets a gap
// if it returns, but not for signals.
func TestWhoGetsAPublish(t *testing.T) {
	p := newPair(t, nil)
	_, idle := p.add(8)
	stopped, missed := p.add(9)
	bored, nothing := p.add(10)
	p.peer.SendGapIfPublished()
	require.Empty(t, p.sent.Take(-1), "nothing was published yet")
	stopped.gateway.Gone()
	bored.gateway.Gone()
	e := &hub.Event{Type: "chat", Channel: "room", From: "ann", MID: "m"}
	signal := &hub.Event{Type: "cursor", Channel: "room", From: "ann", MID: "s", Signal: &hub.Signal{Latest: "cursor"}}
	p.Forward(e, hub.PublishOptions{From: "ann", MID: "m", Key: "k"}, []hub.Boot{7, 9, 11})
	p.Forward(signal, hub.PublishOptions{From: "ann", MID: "s"}, []hub.Boot{7, 10})
	keyed, plain := message.New(e, &hub.PublishOptions{Key: "k"}), message.New(signal, &hub.PublishOptions{})
	require.Equal(t, []linktest.Frame{
		{Class: link.ClassPublish, Kind: wire.KindPublish, Seq: 1, Body: keyed.Encode()},
		{Class: link.ClassPublish, Kind: wire.KindPublish, Seq: 2, Body: plain.Encode(), Pace: link.Pace{Unawaited: true}},
	}, p.sent.Take(-1))
	requireCount(t, 2, p.metrics.publishesOut)
	keys := idle.Take(-1)
	require.Equal(t, []link.Kind{wire.KindKey}, linktest.Kinds(keys))
	require.Equal(t, keyFrame{"ann", "room", "k", "m"}.encode(), keys[0].Body)

	idle.Budget[link.ClassPublish] = 1
	p.Forward(e, hub.PublishOptions{Key: "k"}, nil)
	requireCount(t, 1, p.metrics.keysDropped)
	for _, sent := range []*linktest.Sender{p.sent, missed, nothing} {
		sent.Take(-1) // the keys
	}
	for _, peer := range []*Peer{stopped, bored} {
		peer.gateway.LinkedOut(0)
		peer.Linked()
	}
	require.Empty(t, takeGap(t, missed.Take(-1)), "in all channels")
	require.Empty(t, nothing.Take(-1))
	p.peer.SendGapIfPublished()
	require.Empty(t, takeGap(t, p.sent.Take(-1)), "in all channels")
}

// Frames of the history wait for room, except for what a gateway has.
func TestHistoryFrames(t *testing.T) {
	p := newPair(t, nil)
	p.peer.gateway.LinkedOut(wire.FeatureHistory)
	outsider, without := p.add(8)
	p.ForwardStored("room", []byte("body"), []hub.Boot{7, 8, 9})
	require.Empty(t, p.sent.Take(-1), "it gets the publish from the history")
	require.Len(t, without.Take(-1), 1)
	without.Budget[link.ClassPublish] = 1
	p.ForwardStored("full", []byte("body"), []hub.Boot{8})
	outsider.Linked()
	require.Equal(t, []string{"full"}, takeGap(t, without.Take(-1)))

	send := func(boot hub.Boot) (sent []bool) {
		seq, ok := p.SendStored(boot, "room", []byte("body"), link.Pace{})
		require.Equal(t, ok, seq == p.sent.Seq)
		sent = append(sent, ok)
		for _, kind := range []link.Kind{wire.KindRecords, wire.KindArchived, wire.KindInventory} {
			seq, ok := p.Send(boot, kind, []byte("body"))
			require.Equal(t, ok, seq == p.sent.Seq)
			sent = append(sent, ok)
		}
		return sent
	}
	require.Equal(t, []bool{true, true, true, true}, send(7))
	require.Equal(t, []linktest.Frame{
		{Class: link.ClassPublish, Kind: wire.KindStored, Seq: 1, Body: []byte("body")},
		{Class: link.ClassPublish, Kind: wire.KindRecords, Seq: 2, Body: []byte("body")},
		{Class: link.ClassState, Kind: wire.KindArchived, Seq: 3, Body: []byte("body"), Pace: link.Pace{Unawaited: true}},
		{Class: link.ClassState, Kind: wire.KindInventory, Seq: 4, Body: []byte("body")},
	}, p.sent.Take(-1))
	requireCount(t, 2, p.metrics.publishesOut)
	for _, kind := range []link.Kind{wire.KindRecords, wire.KindReads, wire.KindRenewals, wire.KindDeletions} {
		p.Send(7, kind, nil)
		require.Equal(t, link.ClassPublish, p.sent.Take(-1)[0].Class, "it must not delay presence")
	}
	require.Equal(t, []bool{false, false, false, false}, send(9), "an unknown gateway")
	require.True(t, p.HasRoom(7))
	require.False(t, p.HasRoom(9))
	_, _ = p.SendStored(7, "room", make([]byte, recordsAhead), link.Pace{})
	require.False(t, p.HasRoom(7))
	paused, _ := p.pauses.current()
	require.NotNil(t, paused, "publishers wait")
	p.peer.Reset()
	p.sent.Budget = [2]int{1, 1}
	require.Equal(t, []bool{false, false, false, true}, send(7))
	paused, _ = p.pauses.current()
	require.NotNil(t, paused, "the history has to send it later")
}

// The last gateway to leave waits for the others, if there are any.
func TestAllLeave(t *testing.T) {
	p := newPair(t, nil)
	require.False(t, p.AllLeave())
	p.peer.gateway.Found(roster.Sighting{Draining: true})
	require.True(t, p.AllLeave())
	other, _ := p.add(8)
	require.False(t, p.AllLeave())
	other.gateway.LinkedIn(wire.Presence, true)
	other.gateway.Leaves()
	require.True(t, p.AllLeave())
	p.peer.gateway.Gone()
	require.True(t, p.AllLeave())
	other.gateway.UnlinkedIn(wire.Presence)
	require.False(t, p.AllLeave(), "nobody is left")
}

// A keeper has the history of the channel "stored".
type keeper struct{ hub.History }

func (keeper) Keeps(channel string) bool { return channel == "stored" }
func (keeper) Offset(string) string      { return "" }

// Clients get the publishes and gaps of other gateways, but no retries.
func TestPublishesAreDelivered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, c := newPair(t, nil), &conn{}
		h := hub.New(hub.Options{History: keeper{}})
		defer h.Close()
		p.Start(h)
		begin := time.Now()
		for _, channel := range []string{"room", "stored"} {
			_, err := h.Join(channel, "bob", c, hub.JoinOptions{Presence: hub.PresenceNone})
			require.NoError(t, err)
		}
		apply := func(kind link.Kind, body []byte) {
			require.NoError(t, p.peer.Apply(link.Frame{Kind: kind, Body: body}))
			clear(body) // the link reuses it
		}
		publish := func(text, key string) []byte {
			m := message.Message{Type: "chat", Channel: "room", From: "ann", MID: text, Payload: []byte(text), Key: key}
			return m.Encode()
		}
		apply(wire.KindPublish, publish("1", "k1"))
		apply(wire.KindPublish, publish("1", "k1"))
		apply(wire.KindKey, keyFrame{"ann", "room", "k2", "2"}.encode())
		require.Equal(t, map[string]string{"ann room k1": "1", "ann room k2": "2"}, p.keys)
		apply(wire.KindPublish, publish("2", "k2"))
		apply(wire.KindPublish, publish("3", ""))
		require.Equal(t, []string{"chat room 1", "chat room 3"}, c.take())
		requireCount(t, 4, p.metrics.publishesIn)
		requireCount(t, 2, p.metrics.duplicates)
		apply(wire.KindPublish, (&message.Message{Type: "chat", Channel: "room", Except: message.Except{Member: "bob"}}).Encode())
		apply(wire.KindGap, gapFrame{[]string{"elsewhere"}}.encode())
		require.Empty(t, c.take())

		p.peer.gateway.LinkedOut(wire.FeatureHistory)
		apply(wire.KindGap, gapFrame{[]string{"room", "elsewhere"}}.encode())
		apply(wire.KindGap, gapFrame{}.encode())
		require.Equal(t, []string{"gap room from b", "gap room from b"}, c.take(), "stored messages arrive later")
		p.peer.gateway.LinkedOut(0)
		apply(wire.KindGap, gapFrame{}.encode())
		require.ElementsMatch(t, []string{"gap room from b", "gap stored from b"}, c.take())
		requireCount(t, 4, p.metrics.gaps)

		// A slow client delays others for a while only.
		p.lags = true
		apply(wire.KindPublish, publish("4", ""))
		require.Equal(t, p.cfg.LagPause, time.Since(begin))
		require.Equal(t, []string{"chat room 4"}, c.take())
	})
}

// While a gateway is behind, a signal only replaces one with the same channel, sender and name. A
// lost message is a gap in its channel.
func TestSignalsWaitForAcknowledgements(t *testing.T) {
	p := newPair(t, nil)
	p.sent.Budget[link.ClassPublish] = 1
	for _, text := range []string{"a ann x old", "a ann x", "b ann x", "a bob x", "a ann y"} {
		words := strings.Fields(text)
		e := &hub.Event{Type: "t", Channel: words[0], From: words[1], Signal: &hub.Signal{Latest: words[2]}, MID: text}
		p.Forward(e, hub.PublishOptions{}, []hub.Boot{7})
	}
	p.Forward(&hub.Event{Type: "chat", Channel: "room"}, hub.PublishOptions{}, []hub.Boot{7})
	p.sent.Budget[link.ClassPublish] = 0
	p.peer.Acked(0)
	require.Equal(t, []string{"room"}, takeGap(t, p.sent.Take(1)))
	var got []string
	for _, f := range p.sent.Take(-1) {
		signal, err := message.Decode(f.Body)
		require.NoError(t, err)
		got = append(got, signal.MID)
	}
	require.ElementsMatch(t, []string{"a ann x", "b ann x", "a bob x", "a ann y"}, got)
}

// A trace follows a publish to other gateways, and shows whether they have delivered it.
func TestPublishesAreTraced(t *testing.T) {
	p, receiver, h := newPair(t, nil), otlp.New(t), hub.New(hub.Options{})
	defer h.Close()
	p.Start(h)
	_, err := h.Join("room", "bob", &conn{}, hub.JoinOptions{})
	require.NoError(t, err)
	tracing := telemetry.TracerConfig{Endpoint: receiver.URL, SampleRatio: 1, MaxPerSecond: 100}
	p.cfg.Tracer, err = telemetry.NewTracer(tracing, p.cfg.Logger, prometheus.NewRegistry())
	require.NoError(t, err)
	_, other := p.add(8)
	trace := &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{2}}
	p.Forward(&hub.Event{Type: "chat", Channel: "room"}, hub.PublishOptions{Key: "k", Trace: trace}, []hub.Boot{7, 8})
	body := p.sent.Take(-1)[0].Body
	require.Same(t, &body[0], &other.Take(-1)[0].Body[0], "it is encoded once for all gateways")
	for range 2 {
		require.NoError(t, p.peer.Apply(link.Frame{Kind: wire.KindPublish, Body: body}))
	}
	p.cfg.Tracer.Shutdown(t.Context())

	id := hex.EncodeToString(trace.TraceID[:])
	p.peer.Acked(p.sent.Seq)
	require.Equal(t, []string{"trace_id=" + id}, exemplars(t, p.metrics.publishAck))
	forward := receiver.Await(1, "the sender", otlp.Named("forward", id))[0]
	got := receiver.Await(2, "the receiver", otlp.Named("deliver", id))
	require.Equal(t, []any{forward.SpanID, "b", int64(1), "duplicate"}, []any{
		got[0].ParentID, got[0].Attributes["starling.peer"], got[0].Attributes["starling.deliveries"],
		got[1].Attributes["error.type"],
	})
}

func TestEmptyFramesAreRefused(t *testing.T) {
	for _, kind := range []link.Kind{wire.KindPublish, wire.KindGap, wire.KindKey, link.KindRequest, link.KindAnswer} {
		require.Error(t, newPair(t, nil).peer.Apply(link.Frame{Kind: kind}), kind)
	}
}

// While the clients' output is corked, other frames for them wait, too.
func TestOnlyTheLastFrameCorksAndNotWhileItWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, begin := newPair(t, nil), time.Now()
		var calls []string
		p.cfg.Cork = func() { calls = append(calls, "cork after "+time.Since(begin).String()) }
		p.cfg.Uncork = func() { calls = append(calls, "uncork") }
		p.BeginDelivery(link.Frame{})()
		p.lags = true
		require.Error(t, p.peer.Apply(link.Frame{Kind: wire.KindPublish, IsLast: true}))
		require.Equal(t, []string{"cork after 1s", "uncork"}, calls)
	})
}
