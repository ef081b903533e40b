package files

import (
	"context"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/starling-realtime/starling/gateway/base/coalesce"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// cachedParts limits a [partCache] to 16 MiB.
const cachedParts = 16 << 20 / postgres.PartBytes

// A partID names the part n of a file.
type partID struct {
	file string
	n    int
}

// A partCache has the parts that were read last, which never change. It says nothing about whether
// their file may still be served.
type partCache struct {
	reads  coalesce.Group[partID, [][]byte]
	recent *lru.Cache[partID, []byte]
}

func newPartCache() *partCache {
	recent, _ := lru.New[partID, []byte](cachedParts) // it only fails for a size below 1
	return &partCache{recent: recent}
}

// get returns a part, and perhaps those that follow it. Callers must not modify them. Of those who
// miss it together, one calls read.
func (c *partCache) get(
	ctx context.Context, id partID, read func(context.Context) ([][]byte, error),
) ([][]byte, error) {
	if part, ok := c.recent.Get(id); ok {
		return [][]byte{part}, nil
	}
	return c.reads.Do(ctx, id, func(ctx context.Context) ([][]byte, error) {
		if part, ok := c.recent.Get(id); ok {
			return [][]byte{part}, nil
		}
		parts, err := read(ctx)
		if err != nil {
			return nil, err
		}
		for i, part := range parts {
			c.recent.Add(partID{id.file, id.n + i}, part)
		}
		return parts, nil
	})
}
