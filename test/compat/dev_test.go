package compat

import "testing"

// TestDevFolder opens what the `starling dev` of each release has stored in .starling.
func TestDevFolder(t *testing.T) { //nolint:tparallel // each subtest starts a whole database in WebAssembly
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "cli")
	script := absolute(t, "testdata/dev.mjs")
	eachSince(t, firstWithRoles, func(t *testing.T, r release) {
		archive := fixture(t, "dev/"+string(r)+".tar.zst", func(path string) {
			run(t, r.cli(t), "env", "STARLING="+build(t, r.source(t), "starling"), "node", script, "write", path)
		})
		run(t, root+"/client/cli", "env", "STARLING="+build(t, root, "starling"), "node", script, "open", archive)
	})
}
