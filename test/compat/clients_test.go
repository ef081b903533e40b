package compat

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// For every change, these tests of the release's clients run with today's gateway. With ALL=1, all
// of them do. The samples are fixed, so their cost does not grow as the code changes.
var (
	goSample = []string{
		"TestTwoClients", "TestPresenceModes", "TestChangesOnGateways", "TestPiecesArriveOnceAndInOrder",
		"TestANewRoleReachesAJoinedClient", "TestMentionsAreCountedListedAndCleared", "TestBlockClosesARoomOfTwo",
		"TestAModeratorListsAndClosesWhatWasReported", "TestAMemberRegistersAndRemovesADevice",
	}
	javaScriptSample = []string{"backend", "blocks", "edits", "reports"}
	pythonSample     = []string{
		"tests/test_backend.py::test_it_makes_every_request_of_the_openapi_document_with_every_field",
		"tests/test_writer.py::test_a_clients_stop_leaves_the_block",
	}
)

// TestGoClient runs tests of the release's Go client with today's gateway.
func TestGoClient(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	args := []string{"test", "-v", "-vet=off", "-ldflags=-s -w", "-timeout=10m", "./client"}
	if !runsAll() {
		args = append(args, "-run=^("+strings.Join(goSample, "|")+")$")
	}
	out := run(t, withTodaysGateway(t), "go", args...)
	for _, name := range goSample {
		require.Contains(t, out, "--- PASS: "+name+" ")
	}
}

// withTodaysGateway returns a new folder with the release, in which the gateway's packages are
// today's. The tests keep their own helpers.
func withTodaysGateway(t *testing.T) string {
	t.Helper()
	folder := latest.extract(t)
	update(t, folder, `^(go\.(mod|sum)$|(api|config|gateway|hub|internal)/)`,
		`^(gateway/gatewaytest|internal/(freeport|postgrestest))/`)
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

// TestJavaScriptClient runs tests of the release's client that use gateways, with today's.
func TestJavaScriptClient(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	client := latest.withClient(t) + "/client/js"
	// The API grows, so a released client lacks some of its fields.
	amend(t, client+"/test/backend.test.mjs", "assert.deepEqual(forgotten, []);", "")
	tests, err := filepath.Glob(client + "/test/*.test.mjs")
	require.NoError(t, err)
	var chosen []string
	for _, path := range tests {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		isInSample := slices.Contains(javaScriptSample, strings.TrimSuffix(filepath.Base(path), ".test.mjs"))
		if bytes.Contains(text, []byte("lib/gateways.mjs")) && (isInSample || runsAll()) {
			chosen = append(chosen, path)
		}
	}
	require.GreaterOrEqual(t, len(chosen), len(javaScriptSample))
	runScript(t, client, append([]string{"node", "--test", "--test-reporter=spec", "--test-concurrency=4"}, chosen...)...)
}

// TestPythonPackage runs tests of the release's package with today's gateway.
func TestPythonPackage(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	folder := latest.extract(t) + "/client/python"
	// The API grows, so a released package lacks some of its fields.
	amend(t, folder+"/tests/test_backend.py", "assert list(forgotten(", "_ = list(forgotten(")
	tests := pythonSample
	if runsAll() {
		tests = []string{"--ignore=tests/test_package.py"} // those are about how it is built
	}
	runScript(t, folder, append([]string{needsPython(t), "-m", "pytest"}, tests...)...)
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
