package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestPages compares the attributes, properties, events, slots and parts of the elements in a
// browser. Today's code must also continue what the release's has left in the browser's storage.
func TestPages(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "js")
	chromium := needsChromium(t)
	eachSince(t, firstWithFiles, func(t *testing.T, r release) {
		r.client(t)
		c := newCluster(t, postgrestest.Start(t), append(slices.Clone(withFiles), `--set=auth.allowedOrigins=["*"]`)...)
		c.start(t, "new", build(t, root, "starling"))
		var offered struct{ Before, Now []string }
		runJSON(t, &offered, "", "env", "CHROMIUM="+chromium,
			"node", "testdata/pages.mjs", r.source(t), absolute(t, root), c.gateways[0].Address(), secret)
		r.check(t, "elements", missing(set(offered.Before), set(offered.Now)))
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

func TestCSSVariables(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	eachSince(t, firstWithRoles, func(t *testing.T, r release) {
		r.check(t, "CSS variables", missing(cssVariables(t, r.source(t)), cssVariables(t, root)))
	})
}

// cssVariables returns those that the styles of the components and the elements use.
func cssVariables(t *testing.T, folder string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(folder + "/client/ui/src/*/*.css")
	require.NoError(t, err)
	found := map[string]string{}
	for _, file := range files {
		styles, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, name := range regexp.MustCompile(`--starling-[a-z-]+`).FindAll(styles, -1) {
			found[string(name)] = ""
		}
	}
	require.Contains(t, found, "--starling-accent")
	return found
}
