package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestClientsInExamples runs the example chats of ba286212, which users have copied, with today's
// JavaScript package and gateways. They must compile, and pass that release's tests in a browser.
func TestClientsInExamples(t *testing.T) {
	needsAll(t)
	node := needsJavaScript(t)
	starling := build(t, root, "starling")
	folder := firstWithRooms.extract(t)
	require.NoError(t, os.RemoveAll(folder+"/client/js"))
	link(t, root+"/client/js", folder+"/client/js")
	// On a busy machine, the team chat's database takes minutes to start.
	amend(t, folder+"/test/browser/lib/browser.mjs", "PATIENCE_MS = 30_000", "PATIENCE_MS = 90_000")
	path := "PATH=" + filepath.Dir(node) + string(filepath.ListSeparator) + os.Getenv("PATH")

	for app, tests := range map[string]string{"ai-chat": "ai-chat.test.mjs", "chat": "react-chat.test.mjs"} {
		t.Run(app, func(t *testing.T) {
			out := run(t, folder, "env", path, "STARLING="+starling, "test/browser/run.sh", tests)
			if strings.Contains(out, "!!! SKIPPED") {
				t.Skip(out)
			}
			run(t, folder+"/examples/"+app, "env", path, "node_modules/.bin/tsc", "--noEmit")
		})
	}
}
