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

// lockedOut returns a cause for each origin that members use and the old gateways allow, but the
// wanted settings do not. That is known before a gateway with those settings has started.
func lockedOut(o *observation) (all []cause) {
	oldest := oldestWorking(o)
	if oldest == nil {
		return nil
	}
	before := resources.AllowedOrigins(oldest)
	var used []string
	for _, g := range o.snapshot.Gateways {
		if g.Reading != nil {
			used = append(used, g.Reading.Origins...)
		}
	}
	slices.Sort(used)
	for _, origin := range slices.Compact(used) {
		if allowsOrigin(before, origin) && !allowsOrigin(o.cluster.Spec.Auth.AllowedOrigins, origin) {
			all = append(all, cause{Origin: origin, Error: fmt.Sprintf(
				"spec.auth.allowedOrigins allows %s again, from which members connect; "+
					"if you mean to lock them out, set spec.rollout.guard to None", origin)})
		}
	}
	return all
}

// oldestWorking returns a pod from before the rollout, or nil. An origin that only the rollout has
// added must not keep anybody from going back.
func oldestWorking(o *observation) (oldest *corev1.Pod) {
	stored := storedCauses(o.deployment)
	for i := range o.pods {
		pod := &o.pods[i]
		isHeld := len(stored) > 0 && stored[0].holds(o, pod)
		if pod.DeletionTimestamp == nil && !isHeld &&
			(oldest == nil || pod.CreationTimestamp.Before(&oldest.CreationTimestamp)) {
			oldest = pod
		}
	}
	return oldest
}
