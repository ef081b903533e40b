//go:build release && linux

package release

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// The manual's docker command serves the demo and accepts clients from any local page.
func TestContainer(t *testing.T) {
	commands := commands(t, "docs/install.md", "(?s)`(docker run .*?)`")
	require.Len(t, commands, 1)
	start(t, "", strings.ReplaceAll(commands[0], "\n", " "))
	var page string
	require.Eventually(t, func() bool {
		response, err := http.Get("http://localhost:8080")
		if err != nil {
			return false
		}
		defer func() { _ = response.Body.Close() }()
		content, err := io.ReadAll(response.Body)
		page = string(content)
		return err == nil
	}, patience, 50*time.Millisecond)
	require.Contains(t, page, "demo/app.js")
	for _, origin := range []string{"http://localhost:3000", "null"} {
		c, err := client.Connect(t.Context(), "ws://localhost:8080/ws", client.Options{
			Member: "ada", Header: http.Header{"Origin": {origin}},
		})
		require.NoError(t, err, "origin %s", origin)
		c.Close()
	}
}

// The gateways in examples/compose-demo form one cluster: clients of different ones see each other.
func TestCompose(t *testing.T) {
	const file = "examples/compose-demo/compose.yaml"
	content, err := os.ReadFile(filepath.Join("..", "..", file))
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "compose.yaml"), content, 0o600))
	commands := commands(t, file, "(?m)^#   (.*)$")
	require.Len(t, commands, 2)
	run(t, dir, "sh", "-c", commands[0])
	start(t, dir, commands[1])

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var rooms []*client.Channel
	for port := 8080; port <= 8082; port++ {
		c, err := client.Connect(ctx, fmt.Sprintf("ws://localhost:%d/ws", port), client.Options{
			Member: fmt.Sprint(port),
		})
		require.NoError(t, err)
		t.Cleanup(func() { c.Close() })
		room, err := c.Join(ctx, "lobby", client.JoinOptions{})
		require.NoError(t, err)
		rooms = append(rooms, room)
	}
	for _, room := range rooms {
		require.Eventually(t, func() bool { return len(room.Members()) == 3 }, patience, 100*time.Millisecond,
			"the gateways are not connected")
	}
}

// commands returns the commands in a page that match a pattern.
func commands(t *testing.T, page, pattern string) (found []string) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", "..", page))
	require.NoError(t, err)
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(content), -1) {
		found = append(found, match[1])
	}
	return found
}
