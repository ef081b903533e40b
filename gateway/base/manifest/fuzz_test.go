package manifest

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
)

// FuzzParse checks that the parser never panics, and that the settings of accepted clusters are
// valid and unchanged after being passed on as JSON.
func FuzzParse(f *testing.F) {
	f.Add([]byte(head + "spec: {auth: {type: Anonymous}}\n"))
	f.Add([]byte(head + "spec: {auth: {type: JWT, jwt: {keys: [{name: a, secretRef: {name: s, key: k}}]}}}\n"))
	f.Add([]byte(head + "spec: {replicas: 3, capacity: {connections: 7}, auth: {type: Anonymous, rules: []}}"))
	f.Add([]byte("a: &a [1, 2]\nb: *a\n---\n...\n? x\n: !!binary aGk=\n"))
	f.Add([]byte("{1: {true: ~, 2.5: 2001-01-01}}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		cluster, err := Parse(text)
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		written, err := json.Marshal(cluster.Settings)
		require.NoError(t, err)
		again, err := Settings(written)
		require.NoError(t, err, "%s", written)
		require.Empty(t, cmp.Diff(cluster.Settings, again))
	})
}
