package compat

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestGoClients runs the tests of each release's Go client and examples with today's gateway. It
// also runs those of the newest release with its own gateway and today's client.
func TestGoClients(t *testing.T) { //nolint:tparallel // each subtest keeps all cores busy
	needsCompat(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, r release) {
		folder := r.extract(t)
		// The tests keep their own helpers.
		update(t, folder, `^(go\.(mod|sum)$|(api|config|gateway|hub|internal)/)`,
			`^internal/(freeport|gatewaytest|localcluster|postgrestest)/`)
		run(t, folder, "go", "test", "-vet=off", "-timeout=10m", "./client", "./examples/...")
	})
	t.Run("released gateway", func(t *testing.T) {
		folder := releases()[0].extract(t)
		update(t, folder, `^client/[^/]*\.go$`, `_test\.go$`)
		tests, err := filepath.Glob(folder + "/client/*_test.go")
		require.NoError(t, err)
		for _, path := range tests {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			if !bytes.Contains(text, []byte("package client_test\n")) { // it uses private names
				require.NoError(t, os.Remove(path))
			}
		}
		run(t, folder, "go", "test", "-vet=off", "-timeout=10m", "./client")
	})
}

// update replaces a release's files with today's, if their paths match one regular expression and
// not the other. Folders that no longer exist stay, because the remaining files may need them.
func update(t *testing.T, folder, paths, except string) {
	t.Helper()
	included, excluded := regexp.MustCompile(paths), regexp.MustCompile(except)
	matches := func(path string) bool { return included.MatchString(path) && !excluded.MatchString(path) }
	cleared := map[string]bool{}
	for path := range strings.SplitSeq(string(git(t, "ls-files", "-z", "--cached", "--others", "--exclude-standard")), "\x00") {
		if !matches(path) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, path))
		if errors.Is(err, fs.ErrNotExist) { // its removal is not committed yet
			continue
		}
		require.NoError(t, err)
		if dir := filepath.Dir(path); !cleared[dir] {
			cleared[dir] = true
			entries, _ := os.ReadDir(filepath.Join(folder, dir)) // it may be new
			for _, entry := range entries {
				if old := filepath.Join(dir, entry.Name()); !entry.IsDir() && matches(old) {
					require.NoError(t, os.Remove(filepath.Join(folder, old)))
				}
			}
		}
		write(t, filepath.Join(folder, path), string(text))
	}
}

// TestJavaScriptClients does the same for JavaScript, and compares the types.
func TestJavaScriptClients(t *testing.T) {
	t.Parallel()
	needsCompat(t)
	if _, err := exec.LookPath("npm"); err != nil && os.Getenv("CI") == "" {
		t.Skip("needs node and npm")
	}
	run(t, root, "client/js/run.sh", "build")
	starling := build(t, root, "starling")
	eachRelease(t, func(t *testing.T, r release) {
		t.Parallel()
		folder := r.extract(t)
		client := folder + "/client/js"
		buildJavaScript(t, client)
		if r == firstWithStorage {
			t.Run("open messages", func(t *testing.T) { testOpenMessages(t, folder, starling) })
		}
		old := published(t, client+"/dist/esm")
		require.Greater(t, len(old), 100)
		r.check(t, "TypeScript", missing(old, published(t, root+"/client/js/dist/esm")))
		testJavaScript(t, client, starling)
	})
	t.Run(string(oldest), func(t *testing.T) {
		t.Parallel()
		client := oldest.extract(t) + "/clients/js"
		buildJavaScript(t, client)
		testJavaScript(t, client, starling)
	})
	t.Run("released gateway", func(t *testing.T) {
		t.Parallel()
		folder := releases()[0].extract(t)
		linkModules(t, folder+"/client/js")
		require.NoError(t, os.CopyFS(folder+"/client/js/dist", os.DirFS(root+"/client/js/dist")))
		testJavaScript(t, folder+"/client/js", build(t, folder, "starling"))
	})
}

// linkModules gives an earlier client the tools of today's.
func linkModules(t *testing.T, client string) {
	t.Helper()
	modules, err := filepath.Abs(root + "/client/js/node_modules")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(modules, client+"/node_modules"))
}

func buildJavaScript(t *testing.T, client string) {
	t.Helper()
	linkModules(t, client)
	run(t, client, "node", "scripts/build.mjs")
}

// testJavaScript runs those tests of an earlier client that use real gateways.
func testJavaScript(t *testing.T, client, starling string) {
	t.Helper()
	args := []string{"STARLING=" + starling, "node", "--test", "--test-reporter=spec"}
	tests, err := filepath.Glob(client + "/test/*.test.mjs")
	require.NoError(t, err)
	for _, path := range tests {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		// The oldest client's limits.test.mjs expects a metric that has another label today.
		if bytes.Contains(text, []byte("lib/gateways.mjs")) && !bytes.Contains(text, []byte(`{limit="messages-per`)) {
			args = append(args, path)
		}
	}
	require.Greater(t, len(args), 6)
	run(t, client, "env", args...)
}
