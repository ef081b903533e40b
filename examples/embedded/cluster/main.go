// Cluster embeds a Starling gateway that forms a cluster with other copies of this program.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/hub"
)

func main() {
	cfg := gateway.DefaultConfig()
	cfg.Auth.Type = settings.Anonymous // in your app, use tokens or Options.Authenticator
	flag.StringVar(&cfg.Listen, "listen", "127.0.0.1:8080", "the address for clients")
	flag.StringVar(&cfg.MeshListen, "mesh-listen", "127.0.0.1:7946", "the address for other gateways")
	flag.StringVar(&cfg.MeshKeyFile, "mesh-key-file", "mesh.keys", "the file with the key that all gateways share")
	join := flag.String("join", "127.0.0.1:7946", "the gateways' mesh addresses, separated by commas")
	flag.Parse()
	cfg.Join = strings.Split(*join, ",")

	if err := run(context.Background(), cfg); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run serves until ctx is done or a signal arrives, and then moves its clients to other gateways.
func run(ctx context.Context, cfg gateway.Config) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	opts, err := meshOptions(cfg)
	if err != nil {
		return err
	}
	gw, err := gateway.New(cfg, opts)
	if err != nil {
		return err
	}

	mux := http.NewServeMux() // add your own routes here
	for _, path := range []string{"/ws", "/v1/", "/healthz", "/readyz"} {
		mux.Handle(path, gw.Handler())
	}
	server := &http.Server{Addr: cfg.Listen, Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	follower := keyring.NewFollower(keyring.FollowerConfig{Path: cfg.MeshKeyFile, Keys: opts.Keys, Logger: opts.Logger})

	var tasks sync.WaitGroup
	defer tasks.Wait()
	failed := make(chan error, 1)
	tasks.Go(func() { failed <- server.ListenAndServe() })
	tasks.Go(func() { follower.Run(ctx) }) // so that you can rotate the key without a restart
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	stop()

	shutdown, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	return errors.Join(err, gw.Drain(shutdown, "shutdown"), gw.Close(shutdown), server.Shutdown(shutdown))
}

// meshOptions returns the options with which a gateway connects to others.
func meshOptions(cfg gateway.Config) (gateway.Options, error) {
	keys, err := keyring.Load(cfg.MeshKeyFile)
	if err != nil {
		return gateway.Options{}, err
	}
	boot := hub.Boot(rand.Uint64() | 1) // identifies this run: new for each start, and never 0
	ring, err := keyring.New(keyring.Identity{Cluster: cfg.Cluster, Boot: boot}, keys)
	return gateway.Options{Boot: boot, Keys: ring, NewCluster: gateway.NewMesh, Logger: slog.Default()}, err
}
