package hold_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
)

func TestTheBudgetOnlyCountsWorkingGateways(t *testing.T) {
	counts := func(names string) change { return on(names, func(g *hold.Gateway) { g.IsCounted = true }) }
	silent := func(names string) change { return on(names, func(g *hold.Gateway) { g.Reading = nil }) }
	evicted := func(o *hold.Observation) { o.Gateways = o.Gateways[1:] }
	replaced := func(o *hold.Observation) {
		evicted(o)
		starts("c", time.Second)(o)
	}
	pending := need("c", "hook", func(d *gateways.Dependency) { d.Pending = true })
	unpolled := func(o *hold.Observation) { o.Mesh = gateways.MeshStatus{} }
	for name, test := range map[string]struct {
		want    string
		changes []change
	}{
		"a replacement that works":     {"b c", []change{replaced}},
		"one that is yet to find out":  {"b", []change{replaced, pending}},
		"one that was not polled yet":  {"b", []change{replaced, silent("c")}},
		"a typo in the Secret":         {"b", []change{replaced, fails("c", "db", 1)}},
		"the same without the guard":   {"b", []change{replaced, fails("c", "db", 1), noGuard}},
		"the same after a missed poll": {"b", []change{replaced, fails("c", "db", 1), silent("b")}},
		"an outage":                    {"b c", []change{replaced, fails("bc", "db", 1)}},
		"the first to notice one":      {"a b", []change{blip("a", "db")}},
		"a webhook that is down":       {"b c", []change{replaced, fails("c", "hook", 1)}},
		"a rollout's extra gateway":    {"a b", []change{rolling}},
		"once an old one has gone":     {"b c", []change{rolling, evicted}},
		"a held gateway":               {"b", []change{rolling, evicted, fails("c", "hook", 1)}},
		"one that is held later":       {"b", []change{rolling, evicted, counts("c"), fails("c", "hook", 1)}},
		"never reached":                {"b c", []change{evicted, starts("c", time.Hour), silent("bc")}},
		"a restarted operator":         {"b", []change{evicted, starts("c", time.Hour), silent("bc"), unpolled}},
	} {
		t.Run(name, func(t *testing.T) {
			o := observe(append([]change{counts("ab")}, test.changes...)...)
			require.Equal(t, test.want, strings.Join(hold.Decide(o).Counted, " "))
		})
	}
}
