package compat

import (
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

var rewrite = flag.Bool("update", false, "let the releases write their files in testdata again")

// fixture returns the absolute path of a file or folder in testdata that a release has written.
// With -update, it first calls create, which lets the release write it again.
func fixture(t *testing.T, name string, create func(path string)) string {
	t.Helper()
	path := absolute(t, "testdata/"+name)
	if *rewrite {
		require.NoError(t, os.RemoveAll(path))
		create(path)
	}
	_, err := os.Stat(path)
	require.NoError(t, err, "after a release, let it write this: -run '%s' -update", t.Name())
	return path
}

// recorded returns what measure has found out about the latest release, which it only runs with
// -update. So the release's programs need not be built.
func recorded[T any](t *testing.T, name string, measure func() T) (value T) {
	t.Helper()
	text, err := os.ReadFile(fixture(t, name+"-"+string(latest)+".json", func(path string) {
		text, err := json.MarshalIndent(measure(), "", "  ")
		require.NoError(t, err)
		write(t, path, string(text)+"\n")
	}))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &value))
	return value
}
