package compat

import "testing"

// TestDevFolder opens what the `starling dev` of each release has stored in .starling.
func TestDevFolder(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "cli")
	today, now := absolute(t, root), build(t, root, "starling")
	eachBuilt(t, firstWithRoles, func(t *testing.T, r release) {
		run(t, r.cli(t), "node", today+"/test/compat/testdata/dev.mjs",
			build(t, r.source(t), "starling"), today+"/client/cli/bin/starling.js", now)
	})
}
