//go:build charts

package charts

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// TestGoldenFiles compares the rendered objects with testdata, except for the
// CustomResourceDefinition, which is long and generated.
func TestGoldenFiles(t *testing.T) {
	cases, err := filepath.Glob("testdata/*.values.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, file := range cases {
		name := strings.TrimSuffix(filepath.Base(file), ".values.yaml")
		t.Run(name, func(t *testing.T) {
			values, err := os.ReadFile(file)
			require.NoError(t, err)
			chart := operatorChart
			if strings.HasPrefix(name, "cluster") {
				chart = clusterChart
			}
			got, err := template(t, chart, string(values))
			require.NoError(t, err)
			if hash := schemaHash.FindSubmatch(got); hash != nil {
				got = bytes.ReplaceAll(got, hash[1], []byte("HASH"))
			}
			got = withoutDefinition(bytes.ReplaceAll(got, []byte(`"HASH"`), []byte("HASH")))
			golden := filepath.Join("testdata", name+".golden.yaml")
			if *update {
				require.NoError(t, os.WriteFile(golden, got, 0o600))
			}
			want, err := os.ReadFile(golden)
			require.NoError(t, err)
			require.Empty(t, cmp.Diff(string(want), string(got)), "if the change is intended, run UPDATE=1 make test-charts")
		})
	}
}

const schemaLabel = "realtime.starling.dev/schema"

// schemaHash finds the hash that changes with the CustomResourceDefinition.
var schemaHash = regexp.MustCompile(schemaLabel + `: "?([0-9a-f]{8})`)

func withoutDefinition(stream []byte) []byte {
	var kept [][]byte
	for document := range bytes.SplitSeq(stream, []byte("\n---\n")) {
		if !bytes.Contains(document, []byte("\nkind: CustomResourceDefinition\n")) {
			kept = append(kept, document)
		}
	}
	return bytes.Join(kept, []byte("\n---\n"))
}

const definition = "CustomResourceDefinition//realtimeclusters.realtime.starling.dev"

func TestDefinitionIsKeptByDefault(t *testing.T) {
	crd := render(t, operatorChart, "")[definition]
	require.NotNil(t, crd)
	require.Equal(t, "keep", crd.GetAnnotations()["helm.sh/resource-policy"])
	require.Contains(t, crd.GetAnnotations(), "controller-gen.kubebuilder.io/version")

	crd = render(t, operatorChart, "crds: {keep: false}")[definition]
	require.NotNil(t, crd)
	require.NotContains(t, crd.GetAnnotations(), "helm.sh/resource-policy")

	for key := range render(t, operatorChart, "crds: {enabled: false}") {
		require.NotRegexp(t, "^(CustomResourceDefinition|ValidatingAdmissionPolicy)", key)
	}
}

// Argo CD renders charts without access to the cluster, but names all of its kinds.
func TestRenderedAsArgoCDDoes(t *testing.T) {
	kinds := []string{"--api-versions", "realtime.starling.dev/v1alpha1,realtime.starling.dev/v1alpha1/RealtimeCluster"}
	out, err := template(t, clusterChart, "clusters: {web: {spec: {replicas: 5, auth: {type: Anonymous}}}}", kinds...)
	require.NoError(t, err)
	web := parse(t, out)["RealtimeCluster/"+namespace+"/web"]
	require.EqualValues(t, 5, web.Object["spec"].(map[string]any)["replicas"])
	require.Empty(t, web.GetAnnotations())

	out, err = template(t, operatorChart, "", kinds...)
	require.NoError(t, err)
	require.NotContains(t, string(out), "helm.sh/hook", "a pod cannot be applied twice")
}

// With watchNamespaces, the release must not grant any permission on the whole cluster.
func TestWatchNamespacesNeedsNoClusterRole(t *testing.T) {
	all := render(t, operatorChart, "watchNamespaces: [blue, green]\nmetrics: {enabled: false}\nrbac: {aggregate: false}")
	for key, object := range all {
		require.NotContains(t, []string{"ClusterRole", "ClusterRoleBinding"}, object.GetKind(), key)
	}
	everywhere := render(t, operatorChart, "")["ClusterRole//starling-operator"]
	for _, served := range []string{"blue", "green"} {
		role := all["Role/"+served+"/starling-operator-clusters"]
		require.NotNil(t, role)
		require.Equal(t, everywhere.Object["rules"], role.Object["rules"])
		binding := all["RoleBinding/"+served+"/starling-operator-clusters"]
		require.NotNil(t, binding)
		require.Equal(t, map[string]any{
			"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "starling-operator-clusters",
		}, binding.Object["roleRef"])
		require.Equal(t, []any{map[string]any{"kind": "ServiceAccount", "name": "starling-operator", "namespace": namespace}},
			binding.Object["subjects"])
	}
}

func TestInvalidValuesAreRejected(t *testing.T) {
	cluster := func(spec string) string { return "clusters: {chat: {spec: {" + spec + "}}}" }
	tests := map[string]struct{ chart, values, want string }{
		"pod security":       {operatorChart, "podSecurity: strict", "podSecurity"},
		"unknown value":      {operatorChart, "replica: 2", "replica"},
		"replicas":           {operatorChart, "replicas: two", "replicas"},
		"log level":          {operatorChart, "log: {level: loud}", "level"},
		"allowed image":      {operatorChart, "allowedImages: ['a*b']", "allowedImages"},
		"namespace":          {operatorChart, "watchNamespaces: [A]", "watchNamespaces"},
		"no namespace":       {operatorChart, "watchNamespaces: []", "watchNamespaces"},
		"digest":             {operatorChart, "image: {digest: abc}", "digest"},
		"no service account": {operatorChart, "serviceAccount: {create: false}", "serviceAccount.name must be set"},
		"no spec":            {clusterChart, "clusters: {chat: {}}", "spec"},
		"cluster name":       {clusterChart, "clusters: {Chat: {spec: {auth: {type: Anonymous}}}}", "Chat"},
		"no auth":            {clusterChart, cluster("replicas: 3"), "auth"},
		"misspelled field":   {clusterChart, cluster("auth: {type: Anonymous}, replica: 3"), "replica"},
		"out of bounds":      {clusterChart, cluster("auth: {type: Anonymous}, replicas: 100000"), "replicas"},
		"invalid enum value": {clusterChart, cluster("auth: {type: None}"), "type"},
		"empty list":         {clusterChart, cluster("auth: {type: JWT, jwt: {keys: []}}"), "keys"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := template(t, tt.chart, tt.values)
			require.ErrorContains(t, err, tt.want)
		})
	}
}

// The parent's release and namespace are numbers, and it passes labels that Helm sets, too.
func TestChartsWorkInsideOtherCharts(t *testing.T) {
	parent := t.TempDir()
	for _, chart := range []string{operatorChart, clusterChart} {
		require.NoError(t, os.CopyFS(filepath.Join(parent, "charts", filepath.Base(chart)), os.DirFS(chart)))
	}
	require.NoError(t, os.WriteFile(filepath.Join(parent, "Chart.yaml"), []byte(`{apiVersion: v2, name: app, version: 1.0.0,
		dependencies: [{name: starling, version: "*", condition: starling.enabled},
			{name: starling-cluster, version: "*", condition: starling-cluster.enabled}]}`), 0o600))
	const labels = `{app.kubernetes.io/instance: shop, app.kubernetes.io/managed-by: Helm, helm.sh/chart: app-1.0.0}`
	require.NoError(t, os.WriteFile(filepath.Join(parent, "values.yaml"), []byte(`
starling:
  enabled: true
  podLabels: `+labels+`
  podDisruptionBudget: {enabled: true}
  monitoring: {labels: `+labels+`, prometheusRule: {enabled: true}, dashboard: {enabled: true}}
starling-cluster: {enabled: true, labels: `+labels+`, clusters: {"no": {spec: {auth: {type: Anonymous}}}}}`), 0o600))
	rendered := func(flags ...string) []byte {
		out, err := output(t, program(t, "HELM"), append([]string{"template", "42", parent, "--namespace", "1234"}, flags...)...)
		require.NoError(t, err)
		return out
	}
	out := rendered()
	require.Empty(t, regexp.MustCompile(`(?m)^.*(name|namespace|instance): \d+$`).FindAllString(string(out), -1))
	all := parse(t, out) // which refuses a label that is there twice
	require.Equal(t, "shop", all["RealtimeCluster/1234/no"].GetLabels()["app.kubernetes.io/instance"])
	require.Contains(t, all, "Service/1234/s42-starling-operator-metrics")
	require.Empty(t, parse(t, rendered("--set", "starling.enabled=false,starling-cluster.enabled=false")))
}

func TestTheOperatorsOwnTolerationsWin(t *testing.T) {
	for values, want := range map[string]int{
		"": 2, "{key: spot, operator: Exists}": 2, "{key: node.kubernetes.io/unreachable, operator: Exists}": 1,
		"{operator: Exists}": 0,
	} {
		out, err := template(t, operatorChart, "tolerations: ["+values+"]", "--show-only", "templates/deployment.yaml")
		require.NoError(t, err)
		require.Equal(t, want, strings.Count(string(out), "tolerationSeconds: 30"), values)
	}
}

func TestOldKubernetesIsRejected(t *testing.T) {
	for _, chart := range []string{operatorChart, clusterChart} {
		_, err := template(t, chart, "", "--kube-version", "1.29.0")
		require.ErrorContains(t, err, "1.30")
	}
}

func TestChartsPassHelmLint(t *testing.T) {
	helm := program(t, "HELM")
	out, err := output(t, helm, "lint", "--strict", operatorChart, clusterChart)
	require.NoError(t, err, "%s", out)
}

func TestSamplesAreValidValues(t *testing.T) {
	samples, err := filepath.Glob("../../config/samples/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, samples)
	for _, sample := range samples {
		content, err := os.ReadFile(sample)
		require.NoError(t, err)
		for _, object := range parse(t, content) {
			if object.GetKind() != "RealtimeCluster" {
				continue
			}
			values := map[string]any{"clusters": map[string]any{
				object.GetName(): map[string]any{"spec": object.Object["spec"]},
			}}
			rendered := render(t, clusterChart, toYAML(t, values))
			got := rendered["RealtimeCluster/"+namespace+"/"+object.GetName()]
			require.NotNil(t, got, sample)
			require.Equal(t, object.Object["spec"], got.Object["spec"], sample)
		}
	}
}

func toYAML(t *testing.T, value any) string {
	t.Helper()
	content, err := yaml.Marshal(value)
	require.NoError(t, err)
	return string(content)
}
