package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/starling-realtime/starling/bench"
)

func benchChecks(f *scenarioFlags) scenarioFunc {
	connections := f.count("connections", 5000, "number of connections")
	each := f.between("joins", 20, 1, 1000, "number of channels that each connection joins")
	delay := f.Duration("delay", 20*time.Millisecond, "time that the backend takes for each request")
	rate := f.rate("rate", 200, "total number of publishes per second after the storm; 0 means none")
	payload := f.payload()
	unchecked := f.Bool("unchecked", false, "configure the checks for other channels only")
	return func() (_ bench.Scenario, err error) {
		if *delay < 0 || *delay > time.Second {
			err = fmt.Errorf("--delay is %s, must be 0s to 1s", *delay)
		}
		return bench.Checks(*connections, *each, *rate, *payload, bench.Checking{Delay: *delay, Elsewhere: *unchecked}), err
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
