package local

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/freeport"
)

// Options configure a cluster. The zero value is one gateway on a free port.
type Options struct {
	// Gateways is the number of gateways. The default is 1.
	Gateways int
	// Listen is the first gateway's host:port for clients. The default is a free port on 127.0.0.1.
	Listen string
	// Rules restrict what clients may do. By default, everything is allowed.
	Rules []settings.ChannelRule
	// Page is served at / on each gateway's address. The JavaScript client is
	// then at /demo/starling.js.
	Page http.Handler
}

// A Cluster is a set of connected gateways. Call [Cluster.Stop] after use.
type Cluster struct {
	Gateways []*gateway.Gateway
	// Addrs are the gateways' host:port for clients.
	Addrs []string

	servers []*http.Server
	serving sync.WaitGroup
}

// Start starts the gateways and waits until they are connected.
func Start(ctx context.Context, opts Options) (*Cluster, error) {
	for attempt := 1; ; attempt++ {
		c := &Cluster{}
		err := c.start(ctx, opts)
		if err == nil {
			return c, nil
		}
		err = c.Stop(err)
		// Another program can take a port before its gateway listens.
		if attempt == 3 || !strings.Contains(err.Error(), syscall.EADDRINUSE.Error()) {
			return nil, err
		}
	}
}

func (c *Cluster) start(ctx context.Context, opts Options) error {
	n := max(opts.Gateways, 1)
	mesh, err := freeport.Pick(n)
	if err != nil {
		return err
	}
	key := keyring.NewKey()
	for i := range n {
		cfg := gateway.DefaultConfig()
		cfg.Auth.Type = settings.Anonymous
		cfg.NodeName = fmt.Sprintf("gateway-%d", i+1)
		cfg.MeshListen, cfg.Join = mesh[i], mesh
		cfg.Drain.Deregister = "500ms" // short, because there is no load balancer
		cfg.Auth.Rules, cfg.Demo = opts.Rules, opts.Page != nil
		listen := "127.0.0.1:0"
		if i == 0 && opts.Listen != "" {
			listen = opts.Listen
		}
		if err := c.add(ctx, cfg, key, listen, opts.Page); err != nil {
			return fmt.Errorf("starting %s: %w", cfg.NodeName, err)
		}
	}
	return c.awaitLinks(ctx)
}

// add starts a gateway.
func (c *Cluster) add(
	ctx context.Context, cfg gateway.Config, key keyring.Key, listen string, page http.Handler,
) error {
	opts := gateway.Options{}
	if len(cfg.Join) > 1 {
		opts.Boot = hub.Boot(rand.Uint64() | 1) // new for each start, and never 0
		keys, err := keyring.New(keyring.Identity{Cluster: cfg.Cluster, Boot: opts.Boot}, []keyring.Key{key})
		if err != nil {
			return err
		}
		opts.Keys, opts.NewCluster = keys, gateway.NewMesh
	}
	g, err := gateway.New(cfg, opts)
	if err != nil {
		return err
	}
	c.Gateways = append(c.Gateways, g)
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", listen)
	if err != nil {
		return err
	}
	handler := g.Handler()
	if page != nil {
		handler = beside(handler, page)
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}
	c.Addrs, c.servers = append(c.Addrs, l.Addr().String()), append(c.servers, server)
	c.serving.Go(func() { _ = server.Serve(l) })
	return nil
}

// beside serves a page and a gateway on the same address.
func beside(gw, page http.Handler) http.Handler {
	mux := http.NewServeMux()
	for _, path := range []string{"/ws", "/v1/", "/demo/"} {
		mux.Handle(path, gw)
	}
	mux.Handle("/", page)
	return mux
}

// awaitLinks waits until each gateway is connected to all others.
func (c *Cluster) awaitLinks(ctx context.Context) error {
	for {
		links := 0
		for _, g := range c.Gateways {
			for _, peer := range g.Status().Peers {
				if ok, _ := g.Ready(); ok && peer.LinkedIn && peer.LinkedOut {
					links++
				}
			}
		}
		if links == len(c.Gateways)*(len(c.Gateways)-1) {
			return nil
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("waiting for the gateways to connect: %w", ctx.Err())
		}
	}
}

// Stop stops the cluster. It returns err joined with any other errors.
func (c *Cluster) Stop(err error) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	for _, g := range c.Gateways {
		err = errors.Join(err, g.Close(ctx))
	}
	for _, s := range c.servers {
		err = errors.Join(err, s.Close())
	}
	c.serving.Wait()
	return err
}
