package hold_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/resources"
)

const shop = "https://shop.test"

// A change makes one thing differ from a cluster whose gateways a and b have worked for an hour.
type change func(o *hold.Observation)

func observe(changes ...change) *hold.Observation {
	cluster := &v1alpha1.RealtimeCluster{}
	v1alpha1.SetDefaults(cluster)
	cluster.Spec.Auth.AllowedOrigins = []string{shop}
	o := &hold.Observation{
		Now: time.Unix(1e9, 0), Spec: &cluster.Spec, Template: "wanted", Revision: "1",
		Mesh: gateways.MeshStatus{Status: metav1.ConditionTrue},
		Deployment: &appsv1.Deployment{
			Spec:   appsv1.DeploymentSpec{Replicas: new(int32(2)), MinReadySeconds: 45},
			Status: appsv1.DeploymentStatus{},
		},
	}
	for _, c := range append([]change{starts("a", time.Hour), starts("b", time.Hour)}, changes...) {
		c(o)
	}
	return o
}

// starts adds a gateway with the latest template.
func starts(name string, ago time.Duration) change {
	return func(o *hold.Observation) {
		at := o.Now.Add(-ago)
		o.Gateways = append(o.Gateways, hold.Gateway{
			Name: name, Revision: o.Revision, HasSettings: true, IsNew: true, IsReady: true,
			Created: at, ReadySince: at, AllowedOrigins: o.Spec.Auth.AllowedOrigins,
			Reading: &gateways.Reading{
				Ready: true, Connections: 10, MaxConnections: 100, Origins: []string{shop},
				Dependencies: []gateways.Dependency{{Name: "db"}, {Name: "checks"}, {Name: "hook", Optional: true}},
			},
		})
		o.Deployment.Status.Replicas++
		o.Deployment.Status.UpdatedReplicas++
	}
}

func edited(o *hold.Observation) {
	for i := range o.Gateways {
		o.Gateways[i].IsNew, o.Gateways[i].HasSettings = false, false
	}
	o.Revision, o.Deployment.Status.UpdatedReplicas = "2", 0
}

// rolling starts the gateway c with another template.
func rolling(o *hold.Observation) {
	edited(o)
	starts("c", 5*time.Second)(o)
}

func on(names string, edit func(g *hold.Gateway)) change {
	return func(o *hold.Observation) {
		for i := range o.Gateways {
			if strings.Contains(names, o.Gateways[i].Name) {
				edit(&o.Gateways[i])
			}
		}
	}
}

func need(names, dependency string, edit func(d *gateways.Dependency)) change {
	return on(names, func(g *hold.Gateway) { edit(g.Reading.Need(dependency)) })
}

func fails(names, dependency string, seconds float64) change {
	return need(names, dependency, func(d *gateways.Dependency) {
		d.Error, d.FailingSeconds, d.Evidence = "refused", seconds, gateways.Tested
	})
}

func failsInUse(names, dependency string, seconds float64) change {
	return need(names, dependency, func(d *gateways.Dependency) { d.Error, d.FailingSeconds = "500", seconds })
}

// recovered ends an outage of a minute.
func recovered(names, dependency string) change {
	return need(names, dependency, func(d *gateways.Dependency) {
		d.Error, d.FailingSeconds, d.Evidence = "", 60, gateways.Unsettled
	})
}

// blip is a failure that has just begun, or a few requests that have failed or were late.
func blip(names, dependency string) change {
	return need(names, dependency, func(d *gateways.Dependency) {
		d.Error, d.FailingSeconds, d.Evidence = "503", 5, gateways.Unsettled
	})
}

func drained(names, reason string) change {
	return on(names, func(g *hold.Gateway) {
		g.IsReady, g.Reading.Ready, g.Reading.Draining, g.Reading.Drain = false, false, true, &gateways.Drain{Reason: reason}
	})
}

func out(names string) change { return drained(names, gateways.OutFaulty) }

// held applies a hold with some causes.
func held(template, causes string) change {
	return func(o *hold.Observation) {
		o.Deployment.Spec.Paused = true
		o.Deployment.Annotations = map[string]string{resources.AnnotationHeld: template, resources.AnnotationHeldFor: causes}
	}
}

func mesh(status metav1.ConditionStatus, reason string) change {
	return func(o *hold.Observation) { o.Mesh = gateways.MeshStatus{Status: status, Reason: reason} }
}

func noGuard(o *hold.Observation)      { o.Spec.Rollout.Guard = v1alpha1.GuardNone }
func removesShop(o *hold.Observation)  { o.Spec.Auth.AllowedOrigins = nil }
func confirmsShop(o *hold.Observation) { o.Spec.Rollout.RemovedOrigins = &[]string{shop} }
func stopped(o *hold.Observation)      { o.Gateways, o.Deployment.Spec.Replicas = nil, new(int32(0)) }
func lastOld(o *hold.Observation)      { o.Deployment.Status.UpdatedReplicas = 2 }

func TestStates(t *testing.T) {
	const forDB = `[{"name":"db","error":"refused","since":"2001-09-09T01:00:00Z","previous":["1"]}]`
	const forChecks = `[{"name":"checks","error":"404","inUse":true,"previous":["1"]}]`
	var (
		split  = mesh(metav1.ConditionFalse, gateways.ReasonSplit)
		scaled = starts("c", 3*time.Second)
		proven = need("c", "checks", func(d *gateways.Dependency) { d.Use = gateways.UseWorking })
		full   = on("ab", func(g *hold.Gateway) { g.Reading.Connections = 100 })
		back   = on("abc", func(g *hold.Gateway) { g.IsNew = g.Name != "c" })
	)
	// The decision: "holds", "tries" its template, "blocks" growth, and the gateways that are out.
	for name, test := range map[string]struct {
		want    string
		changes []change
	}{
		"nothing happens": {"", nil},
		"no Deployment":   {"", []change{rolling, split, func(o *hold.Observation) { o.Deployment = nil }}},

		"a right rollout":                   {"", []change{rolling}},
		"a wrong database":                  {"holds blocks c", []change{rolling, fails("c", "db", 5)}},
		"checks that only fail in real use": {"holds blocks c", []change{rolling, failsInUse("c", "checks", 5)}},
		"a wrong webhook":                   {"holds blocks", []change{rolling, fails("c", "hook", 5)}},
		"a wrong database, without a guard": {"", []change{rolling, fails("c", "db", 5), noGuard}},
		"a wrong database, and no room":     {"holds blocks", []change{rolling, fails("c", "db", 5), full}},
		"a rollout in an outage":            {"", []change{rolling, fails("ab", "db", 600), fails("c", "db", 5)}},
		"the backend has just come back":    {"", []change{rolling, fails("c", "checks", 5), recovered("ab", "checks")}},
		"a check has failed or was late":    {"", []change{rolling, blip("c", "checks")}},
		"a webhook's outage":                {"", []change{rolling, blip("c", "hook")}},
		"an outage after the mistake":       {"holds blocks", []change{rolling, fails("c", "hook", 120), recovered("ab", "hook")}},
		"a blip excuses nothing":            {"holds blocks c", []change{rolling, fails("c", "checks", 5), recovered("a", "checks")}},
		"a rollout that repairs":            {"a b", []change{rolling, fails("ab", "db", 600)}},
		"a faulty old one excuses nothing":  {"holds blocks a c", []change{rolling, fails("ac", "db", 600)}},

		"held, and out":          {"holds blocks c", []change{rolling, held("wanted", forDB), fails("c", "db", 9), out("c")}},
		"held, then an outage":   {"holds blocks c", []change{rolling, held("wanted", forDB), fails("abc", "db", 9), out("c")}},
		"held, after an outage":  {"holds blocks c", []change{rolling, held("wanted", forDB), fails("c", "db", 9), out("c"), recovered("ab", "db")}},
		"held, and repaired":     {"blocks", []change{rolling, held("wanted", forDB)}},
		"held, and only a blip":  {"holds blocks", []change{rolling, held("wanted", forChecks), blip("c", "checks")}},
		"held, and only quiet":   {"holds blocks", []change{rolling, held("wanted", forChecks)}},
		"held, and proven":       {"blocks", []change{rolling, held("wanted", forChecks), proven}},
		"held, and overridden":   {"blocks", []change{rolling, held("wanted", forDB), fails("c", "db", 9), out("c"), noGuard}},
		"held, and taken back":   {"blocks c", []change{rolling, held("other", forDB), out("c"), back}},
		"held, and stopped":      {"blocks", []change{rolling, held("wanted", forDB), stopped}},
		"held, and corrected":    {"c", []change{rolling, out("c"), edited}},
		"held, another template": {"holds tries blocks", []change{rolling, held("other", forChecks)}},

		"a split":                     {"holds blocks", []change{rolling, split}},
		"a ghost":                     {"holds blocks", []change{rolling, mesh(metav1.ConditionFalse, gateways.ReasonGhost)}},
		"an unreachable gateway":      {"", []change{rolling, mesh(metav1.ConditionUnknown, gateways.ReasonUnreachable)}},
		"a split without a rollout":   {"", []change{split}},
		"a split, without a guard":    {"", []change{rolling, split, noGuard}},
		"a split at the last one":     {"holds blocks", []change{rolling, split, lastOld}},
		"a split after going back":    {"", []change{edited, starts("c", 45*time.Second), split, lastOld}},
		"a split, paused by a user":   {"", []change{rolling, split, func(o *hold.Observation) { o.Spec.Rollout.Policy = v1alpha1.RolloutPaused }}},
		"a split, not observed":       {"", []change{rolling, split, func(o *hold.Observation) { o.Deployment.Generation++ }}},
		"held for a split":            {"holds blocks", []change{rolling, split, held("wanted", "")}},
		"held, the mesh is unknown":   {"holds blocks", []change{rolling, mesh(metav1.ConditionUnknown, ""), held("wanted", "")}},
		"held, the mesh is whole":     {"blocks", []change{rolling, held("wanted", "")}},
		"held for a split, and a fix": {"blocks", []change{rolling, split, held("other", "")}},

		"a removed origin":             {"holds", []change{removesShop, edited}},
		"a removed origin, found late": {"holds blocks c", []change{removesShop, rolling}},
		"a confirmed removal":          {"", []change{removesShop, rolling, confirmsShop}},
		"that keeps the other holds":   {"holds blocks c", []change{removesShop, rolling, confirmsShop, fails("c", "db", 5)}},

		"a typo in the Secret":            {"c", []change{scaled, fails("c", "db", 2)}},
		"that typo, without a guard":      {"", []change{scaled, fails("c", "db", 2), noGuard}},
		"that typo, corrected":            {"", []change{scaled, out("c")}},
		"that typo, and then an outage":   {"", []change{scaled, fails("abc", "db", 2), out("c")}},
		"that typo, after an outage":      {"c", []change{scaled, fails("c", "db", 600)}},
		"that typo, and a user's drain":   {"", []change{scaled, fails("c", "db", 2), drained("c", "maintenance")}},
		"the first to notice an outage":   {"", []change{blip("a", "checks")}},
		"the last to notice its end":      {"", []change{fails("a", "checks", 600), recovered("b", "checks")}},
		"one that is cut off":             {"a", []change{fails("a", "db", 40)}},
		"it recovers in a stuck rollout":  {"", []change{out("a"), rolling}},
		"all old ones do":                 {"", []change{out("ab"), rolling}},
		"two with different faults":       {"", []change{fails("a", "db", 600), fails("b", "checks", 600)}},
		"two faulty ones, and a good one": {"a b", []change{fails("ab", "db", 600), scaled}},
		"one failed check, then quiet":    {"", []change{failsInUse("a", "checks", 45)}},
		"a new one's first check fails":   {"", []change{scaled, failsInUse("c", "checks", 1)}},
		"an idle one in an outage":        {"", []change{scaled, failsInUse("ab", "checks", 600)}},
		"only the archiver sees an error": {"", []change{failsInUse("a", "db", 600)}},
		"a failed check lets no typo in":  {"c", []change{scaled, fails("c", "db", 2), out("c"), failsInUse("ab", "checks", 1)}},
		"an optional dependency":          {"", []change{fails("a", "hook", 600)}},
	} {
		t.Run(name, func(t *testing.T) {
			d := hold.Decide(observe(test.changes...))
			var got []string
			for i, is := range []bool{d.Holds, d.TriesTemplate, d.BlocksGrowth} {
				if is {
					got = append(got, []string{"holds", "tries", "blocks"}[i])
				}
			}
			require.Equal(t, test.want, strings.Join(append(got, slices.Sorted(maps.Keys(d.Out))...), " "))
		})
	}
}

// After an upgrade or a rollback, the other operator must renew the drains.
func TestTheReasonsOfDrainsStayTheSame(t *testing.T) {
	d := hold.Decide(observe(rolling, fails("ac", "db", 600)))
	require.Equal(t, map[string]string{"a": "it cannot serve", "c": "its rollout is held"}, d.Out)
}
