package scaling

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func state(desired, current int32, gateways ...Gateway) State {
	return State{Desired: desired, Exists: true, Current: current, Observed: true, Gateways: gateways}
}

func serving(name string, connections int) Gateway {
	return Gateway{Name: name, Ready: true, Revision: "1", Connections: connections}
}

func with(g Gateway, change func(*Gateway)) Gateway {
	change(&g)
	return g
}

func mark(g *Gateway)  { g.Marked = true }
func drain(g *Gateway) { g.Terminating = true }

func TestPlan(t *testing.T) {
	a, b, c := serving("a", 3), serving("b", 2), serving("c", 1)
	pending := Gateway{Name: "d", Unschedulable: true, Revision: "2"}
	tests := map[string]struct {
		state State
		want  Step
	}{
		"new cluster":             {State{Desired: 3}, Step{Replicas: 3}},
		"deleted Deployment":      {State{Desired: 1, Current: 3}, Step{Replicas: 1}},
		"nothing to do":           {state(3, 3, a, b, c), Step{Replicas: 3}},
		"scale up":                {state(9, 3, a, b, c), Step{Replicas: 9}},
		"scale up while draining": {state(3, 2, a, b, with(c, drain)), Step{Replicas: 3}},
		"scale-down cancelled":    {state(3, 3, a, b, with(c, mark)), Step{Replicas: 3, Unmark: []string{"c"}}},
		"scale down, mark": {
			state(1, 3, a, b, c),
			Step{Replicas: 3, Victim: "c", Mark: []string{"c"}, Wait: WaitMark},
		},
		"scale down, remove":    {state(1, 3, a, b, with(c, mark)), Step{Replicas: 2, Victim: "c"}},
		"busier gateway marked": {state(1, 3, a, with(b, mark), c), Step{Replicas: 2, Victim: "b"}},
		"ready gateway marked": {
			state(1, 3, a, with(b, mark), with(c, func(g *Gateway) { g.Ready = false })),
			Step{Replicas: 3, Victim: "c", Mark: []string{"c"}, Unmark: []string{"b"}, Wait: WaitMark},
		},
		"two gateways marked": {
			state(1, 3, a, with(b, mark), with(c, mark)),
			Step{Replicas: 2, Victim: "c", Unmark: []string{"b"}},
		},
		"Deployment not observed": {
			State{Desired: 1, Exists: true, Current: 2, Gateways: []Gateway{a, with(c, mark)}},
			Step{Replicas: 2, Wait: WaitEnding},
		},
		"removal pending":      {state(1, 2, a, b, with(c, mark)), Step{Replicas: 2, Wait: WaitEnding}},
		"last removal pending": {state(2, 2, a, b, with(c, mark)), Step{Replicas: 2}},
		"one is draining":      {state(1, 2, a, b, with(c, drain)), Step{Replicas: 2, Wait: WaitTerminating}},
		"unmarked gateway is draining": {
			state(1, 2, a, with(b, mark), with(c, drain)),
			Step{Replicas: 2, Wait: WaitTerminating, Unmark: []string{"b"}},
		},
		"missing pods": {state(1, 5, with(b, mark), with(a, mark)), Step{Replicas: 4, Unmark: []string{"a", "b"}}},
		"no pods":      {state(1, 3), Step{Replicas: 2}},
		"to zero":      {state(0, 1, with(a, mark)), Step{Replicas: 0, Victim: "a"}},
		"rollout": {
			State{
				Desired: 1, Exists: true, Current: 3, Observed: true, Rolling: true,
				Gateways: []Gateway{a, b, with(c, mark)},
			},
			Step{Replicas: 3, Wait: WaitRollout, Unmark: []string{"c"}},
		},
		"to zero in a rollout": {
			State{Exists: true, Current: 2, Observed: true, Rolling: true, Gateways: []Gateway{a, b}}, Step{},
		},
		"to zero in a hold":          {state(0, 2, a, b, with(c, func(g *Gateway) { g.Revision = "2" })), Step{}},
		"a rollout without a node":   {state(1, 3, a, b, c, pending), Step{Replicas: 2}},
		"its removal is pending":     {state(1, 2, a, b, c, pending), Step{Replicas: 2, Wait: WaitRollout}},
		"its removed gateway drains": {state(1, 2, a, b, with(c, drain), pending), Step{Replicas: 2, Wait: WaitTerminating}},
		"a hold without a node": {
			State{Desired: 1, Exists: true, Current: 2, Observed: true, Held: true, Gateways: []Gateway{a, b, pending}},
			Step{Replicas: 2, Wait: WaitRollout},
		},
		"two revisions": {
			state(1, 2, a, b, with(c, func(g *Gateway) { g.Revision = "2" })),
			Step{Replicas: 2, Wait: WaitRollout},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, Plan(test.state)) })
	}
}

func TestVictim(t *testing.T) {
	// Ordered from the best victim to the worst.
	order := []Gateway{
		{Name: "h", Unschedulable: true, Connections: -1},
		{Name: "g", Connections: -1, Revision: "1"},
		with(serving("f", 9), func(g *Gateway) { g.Outdated = true }),
		with(serving("e", 9), mark),
		serving("d", 1),
		serving("b", 2),
		serving("c", 2),
		serving("a", -1),
	}
	for len(order) > 0 {
		require.Equal(t, order[0].Name, victim(order).Name)
		require.Equal(t, order[0].Name, victim(slices.Concat(order[1:], order[:1])).Name, "in any order")
		order = order[1:]
	}
}

func TestScalingDownKeepsGatewaysSpread(t *testing.T) {
	on := func(name, node, zone string, connections int) Gateway {
		return with(serving(name, connections), func(g *Gateway) { g.Node, g.Zone = node, zone })
	}
	live := []Gateway{on("a", "1", "x", 1), on("b", "1", "x", 2), on("c", "2", "x", 8), on("d", "2", "x", 9), on("e", "3", "y", 0)}
	for _, want := range []string{"a", "c", "b", "e"} {
		require.Equal(t, want, Plan(state(1, int32(len(live)), live...)).Victim)
		live = slices.DeleteFunc(live, func(g Gateway) bool { return g.Name == want })
	}
}
