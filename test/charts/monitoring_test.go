package charts

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/settings"
)

// monitoring is the folder of the alerts and the dashboard, which are tested without Helm.
const monitoring = "../../charts/starling/monitoring"

// foreign are metrics of libraries.
var foreign = []string{
	"controller_runtime_reconcile_errors_total", "process_resident_memory_bytes", "process_cpu_seconds_total",
}

var (
	metricName = regexp.MustCompile(`\b(starling|controller_runtime|process)_[a-z_]+\b`)
	limitLabel = regexp.MustCompile(`limit="capacity\.([^"]*)"`)
	labelOnly  = regexp.MustCompile(`\b(realtime_starling_dev_cluster)\b`)
)

// TestAlertsAndDashboardUseExistingMetrics searches the source code for every metric.
func TestAlertsAndDashboardUseExistingMetrics(t *testing.T) {
	sources := sourcesOf(t, "../../gateway", "../../controllers")
	checked := 0
	for _, expression := range append(alertExpressions(t), dashboardExpressions(t)...) {
		names := metricName.FindAllString(labelOnly.ReplaceAllString(expression, ""), -1)
		require.NotEmpty(t, names, expression)
		for _, name := range names {
			if slices.Contains(foreign, name) {
				continue
			}
			checked++
			require.True(t, defined(sources, name), "%s is not defined, but used in %s", name, expression)
		}
	}
	require.Greater(t, checked, 40)
	require.False(t, defined(sources, "starling_bogus_total"))
}

// The limit label has the path of a setting.
func TestAlertsUseExistingLimits(t *testing.T) {
	text, err := json.Marshal(settings.Default().Capacity)
	require.NoError(t, err)
	var capacity map[string]any
	require.NoError(t, json.Unmarshal(text, &capacity))
	expressions := strings.Join(append(alertExpressions(t), dashboardExpressions(t)...), "\n")
	found := limitLabel.FindAllStringSubmatch(expressions, -1)
	require.NotEmpty(t, found)
	require.Len(t, found, strings.Count(expressions, `limit="`))
	for _, match := range found {
		require.Contains(t, capacity, match[1])
	}
}

// defined reports whether the sources contain a metric's name, either in full or without a prefix
// that is added at run time.
func defined(sources, name string) bool {
	for _, suffix := range []string{"_bucket", "_sum", "_count"} {
		name = strings.TrimSuffix(name, suffix)
	}
	for _, prefix := range []string{
		"", "starling_archive_", "starling_fanout_", "starling_history_", "starling_mesh_", "starling_operator_",
		"starling_",
	} {
		if rest, ok := strings.CutPrefix(name, prefix); ok && strings.Contains(sources, `"`+rest+`"`) {
			return true
		}
	}
	return false
}

func sourcesOf(t *testing.T, folders ...string) string {
	t.Helper()
	var all strings.Builder
	for _, folder := range folders {
		require.NoError(t, filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			all.Write(text)
			return err
		}))
	}
	return all.String()
}

func alertExpressions(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(monitoring, "rules.yaml"))
	require.NoError(t, err)
	var rules struct {
		Groups []struct {
			Name, Interval string
			Rules          []struct {
				Alert, Expr         string
				For                 string
				Labels, Annotations map[string]string
			}
		}
	}
	require.NoError(t, yaml.UnmarshalStrict(text, &rules))
	var all []string
	for _, group := range rules.Groups {
		for _, rule := range group.Rules {
			require.Regexp(t, `^Starling[A-Za-z]+$`, rule.Alert)
			require.Contains(t, []string{"critical", "warning", "info"}, rule.Labels["severity"], rule.Alert)
			require.NotEmpty(t, rule.Annotations["summary"], rule.Alert)
			require.NotEmpty(t, rule.Annotations["description"], rule.Alert)
			all = append(all, rule.Expr)
		}
	}
	return all
}

func dashboardExpressions(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(monitoring, "dashboard.json"))
	require.NoError(t, err)
	var dashboard struct {
		UID        string
		Templating struct {
			List []struct{ Type, Definition string }
		}
		Panels []struct {
			ID      int
			Title   string
			Targets []struct{ Expr string }
		}
	}
	require.NoError(t, json.Unmarshal(text, &dashboard))
	require.Equal(t, "starling", dashboard.UID)
	var all []string
	for _, panel := range dashboard.Panels {
		require.NotEmpty(t, panel.Title)
		for _, target := range panel.Targets {
			all = append(all, target.Expr)
		}
	}
	for _, variable := range dashboard.Templating.List {
		if variable.Type == "query" {
			all = append(all, variable.Definition)
		}
	}
	return all
}
