package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// admin starts a gateway with the given --admin-listen and returns the URL of its admin API.
func admin(t *testing.T, listen string, keys ...keyring.Key) string {
	t.Helper()
	return gatewaytest.Start(t, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Cluster, cfg.AdminListen = "chat", listen
		if len(keys) > 0 {
			var err error
			opts.Keys, err = keyring.New(keyring.Identity{Cluster: "chat", Boot: 7}, keys)
			require.NoError(t, err)
		}
	}).Admin.URL
}

func TestStatusOfARealGateway(t *testing.T) {
	address := admin(t, "127.0.0.1:9090")
	code, out, errs := call(t, "status", "--address", address)
	require.Equal(t, exitOK, code, errs)
	require.Contains(t, out, "Cluster chat: 1 gateway, 1 ready; 0 connections, 0 members in 0 channels\n")
	require.Regexp(t, `\ngw-0 +yes +0 `, out)
	for format, want := range map[string]string{"json": `"node": "gw-0"`, "yaml": "  node: gw-0\n", "wide": "BOOT"} {
		code, out, errs = call(t, "status", "--address", strings.TrimPrefix(address, "http://"), "-o", format)
		require.Equal(t, exitOK, code, errs)
		require.Contains(t, out, want)
	}
}

// An admin port that is open to the network requires a key.
func TestMeshKeyFileAuthenticates(t *testing.T) {
	key, path := keyring.NewKey(), filepath.Join(t.TempDir(), "keys")
	require.NoError(t, os.WriteFile(path, []byte(key.Encode()), 0o600))
	address := admin(t, ":9090", key)
	code, _, errs := call(t, "status", "--address", address)
	require.Equal(t, exitError, code)
	require.Contains(t, errs, "--mesh-key-file")
	code, out, errs := call(t, "status", "--address", address, "--mesh-key-file", path)
	require.Equal(t, exitOK, code, errs)
	require.Contains(t, out, "Cluster chat: 1 gateway")

	code, out, errs = call(t, "admin-token", "--mesh-key-file", path)
	require.Equal(t, exitOK, code, errs)
	require.Equal(t, key.AdminToken()+"\n", out)
	code, _, errs = call(t, "admin-token", "--mesh-key-file", path+"2")
	require.Equal(t, exitError, code)
	require.Contains(t, errs, "starling: --mesh-key-file: ")
	code, _, errs = call(t, "status", "--mesh-key-file", path, "--api-key-file", path)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "mutually exclusive")
}

func TestStatusErrors(t *testing.T) {
	dir := t.TempDir()
	empty := filepath.Join(dir, "empty")
	require.NoError(t, os.WriteFile(empty, []byte("\n"), 0o600))
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	for name, test := range map[string]struct {
		args string
		code int
		want string
	}{
		"connection refused": {"--address " + gone.URL, exitError, "starling: connection refused by " + gone.URL},
		"address":            {"--address ftp://x", exitUsage, `starling: --address is "ftp://x"`},
		"output":             {"-o xml", exitUsage, `starling: --output is "xml", must be table, wide, json or yaml`},
		"interval":           {"--every 1ms", exitUsage, "starling: --every is 1ms, must be at least 100ms"},
		"missing key file":   {"--api-key-file " + dir + "/none", exitError, "--api-key-file: open " + dir + "/none"},
		"empty key file": {
			"--api-key-file " + empty, exitError,
			"starling: --api-key-file: must contain a single line with one API key",
		},
		"key as flag": {"--api-key secret", exitUsage, "unknown flag: --api-key (try: starling status --help)"},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, errs := call(t, strings.Fields("status "+test.args)...)
			require.Equal(t, test.code, code)
			require.Contains(t, errs, test.want)
			require.NotContains(t, errs, "secret")
		})
	}
}

func TestReadAPIKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, []byte("from-file\n"), 0o600))
	env := func(string) string { return " from-env " }
	key, err := readAPIKey(path, env)
	require.NoError(t, err)
	require.Equal(t, "from-file", key)
	key, err = readAPIKey("", env)
	require.NoError(t, err)
	require.Equal(t, "from-env", key)
	long := strings.Repeat("k", maxKeyFile)
	for text, valid := range map[string]bool{"a\nb": false, long: true, long + "k": false} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err = readAPIKey(path, env)
		require.Equal(t, valid, err == nil, "%d bytes", len(text))
	}
}

func TestWatchContinuesAfterAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var out bytes.Buffer
	looks := 0
	err := (&statusFlags{every: time.Millisecond}).refresh(ctx, streams{out: &out}, func(text io.Writer) error {
		switch looks++; looks {
		case 1:
			fmt.Fprintln(text, "first")
		case 2:
			return errors.New("restarting")
		case 3:
			fmt.Fprintln(text, "third")
		default:
			cancel()
		}
		return nil
	})
	require.NoError(t, err)
	require.Equal(t, "first\n\nstarling: restarting\n\nthird\n\n", out.String())
}

func TestWatchEndsWhenItsOutputIsClosed(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	reader, out := io.Pipe()
	require.NoError(t, reader.Close())
	var errs bytes.Buffer
	code := run([]string{"status", "-w", "--every=100ms", "--address", server.URL}, streams{out: out, err: &errs})
	require.Equal(t, exitError, code)
	require.Contains(t, errs.String(), "closed pipe")
}
