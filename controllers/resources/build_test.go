package resources

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

var update = flag.Bool("update", false, "update the golden files")

// TestGolden compares the objects of the clusters in testdata/NAME.yaml with NAME.golden.yaml.
func TestGolden(t *testing.T) {
	specs, err := filepath.Glob("testdata/*.yaml")
	require.NoError(t, err)
	cases := 0
	for _, path := range specs {
		name, isSpec := strings.CutSuffix(filepath.Base(path), ".yaml")
		if !isSpec || strings.HasSuffix(name, ".golden") {
			continue
		}
		cases++
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			got := render(t, input(t, string(text)))
			golden := filepath.Join("testdata", name+".golden.yaml")
			if *update {
				require.NoError(t, os.WriteFile(golden, []byte(got), 0o600))
			}
			want, err := os.ReadFile(golden)
			require.NoError(t, err)
			require.Empty(t, cmp.Diff(string(want), got), "run with -update if this is intended")
		})
	}
	require.GreaterOrEqual(t, cases, 6)
}

func TestBuildIsPure(t *testing.T) {
	text, err := os.ReadFile("testdata/everything.yaml")
	require.NoError(t, err)
	in := input(t, string(text))
	before := in.Cluster.DeepCopy()
	first := render(t, in)
	for range 10 {
		require.Equal(t, first, render(t, in))
	}
	require.Empty(t, cmp.Diff(before, in.Cluster))
}

func TestBuildRefusesSettingsThatNoGatewayCouldTake(t *testing.T) {
	in := input(t, `{auth: {type: Anonymous}}`)
	for range 32 {
		rule := settings.ChannelRule{Allow: []string{"join"}}
		for i := range 16 {
			rule.Channels = append(rule.Channels, strings.Repeat("é", 190)+strconv.Itoa(i))
		}
		in.Cluster.Spec.Auth.Rules = append(in.Cluster.Spec.Auth.Rules, rule)
	}
	require.NoError(t, manifest.Check(in.Cluster.Spec.Settings))
	_, err := Build(in)
	require.ErrorIs(t, err, ErrSpec)
	require.ErrorContains(t, err, "over the limit of 122880")

	in = input(t, `{auth: {type: Anonymous}}`)
	in.Cluster.Spec.TrustedProxies = []string{"10.0.0.0/8", "10.0.0.0/99"}
	_, err = Build(in)
	require.ErrorIs(t, err, ErrSpec)
	require.ErrorContains(t, err, "spec.trustedProxies[1]")
}

// An empty list is not the same as an omitted one.
func TestEmptyListsAreNotLeftOut(t *testing.T) {
	require.Contains(t, render(t, input(t, `{auth: {type: Anonymous, rules: []}}`)), `"rules":[]`)
	require.NotContains(t, render(t, input(t, `{auth: {type: Anonymous}}`)), "rules")

	const spread = "topologySpreadConstraints"
	none := `{auth: {type: Anonymous}, pod: {topologySpreadConstraints: []}}`
	require.NotContains(t, render(t, input(t, none)), spread)
	require.Contains(t, render(t, input(t, `{auth: {type: Anonymous}}`)), spread)
}

// Kubernetes replaces $(NAME) in the values of variables, and $$ by $.
func TestSettingsAreNotExpanded(t *testing.T) {
	text := render(t, input(t, `{auth: {type: JWT, jwt: {jwksURL: "https://id.example/keys?x=$(HOME)"}}}`))
	require.Contains(t, text, `"https://id.example/keys?x=$$(HOME)"`)
	require.NotContains(t, text, "--secrets")
}

// Gateways read the database's URL from a file, so that a new one restarts none. They may connect
// to any database.
func TestDatabaseURLIsMounted(t *testing.T) {
	text := render(t, input(t, `{auth: {type: Anonymous}, storage: {postgres: {urlSecretRef: {name: chat-db-app, key: uri}}}}`))
	require.Contains(t, text, "--secrets=/etc/starling/secrets\n")
	require.Contains(t, text, "mountPath: /etc/starling/secrets/chat-db-app\n")
	require.Contains(t, text, "policyTypes:\n  - Ingress\n")
	require.NotContains(t, text, "Egress")
}

func TestTheIngressLetsFilesThrough(t *testing.T) {
	const spec = `{auth: {type: Anonymous}, ingress: {host: chat.example.com, annotations: {%s}},
		storage: {postgres: {urlSecretRef: {name: db, key: uri}}, files: {s3: {endpoint: "https://s3.example.com", bucket: chat,
			accessKeyIDSecretRef: {name: s3, key: id}, secretAccessKeySecretRef: {name: s3, key: secret}}}},
		history: {rules: [{channels: [a], keep: 1d, files: %t}]}}`
	const limit = "nginx.ingress.kubernetes.io/proxy-body-size: "
	text := render(t, input(t, fmt.Sprintf(spec, "", true)))
	for _, want := range []string{limit + `"25000000"`, "path: id\n", "path: secret\n"} {
		require.Contains(t, text, want)
	}
	require.Contains(t, render(t, input(t, fmt.Sprintf(spec, limit+"1g", true))), limit+"1g")
	require.NotContains(t, render(t, input(t, fmt.Sprintf(spec, "", false))), limit)
}

func TestTheIngressLogsNoCredentialsUnlessAsked(t *testing.T) {
	const spec, log = `{auth: {type: Anonymous}, ingress: {host: a, annotations: {%s}}}`,
		"nginx.ingress.kubernetes.io/enable-access-log: "
	require.Contains(t, render(t, input(t, fmt.Sprintf(spec, ""))), log+`"false"`)
	require.Contains(t, render(t, input(t, fmt.Sprintf(spec, log+`"true"`))), log+`"true"`)
}

// The Secret of an authority often has its private key, too.
func TestOnlyKeysThatGrantAccessCanVanish(t *testing.T) {
	pod := Pod(input(t, `{caSecretRef: {name: ca, key: ca.crt}, auth: {type: Anonymous, apiKeysSecretRef: {name: api, key: a}}}`))
	var got []string
	for _, volume := range pod.Spec.Volumes[1:] {
		for _, source := range volume.Projected.Sources {
			if s := source.Secret; s != nil {
				got = append(got, fmt.Sprint(s.Name, " keys:", len(s.Items), " optional:", s.Optional != nil))
			}
		}
	}
	require.ElementsMatch(t,
		[]string{"ca keys:1 optional:false", "api keys:0 optional:false", "api keys:1 optional:true"}, got)
}

func TestSharedSecretIsMountedOnce(t *testing.T) {
	text := render(t, input(t, `{auth: {type: JWT, jwt: {keys: [
		{name: a, secretRef: {name: s, key: k}}, {name: b, secretRef: {name: s, key: k}}]}}}`))
	require.Equal(t, 1, strings.Count(text, "path: k\n"))
}

func TestHeldRolloutNamesItsTemplate(t *testing.T) {
	in := input(t, `{auth: {type: Anonymous}}`)
	template := TemplateHash(in)
	in.HoldRollout = true
	d := applied(t, in, nil)
	require.True(t, d.Spec.Paused)
	require.Equal(t, map[string]string{AnnotationHeld: template}, d.Annotations)
}

func TestOutdatedComparesTheImageOfTheGateway(t *testing.T) {
	in := input(t, `{auth: {type: Anonymous}}`)
	pod := podOf(applied(t, in, nil))
	pod.Spec.Containers = slices.Insert(pod.Spec.Containers, 0, corev1.Container{Name: "sidecar"})
	require.False(t, Outdated(in, &pod))
	in.DefaultImage = "newer"
	require.True(t, Outdated(in, &pod))
}

func TestPrometheusFindsAndReachesGateways(t *testing.T) {
	in := input(t, `{auth: {type: Anonymous}}`)
	in.Monitoring = Monitoring{
		Labels: map[string]string{"release": "prometheus", LabelCluster: "other"}, Namespaces: []string{"monitoring"},
	}
	others, monitor, _ := strings.Cut(render(t, in), "kind: PodMonitor")
	require.Contains(t, others, "kubernetes.io/metadata.name: monitoring\n    ports:\n    - port: 9090\n")
	require.Contains(t, monitor, LabelCluster+": chat\n    release: prometheus\n")
	require.Len(t, in.Monitoring.Labels, 2, "all clusters share the map")
}

func TestMonitoringPeersMayHaveOneSelector(t *testing.T) {
	require.Contains(t, render(t, input(t, `{auth: {type: Anonymous}, networkPolicy: {monitoringFrom: [
		{podSelector: {matchLabels: {a: b}}}, {namespaceSelector: {matchLabels: {c: d}}}]}}`)), `
    - podSelector:
        matchLabels:
          a: b
    - namespaceSelector:
        matchLabels:
          c: d
    ports:`)
}

func TestRouteWithoutTimeouts(t *testing.T) {
	objects, err := Build(input(t, `{auth: {type: Anonymous}, httpRoute: {parentRefs: [{name: a}]}}`))
	require.NoError(t, err)
	route := objects[slices.IndexFunc(objects, func(d Desired) bool { return d.Kind == KindHTTPRoute })].Config
	without, err := json.Marshal(WithoutTimeouts(route, ""))
	require.NoError(t, err)
	with, err := json.Marshal(route)
	require.NoError(t, err)
	require.Equal(t, strings.Replace(string(with), `,"timeouts":{"request":"0s"}`, "", 1), string(without))
	require.NotContains(t, string(without), "hostnames")
}

func TestRouteMaySelectASectionInItsOwnNamespace(t *testing.T) {
	text := render(t, input(t, `{auth: {type: Anonymous}, httpRoute: {parentRefs: [{name: a, sectionName: https}]}}`))
	require.Contains(t, text, "    name: a\n    sectionName: https\n")
}

func TestTracesDescribeThePod(t *testing.T) {
	text := render(t, input(t, `{auth: {type: Anonymous}, observability: {tracing: {endpoint: "http://tempo"}}}`))
	require.Contains(t, text, "k8s.namespace.name=web,k8s.deployment.name=chat-gateway,")
}

func TestOwnPlacementIsKept(t *testing.T) {
	pod := func(text string) corev1.PodSpec {
		return applied(t, input(t, `{auth: {type: Anonymous}, pod: {`+text+`}}`), nil).Spec.Template.Spec
	}
	require.Equal(t, &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{}},
		pod(`affinity: {podAntiAffinity: {}}`).Affinity)
	both := pod("").Affinity
	both.NodeAffinity = &corev1.NodeAffinity{}
	require.Equal(t, both, pod(`affinity: {nodeAffinity: {}}`).Affinity)
	spread := pod(`topologySpreadConstraints: [{topologyKey: rack, labelSelector: {matchLabels: {a: b}}}]`)
	require.Nil(t, spread.Affinity)
	require.Equal(t, map[string]string{"a": "b"}, spread.TopologySpreadConstraints[0].LabelSelector.MatchLabels)
}

func TestUnlimitedMemory(t *testing.T) {
	require.NotContains(t, render(t, input(t, `{auth: {type: Anonymous}, pod: {resources: {}}}`)), "GOMEMLIMIT")
}

func TestConfigHashFollowsSettingsOnly(t *testing.T) {
	base := configHash(t, `{auth: {type: Anonymous}}`)
	require.Equal(t, base, configHash(t, `{replicas: 7, pod: {image: other}, service: {port: 81}, auth: {type: Anonymous}}`))
	require.NotEqual(t, base, configHash(t, `{typing: {ttl: 6s}, auth: {type: Anonymous}}`))
}

func TestNamesStayDNSLabels(t *testing.T) {
	longest := strings.Repeat("a", 45)
	for _, name := range []string{GatewayName(longest), MeshServiceName(longest), MeshKeySecretName(longest)} {
		require.LessOrEqual(t, len(name), 63)
	}
}

func TestTimes(t *testing.T) {
	in := input(t, `{auth: {type: Anonymous}, drain: {deregister: 7s, window: 100s, close: 2.1s}, rollout: {startupTimeout: 60s}}`)
	want := Times{TerminationGrace: 120, MinReady: 115, ProgressDeadline: 175}
	require.Equal(t, want, TimesOf(&in.Cluster.Spec))
}

func TestDrainWarning(t *testing.T) {
	const tooMany = "a full gateway has 30001 clients, but only 30000 can move within the drain window; the rest are " +
		"disconnected: raise spec.drain.window to 31s or spec.capacity.acceptPerSecond to 1001, " +
		"or lower spec.capacity.connections to 30000"
	tests := map[string]struct {
		connections, replicas int
		more, want            string
	}{
		"at the limit":            {30000, 2, "", ""},
		"over the limit":          {30001, 2, "", tooMany},
		"more gateways help":      {60000, 3, "", ""},
		"more than they can take": {60001, 3, "", "raise spec.drain.window to 31s"},
		"one gateway":             {30001, 1, "", tooMany},
		"no gateways":             {30000, 0, "", ""},
		"autoscaling minimum":     {30001, 9, "autoscaling: {minReplicas: 2, maxReplicas: 10, targetConnections: 9}", tooMany},
		"higher minimum":          {60000, 1, "autoscaling: {minReplicas: 3, maxReplicas: 10, targetConnections: 9}", ""},
		"longer window":           {60000, 2, "drain: {window: 60s}", ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			in := input(t, fmt.Sprintf(`{replicas: %d, capacity: {connections: %d}, auth: {type: Anonymous}, %s}`,
				test.replicas, test.connections, test.more))
			if warning := DrainWarning(&in.Cluster.Spec); test.want == "" {
				require.Empty(t, warning)
			} else {
				require.Contains(t, warning, test.want)
			}
		})
	}
}

func configHash(t *testing.T, spec string) string {
	t.Helper()
	in := input(t, spec)
	b := builder{in: in, cluster: in.Cluster, spec: &in.Cluster.Spec}
	return b.configHash()
}

func input(t *testing.T, spec string) Input {
	t.Helper()
	cluster := &v1alpha1.RealtimeCluster{}
	cluster.Name, cluster.Namespace, cluster.UID = "chat", "web", "c0ffee"
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &cluster.Spec))
	v1alpha1.SetDefaults(cluster)
	require.NoError(t, manifest.Check(cluster.Spec.Settings))
	return Input{
		Cluster: cluster, DefaultImage: "registry.example.com/starling:v0.1.0",
		OperatorNamespace: "starling-system", Replicas: *cluster.Spec.Replicas,
	}
}

func render(t *testing.T, in Input) string {
	t.Helper()
	objects, err := Build(in)
	require.NoError(t, err)
	var text strings.Builder
	for _, object := range objects {
		if object.Config == nil {
			fmt.Fprintf(&text, "---\n# no %s %s\n", object.Kind.Kind, object.Name)
			continue
		}
		one, err := yaml.Marshal(object.Config)
		require.NoError(t, err)
		require.Contains(t, string(one), "\n  name: "+object.Name+"\n")
		fmt.Fprintf(&text, "---\n%s", one)
	}
	return text.String()
}

// Another form of the same duration restarts no gateways.
func TestDurationsAreComparedByMeaning(t *testing.T) {
	hash := func(ttl string) string {
		return TemplateHash(input(t, "{auth: {type: Anonymous}, typing: {ttl: "+ttl+"}}"))
	}
	require.Equal(t, hash("5m"), hash("5m0s"))
	require.NotEqual(t, hash("5m"), hash("5m1s"))
}

func TestTheHistoryFitsIntoTheMemory(t *testing.T) {
	cluster := func(limit, capacity, rule string) Input {
		return input(t, fmt.Sprintf(`{auth: {type: Anonymous}, pod: {resources: {limits: {%s}}}, capacity: {%s},
			history: {rules: [{channels: [a], %s}]}}`, limit, capacity, rule))
	}
	require.Contains(t, render(t, cluster("memory: 64Mi", "", "")), `"historyBytes":16777216`)
	require.Contains(t, render(t, cluster("memory: 64Mi", "", "bytes: 20000000")), `"historyBytes":20000000`)
	require.NotContains(t, render(t, cluster("memory: 256Mi", "", "")), "historyBytes")
	require.NotContains(t, render(t, cluster("", "", "")), "historyBytes")
	require.Contains(t, render(t, cluster("memory: 120Mi", "historyBytes: 67108864", "")), `"historyBytes":67108864`)
	_, err := Build(cluster("memory: 64Mi", "historyBytes: 67108864", ""))
	require.ErrorIs(t, err, ErrSpec)
	require.ErrorContains(t, err, "historyBytes: 67108864 does not fit into spec.pod.resources.limits.memory (67108864): "+
		"raise the limit to at least 120Mi, or lower historyBytes to at most 27962026")
}

func TestPodsLeaveAFailedNodeUnlessTheyTolerateIt(t *testing.T) {
	for tolerations, want := range map[string][]string{
		``:                   {"node.kubernetes.io/not-ready 30", "node.kubernetes.io/unreachable 30"},
		`{operator: Exists}`: nil,
		`{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 600}`: {
			"node.kubernetes.io/unreachable 600", "node.kubernetes.io/not-ready 30",
		},
		`{operator: Exists, effect: NoSchedule}`: {"node.kubernetes.io/not-ready 30", "node.kubernetes.io/unreachable 30"},
	} {
		var got []string
		for _, own := range Pod(input(t, `{auth: {type: Anonymous}, pod: {tolerations: [`+tolerations+`]}}`)).Spec.Tolerations {
			if own.TolerationSeconds != nil {
				got = append(got, fmt.Sprint(own.Key, " ", *own.TolerationSeconds))
			}
		}
		require.Equal(t, want, got, tolerations)
	}
}
