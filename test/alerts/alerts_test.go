//go:build envtest

package alerts

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAlerts(t *testing.T) {
	w := newWorld(t)
	w.is(t, `starling_operator_active`, "0")
	w.fires(t, "StarlingOperatorDown")
	w.elect(t)
	c := w.cluster(t, "healthy", `{auth: {type: Anonymous}}`)
	c.start(2)
	c.awaitReady(2)
	w.is(t, `starling_operator_ready_replicas{namespace="healthy"}`, "2")
	w.is(t, `starling_operator_condition{namespace="healthy",condition="MeshConverged"}`, "1")
	for alert := range w.rules {
		eventually(t, func() error { return w.silent(t, alert, "") })
	}
	t.Run("states", func(t *testing.T) {
		for name, state := range states() {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				state(t, w)
			})
		}
	})
	t.Run("all", func(t *testing.T) {
		for alert := range w.rules {
			require.NotEmpty(t, w.shown[alert], "no state has shown %s", alert)
			eventually(t, func() error { return w.silent(t, alert, "healthy") })
		}
		match := regexp.MustCompile(`reason=~"(.*?)"`).FindStringSubmatch(w.rules["StarlingClusterFault"].Expr)
		require.NotNil(t, match)
		require.Subset(t, w.shown["StarlingClusterFault"], strings.Split(match[1], "|"))
	})
}

func states() map[string]func(*testing.T, *world) {
	return map[string]func(*testing.T, *world){
		// Gateways.
		"full": fullCluster, "refused": refusedClients, "key": wrongKey, "rotation": halfRotatedKeys,
		"closed": closedPorts, "crash": crash, "frozen": frozen, "webhook": stuckWebhook, "slow": slowClients,
		"returning": returningClients, "drain": forcedDrain, "archive": brokenArchive, "emptied": emptiedArchive,
		"checks": failingChecks, "memberships": revokedMemberships, "typo": wrongChecksURL, "keep": shorterKeep,
		"files": nearlyFullFiles,
		// The operator.
		"empty": noGateways, "unscraped": unscraped, "split": splitMesh, "surplus": surplus, "errors": reconcileErrors,
		"conflict": nameConflict, "meshkey": invalidMeshKey, "killed": killedPods,
		// The dashboard.
		"busy": busyCluster,
	}
}

// is waits until an expression has this value.
func (w *world) is(t *testing.T, expression, value string) {
	t.Helper()
	eventually(t, func() error {
		all, err := w.query(t.Context(), expression)
		if err == nil && (len(all) != 1 || all[0].value != value) {
			err = fmt.Errorf("%s returns %v, want %s", expression, all, value)
		}
		return err
	})
}

var minutes = regexp.MustCompile(`\[\d+m\]`)

// silent returns an error if an alert's expression returns something about a namespace, or about
// any if it is empty. Ranges are short, so that trouble while the cluster started does not count.
func (w *world) silent(t *testing.T, alert, namespace string) error {
	t.Helper()
	all, err := w.query(t.Context(), minutes.ReplaceAllString(w.rules[alert].Expr, "[10s]"))
	for _, s := range all {
		if namespace == "" || s.labels["namespace"] == namespace {
			return fmt.Errorf("%s returns %v", alert, s)
		}
	}
	return err
}
