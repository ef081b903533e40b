package controllers

import (
	"fmt"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/auth"
)

// allowsOrigin reports whether a gateway with this spec.auth.allowedOrigins accepts a page.
func allowsOrigin(allowed []string, origin string) bool {
	policy, err := auth.NewOriginPolicy(allowed)
	return err == nil && policy.Check(&http.Request{Header: http.Header{"Origin": {origin}}}) == nil
}

// lockedOut returns a cause for each origin that members use and a running gateway allows, but the
// wanted settings do not. That is known before a gateway with those settings has started.
func lockedOut(o *observation) (all []cause) {
	var used []string
	for _, g := range o.snapshot.Gateways {
		if g.Reading != nil {
			used = append(used, g.Reading.Origins...)
		}
	}
	slices.Sort(used)
	for _, origin := range slices.Compact(used) {
		allows := func(pod corev1.Pod) bool {
			return pod.DeletionTimestamp == nil && allowsOrigin(resources.AllowedOrigins(&pod), origin)
		}
		if !allowsOrigin(o.cluster.Spec.Auth.AllowedOrigins, origin) && slices.ContainsFunc(o.pods, allows) {
			all = append(all, cause{Origin: origin, Error: fmt.Sprintf(
				"spec.auth.allowedOrigins allows %s again, from which members connect; "+
					"if you mean to lock them out, set spec.rollout.guard to None", origin)})
		}
	}
	return all
}
