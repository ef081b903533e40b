package compat

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestExports imports what the `starling export` of each release has written. An export
// of the result must have the same lines and files, and members the same unread counts.
func TestExports(t *testing.T) { //nolint:tparallel // it does not see the call in the subtests of eachSince
	needsCompat(t)
	t.Parallel()
	eachSince(t, firstWithImports, func(t *testing.T, r release) {
		t.Parallel()
		released := fixture(t, "exports/"+string(r), func(path string) {
			c := newCluster(t, postgrestest.Start(t), withModeration...)
			c.start(t, "old", build(t, r.source(t), "starling"))
			fillFiles(t, r.withClient(t), c)
			dumpedClub.fill(t, c.gateways[0])
			require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o750))
			c.gateways[0].command(t, "export", path)
			write(t, path+"/unread.json", string(encode(unreadCounts(t, c.gateways[0], readExport(t, path))))+"\n")
		})
		c := newCluster(t, postgrestest.Start(t), withModeration...)
		c.start(t, "new", build(t, root, "starling"))
		g, again := c.gateways[0], t.TempDir()+"/export"
		g.command(t, "import", released)
		g.command(t, "export", again)
		want := readExport(t, released)
		require.Greater(t, len(want), 100)
		require.NoError(t, differ("lines", want, without(readExport(t, again), want)))
		counts, err := os.ReadFile(released + "/unread.json")
		require.NoError(t, err)
		require.JSONEq(t, string(counts), string(encode(unreadCounts(t, g, want))))
		dumpedClub.checkRooms(t, g)
	})
}

// command runs a command of the gateway's program that uses its HTTP API.
func (g *gateway) command(t *testing.T, args ...string) {
	t.Helper()
	run(t, t.TempDir(), "env", append([]string{"STARLING_URL=http://" + g.Address(), "STARLING_KEY=" + secret, g.Program}, args...)...)
}

// unreadCounts returns the unread messages and mentions in each room of each member of an export.
func unreadCounts(t *testing.T, g *gateway, lines []any) map[string][]int {
	t.Helper()
	counts := map[string][]int{}
	for _, line := range lines {
		member, hasMember := line.(object)["member"].(string)
		if !hasMember {
			continue
		}
		var inbox struct {
			Entries []struct {
				Channel          string
				Unread, Mentions int
			}
		}
		g.api(t, http.MethodGet, "/members/"+member+"/inbox", nil, &inbox)
		for _, entry := range inbox.Entries {
			counts[member+" in "+entry.Channel] = []int{entry.Unread, entry.Mentions}
		}
	}
	return counts
}

// readExport returns the lines of an export. Each file has its bytes in place of its path. It
// leaves out unreadAfter, for which several times can mean the same.
func readExport(t *testing.T, folder string) (lines []any) {
	t.Helper()
	text, err := os.ReadFile(folder + "/chat.jsonl")
	require.NoError(t, err)
	for text := range strings.Lines(string(text)) {
		var line object
		require.NoError(t, json.Unmarshal([]byte(text), &line))
		delete(line, "unreadAfter")
		payload, _ := line["payload"].(object)
		files, _ := payload["files"].([]any)
		for _, file := range files {
			bytes, err := os.ReadFile(filepath.Join(folder, file.(object)["path"].(string)))
			require.NoError(t, err)
			file.(object)["path"] = string(bytes)
		}
		lines = append(lines, line)
	}
	return lines
}
