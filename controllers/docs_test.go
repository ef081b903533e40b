package controllers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
)

// TestDocsNameEveryReasonAndMetric checks that docs/ names every condition reason and every metric
// of the operator.
func TestDocsNameEveryReasonAndMetric(t *testing.T) {
	var text strings.Builder
	for _, file := range []string{"../docs/kubernetes.md", "../docs/metrics.md", "../docs/troubleshooting.md"} {
		page, err := os.ReadFile(file)
		require.NoError(t, err)
		text.Write(page)
	}
	pages := text.String()
	reasons := 0
	for _, file := range []string{"reasons.go", "scaling/autoscale.go", "gateways/mesh.go"} {
		for _, reason := range reasonsIn(t, file) {
			require.Contains(t, pages, "`"+reason+"`", file)
			reasons++
		}
	}
	require.Greater(t, reasons, 45)

	descs := make(chan *prometheus.Desc, 100)
	registry := prometheus.NewRegistry()
	NewMetrics(registry)
	registry.Describe(descs)
	close(descs)
	for d := range descs {
		_, rest, _ := strings.Cut(d.String(), `fqName: "`)
		name, _, _ := strings.Cut(rest, `"`)
		require.Contains(t, pages, "`"+name)
	}
}

// reasonsIn returns the values of a file's constants whose names begin with Reason.
func reasonsIn(t *testing.T, file string) []string {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	require.NoError(t, err)
	var values []string
	ast.Inspect(parsed, func(node ast.Node) bool {
		if spec, ok := node.(*ast.ValueSpec); ok && strings.HasPrefix(spec.Names[0].Name, "Reason") && len(spec.Values) == 1 {
			values = append(values, strings.Trim(spec.Values[0].(*ast.BasicLit).Value, `"`))
		}
		return true
	})
	return values
}
