package main

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/lifeline"
)

const head = "apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\nmetadata: {name: chat}\n"

const anonymous = head + `spec:
  replicas: 3
  auth: {type: Anonymous}
  presence: {disconnectGrace: 6s, nodeGrace: 6s}
`

func TestChatWhileAGatewayIsKilled(t *testing.T) {
	t.Parallel()
	up := startUp(t, anonymous)
	address := up.address()

	alice := connect(t, address, "alice", nil)
	bob := connectElsewhere(t, address, "bob", alice.gateway)
	carol := connectElsewhere(t, address, "carol", alice.gateway, bob.gateway)
	for _, c := range []*upClient{alice, bob, carol} {
		c.join("general")
	}
	for _, c := range []*upClient{alice, bob, carol} {
		c.awaitMembers("general", "alice", "bob", "carol")
	}

	alice.publish("general", "hello")
	for _, c := range []*upClient{bob, carol} {
		require.Equal(t, "alice", c.await("alice's message", chat("hello")).From)
	}
	carol.request("typing", map[string]any{"channel": "general", "typing": true})
	require.True(t, alice.await("carol's typing", event("typing", "carol")).Body().Typing)

	// Dave is on the same gateway as Carol and does not reconnect.
	dave := connectElsewhere(t, address, "dave", alice.gateway, bob.gateway)
	dave.join("general")
	alice.await("dave's arrival", event("presence:join", "dave"))
	bob.await("dave's arrival", event("presence:join", "dave"))

	victim := up.pid(carol.gateway)
	require.NoError(t, syscall.Kill(victim, syscall.SIGKILL))
	require.Error(t, carol.awaitEnd())
	carolAgain := connectElsewhere(t, address, "carol", carol.gateway)
	carolAgain.join("general")
	up.await(carol.gateway + ` exited \(signal: killed\)`)
	eventually(t, "the gateway has restarted", func() error {
		if up.pid(carol.gateway) == victim {
			return errNotYet
		}
		return nil
	})
	up.await(carol.gateway + ` exited [^\n]*\n(?:[^\n]*\n)*[^\n]* ` + carol.gateway + ` is ready`)

	for _, c := range []*upClient{alice, bob} {
		c.await("dave's departure", event("presence:leave", "dave"))
	}
	erin := connectElsewhere(t, address, "erin", alice.gateway, bob.gateway)
	require.Equal(t, carol.gateway, erin.gateway, "the restarted gateway must get clients again")
	erin.join("general")
	for _, c := range []*upClient{alice, bob, carolAgain, erin} {
		c.awaitMembers("general", "alice", "bob", "carol", "erin")
	}
	erin.publish("general", "hello again")
	for _, c := range []*upClient{alice, bob, carolAgain} {
		c.await("a message from the restarted gateway", chat("hello again"))
	}

	time.Sleep(quiet)
	for _, c := range []*upClient{alice, bob} {
		require.Zero(t, c.seen(event("presence:leave", "carol")),
			"%s saw carol leave although she reconnected in time", c.member)
		require.Equal(t, 1, c.seen(event("presence:leave", "dave")))
		require.LessOrEqual(t, c.seen(chat("hello")), 1)
		require.Equal(t, 1, c.seen(chat("hello again")))
	}
	require.Zero(t, alice.seen(chat("hello")), "publishers do not receive their own messages")

	require.NoError(t, up.Signal(os.Interrupt))
	for _, c := range []*upClient{alice, bob, carolAgain, erin} {
		ended := c.awaitEnd()
		require.True(t, websocket.IsCloseError(ended, websocket.CloseServiceRestart, websocket.CloseGoingAway),
			"%s: %v", c.member, ended)
	}
	require.NoError(t, up.Wait())
	require.NotContains(t, up.Output(), "link refused", "it is normal that the others look for the killed gateway")
	up.requireNothingLeft()
}

func TestKilledUpLeavesNothingRunning(t *testing.T) {
	t.Parallel()
	up := startUp(t, anonymous)
	address := up.address()
	alice := connect(t, address, "alice", nil)
	require.GreaterOrEqual(t, len(up.pids()), 3) // one may have restarted because a port was in use
	require.NoError(t, up.Signal(os.Kill))
	<-up.Done
	require.Error(t, alice.awaitEnd())
	up.requireNothingLeft()
}

// That is how systemd stops a service.
func TestUpStopsInOrderIfAllItsProcessesGetTheSignal(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ wrapper, first string }{{"env", "up"}, {"nohup", "gateway"}} {
		t.Run(tt.wrapper+", first "+tt.first, func(t *testing.T) {
			t.Parallel()
			up := startUpWith(t, tt.wrapper, anonymous)
			alice := connect(t, up.address(), "alice", nil)
			pids := []int{up.pid(alice.gateway), up.PID}
			if tt.first == "up" {
				slices.Reverse(pids)
			}
			require.NoError(t, syscall.Kill(pids[0], syscall.SIGTERM))
			up.await(alice.gateway + `.*draining`)
			_ = syscall.Kill(pids[1], syscall.SIGTERM) // the gateway may have finished
			ended := alice.awaitEnd()
			require.True(t, websocket.IsCloseError(ended, websocket.CloseServiceRestart, websocket.CloseGoingAway), "%v", ended)
			require.NoError(t, up.Wait())
			up.requireNothingLeft()
		})
	}
}

func TestSecondSignalStopsImmediately(t *testing.T) {
	t.Parallel()
	up := startUp(t, anonymous, "--shutdown-timeout=10m")
	alice := connect(t, up.address(), "alice", nil)
	frozen := up.pid(alice.gateway) // keeps the shutdown from ending
	require.NoError(t, syscall.Kill(frozen, syscall.SIGSTOP))
	require.NoError(t, up.Signal(os.Interrupt))
	up.await("stopping 3 gateways")
	eventually(t, "the second signal stops it", func() error {
		if up.HasExited() {
			return nil
		}
		_ = up.Signal(os.Interrupt)
		return errNotYet
	})
	_ = syscall.Kill(frozen, syscall.SIGCONT) // the kernel may have done it
	require.Error(t, alice.awaitEnd())
	up.requireNothingLeft()
}

// Once `starling up` is killed, nobody reads a gateway's log.
func TestAnOrphanedGatewayCleansUpAlthoughItLogs(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), lifeline.DirPrefix)
	require.NoError(t, os.Mkdir(dir, 0o700))
	reader, log, err := os.Pipe()
	require.NoError(t, err)
	defer log.Close()
	require.NoError(t, reader.Close())
	cmd := exec.CommandContext(t.Context(), program(t), "gateway", "--anonymous", "--listen=127.0.0.1:0",
		"--admin-listen=127.0.0.1:0", "--supervisor-dir", dir)
	cmd.Stderr = log
	err = cmd.Run()
	require.True(t, cmd.ProcessState.Exited(), err)
	require.NoDirExists(t, dir)
}

func TestTokensAndDemoPage(t *testing.T) {
	t.Parallel()
	secret := strings.Repeat("k", 32)
	up := startUp(t, head+`spec:
  replicas: 2
  auth: {type: JWT, jwt: {keys: [{name: primary, secretRef: {name: chat-jwt, key: key}}]}}
`, "--secrets", secrets(t, secret+"\n"), "--set", "demo=true", "--set", "auth.rules=[{channels: [general], allow: [join, presence]}]")
	address := up.address()

	response, err := http.Get("http://" + address + "/")
	require.NoError(t, err)
	page, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Contains(t, string(page), "<html")

	_, response, err = websocket.DefaultDialer.Dial("ws://"+address+"/ws?member=alice", nil)
	require.ErrorIs(t, err, websocket.ErrBadHandshake)
	require.Equal(t, http.StatusUnauthorized, response.StatusCode)

	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.RegisteredClaims{
		Subject: "alice", ExpiresAt: jwt.NewNumericDate(time.Now().Add(time.Hour)),
	}).SignedString([]byte(secret))
	require.NoError(t, err)
	alice := connect(t, address, "alice", http.Header{"Authorization": {"Bearer " + token}})
	alice.join("general")
	alice.awaitMembers("general", "alice")
	require.NotContains(t, up.Output(), token)
	require.NotContains(t, up.Output(), secret)
}

// secrets returns a folder of Secrets that contains the key as chat-jwt/key.
func secrets(t *testing.T, key string) string {
	t.Helper()
	folder := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(folder, "chat-jwt"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "chat-jwt", "key"), []byte(key), 0o600))
	return folder
}

func TestInvalidKeyFailsBeforeStart(t *testing.T) {
	t.Parallel()
	up := startUp(t, head+`spec:
  auth: {type: JWT, jwt: {keys: [{name: primary, secretRef: {name: chat-jwt, key: key}}]}}
`, "--secrets", secrets(t, "too short"))
	require.Error(t, up.Wait())
	require.Contains(t, up.Output(), "spec.auth.jwt: ")
	require.NotContains(t, up.Output(), "too short\n")
	up.requireNothingLeft()
}
