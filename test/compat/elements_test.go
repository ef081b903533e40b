package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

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
