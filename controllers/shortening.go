package controllers

import (
	"fmt"
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// maxChange limits the description of a shorter keep, so that its warning fits into an Event.
const maxChange = 500

// shorteningWarning finds the warning in the message of Degraded. Its group is the change.
var shorteningWarning = regexp.MustCompile(
	`(?:about \d+ messages will be deleted at \S+|fewer messages are kept:) (.*?)\. To cancel[^;]*`)

// shorteningFaults returns the latest warning of a shorter keep, if a gateway has one.
func shorteningFaults(o *observation) []Fault {
	var latest gateways.Shortening
	for _, g := range o.snapshot.Gateways {
		if g.Reading != nil && !g.Reading.Draining && g.Reading.Shortening().Due.After(latest.Due) {
			latest = g.Reading.Shortening()
		}
	}
	if latest.Due.IsZero() {
		return nil
	}
	if latest.Messages == 0 {
		return []Fault{{ReasonKeepShortened, fmt.Sprintf(
			"fewer messages are kept: %s. To cancel, restore spec.history.rules. To confirm, let all gateways get "+
				"these rules (with spec.rollout.guard: None if the rollout is held), and then run: %s",
			clip(latest.Change, maxChange), latest.Confirm)}}
	}
	return []Fault{{ReasonKeepShortened, fmt.Sprintf(
		"about %d messages will be deleted at %s: %s. To cancel, restore spec.history.rules. To delete them now, run: %s",
		latest.Messages, latest.Due.UTC().Format(time.RFC3339), clip(latest.Change, maxChange), latest.Confirm)}}
}

// recordShortening warns once of each shorter keep, also while Degraded has a worse reason.
func (r *Reconciler) recordShortening(cluster *v1alpha1.RealtimeCluster, before, after []metav1.Condition) {
	find := func(all []metav1.Condition) (warning, change string) {
		if c := meta.FindStatusCondition(all, v1alpha1.ConditionDegraded); c != nil {
			if match := shorteningWarning.FindStringSubmatch(c.Message); match != nil {
				return match[0], match[1]
			}
		}
		return "", ""
	}
	_, known := find(before)
	if warning, change := find(after); warning != "" && change != known {
		r.event(cluster, corev1.EventTypeWarning, metav1.Condition{Reason: ReasonKeepShortened, Message: warning})
	}
}
