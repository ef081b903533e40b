package compat

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The tables in the documentation are generated from the code, or tested against it.

// missing returns what is gone or different in a newer map.
func missing(before, after map[string]string) []string {
	var found []string
	for _, name := range slices.Sorted(maps.Keys(before)) {
		value, exists := after[name]
		switch {
		case !exists:
			found = append(found, name+": removed")
		case value != before[name]:
			found = append(found, fmt.Sprintf("%s: changed from %s to %s", name, before[name], value))
		}
	}
	return found
}

// metrics returns the metrics in the tables of a page, with an entry for each label.
func metrics(page []byte) map[string]string {
	found := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| (`starling_.*?`) \\|").FindAllSubmatch(page, -1) {
		for _, metric := range regexp.MustCompile("`([a-z_]+)(?:{([a-z_,]+)})?`").FindAllStringSubmatch(string(row[1]), -1) {
			found[metric[1]] = ""
			for label := range strings.SplitSeq(metric[2], ",") {
				if label != "" {
					found[metric[1]+"{"+label+"}"] = ""
				}
			}
		}
	}
	return found
}

func TestMetrics(t *testing.T) {
	released, current := latest.both(t, "docs/metrics.md")
	before, after := metrics(released), metrics(current)
	require.Contains(t, before, "starling_connections")
	require.Contains(t, before, "starling_operator_replicas")
	check(t, "metrics", missing(before, after))

	page := []byte("| `starling_a{x,y}`, `starling_b` | text |\n")
	for edit, want := range map[string][]string{
		"x,y|x,y,z":             nil,
		"x,y|y":                 {"starling_a{x}: removed"},
		", `starling_b`|":       {"starling_b: removed"},
		"starling_a|starling_c": {"starling_a: removed", "starling_a{x}: removed", "starling_a{y}: removed"},
	} {
		old, replacement, _ := strings.Cut(edit, "|")
		require.Equal(t, want, missing(metrics(page), metrics([]byte(strings.Replace(string(page), old, replacement, 1)))))
	}
}

// defaults returns the default of each field in docs/configuration.md, without the "(64 MiB)" that
// follows a number of bytes.
func defaults(page []byte) map[string]string {
	found := map[string]string{}
	page = regexp.MustCompile(` \(\d+ [A-Z]i?B\)`).ReplaceAll(page, nil)
	for _, row := range regexp.MustCompile("(?m)^\\| `([][a-zA-Z.]+)` \\|.*?\\| (.*?) \\|").FindAllSubmatch(page, -1) {
		found[string(row[1])] = string(row[2])
	}
	return found
}

func TestDefaults(t *testing.T) {
	before, after := latest.both(t, "docs/configuration.md")
	require.Equal(t, "`5s`", defaults(before)["typing.ttl"])
	check(t, "defaults", missing(defaults(before), defaults(after)))

	changed := strings.Replace(string(after), "| `5s` |", "| `6s` |", 1)
	require.Len(t, missing(defaults(after), defaults([]byte(changed))), 1)
}

// values returns the default of each Helm value.
func values(t *testing.T, text []byte) map[string]string {
	t.Helper()
	found := map[string]string{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		object, _ := value.(map[string]any)
		for name, field := range object {
			walk(path+"."+name, field)
		}
		if len(object) == 0 {
			found[strings.TrimPrefix(path, ".")] = fmt.Sprintf("%#v", value)
		}
	}
	walk("", parse(t, text))
	return found
}

func TestHelmDefaults(t *testing.T) {
	found := []string{}
	for _, chart := range []string{"starling", "starling-cluster"} {
		before, after := latest.both(t, "charts/"+chart+"/values.yaml")
		found = append(found, missing(values(t, before), values(t, after))...)
	}
	check(t, "defaults of Helm values", found)

	require.Equal(t, []string{`a.b: changed from 1 to 2`, "c: removed"},
		missing(values(t, []byte("{a: {b: 1}, c: []}")), values(t, []byte("{a: {b: 2}, d: 1}"))))
}
