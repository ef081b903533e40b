package resources

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
)

// place determines where the pods run. By default, they are spread if possible.
func (b *builder) place(spec *corev1ac.PodSpecApplyConfiguration) {
	if affinity := b.affinity(); affinity != nil {
		spec.WithAffinity(convert[corev1ac.AffinityApplyConfiguration](affinity))
	}
	for _, toleration := range b.tolerations() {
		spec.WithTolerations(convert[corev1ac.TolerationApplyConfiguration](toleration))
	}
	for _, constraint := range b.spread() {
		if constraint.LabelSelector == nil {
			constraint.LabelSelector = &metav1.LabelSelector{MatchLabels: b.selector()}
		}
		spec.WithTopologySpreadConstraints(convert[corev1ac.TopologySpreadConstraintApplyConfiguration](constraint))
	}
}

// failedNodeSeconds is how long a pod stays on a failed node, instead of Kubernetes' five minutes.
// A gateway has no disk to wait for.
const failedNodeSeconds = 30

// tolerations returns the user's, and one for each taint of a failed node that those don't cover.
func (b *builder) tolerations() []corev1.Toleration {
	all := slices.Clone(b.spec.Pod.Tolerations)
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		covers := func(t corev1.Toleration) bool {
			return (t.Key == taint || t.Key == "") && (t.Effect == corev1.TaintEffectNoExecute || t.Effect == "")
		}
		if !slices.ContainsFunc(all, covers) {
			all = append(all, corev1.Toleration{
				Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
				TolerationSeconds: new(int64(failedNodeSeconds)),
			})
		}
	}
	return all
}

// byRevision counts only pods of the same revision, so that a rollout ends as evenly spread as it
// began.
var byRevision = []string{appsv1.DefaultDeploymentUniqueLabelKey}

// spread spreads the pods over nodes. Zones are in [builder.affinity]: with a constraint for zones,
// the scheduler would not spread the pods over nodes that have no zone label.
func (b *builder) spread() []corev1.TopologySpreadConstraint {
	if own := b.spec.Pod.TopologySpreadConstraints; own != nil {
		return own
	}
	return []corev1.TopologySpreadConstraint{{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway, MatchLabelKeys: byRevision,
	}}
}

// affinity returns the user's affinity. Unless the user has configured how pods are spread, it adds
// a preference for other nodes and zones.
func (b *builder) affinity() *corev1.Affinity {
	pod := &b.spec.Pod
	if len(pod.TopologySpreadConstraints) > 0 || pod.Affinity != nil && pod.Affinity.PodAntiAffinity != nil {
		return pod.Affinity
	}
	affinity := cmp.Or(pod.Affinity.DeepCopy(), &corev1.Affinity{})
	// The node's weight keeps a free node in a busy zone ahead of a used node elsewhere.
	affinity.PodAntiAffinity = &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			{Weight: 100, PodAffinityTerm: b.others(corev1.LabelHostname)},
			{Weight: 50, PodAffinityTerm: b.others(corev1.LabelTopologyZone)},
		},
	}
	return affinity
}

// others selects the cluster's other gateways in the same topology.
func (b *builder) others(topology string) corev1.PodAffinityTerm {
	return corev1.PodAffinityTerm{
		TopologyKey: topology, MatchLabelKeys: byRevision, LabelSelector: &metav1.LabelSelector{MatchLabels: b.selector()},
	}
}

// convert converts a Kubernetes type to its apply configuration, which has the same JSON.
func convert[T any](value any) *T {
	out := new(T)
	if err := json.Unmarshal([]byte(toJSON(value)), out); err != nil {
		panic(fmt.Sprintf("converting %T: %v", value, err))
	}
	return out
}

// convertAll converts each item of a list.
func convertAll[T, From any](values []From) []*T {
	out := make([]*T, len(values))
	for i := range values {
		out[i] = convert[T](values[i])
	}
	return out
}

// toJSON encodes a part of a spec or of an object, which cannot fail.
func toJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("encoding %T: %v", value, err))
	}
	return string(text)
}
