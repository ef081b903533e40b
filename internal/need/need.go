// Package need skips tests for which this machine lacks something. In CI, they fail instead.
package need

import (
	"os"
	"os/exec"
	"testing"
)

// Missing skips the test with the reason, or fails it in CI.
func Missing(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatal(reason)
	}
	t.Skip(reason)
}

// History requires a Git clone with these commits. Source archives and shallow clones lack them,
// and hack/test.sh says so in its summary.
func History(t testing.TB, commits ...string) {
	t.Helper()
	for _, commit := range commits {
		if exec.CommandContext(t.Context(), "git", "cat-file", "-e", commit+"^{commit}").Run() != nil {
			Missing(t, "needs commit "+commit+": use a Git clone, and `git fetch --unshallow` if it is shallow")
		}
	}
}
