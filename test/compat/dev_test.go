package compat

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestDevFolder opens what the `starling dev` of each release has stored in .starling.
func TestDevFolder(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "cli")
	today, err := filepath.Abs(root)
	require.NoError(t, err)
	now := build(t, root, "starling")
	eachSince(t, firstWithRoles, func(t *testing.T, r release) {
		folder := r.extract(t)
		buildPackage(t, folder, "cli")
		run(t, folder+"/client/cli", "node", today+"/test/compat/testdata/dev.mjs",
			build(t, folder, "starling"), today+"/client/cli/bin/starling.js", now)
	})
}
