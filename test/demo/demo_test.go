//go:build e2e

package demo

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/freeport"
)

// upTimeout is for a busy machine; usually, it takes a minute.
const upTimeout = 12 * time.Minute

// name is the name of the cluster, which may be running already.
var name = cmp.Or(os.Getenv("KUBE_NAME"), "demo-test")

func TestDemo(t *testing.T) {
	port := freePort(t)
	t.Cleanup(func() { run(t, port, "down") })
	for _, attempt := range []string{"first", "second"} {
		output := run(t, port, "up")
		address := "http://127.0.0.1:" + port
		require.Contains(t, output, "Ready: "+address, "%s attempt", attempt)
		requirePage(t, address)
	}
	requireKept(t, "ws://127.0.0.1:"+port+"/ws?member=ada")
	run(t, port, "down")
	requireNothingLeft(t, port)
}

// run runs the demo script and logs its output.
func run(t *testing.T, port, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), upTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "../../hack/demo.sh", command)
	cmd.Env = append(os.Environ(), "KUBE_NAME="+name, "KUBE_NODES=", "DEMO_PORT="+port, "DEMO_CLUSTER=own", "KUBECONFIG=")
	output, err := cmd.CombinedOutput()
	t.Logf("hack/demo.sh %s:\n%s", command, output)
	require.NoError(t, err)
	return string(output)
}

func freePort(t *testing.T) string {
	t.Helper()
	addresses, err := freeport.Pick(1) // not one that an outgoing connection could take meanwhile
	require.NoError(t, err)
	_, port, err := net.SplitHostPort(addresses[0])
	require.NoError(t, err)
	return port
}

func requirePage(t *testing.T, address string) {
	t.Helper()
	page, err := get(t, address)
	require.NoError(t, err)
	require.Contains(t, page, "<starling-room")
	script, err := get(t, address+"/starling-ui.js")
	require.NoError(t, err)
	require.Contains(t, script, "customElements")
}

func get(t *testing.T, address string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	page, err := io.ReadAll(response.Body)
	return string(page), err
}

// requireKept publishes like the demo page, and checks that the database has the message.
func requireKept(t *testing.T, address string) {
	t.Helper()
	c := raw.Connect(t, address, nil)
	defer c.Close()
	c.Say(`{"type": "join", "payload": {"channel": "lobby"}}`)
	reply := c.Ask("publish", json.RawMessage(`{"channel": "lobby", "type": "message", "payload": {"text": "hello"}}`)).Body()
	require.NotEmpty(t, reply.MID)
	require.False(t, reply.Partial, "the database does not have the message")
}

// requireNothingLeft checks that no process, cgroup or file of the cluster remains
// and that the port is free.
func requireNothingLeft(t *testing.T, port string) {
	t.Helper()
	home, err := os.UserHomeDir()
	require.NoError(t, err)
	state := os.Getenv("XDG_STATE_HOME")
	if state == "" {
		state = filepath.Join(home, ".local", "state")
	}
	folder := filepath.Join(state, "starling", "kube", name)
	for _, pattern := range []string{
		folder, "/sys/fs/cgroup/starling-kube-" + name, "/sys/fs/cgroup/*/starling-kube-" + name,
	} {
		found, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.Empty(t, found, "not removed by make demo-down")
	}
	lines, err := filepath.Glob("/proc/[0-9]*/cmdline")
	require.NoError(t, err)
	for _, file := range lines {
		line, _ := os.ReadFile(file) // the process may have ended
		require.NotContains(t, strings.ReplaceAll(string(line), "\x00", " "), folder+"/", "still running: %s", file)
	}
	// Another program may have taken the port.
	page, err := get(t, "http://127.0.0.1:"+port)
	require.True(t, err != nil || !strings.Contains(page, "<title>Starling"), "the page is still served")
}
