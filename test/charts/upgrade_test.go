//go:build charts && envtest

package charts

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// Helm does not upgrade CustomResourceDefinitions in a chart's folder crds, so they are templates.
func TestUpgradeAddsFields(t *testing.T) {
	s := startServer(t)
	s.runHelm(t, "install", "starling", olderChart(t), "--namespace", namespace, "--create-namespace")
	manifest := filepath.Join(t.TempDir(), "cluster.yaml")
	require.NoError(t, os.WriteFile(manifest, []byte("apiVersion: realtime.starling.dev/v1alpha1\n"+
		"kind: RealtimeCluster\nmetadata: {name: chat}\nspec: {auth: {type: Anonymous}, demo: true}\n"), 0o600))
	s.awaitDefinition(t)
	_, err := s.runKubectl(t, "apply", "-f", manifest)
	require.ErrorContains(t, err, `unknown field "spec.demo"`)

	s.runHelm(t, "upgrade", "starling", operatorChart, "--namespace", namespace)
	require.Eventually(t, func() bool {
		_, err = s.runKubectl(t, "apply", "-f", manifest)
		return err == nil
	}, patience, time.Second, "the API server must accept the new field")
	demo, err := s.runKubectl(t, "get", "rtc", "chat", "-o", "jsonpath={.spec.demo}")
	require.NoError(t, err)
	require.Equal(t, "true", demo)
}

func TestRollbackKeepsFieldsInUse(t *testing.T) {
	s := startServer(t)
	helm := func(args ...string) error {
		_, err := output(t, s.helm, append(args, "--namespace", namespace, "--kubeconfig", s.kubeconfig)...)
		return err
	}
	kubectl := func(args ...string) string {
		out, err := s.runKubectl(t, args...)
		require.NoError(t, err)
		return out
	}
	require.NoError(t, helm("install", "starling", olderChart(t), "--create-namespace", "--set", "image.tag=old"))
	// Only in this namespace, the operator has no right to patch ServiceAccounts in general.
	require.NoError(t, helm("upgrade", "starling", operatorChart, "--set", "watchNamespaces={default}"))
	require.NoError(t, helm("upgrade", "starling", operatorChart, "--reuse-values", "--set", "replicas=2"))
	logged, stop := s.runOperator(t, "--namespaces=default")
	defer stop()
	require.Eventually(t, func() bool {
		_, err := s.runKubectl(t, "apply", "-f", "../../config/samples/realtimecluster-postgres.yaml")
		return err == nil
	}, patience, time.Second, "the API server must accept the new fields")
	kubectl("patch", "rtc", "chat", "--type=merge", "--patch",
		`{"spec": {"auth": {"rules": [{"channels": ["*"], "allow": ["edit"]}]},
			"drain": {"window": "2m"}, "pod": {"sidecars": [{"name": "proxy", "image": "proxy"}]}}}`)
	require.Eventually(t, func() bool {
		return strings.Contains(kubectl("get", "serviceaccounts", "--namespace", namespace, "-o", "json"), "window = 2m")
	}, patience, time.Second, "%s", logged)
	// The API server reads the policy and its parameter from caches.
	awaitRefusal := func(want bool) {
		require.Eventually(t, func() bool {
			_, err := s.runKubectl(t, "label", "deployment/starling-operator", schemaLabel+"-", "--dry-run=server",
				"--namespace", namespace)
			return want == (err != nil)
		}, patience, time.Second, "%s", logged)
	}
	awaitRefusal(true)
	require.NoError(t, helm("rollback", "starling", "2"), "this revision has all fields")

	for range 2 {
		require.ErrorContains(t, helm("rollback", "starling", "1"), "would erase fields that clusters use: "+
			"spec.auth.rules.allow = edit in default/chat, spec.demo in default/chat, "+
			"spec.drain.window = 2m in default/chat, spec.history.rules.keep in default/chat, "+
			"spec.pod.sidecars in default/chat. Remove them first")
		require.Equal(t, "true 8760h", kubectl("get", "rtc", "chat", "-o", "jsonpath={.spec.demo} {.spec.history.rules[0].keep}"))
		require.NotContains(t, kubectl("get", "deployments", "--namespace", namespace, "-o", "wide"), ":old")
	}

	// Values alone also keep the older operator out.
	kubectl("patch", "rtc", "chat", "--type=merge", "--patch", `{"spec": {"demo": null, "history": null, "pod": null}}`)
	require.Eventually(t, func() bool {
		_, err := s.runKubectl(t, "label", "deployment/starling-operator", schemaLabel+"-", "--dry-run=server",
			"--namespace", namespace)
		return err != nil && strings.Contains(err.Error(),
			"use: spec.auth.rules.allow = edit in default/chat, spec.drain.window = 2m in default/chat. Remove")
	}, patience, time.Second, "%s", logged)
	kubectl("patch", "rtc", "chat", "--type=merge", "--patch", `{"spec": {"auth": {"rules": null}, "drain": {"window": "120s"}}}`)
	awaitRefusal(false)
	require.NoError(t, helm("rollback", "starling", "1"))
	require.Contains(t, kubectl("get", "deployments", "--namespace", namespace, "-o", "wide"), ":old")
	require.NoError(t, helm("upgrade", "starling", operatorChart))
}

// olderChart returns a copy of the operator's chart from before the fields spec.demo,
// spec.pod.sidecars and spec.history.rules.keep, the action edit and drain windows in minutes, and
// before its policy.
func olderChart(t *testing.T) string {
	t.Helper()
	chart := filepath.Join(t.TempDir(), "starling")
	require.NoError(t, os.CopyFS(chart, os.DirFS(operatorChart)))
	files, err := filepath.Glob(filepath.Join(chart, "files", "crds", "*.yaml"))
	require.NoError(t, err)
	require.Len(t, files, 1)
	content, err := os.ReadFile(files[0])
	require.NoError(t, err)
	var crd apiextensions.CustomResourceDefinition
	require.NoError(t, yaml.Unmarshal(content, &crd))
	spec := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties
	delete(spec, "demo")
	pod := spec["pod"]
	delete(pod.Properties, "sidecars")
	pod.XValidations = nil // some are about sidecars
	spec["pod"] = pod
	action := spec["auth"].Properties["rules"].Items.Schema.Properties["allow"].Items.Schema
	action.Enum = slices.DeleteFunc(action.Enum, func(v apiextensions.JSON) bool { return string(v.Raw) == `"edit"` })
	window := spec["drain"].Properties["window"]
	window.Pattern = `^\d+s$`
	spec["drain"].Properties["window"] = window
	rule := spec["history"].Properties["rules"].Items.Schema
	delete(rule.Properties, "keep")
	rule.XValidations = nil
	root := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	withoutRules := root.Properties["spec"]
	withoutRules.XValidations = nil // one is about keep
	root.Properties["spec"] = withoutRules
	content, err = yaml.Marshal(crd)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(files[0], content, 0o600))
	require.NoError(t, os.Remove(filepath.Join(chart, "templates", "policy.yaml")))
	helpers := filepath.Join(chart, "templates", "_helpers.tpl")
	content, err = os.ReadFile(helpers)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(helpers, regexp.MustCompile("\n"+schemaLabel+".*").ReplaceAll(content, nil), 0o600))
	return chart
}
