//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	starling "github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// A crowd is a number of idle clients with tokens, which connect through the Service.
type crowd struct {
	suite *suite
	ctx   context.Context
	// key signs their tokens.
	key atomic.Pointer[string]
	// origin is that of their page, if they have one.
	origin string
	// delay is how long they take to connect, in nanoseconds.
	delay atomic.Int64

	mu      sync.Mutex
	started int
	clients []*starling.Client
}

func newCrowd(t *testing.T, s *suite) *crowd {
	c := &crowd{suite: s, ctx: t.Context()}
	c.key.Store(new(firstKey))
	t.Cleanup(c.close)
	return c
}

// arrive starts more clients. The returned function waits until they have connected.
func (c *crowd) arrive(n int) (wait func() error) {
	ctx, cancel := context.WithDeadline(c.ctx, c.suite.deadline)
	var group errgroup.Group
	for range n {
		c.started++
		name := fmt.Sprint("member-", c.started)
		group.Go(func() error { return c.connect(ctx, name) })
	}
	return func() error {
		defer cancel()
		return group.Wait()
	}
}

func (c *crowd) add(t *testing.T, n int) {
	t.Helper()
	require.NoError(t, c.arrive(n)())
}

func (c *crowd) connect(ctx context.Context, name string) error {
	header := http.Header{}
	if c.origin != "" {
		header.Set("Origin", c.origin)
	}
	client, err := starling.Connect(ctx, "ws://"+*c.suite.address.Load()+"/ws", starling.Options{
		TokenFunc:   func(context.Context) (string, error) { return raw.Token(*c.key.Load(), name, nil), nil },
		Header:      header,
		DialTimeout: 10 * time.Second, Backoff: starling.Backoff{First: 100 * time.Millisecond, Max: time.Second},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			pause(ctx, time.Duration(c.delay.Load()))
			return new(net.Dialer).DialContext(ctx, network, address)
		},
	})
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clients = append(c.clients, client)
	return nil
}

func (c *crowd) all() []*starling.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.clients)
}

// on counts the clients of a gateway. Those without a connection have the gateway "".
func (c *crowd) on(gateway string) (n int) {
	for _, client := range c.all() {
		if client.Gateway() == gateway {
			n++
		}
	}
	return n
}

// breaks counts the connections that have ended unexpectedly.
func (c *crowd) breaks() (n int64) {
	for _, client := range c.all() {
		n += client.Stats().Breaks
	}
	return n
}

func (c *crowd) awaitConnected(t *testing.T) {
	t.Helper()
	c.suite.await(t, "all clients are connected", func(context.Context) error {
		if n := c.on(""); n > 0 {
			return fmt.Errorf("%d are not", n)
		}
		return nil
	})
}

func (c *crowd) close() {
	for _, client := range c.all() {
		_ = client.Close()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clients = nil
}
