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

	"github.com/starling-realtime/starling/internal/manifest"
	"github.com/starling-realtime/starling/internal/setup"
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
	text := strings.Replace(contentOf(t, file), `{channels: ["chat:*"]}`, "{channels: [“chat:*”]}", 1)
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

func TestRolesWithoutAValueFailTheCheckButStillStart(t *testing.T) {
	dir := t.TempDir()
	initialize(t, dir, "--database=postgres:///chat")
	file := filepath.Join(dir, "cluster.yaml")
	text := strings.Replace(contentOf(t, file), "roles: [moderator]", "roles: ", 1)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	const want = "spec.auth.rules[2].to.roles has no value"
	require.Contains(t, initialize(t, dir), want)
	require.ErrorContains(t, setup.Check(file), want)

	args := []string{"gateway", "--file=" + file, "--secrets-from-env", "--listen=env:PORT"}
	i := launchInstance(t, dir, asItIs, args, nil)
	eventually(t, "the gateway warns and starts", func() error {
		if log := i.process.Output(); !strings.Contains(log, want) || !strings.Contains(log, "gateway started") {
			return errors.New(log)
		}
		return nil
	})
}
