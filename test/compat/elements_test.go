package compat

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
)

// TestElements compares the elements' attributes, properties, events, slots and parts that the
// release's pages show.
func TestElements(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	env := browserEnvironment(t)
	offeredBy := func(folder ...string) (lines []string) {
		runJSON(t, &lines, "", "env", slices.Concat(env, []string{"node", "testdata/elements.mjs"}, folder)...)
		return lines
	}
	before, inManual := recorded(t, "elements", func() []string { return offeredBy(latest.source(t)) }), shown(t)
	before = slices.DeleteFunc(before, func(line string) bool {
		name := line[strings.LastIndexAny(line, " .")+1:]
		return !inManual[name] && name != "cancelable"
	})
	check(t, "elements", missing(set(before), set(offeredBy())))
	require.Subset(t, before, []string{
		"starling-chat attribute token-url", "starling-badge property whileHidden", "part launcher",
		"starling-chat slot signed-out", "event starling-toggle detail.open",
	})
}

func needsChromium(t *testing.T) string {
	t.Helper()
	return once(t, "chromium", func(string) string {
		out := run(t, root, "bash", "-ec", `. hack/node.sh; what=pages; need_chromium; npm_install test/browser; echo "$CHROMIUM"`)
		if strings.Contains(out, "!!! SKIPPED") {
			need.Missing(t, out)
		}
		lines := strings.Split(strings.TrimSpace(out), "\n")
		return lines[len(lines)-1]
	})
}

func set(names []string) map[string]string {
	out := map[string]string{}
	for _, name := range names {
		out[name] = ""
	}
	return out
}
