package controllers

import (
	"cmp"
	"fmt"

	"github.com/starling-realtime/starling/controllers/gateways"
)

// diagnoseRefused returns faults for gateways that refuse most clients or each other, or whose
// checks fail.
func diagnoseRefused(all []gateways.Observation) []Fault {
	var faults []Fault
	count, why, unchecked := 0, "", ""
	for _, o := range all {
		if o.Reading == nil || o.Terminating {
			continue
		}
		for _, r := range o.Reading.Refusals {
			faults = append(faults, Fault{ReasonMeshRefused, fmt.Sprintf(
				"gateway %s cannot connect to the gateway at %s: %s", o.Pod, r.Address, r.Error)})
			break // the others are probably refused for the same reason
		}
		if r := o.Reading.RefusedClients; r != nil {
			count, why = count+r.Count, r.Error
		}
		unchecked = cmp.Or(unchecked, o.Reading.Checks.Problem())
	}
	if unchecked != "" {
		faults = append(faults, Fault{ReasonChecksFailing, "checks by spec.checks.url fail: " + unchecked})
	}
	if count > 0 {
		// No count in the message: each change would be an event.
		faults = append(faults, Fault{ReasonClientsRefused, "most new clients are refused: " + why})
	}
	return faults
}
