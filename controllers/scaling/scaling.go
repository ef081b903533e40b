package scaling

import (
	"cmp"
	"math"
	"slices"
)

// A Gateway is a pod, as the planner sees it.
type Gateway struct {
	Name string
	// Terminating gateways are draining.
	Terminating bool
	// Unschedulable pods have no node.
	Unschedulable bool
	Ready         bool
	// Outdated pods do not have the current settings.
	Outdated bool
	// Revision identifies the ReplicaSet of the pod.
	Revision string
	// Node and Zone are empty if unknown.
	Node, Zone string
	// Connections is negative if unknown.
	Connections int
	// Marked pods are the first that a ReplicaSet removes among equally ready ones.
	Marked bool
}

// A State is the actual and the desired state of a cluster.
type State struct {
	// Desired is how many gateways there should be.
	Desired int32
	// Exists is set if there is a Deployment. Otherwise, only Desired counts.
	Exists bool
	// Current is the Deployment's number of replicas.
	Current int32
	// Observed is set if the Deployment controller has seen the latest change.
	Observed bool
	// Rolling is set if the Deployment has pods to replace.
	Rolling bool
	// Refused is set if pods cannot be created, for example because of a quota.
	Refused bool
	// Held is set while a rollout is held. The Deployment would add faulty gateways, too.
	Held     bool
	Gateways []Gateway
}

// A Wait is the reason why scaling has to wait.
type Wait string

const (
	// WaitHold waits with scaling up until a rollout is no longer held.
	WaitHold Wait = "Hold"
	// WaitRollout waits for a rollout, during which a scale-down would affect several ReplicaSets.
	WaitRollout Wait = "Rollout"
	// WaitEnding waits until a removed gateway starts to terminate.
	WaitEnding Wait = "Ending"
	// WaitTerminating waits for a draining gateway.
	WaitTerminating Wait = "Terminating"
	// WaitMark waits until the mark is visible.
	WaitMark Wait = "Mark"
)

// A Step is what to do next, in this order: unmark, mark, then set the Deployment's replicas.
type Step struct {
	// Replicas is the Deployment's new number of replicas: 0, or at most one lower than before.
	Replicas int32
	// Victim is the gateway to remove, if any.
	Victim       string
	Mark, Unmark []string
	// Wait is empty if there is nothing to wait for.
	Wait Wait
}

// Plan returns the next step. Scaling up happens in one step and cancels a scale-down; scaling down
// removes one gateway at a time.
func Plan(s State) Step {
	live := slices.DeleteFunc(slices.Clone(s.Gateways), func(g Gateway) bool { return g.Terminating })
	// A gateway that is about to terminate keeps its mark until it does.
	ending := len(live) > int(s.Current) && revisions(live) == 1
	if !s.Exists || s.Desired >= s.Current {
		step := Step{Replicas: s.Desired}
		if s.Exists && s.Held && s.Desired > s.Current {
			step.Replicas, step.Wait = s.Current, WaitHold
		}
		if len(live) <= int(s.Desired) {
			step.Unmark = marked(live, "")
		}
		return step
	}
	hold, isRolling := Step{Replicas: s.Current}, s.Rolling || revisions(live) > 1
	switch {
	case ending, !s.Observed:
		hold.Wait = WaitEnding
	case isRolling && s.Desired == 0:
		// The rollout may never end, and it doesn't matter which gateways Kubernetes removes first.
		return Step{}
	case isRolling && !s.lacksRoom(live):
		hold.Wait, hold.Unmark = WaitRollout, marked(live, "")
	case len(live) < len(s.Gateways):
		hold.Wait, hold.Unmark = WaitTerminating, marked(live, "")
	case isRolling, len(live) < int(s.Current):
		// Kubernetes chooses the ReplicaSet, or pods are missing and no gateway has to terminate.
		return Step{Replicas: s.Current - 1, Unmark: marked(live, "")}
	default:
		return removeOne(s.Current, live)
	}
	return hold
}

// lacksRoom reports whether a rollout waits for pods that have no quota or no node. Scaling down
// must not wait for that rollout, because it makes the room. With more pods than a rollout has, one
// is about to terminate. In a hold, Kubernetes might keep a faulty gateway, not a working one.
func (s State) lacksRoom(live []Gateway) bool {
	isShort := s.Refused || slices.ContainsFunc(live, func(g Gateway) bool { return g.Unschedulable })
	return isShort && !s.Held && len(live) <= int(s.Current)+1
}

// removeOne marks a victim. Once it is marked, it lowers the number of replicas.
func removeOne(current int32, live []Gateway) Step {
	if len(live) == 0 {
		return Step{Replicas: current - 1}
	}
	v := victim(live)
	step := Step{Replicas: current - 1, Victim: v.Name, Unmark: marked(live, v.Name)}
	if !v.Marked {
		step.Replicas, step.Mark, step.Wait = current, []string{v.Name}, WaitMark
	}
	return step
}

// victim returns the gateway that is cheapest to remove, from the fullest node and zone. A marked
// one stays the victim when only the connections differ, so that the mark does not move with every
// client.
func victim(live []Gateway) Gateway {
	onNode, inZone := map[string]int{}, map[string]int{}
	for _, g := range live {
		onNode[g.Node]++
		inZone[g.Zone]++
	}
	// Nodes come first: a gateway that shares its node is never the last of its zone.
	return slices.MinFunc(live, func(a, b Gateway) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)),
			cmp.Compare(onNode[b.Node], onNode[a.Node]), cmp.Compare(inZone[b.Zone], inZone[a.Zone]), first(a.Marked, b.Marked),
			cmp.Compare(known(a.Connections), known(b.Connections)), cmp.Compare(a.Name, b.Name))
	})
}

func rank(g Gateway) int {
	switch {
	case g.Unschedulable:
		return 0
	case !g.Ready:
		return 1
	case g.Outdated:
		return 2
	}
	return 3
}

// first sorts true before false.
func first(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// known sorts an unknown number last.
func known(connections int) int {
	if connections < 0 {
		return math.MaxInt
	}
	return connections
}

// marked returns the names of the marked gateways, except one.
func marked(live []Gateway, except string) []string {
	var names []string
	for _, g := range live {
		if g.Marked && g.Name != except {
			names = append(names, g.Name)
		}
	}
	slices.Sort(names)
	return names
}

func revisions(live []Gateway) int {
	seen := map[string]bool{}
	for _, g := range live {
		seen[g.Revision] = true
	}
	return len(seen)
}
