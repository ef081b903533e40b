package client_test

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// patience limits every wait of a test. Only failing tests take that long.
const patience = gatewaytest.Patience

// databases gives each test a database that already has the tables.
var databases = &postgrestest.Shared{Setup: gatewaytest.CreateTables}

func TestMain(m *testing.M) { gatewaytest.Main(m, databases.Close) }

// A server is a real gateway.
type server struct{ *gatewaytest.Server }

// serve starts a gateway for anonymous clients and stops it after the test.
func serve(t *testing.T, edit func(*gateway.Config, *gateway.Options)) *server {
	t.Helper()
	return &server{gatewaytest.Start(t, edit)}
}

func (s *server) url() string { return "ws://" + s.Address() + "/ws" }

func within(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	t.Cleanup(cancel)
	return ctx
}

func eventually(t *testing.T, condition func() bool, message string, args ...any) {
	t.Helper()
	gatewaytest.Eventually(t, condition, message, args...)
}

// connect returns a connected client and closes it after the test.
func connect(t *testing.T, url string, opts client.Options) *client.Client {
	t.Helper()
	if opts.Logger == nil {
		opts.Logger = gatewaytest.Logger(t).With("who", opts.Member)
	}
	c, err := client.Connect(within(t), url, opts)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, c.Close()) })
	return c
}

// A record has a channel's events and the members that they add up to.
type record struct {
	mu      sync.Mutex
	events  []client.Event
	members []string
}

func (r *record) add(e client.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, e)
	if p, ok := e.(client.Presence); ok {
		r.members = slices.DeleteFunc(r.members, func(m string) bool { return slices.Contains(p.Left, m) })
		r.members = append(r.members, p.Joined...)
		slices.Sort(r.members)
	}
}

func (r *record) all() []client.Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.events)
}

func (r *record) present() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.members)
}

// of returns the events of one type.
func of[E client.Event](r *record) []E {
	var found []E
	for _, e := range r.all() {
		if e, ok := e.(E); ok {
			found = append(found, e)
		}
	}
	return found
}

// join joins a channel and records its events.
func join(t *testing.T, c *client.Client, name string, mode client.PresenceMode) (*client.Channel, *record) {
	t.Helper()
	r := &record{}
	ch, err := c.Join(within(t), name, client.JoinOptions{Presence: mode, OnEvent: r.add})
	require.NoError(t, err)
	return ch, r
}
