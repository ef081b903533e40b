package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// An instance is a gateway as a hosting platform runs it: it has a manifest and variables.
type instance struct {
	t       *testing.T
	process *gatewaytest.Process
	address string
	secrets map[string]string // as `starling init` wrote them
}

// deploy runs the command of docs/one-server.md in a folder from `starling init`. paste changes the
// variables on their way to the platform.
func deploy(t *testing.T, dir string, paste func(value string) string, flags ...string) *instance {
	t.Helper()
	command := regexp.MustCompile(`(?m)^CMD (.*)$`).FindStringSubmatch(contentOf(t, "../../docs/one-server.md"))
	require.NotNil(t, command)
	var args []string
	require.NoError(t, json.Unmarshal([]byte(command[1]), &args))
	return launchInstance(t, dir, paste, args, flags)
}

// launchInstance runs a gateway with the variables of `starling init`, and its address in PORT.
func launchInstance(t *testing.T, dir string, paste func(value string) string, args, flags []string) *instance {
	t.Helper()
	n, secrets := gatewaytest.NewNode(t, "instance", program(t)), variables(t, dir)
	n.Edit = func(cmd *exec.Cmd) {
		cmd.Args = slices.Concat(cmd.Args[:1], args, []string{"--admin-listen=127.0.0.1:0"}, flags)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "PORT="+paste(n.Address()))
		for name, value := range secrets {
			cmd.Env = append(cmd.Env, name+"="+paste(value))
		}
	}
	gatewaytest.Launch(n)
	return &instance{t: t, process: n.Process(), address: n.Address(), secrets: secrets}
}

func asItIs(value string) string { return value }

func (i *instance) awaitHealth() {
	i.t.Helper()
	eventually(i.t, "the gateway is ready", func() error {
		if code, _, errs := call(i.t, "health", "--address", i.address); code != exitOK {
			return fmt.Errorf("%s", errs)
		}
		return nil
	})
}

// request calls the client port with the API key. The status is 0 if the port is closed.
func (i *instance) request(method, path, body string) (status int, text string) {
	i.t.Helper()
	request, err := http.NewRequestWithContext(i.t.Context(), method, "http://"+i.address+path, strings.NewReader(body))
	require.NoError(i.t, err)
	request.Header.Set("Authorization", "Bearer "+i.secrets["STARLING_KEY"])
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	require.NoError(i.t, err)
	return response.StatusCode, string(content)
}

func (i *instance) publish(text string) {
	i.t.Helper()
	status, answer := i.request("POST", "/v1/channels/chat:1/publish", `{"type": "message", "payload": "`+text+`"}`)
	require.Equal(i.t, http.StatusOK, status, answer)
}

// sockets returns the local addresses of the process's sockets, in the format of /proc.
func (i *instance) sockets() (addresses []string) {
	i.t.Helper()
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", i.process.PID))
	require.NoError(i.t, err)
	own := map[string]bool{}
	for _, file := range files {
		target, _ := os.Readlink(file) // it may have been closed
		own[target] = true
	}
	tables, err := filepath.Glob("/proc/net/[tu][cd]p*")
	require.NoError(i.t, err)
	for _, table := range tables {
		for line := range strings.Lines(contentOf(i.t, table)) {
			if fields := strings.Fields(line); len(fields) > 9 && own["socket:["+fields[9]+"]"] {
				addresses = append(addresses, fields[1])
			}
		}
	}
	return addresses
}

func TestVariablesWorkHoweverTheyArePasted(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a gateway for each variant")
	}
	dir, db := t.TempDir(), postgrestest.Start(t)
	initialize(t, dir, "--database", db.URL(), "--checks=http://127.0.0.1:1/checks")
	env := contentOf(t, dir, ".env") + "MESH_KEY=" + keyring.NewKey().Encode()
	require.NoError(t, os.WriteFile(filepath.Join(dir, ".env"), []byte(env), 0o600))
	for _, format := range []string{"%s\r\n", "\ufeff%s\n", ` "%s"` + "\n", "'%s'", " %s "} {
		paste := func(value string) string { return fmt.Sprintf(format, value) }
		i := deploy(t, dir, paste, "--mesh-key-file=env:MESH_KEY", "--mesh-listen=127.0.0.1:0")
		i.awaitHealth()
		i.publish("hello")
		// Backends may or may not clean the value up.
		for _, secret := range []string{i.secrets["TOKEN_SECRET"], strings.TrimRight(paste(i.secrets["TOKEN_SECRET"]), "\r\n")} {
			c, err := client.Connect(t.Context(), "ws://"+i.address+"/ws", client.Options{Token: raw.Token(secret, "ann", nil)})
			require.NoError(t, err, "%q", format)
			c.Close()
		}
	}
	eventually(t, "all messages are stored", func() error {
		if db.SQL("SELECT count(*) FROM starling.messages")[0] != "5" {
			return errNotYet
		}
		return nil
	})
}

func TestUpPassesVariablesToItsGateways(t *testing.T) {
	dir := t.TempDir()
	initialize(t, dir)
	for name, value := range variables(t, dir) {
		t.Setenv(name, value)
	}
	up := startUp(t, contentOf(t, dir, "cluster.yaml"), "--secrets-from-env", "--replicas=1")
	(&instance{t: t, address: up.address(), secrets: variables(t, dir)}).publish("hello")
}

// The test plays systemd: it runs the unit's command, on a free port.
func TestTheUnitForSystemdKeepsMessagesAndEndsDeletedKeys(t *testing.T) {
	t.Parallel()
	dir, db := t.TempDir(), postgrestest.Start(t)
	initialize(t, dir, "--database", db.URL())
	page := strings.NewReplacer("\\\n", "", "/etc/starling", dir).Replace(contentOf(t, "../../docs/one-server.md"))
	command := regexp.MustCompile(`(?m)^ExecStart=\S+/starling (.*)$`).FindStringSubmatch(page)
	require.NotNil(t, command)
	start := func() *instance {
		i := launchInstance(t, dir, asItIs, strings.Fields(command[1]), []string{"--listen=env:PORT"})
		i.awaitHealth()
		return i
	}

	first := start()
	first.publish("hello")
	eventually(t, "the message is stored", func() error {
		if db.SQL("SELECT count(*) FROM starling.messages")[0] != "1" {
			return errNotYet
		}
		return nil
	})
	first.process.Kill()
	second := start()
	status, history := second.request("GET", "/v1/channels/chat:1/history", "")
	require.Equal(t, http.StatusOK, status, history)
	require.Contains(t, history, `"hello"`)

	rest := regexp.MustCompile(`(?m)^STARLING_KEY=.*\n`).ReplaceAllString(contentOf(t, dir, ".env"), "")
	require.NoError(t, os.WriteFile(filepath.Join(dir, ".env"), []byte(rest), 0o600))
	eventually(t, "the deleted key is refused", func() error {
		if status, _ := second.request("GET", "/v1/channels/chat:1/history", ""); status != http.StatusUnauthorized {
			return errNotYet
		}
		return nil
	})
}

func TestOneGatewayNeedsNoMeshKey(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	initialize(t, dir)
	i := deploy(t, dir, asItIs)
	i.awaitHealth()
	i.publish("hello")
	if runtime.GOOS == "linux" {
		addresses := i.sockets()
		require.GreaterOrEqual(t, len(addresses), 4, "clients, admin, and the mesh's TCP and UDP")
		for _, address := range addresses {
			require.Regexp(t, `^\w{6}7F:`, address, "must be in 127.0.0.0/8")
		}
	}

	for _, flag := range []string{"--join=127.0.0.1:7946", "--mesh-listen=:7946", "--mesh-advertise=127.0.0.1"} {
		code, _, errs := call(t, "gateway", "--anonymous", flag)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, "--mesh-key-file is required")
	}
}

// A platform must not replace a working instance with one that has the wrong database. Once an
// instance works, an outage of the database must not take it out of service.
func TestHealthCheckWaitsForTheDatabaseOnce(t *testing.T) {
	t.Parallel()
	dir, db := t.TempDir(), postgrestest.Start(t)
	initialize(t, dir, "--database", db.URL())
	db.Stop()
	i := deploy(t, dir, asItIs)
	eventually(t, "the gateway is ready, apart from its database", func() error {
		if !strings.Contains(i.process.Output(), "mesh ready") {
			return errNotYet
		}
		return nil
	})
	for range 3 {
		status, text := i.request("GET", "/readyz", "")
		require.Equal(t, "503 unavailable\n", fmt.Sprint(status, " ", text))
	}
	db.Start()
	i.awaitHealth()
	db.Stop()
	i.publish("hello")
	for _, path := range []string{"/healthz", "/readyz"} {
		status, text := i.request("GET", path, "")
		require.Equal(t, "200 ok\n", fmt.Sprint(status, " ", text))
	}
}

// Platforms start the new instance before they stop the old one, and the two cannot reach each
// other.
func TestOverlappingInstancesHideNoMessage(t *testing.T) {
	t.Parallel()
	dir, db := t.TempDir(), postgrestest.Start(t)
	initialize(t, dir, "--database", db.URL())
	old := deploy(t, dir, asItIs, "--set=drain.deregister=0s")
	old.awaitHealth()
	db.SQL("SELECT starling.add_member('chat:1', 'ann'), starling.add_member('chat:1', 'ben')")
	old.publish("before")
	var routed atomic.Pointer[instance] // where the platform sends new connections
	routed.Store(old)
	ann := watch(t, "ann", &routed)
	ann.await("before")

	next := deploy(t, dir, asItIs)
	next.awaitHealth()
	routed.Store(next)
	ben := watch(t, "ben", &routed)
	ben.await("before")
	old.publish("at old")
	ben.await("before", "at old")
	next.publish("at new")
	ann.await("before", "at old", "at new")
	old.publish("last at old")
	require.NoError(t, old.process.Signal(syscall.SIGTERM))
	require.NoError(t, old.process.Wait())
	next.publish("after")

	all := []string{"before", "at old", "at new", "last at old", "after"}
	ann.await(all...)
	ben.await(all...)
	var page struct{ Messages []struct{ Payload string } }
	_, text := next.request("GET", "/v1/channels/chat:1/history", "")
	require.NoError(t, json.Unmarshal([]byte(text), &page), text)
	var texts []string
	for _, m := range page.Messages {
		texts = append(texts, m.Payload)
	}
	require.Equal(t, all, texts)
}

// A viewer shows the channel chat:1 as apps do: it only loads a page after a gap.
type viewer struct {
	t      *testing.T
	room   *client.Channel
	events chan client.Event
	shown  map[string]bool
}

func watch(t *testing.T, member string, routed *atomic.Pointer[instance]) *viewer {
	t.Helper()
	c, err := client.Connect(t.Context(), "ws://platform/ws", client.Options{
		Token: raw.Token(routed.Load().secrets["TOKEN_SECRET"], member, nil),
		Proxy: http.ProxyURL(nil),
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, routed.Load().address)
		},
	})
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	v := &viewer{t: t, events: make(chan client.Event, 1000), shown: map[string]bool{}}
	v.room, err = c.Join(t.Context(), "chat:1", client.JoinOptions{Events: v.events, History: 10})
	require.NoError(t, err)
	return v
}

// await waits until the viewer shows all of these texts.
func (v *viewer) await(texts ...string) {
	v.t.Helper()
	timeout := time.After(patience)
	for slices.ContainsFunc(texts, func(text string) bool { return !v.shown[`"`+text+`"`] }) {
		var messages []client.Message
		select {
		case <-timeout:
			require.FailNow(v.t, "neither the messages nor a gap", "want %q, got %v", texts, v.shown)
		case event := <-v.events:
			switch event := event.(type) {
			case client.Message:
				messages = append(messages, event)
			case client.Gap:
				eventually(v.t, "a page", func() (err error) {
					messages, _, err = v.room.History(v.t.Context(), "", 10)
					return err
				})
			}
		}
		for _, m := range messages {
			v.shown[string(m.Payload)] = true
		}
	}
}
