package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInitCheckFindsAMalformedDatabaseURL(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "cluster.yaml")
	code, _, errs := call(t, "init", file, "--database=postgres://db/chat")
	require.Equal(t, exitOK, code, errs)
	for url, problem := range map[string]string{
		"'postgres://ann:hunter%402@db/chat'": "",
		"listed":                              "", // as in the build of examples/compose
		"postgres://ann:hunter@2@db/chat":     "must be encoded as %XX",
		"ecto://ann:hunter2@db/chat":          "it is for ecto",
	} {
		secrets := "STARLING_KEY=a\nTOKEN_SECRET=b\nDATABASE_URL=" + url + "\n"
		require.NoError(t, os.WriteFile(filepath.Join(dir, ".env"), []byte(secrets), 0o600))
		code, _, errs := call(t, "init", file, "--check")
		require.Equal(t, problem == "", code == exitOK, errs)
		require.Contains(t, errs, problem)
		require.NotContains(t, errs, "hunter")
	}
}
