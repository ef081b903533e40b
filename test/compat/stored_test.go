package compat

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// Everything that the released CustomResourceDefinition can store is still there after a program of
// today has read and written it. TestSchemas checks that the API server keeps it, too.
func TestStoredClustersAreWhole(t *testing.T) { eachSince(t, first, testStoredClustersAreWhole) }

func testStoredClustersAreWhole(t *testing.T, r release) {
	before, _ := r.both(t, "config/crd/bases/realtime.starling.dev_realtimeclusters.yaml")
	definition := parse(t, before).(map[string]any)
	version := definition["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
	want := sample(version["schema"].(map[string]any)["openAPIV3Schema"].(map[string]any)).(map[string]any)
	delete(want, "metadata")
	text, err := json.Marshal(want)
	require.NoError(t, err)
	require.Greater(t, strings.Count(string(text), ":"), 300)

	var cluster v1alpha1.RealtimeCluster
	require.NoError(t, json.Unmarshal(text, &cluster))
	text, err = json.Marshal(cluster)
	require.NoError(t, err)
	got := parse(t, text).(map[string]any)
	delete(got, "metadata")
	require.Empty(t, cmp.Diff(want, got))
}

// sample returns a value with every field of a schema.
func sample(schema map[string]any) any {
	if values, ok := schema["enum"].([]any); ok {
		return values[0]
	}
	switch schema["type"] {
	case "object":
		out := map[string]any{}
		properties, _ := schema["properties"].(map[string]any)
		for name, property := range properties {
			out[name] = sample(property.(map[string]any))
		}
		if more, ok := schema["additionalProperties"].(map[string]any); ok {
			out["name"] = sample(more)
		}
		return out
	case "array":
		return []any{sample(schema["items"].(map[string]any))}
	case "boolean":
		return true
	case "integer":
		return 7.0
	}
	if schema["format"] == "date-time" {
		return "2026-01-02T03:04:05Z"
	}
	return "1"
}
