package controllers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
)

func TestDiagnoseRefused(t *testing.T) {
	of := func(pod string, r *gateways.Reading) gateways.Observation {
		return gateways.Observation{Pod: pod, Reading: r}
	}
	stopping := of("d", &gateways.Reading{Refusals: []gateways.Refusal{{Address: "x"}}})
	stopping.Terminating = true
	checks := func(problem string, seconds float64) *gateways.Reading {
		return &gateways.Reading{Dependencies: needs{{
			Name: "checks.url", Reason: ReasonChecksFailing, Problem: "checks by spec.checks.url fail",
			Error: problem, FailingSeconds: seconds,
		}}}
	}
	diagnose := func(all []gateways.Observation) []Fault {
		return append(diagnoseRefused(all), diagnoseDependencies(all, new(hold.Decision))...)
	}
	require.ElementsMatch(t, []Fault{
		{ReasonMeshRefused, "gateway b cannot connect to the gateway at 10.0.0.3:7946: other keys"},
		{ReasonChecksFailing, "checks by spec.checks.url fail: no answer within 2s"},
		{ReasonClientsRefused, "most new clients are refused: bad signature"},
	}, diagnose([]gateways.Observation{
		of("a", nil), stopping,
		of("b", &gateways.Reading{Refusals: []gateways.Refusal{
			{Address: "10.0.0.3:7946", Error: "other keys"}, {Address: "10.0.0.4:7946", Error: "same"},
		}}),
		of("e", checks("the backend restarts", 19)),
		of("f", checks("no answer within 2s", 20)),
		of("c", &gateways.Reading{Dependencies: refusing(gateways.UseFailing)}),
	}))
	require.Empty(t, diagnose([]gateways.Observation{of("a", &gateways.Reading{})}))
}
