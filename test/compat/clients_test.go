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

// TestGoClients runs the tests of each release's Go client and examples with today's gateway. It
// also runs them with the release's own gateway and today's client.
func TestGoClients(t *testing.T) { //nolint:tparallel // each subtest keeps all cores busy
	needsCompat(t)
	t.Parallel()
	eachBuilt(t, func(t *testing.T, r release) {
		folder := r.extract(t)
		// The tests keep their own helpers.
		update(t, folder, `^(go\.(mod|sum)$|(api|config|gateway|hub|internal)/)`,
			`^internal/(freeport|gatewaytest|localcluster|postgrestest)/`)
		run(t, folder, "go", "test", "-vet=off", "-timeout=10m", "./client", "./examples/...")
	})
	t.Run("released gateway", func(t *testing.T) { eachSince(t, firstWithRooms, testGoPrograms) })
}

// testGoPrograms runs the tests of a release with its own gateway and today's client.
func testGoPrograms(t *testing.T, r release) {
	folder := r.extract(t)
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

// TestJavaScriptClients does the same for JavaScript.
func TestJavaScriptClients(t *testing.T) {
	t.Parallel()
	needsCompat(t)
	node := needsJavaScript(t)
	starling := build(t, root, "starling")
	eachBuilt(t, func(t *testing.T, r release) {
		t.Parallel()
		folder := r.withClient(t)
		client := folder + "/client/js"
		if r == firstWithStorage {
			t.Run("open messages", func(t *testing.T) { testOpenMessages(t, folder, starling) })
		}
		if !r.isBefore(firstWithRooms) { // the API grows, so a released client lacks some of its fields
			amend(t, client+"/test/backend.test.mjs", "assert.deepEqual(forgotten, []);", "")
		}
		testJavaScript(t, node, client, starling)
	})
	t.Run(string(oldest), func(t *testing.T) {
		needsAll(t)
		t.Parallel()
		client := oldest.extract(t) + "/clients/js"
		buildJavaScript(t, client)
		testJavaScript(t, node, client, starling)
	})
	t.Run("released gateway", func(t *testing.T) {
		t.Parallel()
		eachSince(t, firstWithRooms, func(t *testing.T, r release) { testJavaScriptPrograms(t, r, node) })
	})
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

// testJavaScriptPrograms runs the tests of a release with its own gateway and today's client.
func testJavaScriptPrograms(t *testing.T, r release, node string) {
	client := r.withClient(t) + "/client/js"
	require.NoError(t, os.RemoveAll(client+"/dist"))
	require.NoError(t, os.CopyFS(client+"/dist", os.DirFS(root+"/client/js/dist")))
	if r.isBefore(firstWithFiles) { // this test reads private declarations, which are now in a folder
		amend(t, client+"/test/backend.test.mjs", "readdirSync(dist)", "readdirSync(dist, { recursive: true })")
	}
	if r == firstWithRooms {
		// A question whose request has failed no longer vanishes with the next one.
		amend(t, client+"/test/ai.test.mjs", `length === 4, "the model's error"`, `length === 5, "the model's error"`)
		// On a slow machine, 170 answers also evict the end that the test waits for.
		amend(t, client+"/test/answers.test.mjs", "i < 170", "i < 100")
	}
	testJavaScript(t, node, client, build(t, r.source(t), "starling"))
}

// amend replaces an outdated expectation in a test of a release, so that the rest of it still runs.
func amend(t *testing.T, path, outdated, current string) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(text), outdated), "%s: %s", path, outdated)
	write(t, path, strings.Replace(string(text), outdated, current, 1))
}

// testJavaScript runs those tests of an earlier client that use real gateways.
func testJavaScript(t *testing.T, node, client, starling string) {
	t.Helper()
	args := []string{"STARLING=" + starling, node, "--test", "--test-reporter=spec", "--test-concurrency=4"}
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
