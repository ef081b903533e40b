package resources

import (
	"encoding/json"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// An Unstructured is the apply configuration of an object without Go types.
type Unstructured struct {
	*unstructured.Unstructured
}

// IsApplyConfiguration implements [runtime.ApplyConfiguration].
func (*Unstructured) IsApplyConfiguration() {}

// MarshalJSON encodes the object itself.
func (u *Unstructured) MarshalJSON() ([]byte, error) { return json.Marshal(u.Object) }

// unstructured returns an object with a spec, whose numbers must be int64.
func (b *builder) unstructured(kind schema.GroupVersionKind, spec map[string]any) *Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetGroupVersionKind(kind)
	u.SetName(b.name())
	u.SetNamespace(b.cluster.Namespace)
	u.SetLabels(b.labels())
	u.SetOwnerReferences([]metav1.OwnerReference{
		*metav1.NewControllerRef(b.cluster, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind)),
	})
	return &Unstructured{u}
}

// httpRoute returns nil if the cluster has none.
func (b *builder) httpRoute() *Unstructured {
	r := b.spec.HTTPRoute
	if r == nil {
		return nil
	}
	parents := make([]any, 0, len(r.ParentRefs))
	for _, parent := range r.ParentRefs {
		ref := map[string]any{"group": KindHTTPRoute.Group, "kind": "Gateway", "name": parent.Name}
		if parent.Namespace != "" {
			ref["namespace"] = parent.Namespace
		}
		if parent.SectionName != "" {
			ref["sectionName"] = parent.SectionName
		}
		parents = append(parents, ref)
	}
	var matches []any // at most eight, which is the limit before version 1.2 of the Gateway API
	for _, p := range b.publicPaths("") {
		kind := "Exact"
		if p.isPrefix {
			kind = "PathPrefix"
		}
		matches = append(matches, map[string]any{"path": map[string]any{"type": kind, "value": p.path}})
	}
	spec := map[string]any{
		"parentRefs": parents,
		"rules": []any{map[string]any{
			"matches": matches,
			"backendRefs": []any{map[string]any{
				"group": "", "kind": "Service", "name": b.name(), "port": int64(*b.spec.Service.Port), "weight": int64(1),
			}},
			// Zero disables the timeout. Envoy ends event streams after 15 s by default.
			"timeouts": map[string]any{"request": "0s"},
		}},
	}
	if len(r.Hostnames) > 0 {
		names := make([]any, 0, len(r.Hostnames))
		for _, name := range r.Hostnames {
			names = append(names, string(name))
		}
		spec["hostnames"] = names
	}
	return b.unstructured(KindHTTPRoute, spec)
}

// WithoutTimeouts returns an HTTPRoute without timeouts. Unless empty, gateways is the value of its
// [AnnotationNoTimeouts].
func WithoutTimeouts(route runtime.ApplyConfiguration, gateways string) runtime.ApplyConfiguration {
	u := route.(*Unstructured).DeepCopy()
	if gateways != "" {
		u.SetAnnotations(map[string]string{AnnotationNoTimeouts: gateways})
	}
	rules, _, _ := unstructured.NestedSlice(u.Object, "spec", "rules")
	for _, rule := range rules {
		delete(rule.(map[string]any), "timeouts")
	}
	_ = unstructured.SetNestedSlice(u.Object, rules, "spec", "rules")
	return &Unstructured{u}
}

// podMonitor makes the Prometheus operator scrape all gateways.
func (b *builder) podMonitor() *Unstructured {
	matchLabels := map[string]any{}
	for key, value := range b.selector() {
		matchLabels[key] = value
	}
	monitor := b.unstructured(KindPodMonitor, map[string]any{
		"selector":            map[string]any{"matchLabels": matchLabels},
		"podTargetLabels":     []any{LabelCluster},
		"podMetricsEndpoints": []any{map[string]any{"port": "admin", "path": "/metrics"}},
	})
	labels := maps.Clone(b.in.Monitoring.Labels)
	if labels == nil {
		return monitor
	}
	maps.Copy(labels, b.labels())
	monitor.SetLabels(labels)
	return monitor
}
