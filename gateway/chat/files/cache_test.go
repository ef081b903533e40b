package files

import (
	"context"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

func TestOnlyTheLatestPartsStayInMemory(t *testing.T) {
	t.Parallel()
	cache := newPartCache()
	part := [][]byte{make([]byte, postgres.PartBytes)}
	isCached := func(n int) bool {
		_, err := cache.get(t.Context(), partID{"video", n}, func(context.Context) ([][]byte, error) { return nil, io.EOF })
		return err == nil
	}
	const parts, fitting = 1000, 16 << 20 / postgres.PartBytes
	for n := range parts {
		_, err := cache.get(t.Context(), partID{"video", n}, func(context.Context) ([][]byte, error) { return part, nil })
		require.NoError(t, err)
	}
	for n := range parts {
		require.Equal(t, n >= parts-fitting, isCached(n), "part %d", n)
	}
}
