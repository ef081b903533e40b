//go:build envtest

package alerts

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/freeport"
)

// A prometheus is a running Prometheus.
type prometheus struct {
	address string
	// targets is the folder with the pods to scrape.
	targets string
}

// A target is the operator, as Prometheus sees it.
type target struct {
	address string
	// token is a file with a token that may read the metrics.
	token string
}

// startPrometheus runs Prometheus until the test ends. It scrapes the operator, and the pods that
// are passed to [prometheus.discover].
func startPrometheus(t *testing.T, operator target) *prometheus {
	t.Helper()
	program, err := exec.LookPath("prometheus")
	require.NoError(t, err)
	folder := t.TempDir()
	p := &prometheus{targets: t.TempDir()}
	text, err := yaml.Marshal(map[string]any{
		"global":         map[string]any{"scrape_interval": "1s"},
		"scrape_configs": []any{p.gatewayJob(t), operatorJob(t, operator)},
	})
	require.NoError(t, err)
	config := filepath.Join(folder, "prometheus.yaml")
	require.NoError(t, os.WriteFile(config, text, 0o600))
	addresses, err := freeport.PickForTest(1)
	require.NoError(t, err)
	p.address = addresses[0]
	gatewaytest.Run(t, exec.Command(program, "--config.file="+config, "--storage.tsdb.path="+filepath.Join(folder, "data"),
		"--web.listen-address="+p.address, "--log.level=warn"))
	eventually(t, func() error {
		_, err := p.query(t.Context(), "vector(1)")
		return err
	})
	return p
}

// notInLabels are the characters that Prometheus replaces in the names of labels.
var notInLabels = regexp.MustCompile(`[^a-zA-Z0-9_]`)

// gatewayJob returns the scrape job that the Prometheus operator generates from a cluster's
// PodMonitor, but for all clusters.
func (p *prometheus) gatewayJob(t *testing.T) map[string]any {
	t.Helper()
	cluster := &v1alpha1.RealtimeCluster{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(`{auth: {type: Anonymous}}`), &cluster.Spec))
	v1alpha1.SetDefaults(cluster)
	objects, err := resources.Build(resources.Input{Cluster: cluster})
	require.NoError(t, err)
	var monitor struct {
		Spec struct {
			PodTargetLabels     []string
			PodMetricsEndpoints []struct{ Port, Path string }
		}
	}
	last := objects[len(objects)-1]
	require.Equal(t, resources.KindPodMonitor, last.Kind)
	text, err := json.Marshal(last.Config.(*resources.Unstructured).Unstructured)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &monitor))
	require.Len(t, monitor.Spec.PodMetricsEndpoints, 1)
	endpoint := monitor.Spec.PodMetricsEndpoints[0]

	relabelings := []any{
		map[string]any{
			"action": "keep", "source_labels": []string{"__meta_kubernetes_pod_container_port_name"}, "regex": endpoint.Port,
		},
		map[string]any{"target_label": "endpoint", "replacement": endpoint.Port},
	}
	copied := map[string]string{"namespace": "namespace", "container": "pod_container_name", "pod": "pod_name"}
	for _, label := range monitor.Spec.PodTargetLabels {
		name := notInLabels.ReplaceAllString(label, "_")
		copied[name] = "pod_label_" + name
	}
	for label, from := range copied {
		relabelings = append(relabelings, map[string]any{
			"source_labels": []string{"__meta_kubernetes_" + from}, "target_label": label,
		})
	}
	return map[string]any{
		"job_name": "gateways", "metrics_path": endpoint.Path, "relabel_configs": relabelings,
		"file_sd_configs": []any{map[string]any{"files": []string{filepath.Join(p.targets, "*.json")}}},
	}
}

// discover adds a pod with the labels that Prometheus's service discovery gives it. Debian's
// Prometheus cannot read them from Kubernetes.
func (p *prometheus) discover(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	const prefix = "__meta_kubernetes_"
	container := &pod.Spec.Containers[0]
	labels := map[string]string{
		prefix + "namespace": pod.Namespace, prefix + "pod_name": pod.Name, prefix + "pod_container_name": container.Name,
		prefix + "pod_container_port_name": container.Ports[0].Name,
	}
	for name, value := range pod.Labels {
		labels[prefix+"pod_label_"+notInLabels.ReplaceAllString(name, "_")] = value
	}
	text, err := json.Marshal([]any{map[string]any{"targets": []string{admin(pod)}, "labels": labels}})
	require.NoError(t, err)
	file := filepath.Join(p.targets, pod.Namespace+"-"+pod.Name)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	require.NoError(t, os.Rename(file, file+".json")) // never half-written
}

// operatorJob returns the scrape job that the Prometheus operator generates from the chart's
// ServiceMonitor, but with a fixed address instead of the Service.
func operatorJob(t *testing.T, operator target) map[string]any {
	t.Helper()
	text, err := os.ReadFile("../../charts/starling/templates/monitoring.yaml")
	require.NoError(t, err)
	_, rest, found := strings.Cut(string(text), "\n  endpoints:\n")
	require.True(t, found)
	rest, _, found = strings.Cut(rest, "{{")
	require.True(t, found)
	var endpoints []struct {
		Port, Scheme, Interval string
		HonorLabels            bool
		TLSConfig              struct{ InsecureSkipVerify bool }
	}
	require.NoError(t, yaml.UnmarshalStrict([]byte(rest), &endpoints))
	require.Len(t, endpoints, 1)
	e := endpoints[0]
	return map[string]any{
		"job_name": "operator", "scheme": e.Scheme, "honor_labels": e.HonorLabels,
		"authorization": map[string]any{"credentials_file": operator.token},
		"tls_config":    map[string]any{"insecure_skip_verify": e.TLSConfig.InsecureSkipVerify},
		"static_configs": []any{map[string]any{"targets": []string{operator.address}, "labels": map[string]string{
			"namespace": system, "pod": "starling-operator-1", "container": "operator", "endpoint": e.Port,
			"service": "starling-operator-metrics",
		}}},
	}
}

// A series is one result of a query.
type series struct {
	labels map[string]string
	value  string
}

// query returns the current result of an expression.
func (p *prometheus) query(ctx context.Context, expression string) ([]series, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		"http://"+p.address+"/api/v1/query?query="+url.QueryEscape(expression), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var reply struct {
		Error string
		Data  struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
			}
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&reply); err != nil {
		return nil, fmt.Errorf("%s: %w", response.Status, err)
	}
	if reply.Error != "" {
		return nil, fmt.Errorf("%s: %s", expression, reply.Error)
	}
	var all []series
	for _, r := range reply.Data.Result {
		all = append(all, series{r.Metric, fmt.Sprint(r.Value[1])})
	}
	return all, nil
}
