package compat

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/manifest"
)

// pages returns the paths of the release's manual. The pages about upgrades show older programs.
func pages(t *testing.T) []string {
	t.Helper()
	all := strings.Fields(string(latest.git(t, "ls-tree", "-r", "--name-only", string(latest))))
	return slices.DeleteFunc(all, func(path string) bool {
		isUnder := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
		return !strings.HasSuffix(path, ".md") ||
			slices.ContainsFunc([]string{"CONTRIBUTING", "docs/contributing/", "docs/upgrades", "hack/", "test/"}, isUnder)
	})
}

// upgraded returns a new folder with the release's pages, examples and tests, in which the packages
// for npm and Python are today's.
func upgraded(t *testing.T) string {
	t.Helper()
	folder := latest.extract(t)
	run(t, folder, "git", "init", "--quiet") // its tests ask Git for the files
	update(t, folder, `^client/python/src/|^client/(js|ui)/package\.json$`, `^$`)
	for _, name := range []string{"js", "ui"} {
		needsPackage(t, name)
		link(t, root+"/client/"+name+"/node_modules", folder+"/client/"+name+"/node_modules")
		require.NoError(t, os.CopyFS(folder+"/client/"+name+"/dist", os.DirFS(root+"/client/"+name+"/dist")))
	}
	needsPackage(t, "cli")
	require.NoError(t, os.RemoveAll(folder+"/client/cli"))
	link(t, root+"/client/cli", folder+"/client/cli")
	return folder
}

// runScript runs one of the release's test scripts with today's gateway.
func runScript(t *testing.T, folder string, command ...string) {
	t.Helper()
	// With CI, a script fails instead of skipping its tests.
	run(t, folder, "env", append([]string{"CI=true", "STARLING=" + build(t, root, "starling")}, command...)...)
}

// pageSample has the pages whose blocks run for every change. With ALL=1, those of all pages do.
var pageSample = []string{"docs/javascript/message-list.md", "docs/messages.md", "docs/rooms.md"}

// TestManual runs the code blocks of the release's pages with today's packages and gateway, as its
// test/manual/README.md describes. It always type-checks those of all pages.
func TestManual(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPython(t)
	// The README of @starling/cli is today's.
	all := slices.DeleteFunc(pages(t), func(path string) bool { return strings.HasPrefix(path, "client/cli/") })
	folder := upgraded(t)
	if runsAll() {
		runScript(t, folder, append([]string{"test/manual/run.sh"}, all...)...)
		return
	}
	runScript(t, folder, append([]string{"test/manual/run.sh"}, pageSample...)...)
	run(t, folder+"/test/manual", "node", append([]string{absolute(t, "testdata/types.mjs")}, all...)...)
}

// TestExamples uses the release's examples with today's packages and gateway. Without ALL=1, it
// only runs the manual's blocks for Python, and compiles those for Go.
func TestExamples(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	t.Run("TypeScript", func(t *testing.T) {
		needsAll(t)
		t.Parallel()
		folder := upgraded(t)
		for _, app := range []string{"chat", "ai-chat", "next"} {
			run(t, folder, "bash", "-ec", ". hack/node.sh; npm_install examples/"+app)
			run(t, folder+"/examples/"+app, "node_modules/.bin/tsc", "--noEmit")
		}
		t.Run("in a browser", func(t *testing.T) {
			needsChromium(t)
			runScript(t, folder, "test/browser/run.sh", "react-chat.test.mjs", "ai-chat.test.mjs")
		})
	})
	t.Run("Python", func(t *testing.T) {
		t.Parallel()
		folder := latest.extract(t)
		update(t, folder, `^client/python/src/`, `^$`)
		args := []string{needsPython(t), "-m", "pytest", "tests/test_receive.py::test_the_code_in_the_docs_works"}
		if runsAll() {
			args = append(args, "tests/test_receive.py::test_the_example_works")
		}
		runScript(t, folder+"/client/python", args...)
	})
	// Each block of Go in the manual is in one of these files.
	t.Run("Go", func(t *testing.T) {
		t.Parallel()
		folder := withTodaysGateway(t)
		tests, err := filepath.Glob(folder + "/client/*_test.go")
		require.NoError(t, err)
		for _, path := range tests {
			if !slices.Contains([]string{"example_test.go", "readme_test.go", "gateway_test.go"}, filepath.Base(path)) {
				require.NoError(t, os.Remove(path))
			}
		}
		update(t, folder, `^client/[^/]*\.go$`, `_test\.go$`)
		if runsAll() {
			run(t, folder, "go", "test", "-vet=off", "-ldflags=-s -w", "-timeout=10m", "./client", "./examples/...")
			return
		}
		// Unlike `go build`, these commands link nothing.
		run(t, folder, "go", "list", "-export", "./examples/...")
		run(t, folder, "go", "list", "-export", "-test", "./client")
	})
}

// TestManifests parses the manifests of the release's samples and examples.
func TestManifests(t *testing.T) {
	files := strings.Fields(string(latest.git(t, "grep", "-l", "^kind: RealtimeCluster", string(latest), "--",
		"config/samples/*.yaml", "examples/*.yaml")))
	require.Greater(t, len(files), 5)
	for _, file := range files {
		_, err := manifest.Parse(latest.git(t, "show", file))
		require.NoError(t, err, file)
	}
}
