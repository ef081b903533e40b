package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
)

// Git for Windows sets core.autocrlf. Containers run the scripts of such a clone, too.
func TestScriptsSurviveACloneOnWindows(t *testing.T) {
	git := func(args ...string) (string, error) {
		out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", "../.."}, args...)...).Output()
		return string(out), err
	}
	if _, err := os.Stat("../../.git"); err != nil {
		need.Missing(t, "this is not a Git clone")
	}
	list, err := git("ls-files", "*.sh", ".ci/run", "Makefile", "*Dockerfile")
	require.NoError(t, err)
	scripts, clone := strings.Fields(list), t.TempDir()
	require.Contains(t, scripts, "examples/compose/backup.sh")
	_, err = git(append([]string{"-c", "core.autocrlf=true", "checkout-index", "--prefix", clone + "/"}, scripts...)...)
	require.NoError(t, err)
	for _, name := range scripts {
		text, err := os.ReadFile(filepath.Join(clone, name))
		require.NoError(t, err)
		require.NotContains(t, string(text), "\r", "%s has CRLF", name)
	}
}
