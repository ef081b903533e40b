package gatewaytest

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/freeport"
)

// A Node is a gateway of any release that runs as a process. It can be launched again after it has
// exited. Only the test's goroutine may change its fields. The methods are safe for concurrent use.
type Node struct {
	Name, Program string
	// Flags follow those for the name and the addresses. They must not hide the log level info.
	Flags []string
	// Edit, if set, changes the command before each start.
	Edit func(*exec.Cmd)
	// Log is a file that gets the output of all its processes. If it is empty, a test that fails
	// shows the output of the latest one.
	Log string

	t         testing.TB
	folder    string
	addresses atomic.Pointer[[3]string]
	process   atomic.Pointer[Process]
}

// NewNode returns a node with free addresses, which does not run before [Launch]. On Linux, it has
// a loopback host of its own, like a pod. Its process is killed after the test.
func NewNode(t testing.TB, name, program string, flags ...string) *Node {
	t.Helper()
	n := &Node{Name: name, Program: program, Flags: flags, t: t, folder: t.TempDir()}
	n.pickAddresses()
	t.Cleanup(func() {
		if p := n.Process(); p != nil {
			p.Kill()
			if n.Log == "" {
				p.showIfFailed()
			}
		}
	})
	return n
}

func (n *Node) pickAddresses() {
	n.t.Helper()
	found, err := freeport.PickForTest(3)
	require.NoError(n.t, err)
	n.addresses.Store((*[3]string)(found))
}

// Address returns the host:port for clients. Like the other two, it can change in [Launch].
func (n *Node) Address() string { return n.addresses.Load()[0] }

// Admin returns the host:port of the admin port.
func (n *Node) Admin() string { return n.addresses.Load()[1] }

// Mesh returns the host:port for other gateways.
func (n *Node) Mesh() string { return n.addresses.Load()[2] }

// Process returns the latest process, or nil before the first [Launch].
func (n *Node) Process() *Process { return n.process.Load() }

// Launch starts nodes at the same time, and waits until they listen, but not until they are ready.
// If another process has taken one of a node's ports, the node starts again with new addresses.
func Launch(nodes ...*Node) {
	for _, n := range nodes {
		n.start()
	}
	for _, n := range nodes {
		for attempt := 1; !n.awaitListening(); attempt++ {
			output := n.Process().Tail()
			if attempt == 5 || !strings.Contains(output, syscall.EADDRINUSE.Error()) {
				n.t.Fatalf("%s does not start:\n%s", n.Name, output)
			}
			n.pickAddresses()
			n.start()
		}
	}
}

func (n *Node) start() {
	n.t.Helper()
	own := []string{
		"gateway", "--node-name=" + n.Name, "--listen=" + n.Address(), "--admin-listen=" + n.Admin(),
		"--mesh-listen=" + n.Mesh(),
	}
	cmd := exec.CommandContext(context.Background(), n.Program, slices.Concat(own, n.Flags)...)
	if n.Edit != nil {
		n.Edit(cmd)
	}
	n.process.Store(start(n.t, cmd, cmp.Or(n.Log, filepath.Join(n.folder, "log"))))
}

// awaitListening returns false if the process exits first, or takes too long. It reads the log,
// because whatever answers on a port may be another process.
func (n *Node) awaitListening() bool {
	p := n.Process()
	for begin := time.Now(); time.Since(begin) < Patience; time.Sleep(10 * time.Millisecond) {
		hasExited := p.HasExited()
		if strings.Contains(p.Output(), "gateway started") {
			return true
		}
		if hasExited {
			break
		}
	}
	return false
}

// AwaitConnected waits until each of the nodes is ready, and connected to the others and no more.
func AwaitConnected(t testing.TB, nodes ...*Node) {
	t.Helper()
	for _, n := range nodes {
		isConnected := func() bool {
			ready, peers := n.status()
			return ready && peers == len(nodes)-1
		}
		require.Eventually(t, isConnected, Patience, 20*time.Millisecond, "%s is ready and connected", n.Name)
	}
}

// status returns whether the node is ready, and the number of gateways that it is in step with.
func (n *Node) status() (ready bool, peers int) {
	request, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, "http://"+n.Admin()+"/status", nil)
	if err != nil {
		return false, 0
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false, 0
	}
	defer response.Body.Close()
	var status struct { // only what all releases have
		Ready bool
		Peers []struct{ LinkedIn, LinkedOut, InStep bool }
	}
	err = json.NewDecoder(response.Body).Decode(&status)
	for _, p := range status.Peers {
		if p.LinkedIn && p.LinkedOut && p.InStep {
			peers++
		}
	}
	return err == nil && status.Ready, peers
}
