package main

import (
	"bytes"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

// configure returns the configuration of `starling gateway`, and what it prints.
func configure(t *testing.T, env map[string]string, args ...string) (gateway.Config, string, error) {
	t.Helper()
	flags := gatewayFlags{cfg: gateway.DefaultConfig()}
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	flags.bind(fs)
	require.NoError(t, fs.Parse(append([]string{"--mesh-listen=127.0.0.1:0"}, args...)))
	getenv := func(name string) (string, bool) { value, ok := env[name]; return value, ok }
	var errs bytes.Buffer
	cfg, err := flags.config(fs, getenv, streams{err: &errs})
	return cfg, errs.String(), err
}

func TestRemovedFlagsAndVariablesNameTheirField(t *testing.T) {
	for flag, field := range removedFlags {
		name := gateway.EnvironmentName(flag)
		_, _, err := configure(t, map[string]string{name: "hunter2"}, "--anonymous")
		require.ErrorContains(t, err, name+" is no longer supported: remove it, and set spec."+field+" ")
		require.NotContains(t, err.Error(), "hunter2")

		code, _, errs := call(t, "gateway", "--"+flag+"=1")
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, "--"+flag+" is no longer supported: remove it, and set spec."+field+" ")

		if _, err := manifest.Settings(nil, "auth.type=Anonymous", field+"=1"); err != nil {
			require.NotContains(t, err.Error(), "unknown field")
		}
	}
}

func TestUpRefusesARemovedVariable(t *testing.T) {
	t.Setenv("STARLING_AUTH_RULES", "[]")
	code, _, errs := call(t, "up", "--listen=0")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "STARLING_AUTH_RULES is no longer supported")
}

func TestOtherVariablesAreNotRefused(t *testing.T) {
	_, _, err := configure(t, map[string]string{
		"STARLING_AUTH_RULES": "", "STARLING_URL": "http://a", "STARLING_KEY": "a", "STARLING_API_KEY": "a",
		// Kubernetes sets these for the Services starling and starling-heartbeat.
		"STARLING_PORT": "tcp://10.0.0.1:80", "STARLING_SERVICE_HOST": "10.0.0.1", "STARLING_HEARTBEAT_PORT": "80",
	}, "--anonymous")
	require.NoError(t, err)
}
