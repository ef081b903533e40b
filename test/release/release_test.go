//go:build release && linux

package release

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// patience limits every wait. It is generous because the machine may be busy.
const patience = time.Minute

// file returns the only release file that matches a pattern.
func file(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join("..", "..", "bin", "release", pattern))
	require.NoError(t, err)
	require.Len(t, found, 1, "%s: run make test-release", pattern)
	path, err := filepath.Abs(found[0])
	require.NoError(t, err)
	return path
}

// run runs a command in a folder.
func run(t *testing.T, dir string, command ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s:\n%s", strings.Join(command, " "), output)
	return string(output)
}

// start runs a command in the background, and interrupts it when the test ends.
func start(t *testing.T, dir, command string) {
	t.Helper()
	cmd := exec.Command("sh", "-c", "exec "+command)
	cmd.Dir = dir
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	cmd.Stdout, cmd.Stderr = log, log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		require.NoError(t, cmd.Process.Signal(os.Interrupt))
		_ = cmd.Wait() // Compose fails after Ctrl-C
		if t.Failed() {
			output, err := os.ReadFile(log.Name())
			t.Logf("%s: %v\n%s", command, err, output)
		}
		require.NoError(t, log.Close())
	})
}

// The program and the JavaScript package work outside this repository.
func TestProgramAndJavaScriptClient(t *testing.T) {
	dir := t.TempDir()
	run(t, dir, "tar", "-xzf", file(t, "starling-linux-"+runtime.GOARCH+".tar.gz"))
	require.Contains(t, run(t, dir, "./starling", "version"), os.Getenv("VERSION"))
	start(t, dir, "./starling gateway --anonymous --mesh-listen=127.0.0.1:7946")

	project := t.TempDir()
	for name, content := range map[string]string{
		"package.json": `{"private": true, "type": "module"}`,
		"chat.mjs": `
import { createRequire } from "node:module";
import { Starling } from "@starling/client";

if (!createRequire(import.meta.url)("@starling/client").Starling) throw new Error("require does not work");
const [ada, bob] = ["ada", "bob"].map((member) => new Starling("ws://localhost:8080/ws", { member }).channel("lobby"));
ada.on("message", ({ text }, { from }) => {
  console.log(from + ": " + text);
  process.exit();
});
await ada.join();
await bob.join();
await bob.publish("message", { text: "hello" });
`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(project, name), []byte(content), 0o600))
	}
	run(t, project, "npm", "install", "--offline", "--omit=peer", "--no-audit", "--no-fund", file(t, "starling-client-*.tgz"))
	output := run(t, project, "node", "chat.mjs")
	require.Equal(t, "bob: hello\n", output)
}

// krew installs the kubectl plugin with its manifest.
func TestPlugin(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("KREW_ROOT", dir)
	run(t, filepath.Join("..", ".."), os.Getenv("KREW"), "install",
		"--manifest="+file(t, "krew.yaml"), "--archive="+file(t, "kubectl-starling-linux-"+runtime.GOARCH+".tar.gz"))
	require.Contains(t, run(t, dir, "bin/kubectl-starling", "--help"), "Show the gateways")
}

// The commands in SECURITY.md verify a release. This one is signed with a key instead of the
// identity of the GitHub workflow.
func TestSignatures(t *testing.T) {
	verify := commands(t, "SECURITY.md", "(?s)## Verify a release.*?```sh\n(.*?)```")[0]
	for pattern, replacement := range map[string]string{
		"VERSION=.*":                "VERSION=" + os.Getenv("VERSION"),
		"ghcr.io/starling-realtime": os.Getenv("REGISTRY"),
		"--certificate-identity .*": "--key=$HOME/cosign.pub --insecure-ignore-tlog",
	} {
		before := verify
		verify = regexp.MustCompile(pattern).ReplaceAllLiteralString(verify, replacement)
		require.NotEqual(t, before, verify)
	}
	output := run(t, filepath.Dir(file(t, "checksums.txt")), "bash", "-euo", "pipefail", "-c", verify)
	require.Contains(t, output, `"bomFormat": "CycloneDX"`)
	require.Contains(t, output, "starling-image.tar: OK")
}

// The tests in client/python install and use these files.
func TestPythonPackage(t *testing.T) {
	name := "starling_backend-" + strings.TrimPrefix(os.Getenv("VERSION"), "v")
	for _, archive := range []string{name + "-py3-none-any.whl", name + ".tar.gz"} {
		require.FileExists(t, file(t, archive))
	}
}
