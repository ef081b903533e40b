package charts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// healthy has the metrics of a cluster and of a gateway. G stands for the gateway's labels.
const (
	gateway = `namespace="chat",pod="room-gateway-1",realtime_starling_dev_cluster="room"`
	healthy = `starling_operator_active 1
starling_operator_ready_replicas{} 2
starling_operator_desired_replicas{} 2
starling_operator_replicas{} 2
starling_operator_condition{condition="Ready"} 1
starling_operator_condition{condition="MeshConverged"} 1
starling_ready{G} 1
starling_draining{G} 0
starling_connections{G} 10
starling_limit{G,limit="capacity.connections"} 100`
	errorsMetric = `controller_runtime_reconcile_errors_total{controller="realtimecluster"}`
)

// alerts has a state for each alert, which fires after some minutes. The state's series replace
// those of a healthy cluster.
var alerts = []struct {
	alert   string
	minutes int
	state   string
}{
	{"", 120, `starling_archive_gaps_total{G} 1
starling_archive_resets_total{G} 1`}, // long ago
	{"", 120, `starling_ready_fallback_total{G} 1
starling_mesh_peers{G,state="live"} 0`}, // the only gateway
	{"", 40, errorsMetric + ` 0+0x9 12+0`}, // the API server was down for a moment
	{"StarlingOperatorDown", 1, `starling_operator_active 0`},
	{"StarlingClusterDown", 1, `starling_operator_ready_replicas{} 0`},
	{"StarlingClusterFault", 1, `starling_operator_fault{reason="OOMKilled"} 1`},
	{"StarlingClusterNotReady", 6, `starling_operator_condition{condition="Ready"} 0`},
	{"StarlingClusterDegraded", 11, `starling_operator_fault{reason="KindMissing"} 1`},
	{"StarlingMeshNotConverged", 1, `starling_operator_condition{condition="MeshConverged"} 0`},
	{"StarlingRolloutHeld", 6, `starling_operator_rollout_held{} 1`},
	{"StarlingScaleDownSlow", 61, `starling_operator_replicas{} 3`},
	{"StarlingDrainForced", 1, `starling_operator_forced_drains_total{} 0+1`},
	{"StarlingReconcileErrors", 100, errorsMetric + ` 0+0x9 13+0x32 14+0x32 15+0x32 16+0x32 17+0x32 18+0`},
	{"StarlingGatewaysNotScraped", 11, `starling_ready{namespace="other"} 1`},
	{"StarlingClientsRefused", 1, `starling_clients_refused{G,error="token has expired"} 5`},
	{"StarlingChecksFailing", 1, `starling_checks_total{G,kind="access",result="failed"} 0+30
starling_checks_total{G,kind="access",result="allowed"} 0+70`},
	{"StarlingMeshRefused", 1, `starling_mesh_refused_gateways{G,reason="bad_key"} 1`},
	{"StarlingGatewayIsolated", 1, `starling_ready_fallback_total{G} 1
starling_mesh_peers{G,state="live"} 0
starling_ready{namespace="chat",pod="room-gateway-2",realtime_starling_dev_cluster="room"} 1`},
	{"StarlingClusterFull", 1, `starling_connections{G} 99`},
	{"StarlingGatewayNotReady", 3, `starling_ready{G} 0`},
	{"StarlingConnectionsNearLimit", 6, `starling_connections{G} 91`},
	{"StarlingLimitHit", 16, `starling_limit_hits_total{G,limit="capacity.channels"} 0+1`},
	{"StarlingMessagesLost", 1, `starling_mesh_gaps_total{G} 0+1`},
	{"StarlingHistoryIncomplete", 2, `starling_history_complete{G} 0`},
	{"StarlingArchiveBehind", 1, `starling_archive_behind_seconds{G,table="outbox"} 31`},
	{"StarlingArchiveReset", 21, `starling_archive_resets_total{G} 0+0x39 1+0`},
	{"StarlingArchiveGap", 1, `starling_archive_gaps_total{G} 1`}, // before the first scrape
	{"StarlingKeepShortened", 1, `starling_archive_shortening_messages{G} 0
starling_archive_shortening_timestamp_seconds{G} 86400`},
	{"StarlingFilesNearLimit", 1, `starling_files_postgres_bytes{G} 81
starling_files_postgres_limit_bytes{G} 100`},
	{"StarlingPeersUnseen", 3, `starling_mesh_unseen_peers{G} 1`},
	{"StarlingRebalanceStopped", 11, `starling_rebalance_stopped{G} 1`},
	{"StarlingSlowConsumers", 11, `starling_fanout_slow_closes_total{G,reason="slow"} 0+100`},
	{"StarlingWebhookDelayed", 1, `starling_webhook_delay_seconds{G,webhook="crm"} 61`},
	{
		"StarlingPublishSlow", 16,
		`starling_publish_seconds_bucket{G,le="1"} 0+1
starling_publish_seconds_bucket{G,le="+Inf"} 0+100`,
	},
}

// TestAlertsFire evaluates the rules with promtool, for Prometheus with and without honor_labels.
func TestAlertsFire(t *testing.T) {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("needs promtool, which is part of Prometheus")
	}
	rules, err := filepath.Abs(filepath.Join(monitoring, "rules.yaml"))
	require.NoError(t, err)
	text, err := os.ReadFile(rules)
	require.NoError(t, err)
	require.Equal(t, strings.Count(string(text), "- alert: "), len(alerts)-3, "each alert needs a state")
	var tests []any
	for _, honored := range []bool{true, false} {
		for _, a := range alerts {
			tests = append(tests, alertTest(a.alert, a.minutes, a.state, honored))
		}
	}
	file := filepath.Join(t.TempDir(), "test.yaml")
	text, err = yaml.Marshal(map[string]any{"rule_files": []string{rules}, "evaluation_interval": "30s", "tests": tests})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", file).CombinedOutput()
	require.NoError(t, err, string(out))
}

// alertTest returns a test of promtool, in which only the given alert fires.
func alertTest(alert string, minutes int, state string, honored bool) map[string]any {
	operator := `namespace="starling-system",exported_namespace="chat",cluster="room"`
	if honored {
		operator = `namespace="chat",cluster="room"`
	}
	values := map[string]string{}
	for line := range strings.Lines(healthy + "\n" + state) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), " "); ok {
			values[name] = value
		}
	}
	var series []map[string]string
	for name, value := range values {
		if alert == "StarlingGatewaysNotScraped" && strings.Contains(name, "{G") {
			continue
		}
		if strings.HasPrefix(name, "starling_operator_") {
			name = strings.Replace(name, "{", "{"+operator+",", 1)
		}
		name = strings.ReplaceAll(strings.ReplaceAll(name, "{G", "{"+gateway), ",}", "}")
		if !strings.Contains(value, "+") {
			value += "+0"
		}
		series = append(series, map[string]string{"series": name, "values": value + "x250"})
	}
	expected := []map[string]any{}
	if alert != "" {
		expected = append(expected, map[string]any{"labels": fmt.Sprintf(`{alertname=%q}`, alert), "value": 1})
	}
	return map[string]any{
		"interval": "30s", "name": fmt.Sprintf("%s, honor_labels: %t", alert, honored), "input_series": series,
		"promql_expr_test": []any{map[string]any{
			"expr":      `count by (alertname) (ALERTS{alertstate="firing"})`,
			"eval_time": fmt.Sprintf("%dm", minutes), "exp_samples": expected,
		}},
	}
}
