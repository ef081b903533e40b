package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/cmd/internal/setup"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

func TestOurOwnManifestsCauseNoWarning(t *testing.T) {
	samples, err := filepath.Glob("../../config/samples/realtimecluster*.yaml")
	require.NoError(t, err)
	examples, err := filepath.Glob("../../examples/*/cluster.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, samples)
	require.NotEmpty(t, examples)
	for _, path := range append(samples, examples...) {
		cluster, err := manifest.ReadFile(path, nil)
		require.NoError(t, err)
		require.Empty(t, cluster.Warnings(), path)
	}
	for _, flags := range []string{
		"", "--checks=http://app", "--webhook=http://app", "--checks=http://app --webhook=http://app --database=postgres:///chat",
	} {
		require.NotContains(t, initialize(t, t.TempDir(), strings.Fields(flags)...), "Warning:")
	}
}

func TestAManifestWithAProbableMistakeStartsWithAWarning(t *testing.T) {
	dir := t.TempDir()
	initialize(t, dir)
	file := filepath.Join(dir, "cluster.yaml")
	text := strings.Replace(contentOf(t, file), `{channels: ["chat:*", `, "{channels: [“chat:*”, ", 1)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	const want = `spec\.history\.rules\[0\].*has quotes`
	require.Regexp(t, want, initialize(t, dir))

	var errs bytes.Buffer
	flags := defaultUpFlags()
	flags.file, flags.cfg.Secrets = file, filepath.Join(dir, ".env")
	_, err := flags.options(newUp(streams{}).Flags(), streams{out: &bytes.Buffer{}, err: &errs})
	require.NoError(t, err)
	require.Regexp(t, want, errs.String())

	// The operator passes the settings in a variable.
	cluster, err := manifest.ReadFile(file, nil)
	require.NoError(t, err)
	spec, err := json.Marshal(cluster.Settings)
	require.NoError(t, err)
	t.Setenv(specVariable, string(spec))
	i := launchInstance(t, dir, asItIs, []string{"gateway", "--secrets-from-env", "--listen=env:PORT"}, nil)
	i.awaitHealth()
	eventually(t, "the gateway warns", func() error {
		if log := i.process.Output(); !regexp.MustCompile("level=WARN.*" + want).MatchString(log) {
			return errors.New(log)
		}
		return nil
	})
}

func TestAManifestThatLetsStrangersInIsRefused(t *testing.T) {
	for _, test := range []struct{ old, edited, want string }{
		{"roles: [moderator]", "roles: ", "spec.auth.rules[2].to.roles: "},
		{"jwt:\n", "jwt:\n      jwksURL: https://appleid.apple.com/auth/keys\n", "set issuer and audiences"},
	} {
		dir := t.TempDir()
		initialize(t, dir, "--database=postgres:///chat")
		file := filepath.Join(dir, "cluster.yaml")
		require.NoError(t, os.WriteFile(file, []byte(strings.Replace(contentOf(t, file), test.old, test.edited, 1)), 0o600))
		require.ErrorContains(t, setup.Check(file), test.want)
		// Without secrets, it could never start, and so never fetches these keys.
		code, _, errs := call(t, "gateway", "--file="+file, "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0")
		require.Equal(t, exitError, code)
		require.Contains(t, errs, test.want)
	}
}
