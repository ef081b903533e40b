package files

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

func TestAnUploadGoesOnWhileOthersHaveAllSpareMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const parts = 3
		f, waiting := &Files{unstored: semaphore.NewWeighted(0)}, make(chan unstoredPart, parts)
		content := bytes.NewReader(make([]byte, parts*postgres.PartBytes))
		go func() { assert.NoError(t, f.readParts(t.Context(), content, content.Size(), waiting)) }()
		for left := parts - 1; left >= 0; left-- {
			synctest.Wait()
			require.Len(t, waiting, 1)
			require.Equal(t, left*postgres.PartBytes, content.Len(), "it holds only one part")
			(<-waiting).free()
		}
		synctest.Wait()
	})
}
