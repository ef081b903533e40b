package files

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/gabriel-vasile/mimetype"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/bucket"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// sniffBytes is how much of a file decides its type.
	sniffBytes = 3072
	// Buckets end an idle PUT, S3 after about 20 s, and not all of them say why. So after a client has
	// paused for bucketPatience, a failure does not count as the bucket's.
	bucketPatience = 2 * time.Second
)

var errNoBucket = errors.New("the file is in a bucket, but storage.files.s3 is not set")

// keyIn returns the key of an attempt in the bucket. Each has its own, so that a late one cannot
// replace the bytes of a complete file.
func keyIn(id string, attempt int) string { return fmt.Sprintf("%s-%d", id, attempt) }

// Put stores the bytes of an upload, and returns the complete file. If it was complete before, it
// stays as it is. length is that of body, or -1 if it is unknown.
func (f *Files) Put(ctx context.Context, id string, body io.Reader, length int64) (*postgres.File, *protocol.Error) {
	file, err := f.opts.DB.File(ctx, id)
	switch {
	case err != nil:
	case length >= 0 && length != file.Size:
		return nil, wrongSize(file)
	case file.Type != "": // a repeated request
		if err = f.opts.DB.AwaitStandby(ctx); err == nil {
			return file, nil
		}
	case file.InBucket && f.opts.Bucket == nil: // as during a rollout
		err = errNoBucket
	default:
		if file, err = f.opts.DB.BeginPut(ctx, id); err == nil {
			return f.putAttempt(ctx, file, body)
		}
	}
	if errors.Is(err, postgres.ErrUnknown) {
		return nil, protocol.Errorf(protocol.CodeNotFound, "upload %q not found: begin a new one", id)
	}
	return nil, f.failed("put", err)
}

func wrongSize(file *postgres.File) *protocol.Error {
	return protocol.Errorf(protocol.CodeBadRequest, "the body must have the %d bytes that the upload has announced",
		file.Size)
}

func (f *Files) putAttempt(ctx context.Context, file *postgres.File, body io.Reader) (*postgres.File, *protocol.Error) {
	counted := &exactReader{body: body, left: file.Size, now: f.opts.Now}
	content := bufio.NewReaderSize(counted, sniffBytes)
	head, _ := content.Peek(sniffBytes) // counted repeats its error
	file.Type, _, _ = strings.Cut(mimetype.Detect(head).String(), ";")
	put := f.putParts
	if file.InBucket {
		// The bucket may keep an object whose client has just left. Only the answers tell whether it
		// must be deleted.
		var cancel context.CancelFunc
		ctx, cancel = outlive(ctx, stepTimeout)
		defer cancel()
		put = f.putObject
	}
	err := put(ctx, file, content)
	pause, bodyErr := counted.finish()
	isInterrupted := bodyErr != nil || file.InBucket && err != nil && pause >= bucketPatience
	if file.InBucket && !isInterrupted && ctx.Err() == nil {
		f.bucketFailure.Note(err)
	}
	if err == nil && bodyErr == nil {
		err = f.opts.DB.CompletePut(ctx, file)
	}
	switch {
	case errors.Is(bodyErr, errWrongSize):
		return nil, wrongSize(file)
	case isInterrupted:
		return nil, protocol.Errorf(protocol.CodeUnavailable, "the upload was interrupted or has stalled: repeat it")
	case errors.Is(err, postgres.ErrOtherBytes):
		_, _ = io.CopyN(io.Discard, body, file.Size) // or the client would miss the response
		return nil, protocol.Errorf(protocol.CodeNotFound,
			"upload %q has got other bytes before: repeat it with those, or begin a new one", file.ID)
	case errors.Is(err, postgres.ErrUnknown):
		if file.InBucket { // the later attempt may have looked for this object too early
			_ = f.opts.Bucket.Delete(ctx, keyIn(file.ID, file.Attempt)) // or it goes with the file
		}
		return nil, protocol.Errorf(protocol.CodeUnavailable, "another PUT has replaced this one: repeat it")
	case err != nil:
		return nil, f.failed("put", err)
	}
	return file, nil
}

// outlive returns a context that ends some time after its parent.
func outlive(parent context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() { time.AfterFunc(grace, cancel) })
	return ctx, func() {
		stop()
		cancel()
	}
}

// putObject first deletes the objects of earlier attempts, which can no longer be completed.
func (f *Files) putObject(ctx context.Context, file *postgres.File, content io.Reader) error {
	if err := f.deleteObjects(ctx, file.ID, file.Attempt-1); err != nil {
		return err
	}
	return f.opts.Bucket.Put(ctx, keyIn(file.ID, file.Attempt), content, file.Size)
}

// deleteObjects deletes those of a file's first attempts.
func (f *Files) deleteObjects(ctx context.Context, id string, attempts int) error {
	for attempt := attempts; attempt > 0; attempt-- {
		if f.opts.Bucket == nil {
			return errNoBucket
		}
		if err := f.opts.Bucket.Delete(ctx, keyIn(id, attempt)); err != nil {
			return err
		}
	}
	return nil
}

// A Content reads the bytes of a file. It only begins at the first Read after a Seek.
type Content struct {
	ctx    context.Context //nolint:containedctx // io.Reader has no context
	files  *Files
	file   *postgres.File
	offset int64
	// begin is the offset of the last Seek.
	begin int64
	// object is the open one in the bucket, and parts the unread rest of rows. Both begin at offset.
	object io.ReadCloser
	parts  [][]byte
	// ahead is what it has taken from [Files.readAhead].
	ahead int
	// Err is why a Read has failed, or nil.
	Err *protocol.Error
}

// Open returns the content of a file, which the caller must close.
func (f *Files) Open(ctx context.Context, file *postgres.File) *Content {
	return &Content{ctx: ctx, files: f, file: file}
}

// Seek implements [io.Seeker].
func (c *Content) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += c.offset
	case io.SeekEnd:
		offset += c.file.Size
	}
	c.Close()
	c.offset, c.begin = offset, offset
	return offset, nil
}

// Close frees the connection to the bucket, and the parts that were read ahead.
func (c *Content) Close() {
	if c.object != nil {
		_ = c.object.Close() // it was only read
	}
	c.files.readAhead.Release(int64(c.ahead))
	c.object, c.parts, c.ahead = nil, nil, 0
}

// Read implements [io.Reader].
func (c *Content) Read(p []byte) (n int, err error) {
	switch {
	case c.offset >= c.file.Size:
		return 0, io.EOF
	case c.file.InBucket && c.file.Size > postgres.PartBytes:
		n, err = c.readObject(p)
	default:
		n, err = c.readPart(p)
	}
	c.offset += int64(n)
	switch {
	case err == nil || c.offset == c.file.Size:
		return n, nil
	case errors.Is(err, postgres.ErrUnknown) || errors.Is(err, bucket.ErrNotFound):
		c.Err = notFound(c.file.ID)
	default:
		c.Err = c.files.failed("get", err)
	}
	return n, err
}

// openObject returns the object of a file from an offset on.
func (f *Files) openObject(ctx context.Context, file *postgres.File, offset int64) (io.ReadCloser, error) {
	if f.opts.Bucket == nil {
		f.bucketFailure.Note(errNoBucket)
		return nil, errNoBucket
	}
	object, err := f.opts.Bucket.Get(ctx, keyIn(file.ID, file.Attempt), offset)
	if ctx.Err() == nil && !errors.Is(err, bucket.ErrNotFound) {
		f.bucketFailure.Note(err)
	}
	return object, err
}

func (c *Content) readObject(p []byte) (n int, err error) {
	isNew := c.object == nil
	if isNew {
		object, err := c.files.openObject(c.ctx, c.file, c.offset)
		if err != nil {
			return 0, err
		}
		c.object = object
	}
	n, err = c.object.Read(p)
	if err != nil && !isNew && c.ctx.Err() == nil { // buckets end a GET that has waited for a slow client
		c.Close()
		return n, nil
	}
	return n, err
}
