package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/internal/bench"
)

func benchChecks() benchScenario {
	connections, each, rate, payload := 5000, 20, 200.0, 200
	checking := bench.Checking{Delay: 20 * time.Millisecond}
	return benchScenario{
		name: "checks", short: "A reconnect storm and messages that a backend must approve",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&connections, "connections", connections, "number of connections")
			fs.IntVar(&each, "joins", each, "number of channels that each connection joins")
			fs.DurationVar(&checking.Delay, "delay", checking.Delay, "time that the backend takes for each request")
			fs.Float64Var(&rate, "rate", rate, "total number of publishes per second after the storm; 0 means none")
			fs.IntVar(&payload, "payload", payload, payloadUsage)
			fs.BoolVar(&checking.Elsewhere, "unchecked", false, "configure the checks for other channels only")
		},
		make: func() (bench.Scenario, error) {
			err := first(atLeast("connections", connections, 1), between("joins", each, 1, 1000), traffic(rate, payload))
			if err == nil && (checking.Delay < 0 || checking.Delay > time.Second) {
				err = fmt.Errorf("--delay is %s, must be 0s to 1s", checking.Delay)
			}
			return bench.Checks(connections, each, rate, payload, checking), err
		},
	}
}

// startBackend starts the backend of a scenario with checks, and returns the gateways' flags for
// it. Its secret goes beside the key of authFlags, in dir.
func startBackend(ctx context.Context, dir string, opts *bench.Options) (flags []string, err error) {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	secret := "whsec_" + base64.StdEncoding.EncodeToString(key)
	if err := os.WriteFile(filepath.Join(dir, "bench", "checks"), []byte(secret), 0o600); err != nil {
		return nil, fmt.Errorf("writing the key: %w", err)
	}
	checking := opts.Scenario.Checking
	if opts.Server.Backend, err = bench.StartBackend(ctx, checking.Delay); err != nil {
		return nil, err
	}
	checked, open := "c*", "other:*"
	if checking.Elsewhere {
		checked, open = open, checked
	}
	return []string{
		fmt.Sprintf(`--set=auth.rules=[{channels: [%q], allow: [join, publish], to: {type: Backend}}, `+
			`{channels: [%q], allow: [join, publish]}]`, checked, open),
		fmt.Sprintf(`--set=checks={url: %q, secretRef: {name: bench, key: checks}, allowPrivateNetworks: true, `+
			`messages: [%q]}`, opts.Server.Backend.URL, checked),
	}, nil
}
