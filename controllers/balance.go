package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// Rebalancing states that gateways report.
const (
	rebalanceEven     = "even"
	rebalanceShedding = "shedding"
	rebalanceStopped  = "stopped"
)

// setBalanced sets the condition Balanced, or removes it if rebalancing is off.
func setBalanced(conditions *[]metav1.Condition, o *observation) {
	if o.cluster.Spec.Rebalance.Policy == settings.RebalanceOff {
		meta.RemoveStatusCondition(conditions, v1alpha1.ConditionBalanced)
		return
	}
	setCondition(conditions, balanced(o.snapshot.Gateways), o)
}

// balanced summarizes what the gateways report. Stopped rebalancing comes first,
// since someone has to fix it.
func balanced(all []gateways.Observation) metav1.Condition {
	const kind = v1alpha1.ConditionBalanced
	all = slices.SortedFunc(slices.Values(all), func(a, b gateways.Observation) int { return cmp.Compare(a.Pod, b.Pod) })
	reports := map[string][]string{}
	for _, g := range all {
		if !g.Terminating && g.Reading != nil {
			state, text := describeBalance(g)
			reports[state] = append(reports[state], text)
		}
	}
	list := func(state string) string { return strings.Join(reports[state], "; ") }
	switch {
	case len(reports[rebalanceStopped]) > 0:
		return condition(kind, metav1.ConditionFalse, ReasonRebalanceStopped,
			"rebalancing stopped because it had no effect: %s", list(rebalanceStopped))
	case len(reports[rebalanceShedding]) > 0:
		return condition(kind, metav1.ConditionFalse, ReasonRebalancing,
			"moving clients that have been connected for ten minutes to gateways with fewer, from %s", list(rebalanceShedding))
	case len(reports[""]) > 0:
		return condition(kind, metav1.ConditionUnknown, ReasonRebalanceResting, "rebalancing rests: %s", list(""))
	case len(reports) == 0:
		return condition(kind, metav1.ConditionUnknown, ReasonNotObserved, "no gateway has reported yet")
	default:
		return condition(kind, metav1.ConditionTrue, ReasonEven, "connections are evenly distributed")
	}
}

// describeBalance returns a gateway's rebalancing state, empty while it rests, and a
// description for the condition.
func describeBalance(g gateways.Observation) (state, text string) {
	r := g.Reading.Rebalance
	if r == nil || r.Policy != string(settings.RebalanceEven) {
		return "", g.Pod + " does not have this setting yet"
	}
	switch r.State {
	case rebalanceEven, rebalanceShedding:
		return r.State, fmt.Sprintf("%s (%d above the mean)", g.Pod, r.Excess)
	case rebalanceStopped:
		return r.State, fmt.Sprintf("%s (%d above the mean): %s", g.Pod, r.Excess, r.Reason)
	default:
		return "", fmt.Sprintf("%s: %s", g.Pod, r.Reason)
	}
}
