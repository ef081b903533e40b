package files

import (
	"errors"
	"io"
	"sync"
)

var (
	errWrongSize = errors.New("the body has another size")
	errFinished  = errors.New("the upload has ended")
)

// An exactReader reads a body that must have a known size, and remembers why that has failed. An
// HTTP client can still read it after its request has returned, so it has a lock.
type exactReader struct {
	mu   sync.Mutex
	body io.Reader
	left int64
	err  error
}

// Read implements [io.Reader].
func (r *exactReader) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.err != nil:
		return 0, r.err
	case r.left == 0:
		return 0, io.EOF
	}
	n, err := r.body.Read(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	switch {
	case r.left == 0:
	case errors.Is(err, io.EOF):
		r.err = errWrongSize
	default:
		r.err = err
	}
	return n, r.err
}

// finish ends the reading, and returns its error. If all was stored, the body must have ended.
func (r *exactReader) finish(isStored bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.err
	if isStored && err == nil {
		if n, _ := io.ReadFull(r.body, make([]byte, 1)); n > 0 {
			err = errWrongSize
		}
	}
	r.err = errFinished
	return err
}
