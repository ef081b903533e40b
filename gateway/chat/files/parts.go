package files

import (
	"cmp"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// partsPerTrip limits a round trip to the database, for which other members' transfers wait.
	partsPerTrip = 4 << 20 / postgres.PartBytes
	// Each transfer has memory for one part. spareParts is how many more all uploads share, and
	// all downloads.
	spareParts = 16 << 20 / postgres.PartBytes
)

// An unstoredPart waits for the database. free is called once it no longer does.
type unstoredPart struct {
	bytes []byte
	free  func()
}

// putParts reads on while it waits for the database, and then stores all parts that are complete.
// So a slow client holds no connection, and a distant database gets few round trips.
func (f *Files) putParts(ctx context.Context, file *postgres.File, content io.Reader) error {
	ahead := partsPerTrip - 1
	if file.Attempt > 1 { // if a part differs from a stored one, those behind it must not be stored
		ahead = 0
	}
	var (
		waiting  = make(chan unstoredPart, ahead)
		writer   sync.WaitGroup
		storeErr error
	)
	ctx, cancel := context.WithCancel(ctx)
	writer.Go(func() {
		storeErr = f.storeParts(ctx, file, waiting)
		cancel()
		for part := range waiting { // the client may take long to send the next part
			part.free()
		}
	})
	readErr := f.readParts(ctx, content, file.Size, waiting)
	close(waiting)
	writer.Wait()
	return cmp.Or(storeErr, readErr)
}

// readParts takes one of [Files.unstored] to read on after a part. If none is left, it waits until
// its own parts are stored, because waiting for one would put it behind all uploads of others.
func (f *Files) readParts(ctx context.Context, content io.Reader, size int64, waiting chan<- unstoredPart) error {
	for left := size; left > 0; left -= postgres.PartBytes {
		part := make([]byte, min(left, postgres.PartBytes))
		if _, err := io.ReadFull(content, part); err != nil {
			return err
		}
		if f.unstored.TryAcquire(1) {
			waiting <- unstoredPart{part, func() { f.unstored.Release(1) }}
		} else {
			freed := make(chan struct{})
			waiting <- unstoredPart{part, func() { close(freed) }}
			<-freed
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

func (f *Files) storeParts(ctx context.Context, file *postgres.File, waiting <-chan unstoredPart) error {
	stored := 0
	for first := range waiting {
		parts := []unstoredPart{first}
		err := f.opts.DB.PutParts(ctx, file, stored, func() (list [][]byte) {
			for range len(waiting) {
				parts = append(parts, <-waiting)
			}
			for _, part := range parts {
				list = append(list, part.bytes)
			}
			return list
		})
		for _, part := range parts {
			part.free()
		}
		if err != nil {
			return err
		}
		stored += len(parts)
	}
	return nil
}

func (c *Content) readPart(p []byte) (int, error) {
	if len(c.parts) == 0 {
		if err := c.nextParts(); err != nil {
			return 0, err
		}
	}
	n := copy(p, c.parts[0])
	if c.parts[0] = c.parts[0][n:]; len(c.parts[0]) == 0 {
		c.parts = c.parts[1:]
	}
	return n, nil
}

// nextParts gets the part at the offset. It reads ahead once the client has taken a part's worth,
// because players ask for many short ranges.
func (c *Content) nextParts() error {
	c.Close()
	id := partID{c.file.ID, int(c.offset / postgres.PartBytes)}
	if c.offset-c.begin >= postgres.PartBytes {
		following := int((c.file.Size-1)/postgres.PartBytes) - id.n
		for c.ahead < min(following, partsPerTrip-1) && c.files.readAhead.TryAcquire(1) {
			c.ahead++
		}
	}
	parts, err := c.files.parts.get(c.ctx, id, func(ctx context.Context) ([][]byte, error) {
		return c.files.loadParts(ctx, c.file, id.n, 1+c.ahead)
	})
	if err != nil {
		return err
	}
	start := c.offset % postgres.PartBytes
	if start >= int64(len(parts[0])) {
		return io.ErrUnexpectedEOF
	}
	c.parts = slices.Clone(parts[:min(len(parts), 1+c.ahead)]) // another reader may have loaded them
	c.parts[0] = c.parts[0][start:]
	return nil
}

// loadParts returns up to count parts of a file. In a bucket, it must have only one.
func (f *Files) loadParts(ctx context.Context, file *postgres.File, first, count int) ([][]byte, error) {
	if !file.InBucket {
		return f.opts.DB.Parts(ctx, file.ID, first, count)
	}
	object, err := f.openObject(ctx, file, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = object.Close() }() // it was only read
	part := make([]byte, file.Size)
	_, err = io.ReadFull(object, part)
	return [][]byte{part}, err
}
