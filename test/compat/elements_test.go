package compat

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestPages checks that today's code continues what a release has left in the browser's storage.
// It also compares the elements' attributes, properties, events, slots and parts that pages show.
func TestPages(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "js")
	chromium := needsChromium(t)
	eachBuilt(t, firstWithFiles, func(t *testing.T, r release) {
		r.client(t)
		c := newCluster(t, postgrestest.Start(t), append(slices.Clone(withFiles), `--set=auth.allowedOrigins=["*"]`)...)
		c.start(t, "new", build(t, root, "starling"))
		var offered struct{ Before, Now []string }
		runJSON(t, &offered, "", "env", "CHROMIUM="+chromium,
			"node", "testdata/pages.mjs", r.source(t), absolute(t, root), c.gateways[0].Address(), secret)
		if r != latest {
			return
		}
		inManual := shown(t)
		offered.Before = slices.DeleteFunc(offered.Before, func(line string) bool {
			name := line[strings.LastIndexAny(line, " .")+1:]
			return !inManual[name] && name != "cancelable"
		})
		check(t, "elements", missing(set(offered.Before), set(offered.Now)))
		require.Subset(t, offered.Before, []string{
			"starling-chat attribute token-url", "starling-badge property whileHidden", "part launcher",
			"starling-chat slot signed-out", "event starling-toggle detail.open",
		})
	})
}

func needsChromium(t *testing.T) string {
	t.Helper()
	out := run(t, root, "bash", "-ec", `. hack/node.sh; what=pages; need_chromium; npm_install test/browser; echo "$CHROMIUM"`)
	if strings.Contains(out, "!!! SKIPPED") {
		need.Missing(t, out)
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return lines[len(lines)-1]
}

func set(names []string) map[string]string {
	out := map[string]string{}
	for _, name := range names {
		out[name] = ""
	}
	return out
}
