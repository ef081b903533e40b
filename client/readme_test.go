package client_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// The README's program greets a member and prints the answer.
func TestReadmeProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	text, err := os.ReadFile("README.md")
	require.NoError(t, err)
	block := regexp.MustCompile("(?s)```go\n(.*?)```").FindSubmatch(text)
	require.NotNil(t, block)
	s := serve(t, nil)
	const address = "ws://127.0.0.1:8080"
	require.Contains(t, string(block[1]), address)
	source := filepath.Join(t.TempDir(), "hello.go")
	program := strings.Replace(string(block[1]), address, "ws://"+s.Address(), 1)
	require.NoError(t, os.WriteFile(source, []byte(program), 0o600))
	binary := strings.TrimSuffix(source, ".go")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary, source)
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as in `make run`, whose compiled packages are used again
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)

	room, sees := join(t, connect(t, s.url(), client.Options{Member: "ann"}), "lobby", "")
	cmd := exec.CommandContext(t.Context(), binary)
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	eventually(t, func() bool { return len(of[client.Message](sees)) == 1 }, "the greeting")
	_, err = room.Publish(within(t), "chat", "hi", client.PublishOptions{})
	require.NoError(t, err)
	lines := bufio.NewScanner(stdout)
	for lines.Scan() && lines.Text() != `ann: "hi"` {
		require.Contains(t, lines.Text(), "joined: ")
	}
	require.Equal(t, `ann: "hi"`, lines.Text())
	require.NoError(t, cmd.Process.Kill())
	_ = cmd.Wait()
}
