package main

import (
	"go/build"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/freeport"
)

func TestMembersOfTwoProgramsSeeEachOther(t *testing.T) {
	addresses, err := freeport.PickForTest(4)
	require.NoError(t, err)
	mesh := addresses[2:]
	keyFile := filepath.Join(t.TempDir(), "mesh.keys")
	require.NoError(t, os.WriteFile(keyFile, []byte(keyring.NewKey().Encode()), 0o600))

	var programs sync.WaitGroup
	t.Cleanup(programs.Wait)
	for i := range mesh {
		cfg := gateway.DefaultConfig()
		cfg.Auth.Type, cfg.Drain.Deregister = settings.Anonymous, "100ms"
		cfg.Listen, cfg.MeshListen, cfg.Join, cfg.MeshKeyFile = addresses[i], mesh[i], mesh, keyFile
		programs.Go(func() { assert.NoError(t, run(t.Context(), cfg)) })
	}

	ann, ben := join(t, addresses[0], "ann"), join(t, addresses[1], "ben")
	require.Eventually(t, func() bool {
		return len(ann.Members()) == 2 && len(ben.Members()) == 2
	}, time.Minute, 10*time.Millisecond)
}

// join waits until a program listens, and joins a channel there.
func join(t *testing.T, address, member string) *client.Channel {
	t.Helper()
	var c *client.Client
	require.Eventually(t, func() bool {
		var err error
		c, err = client.Connect(t.Context(), "ws://"+address, client.Options{Member: member})
		return err == nil
	}, time.Minute, 10*time.Millisecond)
	t.Cleanup(func() { _ = c.Close() })
	room, err := c.Join(t.Context(), "news", client.JoinOptions{})
	require.NoError(t, err)
	return room
}

func TestOtherModulesCanCopyBothExamples(t *testing.T) {
	for _, folder := range []string{".", ".."} {
		example, err := build.ImportDir(folder, 0)
		require.NoError(t, err)
		for _, path := range example.Imports {
			assert.NotContains(t, path, "/internal", "other modules cannot import it")
		}
	}
}
