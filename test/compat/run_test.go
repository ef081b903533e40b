package compat

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
)

// needsProgram skips a test if a program is missing, except in CI.
func needsProgram(t *testing.T, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		need.Missing(t, "needs "+name)
	}
}

// locate runs a script that may install a program, and returns the path that it prints last.
func locate(t *testing.T, script string) string {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(run(t, root, "bash", "-ec", script)), "\n")
	path := lines[len(lines)-1]
	require.FileExists(t, path)
	return path
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o750))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

// run runs a program in a folder and returns its output.
func run(t *testing.T, folder, program string, args ...string) string {
	t.Helper()
	out, err := try(t, folder, program, args...)
	require.NoError(t, err, "%s %s\n%s", program, strings.Join(args, " "), out)
	return out
}

// runJSON decodes the standard output of a program, without its warnings.
func runJSON(t *testing.T, into any, folder, program string, args ...string) {
	t.Helper()
	var errs strings.Builder
	cmd := newCommand(t, folder, program, args...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	require.NoError(t, err, "%s %s\n%s%s", program, strings.Join(args, " "), out, &errs)
	require.NoError(t, json.Unmarshal(out, into), "%s", out)
}

func TestWarningsAreNotPartOfAResult(t *testing.T) {
	var found []int
	runJSON(t, &found, "", "sh", "-c", "echo context canceled >&2; echo '[1]'")
	require.Equal(t, []int{1}, found)
}

func try(t *testing.T, folder, program string, args ...string) (string, error) {
	t.Helper()
	out, err := newCommand(t, folder, program, args...).CombinedOutput()
	return string(out), err
}

func newCommand(t *testing.T, folder, program string, args ...string) *exec.Cmd {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -buildvcs=false", "CGO_ENABLED=0")
	return cmd
}
