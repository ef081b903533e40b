package main

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/gateways"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
)

// run runs a scenario and shows the report. Without --address, it starts gateways.
func (f *benchFlags) run(ctx context.Context, std streams, scenario bench.Scenario, gatewayFlags []string) (err error) {
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("finding the executable: %w", err)
	}
	progress, done := newProgress(std)
	opts := bench.Options{
		Scenario: scenario, Loader: []string{program, "bench", benchLoad}, Loaders: f.loaders,
		WarmUp: f.warmUp, Duration: f.duration, Progress: progress,
		Server: bench.Server{
			Name: "starling", Dialect: dialectStarling, Addresses: f.addresses, PIDs: f.pids, Admin: f.admin,
		},
	}
	if scenario.Replies {
		opts.Server.Dialect = dialectReplies
	}
	switch {
	case scenario.Answers != nil && (len(f.addresses) > 0 || f.auth != authAnonymous):
		return usageError{errors.New("answers starts its own gateways: omit --address and --auth")}
	case scenario.App && len(f.addresses) > 0:
		return usageError{errors.New("the scenario app starts its own gateways: remove --address")}
	case scenario.App:
		var stop func() error
		if stop, err = f.startApp(ctx, program, &opts, gatewayFlags); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, stop()) }()
	case len(f.addresses) == 0:
		var stop func() error
		if stop, err = f.start(ctx, program, &opts, gatewayFlags); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, stop()) }()
	case scenario.Cold:
		return usageError{errors.New("--cold and --address are mutually exclusive")}
	case scenario.Checking != nil:
		return usageError{errors.New("the scenario checks starts its own gateways: remove --address")}
	case f.keyFile != "":
		if opts.Server.TokenKey, err = os.ReadFile(f.keyFile); err != nil {
			return fmt.Errorf("--jwt-key-file: %w", err)
		}
	}
	report, err := bench.Run(ctx, opts)
	done()
	if err != nil {
		return err
	}
	return f.show(std, report)
}

// start starts gateways with limits that the scenario cannot reach.
func (f *benchFlags) start(
	ctx context.Context, program string, opts *bench.Options, extra []string,
) (stop func() error, err error) {
	n, args := cmp.Or(f.gateways, opts.Scenario.Gateways()), roomyFlags(&opts.Scenario)
	dir, err := os.MkdirTemp("", "starling-bench-")
	if err != nil {
		return nil, fmt.Errorf("creating a directory for the key: %w", err)
	}
	cleanUp := func() error { return errors.Join(opts.Server.Backend.Close(), os.RemoveAll(dir)) }
	if opts.Scenario.Checking != nil && f.auth == authAnonymous {
		f.auth = authHS256 // Backend rules require tokens
	}
	auth, err := f.authFlags(dir, &opts.Server)
	if err == nil && opts.Scenario.Answers != nil {
		auth, err = apiFlags(dir, &opts.Server)
	}
	if err == nil && opts.Scenario.Checking != nil {
		var checks []string
		checks, err = startBackend(ctx, dir, opts)
		auth = append(auth, checks...)
	}
	if err != nil {
		return nil, errors.Join(err, cleanUp())
	}
	set, err := gateways.Start(ctx, n, []string{program, "gateway"}, slices.Concat(args, auth, extra))
	if err != nil {
		return nil, errors.Join(err, cleanUp())
	}
	opts.Server.Version = buildinfo.Version()
	for _, g := range set.All {
		opts.Server.Addresses = append(opts.Server.Addresses, g.Address)
		opts.Server.Admin = append(opts.Server.Admin, g.Admin)
		opts.Server.PIDs = append(opts.Server.PIDs, g.PID)
	}
	opts.Server.Restart = set.Restart
	return func() error { return errors.Join(set.Close(), cleanUp()) }, nil
}

// authFlags returns the gateways' flags for --auth. It creates a key in dir if needed.
func (f *benchFlags) authFlags(dir string, server *bench.Server) ([]string, error) {
	var secret, public []byte
	algorithm := strings.ToUpper(f.auth)
	switch f.auth {
	case authHS256:
		secret = []byte(rand.Text() + rand.Text())
		public = secret
	case authES256:
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			return nil, fmt.Errorf("generating a key: %w", err)
		}
		if secret, err = pemOf("PRIVATE KEY", key, x509.MarshalPKCS8PrivateKey); err != nil {
			return nil, err
		}
		if public, err = pemOf("PUBLIC KEY", &key.PublicKey, x509.MarshalPKIXPublicKey); err != nil {
			return nil, err
		}
	default:
		return []string{"--anonymous"}, nil
	}
	server.TokenKey = secret
	return []string{
		"--secrets=" + dir, "--set=auth.type=JWT",
		`--set=auth.rules=[{channels: ["*"], allow: [join, publish, presence, typing, history]}]`,
		"--set=auth.jwt.keys=[{name: bench, algorithm: " + algorithm + ", secretRef: {name: bench, key: key}}]",
	}, createSecret(dir, "key", public)
}

// apiFlags returns the flags for anonymous gateways with the HTTP API. It creates a key in dir.
func apiFlags(dir string, server *bench.Server) ([]string, error) {
	server.APIKey = rand.Text() + rand.Text()
	err := createSecret(dir, "api", []byte("bench "+server.APIKey))
	return []string{"--anonymous", "--secrets=" + dir, "--set=auth.apiKeysSecretRef={name: bench, key: api}"}, err
}

// createSecret creates the Secret named bench, with one key.
func createSecret(dir, key string, content []byte) error {
	if err := os.Mkdir(filepath.Join(dir, "bench"), 0o700); err != nil {
		return fmt.Errorf("creating a directory for the key: %w", err)
	}
	return os.WriteFile(filepath.Join(dir, "bench", key), content, 0o600)
}

func pemOf(kind string, key any, marshal func(any) ([]byte, error)) ([]byte, error) {
	der, err := marshal(key)
	if err != nil {
		return nil, fmt.Errorf("encoding a key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), nil
}

// roomyFlags returns flags that raise every limit that the scenario could reach.
func roomyFlags(s *bench.Scenario) []string {
	const plenty = 1_000_000
	capacity := settings.Default().Capacity
	var flags []string
	for path, n := range map[string]int{
		"capacity.connections":           max(*capacity.Connections, s.Connections()+1000),
		"capacity.channels":              max(*capacity.Channels, s.Channels+1000),
		"capacity.channelsPerConnection": max(*capacity.ChannelsPerConnection, s.MostChannels()),
		"capacity.presenceEntries":       max(*capacity.PresenceEntries, s.Entries+s.Connections()*s.MostChannels()),
		"capacity.joinsPerSecond":        plenty,
		"capacity.acceptPerSecond":       plenty,
		"capacity.acceptQueue":           100_000,

		"rateLimits.perConnection.joinsPerSecond": 1000,
	} {
		flags = append(flags, fmt.Sprintf("--set=%s=%d", path, n))
	}
	switch {
	case s.App:
		flags = append(flags, gateways.AppHistoryWith(s.Rule))
	case s.History:
		flags = append(flags, gateways.DefaultHistory)
	case s.Replies || s.Cold:
		flags = append(flags, `--set=history.rules=[{channels: ["*"], messages: 1000, keep: 24h}]`,
			"--set=drain.deregister=0s", "--set=drain.window=1s", "--set=drain.close=1s")
	case s.Missed() > 0 || s.Answers != nil:
		flags = append(flags, gateways.KeepHistory)
	}
	return flags
}
