package localcluster

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

// maxReplicas is the maximum number of gateways on one machine.
const maxReplicas = 20

// defaultKillMargin is longer than a gateway needs to exit after its shutdown timeout.
const defaultKillMargin = 12 * time.Second

// Options configure [Run].
type Options struct {
	Cluster *manifest.Cluster
	// Secrets and SecretsFromEnv are the values of the gateways' flags with these names.
	Secrets        string
	SecretsFromEnv bool
	// Command starts a gateway. Flags of `starling gateway` are appended to it.
	Command []string
	// Listen is the address for clients, as host:port. Port 0 picks a free port.
	Listen string
	// LogDir is where each gateway's log file is kept. By default, logs are in a private directory
	// that is deleted at the end.
	LogDir string
	// ShutdownTimeout is how long a gateway may take to close its connections.
	ShutdownTimeout time.Duration
	// KillMargin is how long after ShutdownTimeout a gateway is killed. It needs this time to leave
	// the mesh. Default: 12 s.
	KillMargin time.Duration
	// View receives addresses, events, logs and states.
	View View
}

// Validate returns an error if the cluster cannot run on this machine.
func (o *Options) Validate() error {
	if n := o.Cluster.Replicas; n < 1 || n > maxReplicas {
		return fmt.Errorf("spec.replicas: must be 1 to %d on a single machine, not %d (--replicas overrides it)",
			maxReplicas, n)
	}
	return nil
}

// A View displays a running cluster. Its methods are called concurrently.
type View interface {
	// Listening is called once, before the other methods, with the address for clients (host:port).
	Listening(address string)
	// Page is called once if the cluster has a demo page, as soon as the user can open it.
	Page(url string)
	// Event displays a one-line event.
	Event(text string)
	// Log displays a line of a gateway's log.
	Log(gateway, line string)
	// Update displays the current state of all gateways.
	Update(gateways []Gateway)
}

// State is the state of a gateway.
type State string

// The states of a gateway.
const (
	StateStarting   State = "starting"
	StateReady      State = "ready"
	StateNotReady   State = "not ready"
	StateDraining   State = "draining"
	StateRestarting State = "restarting"
	StateStopping   State = "stopping"
	StateStopped    State = "stopped"
)

// A Gateway describes one gateway.
type Gateway struct {
	// Name is gateway-1, gateway-2 and so on.
	Name string
	// PID is the process ID, or 0 if the gateway is not running.
	PID int
	// Address is the gateway's own address for clients, behind the proxy.
	Address string
	State   State
	// Connections is the number of clients on this gateway. Members is the number of distinct
	// members it sees in the whole cluster.
	Connections, Members int
	// Peers is the number of other gateways connected in both directions.
	Peers int
}

// args returns a gateway's flags.
func (c *cluster) args(name string, at addresses) []string {
	args := []string{
		"--cluster=" + c.opts.Cluster.Name,
		"--node-name=" + name,
		"--listen=" + at.client,
		"--admin-listen=" + at.admin,
		"--mesh-listen=" + at.mesh,
		"--mesh-key-file=" + c.dir.keyFile(),
		"--supervisor-dir=" + c.dir.path,
	}
	if peers := c.meshAddresses(); len(peers) > 1 {
		// With --join, a single gateway would wait for peers before accepting clients.
		args = append(args, "--join="+strings.Join(peers, ","))
	}
	if namespace := c.opts.Cluster.Namespace; namespace != "" {
		args = append(args, "--namespace="+namespace)
	}
	if c.opts.Secrets != "" {
		args = append(args, "--secrets="+c.opts.Secrets)
	}
	if c.opts.SecretsFromEnv {
		args = append(args, "--secrets-from-env")
	}
	return args
}

// environment returns the gateways' environment, with the cluster's settings and without STARLING_
// variables that would override them.
func (c *cluster) environment() ([]string, error) {
	configured := c.opts.Cluster.Settings
	window := c.opts.ShutdownTimeout * 2 / 3
	configured.Drain = settings.Drain{
		Deregister: "0s", // there is no load balancer to wait for: the proxy polls readiness itself
		Window:     settings.Milliseconds(window),
		Close:      settings.Milliseconds(c.opts.ShutdownTimeout - window),
	}
	spec, err := json.Marshal(configured)
	if err != nil {
		return nil, fmt.Errorf("encoding the settings: %w", err)
	}
	env := []string{"STARLING_SPEC=" + string(spec)}
	secrets := configured.SecretRefs()
	for _, variable := range os.Environ() {
		isSecret := c.opts.SecretsFromEnv && slices.ContainsFunc(secrets, func(ref settings.SecretRef) bool {
			return strings.HasPrefix(variable, ref.Key+"=")
		})
		if isSecret || !strings.HasPrefix(variable, "STARLING_") {
			env = append(env, variable)
		}
	}
	return env, nil
}
