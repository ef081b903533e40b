package roster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

var limits = roster.Config{
	Silence: 3 * time.Second, NodeGrace: 10 * time.Second, SilentGrace: 35 * time.Second, DisconnectGrace: 5 * time.Second,
	Began: time.Unix(1e9, 0),
}

// A step is evidence that arrives at a time, and what follows from it at the next check.
type step struct {
	at       time.Duration
	evidence func(g *roster.Gateway)
	state    roster.State
	events   []roster.Event
}

func found(g *roster.Gateway)   { g.Found(roster.Sighting{}) }
func died(g *roster.Gateway)    { g.Died() }
func refused(g *roster.Gateway) { g.Gone() }
func leaves(g *roster.Gateway)  { g.Leaves() }
func silent(*roster.Gateway)    {}

func connected(g *roster.Gateway) {
	g.LinkedIn(wire.Messages, true)
	g.LinkedIn(wire.Presence, true)
}

func disconnected(g *roster.Gateway) {
	g.UnlinkedIn(wire.Messages)
	g.UnlinkedIn(wire.Presence)
}

func all(evidence ...func(*roster.Gateway)) func(*roster.Gateway) {
	return func(g *roster.Gateway) {
		for _, e := range evidence {
			e(g)
		}
	}
}

// Every way from a gateway's first sign to its last one. Data arrives only at the beginning, unless
// a step says so.
func TestStates(t *testing.T) {
	const s = time.Second
	heard := func(at time.Duration) func(*roster.Gateway) {
		return func(g *roster.Gateway) { g.Heard(limits.Began.Add(at)) }
	}
	for name, steps := range map[string][]step{
		"crashed": {
			{0, found, roster.Joining, nil},
			{0, connected, roster.Live, nil},
			{1 * s, disconnected, roster.Live, nil},
			{1 * s, refused, roster.Lost, []roster.Event{roster.WasLost, roster.Missed}},
			{2 * s, silent, roster.Lost, nil},
			{9 * s, died, roster.Lost, nil},
			{10 * s, silent, roster.Dead, []roster.Event{roster.Expired, roster.Forgotten}},
			{99 * s, all(found, connected), roster.Joining, nil},
		},
		"unreachable": {
			{0, all(found, connected), roster.Live, nil},
			{3 * s, silent, roster.Live, nil},
			{4 * s, silent, roster.Lost, []roster.Event{roster.WasLost}},
			{9 * s, died, roster.Lost, nil},
			{10 * s, silent, roster.Lost, []roster.Event{roster.Missed}},
			{34 * s, silent, roster.Lost, nil},
			{35 * s, found, roster.Joining, []roster.Event{roster.Expired}},
			{36 * s, all(heard(36*s), connected), roster.Live, nil},
		},
		"shut down": {
			{0, all(found, connected), roster.Live, nil},
			{1 * s, leaves, roster.Leaving, nil},
			{2 * s, disconnected, roster.Leaving, []roster.Event{roster.WasLost}},
			{4 * s, refused, roster.Leaving, nil},
			{5 * s, died, roster.Dead, []roster.Event{roster.Expired, roster.Forgotten}},
		},
		"silent for a while": {
			{0, all(found, connected), roster.Live, nil},
			{4 * s, silent, roster.Lost, []roster.Event{roster.WasLost}},
			{5 * s, heard(5 * s), roster.Live, []roster.Event{roster.Returned}},
			{16 * s, silent, roster.Lost, []roster.Event{roster.WasLost, roster.Missed}},
			{17 * s, heard(17 * s), roster.Live, []roster.Event{roster.Returned}},
			{28 * s, silent, roster.Lost, []roster.Event{roster.WasLost, roster.Missed}},
		},
		"silent while nobody checked": {
			{0, all(found, connected), roster.Live, nil},
			{4 * s, silent, roster.Lost, []roster.Event{roster.WasLost}},
			{40 * s, silent, roster.Joining, []roster.Event{roster.Missed, roster.Expired}},
		},
		"connects again": {
			{0, all(found, connected), roster.Live, nil},
			{1 * s, all(disconnected, refused), roster.Lost, []roster.Event{roster.WasLost, roster.Missed}},
			{2 * s, all(connected, heard(2*s)), roster.Live, nil},
			{3 * s, func(g *roster.Gateway) { g.LinkedOut(0) }, roster.Live, nil},
			{4 * s, disconnected, roster.Live, nil}, // nothing was refused since
			{5 * s, refused, roster.Lost, []roster.Event{roster.WasLost, roster.Missed}},
		},
		"takes its close notice back": {
			{0, all(found, connected, leaves), roster.Leaving, nil},
			{1 * s, func(g *roster.Gateway) { g.LinkedIn(wire.Messages, false) }, roster.Leaving, nil},
			{1 * s, connected, roster.Live, nil},
		},
		"dead according to memberlist only": {
			{0, all(found, connected, died), roster.Live, nil},
			{1 * s, disconnected, roster.Lost, []roster.Event{roster.WasLost}},
		},
		"never connected": {
			{0, found, roster.Joining, nil},
			{99 * s, silent, roster.Joining, nil},
			{99 * s, died, roster.Dead, []roster.Event{roster.Forgotten}},
			{99 * s, silent, roster.Dead, nil},
		},
		"never found": {
			{3 * s, silent, roster.Dead, nil},
			{4 * s, silent, roster.Dead, []roster.Event{roster.Forgotten}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := roster.New(limits, 1, "gw-1", limits.Began)
			for i, s := range steps {
				s.evidence(g)
				require.Equal(t, s.events, g.Check(limits.Began.Add(s.at)), "step %d", i+1)
				require.Equal(t, s.state, g.State(), "step %d", i+1)
				require.Equal(t, s.state == roster.Leaving, g.HasLeft(), "step %d", i+1)
				if s.state != roster.Leaving {
					require.Equal(t, s.state == roster.Live, g.IsHeard(), "step %d", i+1)
					require.Equal(t, s.state == roster.Lost, g.IsUnheard(), "step %d", i+1)
				}
			}
		})
	}
}

// What is sent to a gateway that has stopped would be lost.
func TestHasStopped(t *testing.T) {
	for name, tt := range map[string]struct {
		evidence       func(*roster.Gateway)
		stopped, ended bool
	}{
		"new":                         {found, false, false},
		"refused before it connected": {refused, true, true},
		"refused while connected":     {all(connected, refused), false, false},
		"disconnected":                {all(connected, disconnected), false, false},
		"left":                        {all(connected, leaves), false, false},
		"left and disconnected":       {all(connected, leaves, disconnected), true, false},
		"disconnected and left":       {all(connected, disconnected, leaves), true, false},
		"one lane is still connected": {
			all(connected, refused, func(g *roster.Gateway) { g.UnlinkedIn(wire.Presence) }), true, false,
		},
		"connected after a refusal": {all(refused, connected), false, false},
		"left for good": {all(connected, leaves, disconnected, func(g *roster.Gateway) {
			g.Check(limits.Began.Add(time.Second))
			g.Check(limits.Began.Add(time.Hour))
		}), false, false},
		"linked again": {all(refused, func(g *roster.Gateway) { g.LinkedOut(0) }), false, false},
	} {
		g := roster.New(limits, 1, "gw-1", limits.Began)
		tt.evidence(g)
		require.Equal(t, []bool{tt.stopped, tt.ended}, []bool{g.IsGone(), g.IsFullyReceived()}, name)
	}
}

func TestGrace(t *testing.T) {
	for want, evidence := range map[time.Duration]func(*roster.Gateway){
		limits.SilentGrace: silent, limits.NodeGrace: refused, limits.DisconnectGrace: all(leaves, refused),
	} {
		g := roster.New(limits, 1, "gw-1", limits.Began)
		evidence(g)
		require.Equal(t, want, g.Grace())
	}
}

// A stream that continues one whose entries were dropped has to start over.
func TestUnknownStreams(t *testing.T) {
	g := roster.New(limits, 1, "gw-1", limits.Began)
	require.False(t, g.LinkedIn(wire.Presence, false))
	require.False(t, g.IsKnown())
	require.True(t, g.LinkedIn(wire.Messages, false), "messages are never dropped")
	require.True(t, g.IsLinkedIn(wire.Messages))
	require.False(t, g.IsKnown())
	require.False(t, g.IsLinkedIn(wire.Messages, wire.Presence))
	require.True(t, g.LinkedIn(wire.Presence, true))
	require.True(t, g.IsLinkedIn(wire.Messages, wire.Presence))
	require.True(t, g.LinkedIn(wire.Presence, false))
	require.True(t, g.IsKnown())
}

func TestFeatures(t *testing.T) {
	now := limits.Began.Add(time.Hour)
	g := roster.New(limits, 1, "gw-1", now)
	require.Equal(t, []any{hub.Boot(1), "gw-1", now}, []any{g.Boot, g.Node, g.HeardAt()})
	require.False(t, g.HasHistory() || g.IsDraining() || g.IsMet() || g.IsAlive())
	for _, s := range []roster.Sighting{{Draining: true}, {History: true}} {
		g.Found(s)
		require.Equal(t, s.History, g.HasHistory())
		require.Equal(t, s.Draining, g.IsDraining())
		require.True(t, g.IsAlive())
	}
	_, known := g.Has(wire.FeatureDeletions)
	require.False(t, known)
	g.LinkedOut(wire.FeatureDeletions)
	require.False(t, g.HasHistory(), "this one has none")
	has, known := g.Has(wire.FeatureDeletions)
	require.True(t, has && known && g.IsMet())
	g.LinkedOut(wire.FeatureHistory)
	require.True(t, g.HasHistory())
}
