package controllers

import (
	"testing"

	"github.com/stretchr/testify/require"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/config/crd"
)

func TestFieldsInUse(t *testing.T) {
	var clusters []v1alpha1.RealtimeCluster
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
- metadata: {namespace: web, name: z}
  spec: {auth: {type: Anonymous}, replicas: 0, ingress: {}, service: {port: 80}, rollout: {guard: Mesh}}
- metadata: {namespace: web, name: a}
  spec:
    auth: {type: Anonymous}
    history: {rules: [{channels: [a]}, {channels: [b], keep: 1h}]}
    pod: {labels: {secret: x}, resources: {limits: {cpu: 1}}}
`), &clusters))
	for i := range clusters {
		v1alpha1.SetDefaults(&clusters[i])
	}
	require.Equal(t, "spec.auth.type in web/a, spec.auth.type = Anonymous in web/a, spec.history.rules.channels in web/a, "+
		"spec.history.rules.keep in web/a, spec.history.rules.keep = 1h in web/a, "+
		"spec.ingress in web/z, spec.pod.labels in web/a, spec.pod.resources in web/a, spec.replicas in web/z",
		fieldsInUse(clusters))
	require.Empty(t, fieldsInUse(nil))
}

// The chart can only refuse a rollback for values that are recorded.
func TestEveryEnumIsRecorded(t *testing.T) {
	var definition apiextensions.CustomResourceDefinition
	require.NoError(t, yaml.Unmarshal(crd.YAML, &definition))
	enums := 0
	// wrap puts a value for the schema into a spec.
	var visit func(path string, s apiextensions.JSONSchemaProps, wrap func(any) any)
	visit = func(path string, s apiextensions.JSONSchemaProps, wrap func(any) any) {
		if s.Items != nil {
			visit(path, *s.Items.Schema, func(v any) any { return wrap([]any{v}) })
		}
		for name, field := range s.Properties {
			visit(path+"."+name, field, func(v any) any { return wrap(map[string]any{name: v}) })
		}
		if len(s.Enum) > 0 {
			text, err := yaml.Marshal(wrap("Future"))
			require.NoError(t, err)
			var cluster v1alpha1.RealtimeCluster
			require.NoError(t, yaml.Unmarshal(text, &cluster.Spec))
			require.Contains(t, fieldsInUse([]v1alpha1.RealtimeCluster{cluster}), path+" = Future in ")
			enums++
		}
	}
	visit("spec", definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"], func(v any) any { return v })
	require.Greater(t, enums, 10)
}
