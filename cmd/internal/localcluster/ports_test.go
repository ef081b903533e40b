package localcluster

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/freeport"
)

func TestOnlyOneClusterClaimsAnAddress(t *testing.T) {
	free, err := freeport.PickForTest(1)
	require.NoError(t, err)
	isAvailable := func() bool {
		release, ok := reserve(free[0])
		release()
		return ok
	}
	release, ok := reserve(free[0])
	require.True(t, ok)
	require.False(t, isAvailable(), "even before its gateway listens")
	gateway, err := net.Listen("tcp", free[0])
	require.NoError(t, err)
	release()
	require.False(t, isAvailable(), "another program uses it")
	require.NoError(t, gateway.Close())
	require.True(t, isAvailable())
}
