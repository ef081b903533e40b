package resources

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
)

const (
	// ownMemory is what a gateway needs without a history and clients.
	ownMemory = 24 << 20
	// historyShare is the part of the memory limit that the history gets by default, at most.
	historyShare = 4
)

// MemoryLimit returns the memory limit of a gateway's container in bytes, or 0 if it has none.
func MemoryLimit(spec *v1alpha1.RealtimeClusterSpec) int64 {
	limit := resourcesOf(spec).Limits[corev1.ResourceMemory]
	return limit.Value()
}

// HistoryBytes returns capacity.historyBytes, or 0 if there is no history. Its default shrinks with
// a small memory limit, as far as the history rules allow.
func HistoryBytes(spec *v1alpha1.RealtimeClusterSpec) int64 {
	if len(spec.History.Rules) == 0 {
		return 0
	}
	complete, _ := spec.Complete() // see [Build]
	bytes, limit := int64(*complete.Capacity.HistoryBytes), MemoryLimit(spec)
	if spec.Capacity.HistoryBytes != nil || limit == 0 {
		return bytes
	}
	const least = 1 << 20
	fitting := max(limit/historyShare, least)
	for i := range complete.History.Rules {
		fitting = max(fitting, int64(*complete.History.Rules[i].Bytes))
	}
	return min(bytes, fitting)
}

// fitHistory sets capacity.historyBytes if its default is too large for the pods.
func (b *builder) fitHistory(own *settings.Settings) {
	if bytes := int(HistoryBytes(b.spec)); bytes > 0 && bytes < *settings.Default().Capacity.HistoryBytes {
		own.Capacity.HistoryBytes = &bytes
	}
}

// checkMemory returns an error if a full history cannot fit into a pod. Each gateway holds all of
// it, so they would be killed together, and again whenever they have loaded it.
func checkMemory(spec *v1alpha1.RealtimeClusterSpec) error {
	history, limit := HistoryBytes(spec), MemoryLimit(spec)
	needed := history + history/2 + ownMemory
	if history == 0 || limit == 0 || needed <= limit {
		return nil
	}
	const mebibyte = 1 << 20
	advice := fmt.Sprintf("raise the limit to at least %dMi", (needed+mebibyte-1)/mebibyte)
	if most := (limit - ownMemory) * 2 / 3; most >= mebibyte {
		advice += fmt.Sprintf(", or lower historyBytes to at most %d", most)
	}
	return fmt.Errorf("spec.capacity.historyBytes: %d does not fit into spec.pod.resources.limits.memory (%d): %s",
		history, limit, advice)
}
