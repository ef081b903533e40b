package compat

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestGoClient runs the tests of the release's Go client with today's gateway.
func TestGoClient(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	folder := withTodaysGateway(t)
	// Without rules, tokens need channels, as the changelog says.
	amend(t, folder+"/client/changes_test.go", `"sub": member, "exp"`, `"sub": member, "channels": []string{"*"}, "exp"`)
	run(t, folder, "go", "test", "-vet=off", "-timeout=10m", "./client")
}

// withTodaysGateway returns a new folder with the release, in which the gateway's packages are
// today's. The tests keep their own helpers.
func withTodaysGateway(t *testing.T) string {
	t.Helper()
	folder := latest.extract(t)
	update(t, folder, `^(go\.(mod|sum)$|(api|config|gateway|hub|internal)/)`,
		`^internal/(freeport|gatewaytest|localcluster|postgrestest)/`)
	return folder
}

// update replaces a release's files with today's, if their paths match one regular expression and
// not the other. Folders that no longer exist stay, because the remaining files may need them.
func update(t *testing.T, folder, paths, except string) {
	t.Helper()
	included, excluded := regexp.MustCompile(paths), regexp.MustCompile(except)
	matches := func(path string) bool { return included.MatchString(path) && !excluded.MatchString(path) }
	cleared := map[string]bool{}
	for path := range strings.SplitSeq(string(latest.git(t, "ls-files", "-z", "--cached", "--others", "--exclude-standard")), "\x00") {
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

// TestJavaScriptClient runs those tests of the release's client that use gateways, with today's.
func TestJavaScriptClient(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "js")
	args := []string{
		"STARLING=" + build(t, root, "starling"), "node", "--test", "--test-reporter=spec", "--test-concurrency=4",
	}
	client := latest.withClient(t) + "/client/js"
	// The API grows, so a released client lacks some of its fields.
	amend(t, client+"/test/backend.test.mjs", "assert.deepEqual(forgotten, []);", "")
	// Tokens without channels need a rule, as the changelog says.
	amend(t, client+"/test/lib/gateways.mjs", "seconds, ...more }", "seconds, everywhere: !more?.channels, ...more }")
	amend(t, client+"/test/lib/gateways.mjs", "keys: ${keys}}}`", `keys: ${keys}}, rules: [{channels: ["*"],
		allow: [join, publish, presence, typing, history], to: {type: Claim, claim: everywhere, values: ["true"]}}]}`+"`")
	tests, err := filepath.Glob(client + "/test/*.test.mjs")
	require.NoError(t, err)
	for _, path := range tests {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		if bytes.Contains(text, []byte("lib/gateways.mjs")) {
			args = append(args, path)
		}
	}
	require.Greater(t, len(args), 6)
	run(t, client, "env", args...)
}

// TestPythonPackage runs the tests of the release's package with today's gateway, except for those
// of how it is built.
func TestPythonPackage(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	folder := latest.extract(t) + "/client/python"
	// The API grows, so a released package lacks some of its fields.
	amend(t, folder+"/tests/test_backend.py", "assert list(forgotten(", "_ = list(forgotten(")
	// Without rules, tokens need channels, as the changelog says.
	amend(t, folder+"/tests/test_writer.py", `(TOKEN_SECRET, "ann")`, `(TOKEN_SECRET, "ann", channels=["*"])`)
	run(t, folder, "env", "STARLING="+build(t, root, "starling"), needsPython(t), "-m", "pytest", "--ignore=tests/test_package.py")
}

// withClient is like extract, but the JavaScript client is built.
func (r release) withClient(t *testing.T) string {
	t.Helper()
	folder := r.extract(t)
	link(t, root+"/client/js/node_modules", folder+"/client/js/node_modules")
	for _, output := range []string{"/dist", "/build"} { // some tests import private modules from build
		require.NoError(t, os.CopyFS(folder+"/client/js"+output, os.DirFS(r.client(t)+output)))
	}
	return folder
}

// amend replaces an outdated expectation in a test of a release, so that the rest of it still runs.
func amend(t *testing.T, path, outdated, current string) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(text), outdated), "%s: %s", path, outdated)
	write(t, path, strings.Replace(string(text), outdated, current, 1))
}
