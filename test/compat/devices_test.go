package compat

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestBrowserStorage checks that today's client and elements continue the work that those of each
// release have left in a browser.
func TestBrowserStorage(t *testing.T) { //nolint:tparallel // the subtests only collect fixtures
	needsCompat(t)
	t.Parallel()
	env := browserEnvironment(t)
	var folders []string
	eachSince(t, firstWithFiles, func(t *testing.T, r release) {
		folders = append(folders, fixture(t, "browser/"+string(r), func(path string) {
			r.client(t)
			run(t, "", "env", slices.Concat(env, []string{"node", "testdata/devices/write-browser.mjs", r.source(t), path})...)
		}))
	})
	run(t, "", "env", slices.Concat(env, []string{"node", "testdata/devices/open-browser.mjs"}, folders)...)
}

// browserEnvironment starts today's gateway, and returns the variables that tab.mjs needs.
func browserEnvironment(t *testing.T) []string {
	t.Helper()
	needsPackage(t, "js")
	chromium, pushes := needsChromium(t), newPushService(t, http.StatusCreated).URL
	c := newCluster(t, postgrestest.Start(t), append(slices.Clone(withModeration),
		`--set=auth.allowedOrigins=["*"]`,
		fmt.Sprintf(`--set=push.web={keySecretRef: {name: test, key: push}, contact: "mailto:ops@example.com",
			extraOrigins: [%q]}`, pushes))...)
	write(t, c.folder+"/test/push", base64.RawURLEncoding.EncodeToString([]byte(secret)))
	c.start(t, "new", build(t, root, "starling"))
	address := c.gateways[0].Address()
	c.gateways[0].api(t, http.MethodGet, "/channels/club:0/history", nil, nil) // waits for the tables
	return []string{"CHROMIUM=" + chromium, "GATEWAY=" + address, "KEY=" + secret, "PUSH_SERVICE=" + pushes}
}

// TestPhoneStorage checks that today's package for React Native continues the work that the package
// of each release has left on a phone.
func TestPhoneStorage(t *testing.T) { //nolint:tparallel // the subtests only collect fixtures
	needsCompat(t)
	t.Parallel()
	eachSince(t, firstWithImports, func(t *testing.T, r release) {
		fixture(t, "phone/"+string(r), func(path string) { writePhone(t, r, path) })
	})
	needsPackage(t, "native")
	needsChromium(t) // it installs test/browser, whose helpers start the gateway
	out := run(t, root+"/client/native", "env", "STARLING="+build(t, root, "starling"), "node_modules/.bin/jest",
		"--config=test/lib/jest.config.mjs", "--runInBand", "--forceExit", "test/releases.test.jsx", "--selectProjects=ios")
	require.Regexp(t, `Tests: +\d+ passed`, out)
}

// writePhone runs the release's app on the simulated phone of its own tests.
func writePhone(t *testing.T, r release, path string) {
	t.Helper()
	folder := r.extract(t) + "/client/native"
	tests, err := filepath.Glob(folder + "/test/*.test.jsx")
	require.NoError(t, err)
	for _, test := range tests {
		require.NoError(t, os.Remove(test))
	}
	for _, name := range []string{"fixture.js", "write-phone.jsx"} {
		text, err := os.ReadFile("testdata/devices/" + name)
		require.NoError(t, err)
		write(t, folder+"/test/"+strings.Replace(name, ".jsx", ".test.jsx", 1), string(text))
	}
	run(t, folder, "env", "STARLING="+build(t, r.source(t), "starling"), "FIXTURES="+path, "./run.sh", "components")
}
