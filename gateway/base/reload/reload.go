// Package reload parses files, such as mounted Secrets, and keeps the result up to date.
//
// [Files] compares contents, so it doesn't matter how the files are replaced. It always reads all
// of them together. If they are invalid, the last valid value remains. The exception is
// [OpenKeys], for keys that let others in: those end when they are taken out.
package reload

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// Interval is how often [Files.Run] reads the files. Mounted Secrets take a minute or two to
	// change, so there is no point in checking more often.
	Interval = 5 * time.Second
	// MaxBytes limits the size of a file, in case the path is wrong.
	MaxBytes = 256 << 10
)

// Files holds a value that is parsed from files. It is safe for concurrent use.
type Files[T any] struct {
	what  string
	paths []string
	parse func(contents [][]byte) (T, error)
	// remaining is nil except for [OpenKeys].
	remaining func(keys T, text []byte) T

	value, lastValid atomic.Pointer[T]
	failures         atomic.Uint64
	failure          failure.Tracker

	mu       sync.Mutex // held while reading
	contents [][]byte
	// invalid is the text of the previous check if that was readable but invalid, and otherwise nil.
	invalid []byte
}

// Open reads and parses the files, which may be variables: see [Read]. what names them in errors
// and logs. Errors of parse should name the file, but must not quote it.
func Open[T any](what string, paths []string, parse func(contents [][]byte) (T, error)) (*Files[T], error) {
	f := &Files[T]{what: what, paths: slices.Clone(paths), parse: parse}
	if _, err := f.Check(); err != nil {
		return nil, err
	}
	return f, nil
}

// OpenKeys is like [Open] for a secret with keys that let others in. If it is deleted or invalid, a
// key ends once two successive checks lack it. One is not enough, because an editor may be saving.
// remaining returns those of the keys that a text still has, and must not change its arguments.
//
// Nothing ends while a whole file of variables, or a Secret's folder, is missing or unreadable.
func OpenKeys[T any](
	what, path string, parse func(content []byte) (T, error), remaining func(keys T, text []byte) T,
) (*Files[T], error) {
	f, err := Open(what, []string{path}, func(contents [][]byte) (T, error) {
		keys, err := parse(contents[0])
		if err != nil {
			err = invalidError{fmt.Errorf("%s: %w", path, err), contents[0]}
		}
		return keys, err
	})
	if err == nil {
		f.remaining = remaining
	}
	return f, err
}

// Value returns the last valid value, without the keys that have ended.
func (f *Files[T]) Value() T { return *f.value.Load() }

// LastValid returns the last valid value, even if its keys have ended.
func (f *Files[T]) LastValid() T { return *f.lastValid.Load() }

// Failures returns how often reading or parsing has failed.
func (f *Files[T]) Failures() uint64 { return f.failures.Load() }

// Failure returns why the last check has failed, and since when checks have, or nil.
func (f *Files[T]) Failure() (since time.Time, err error) { return f.failure.Get() }

// Check reads the files and replaces the value if they have changed. If it fails, the value
// remains, except as [OpenKeys] says.
func (f *Files[T]) Check() (changed bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	changed, err = f.check()
	if f.remaining != nil && f.endKeys(err) {
		err = fmt.Errorf("%w; keys that it no longer has are refused", err)
	}
	if err != nil {
		f.failures.Add(1)
		err = fmt.Errorf("reading %s: %w", f.what, err)
	}
	f.failure.Note(err)
	return changed, err
}

func (f *Files[T]) check() (changed bool, err error) {
	contents := make([][]byte, len(f.paths))
	for i, path := range f.paths {
		if contents[i], err = Read(path); err != nil {
			return false, err
		}
	}
	if f.value.Load() != nil && slices.EqualFunc(contents, f.contents, bytes.Equal) {
		return false, nil
	}
	value, err := f.parse(contents)
	if err != nil {
		return false, err
	}
	f.value.Store(&value)
	f.lastValid.Store(&value)
	f.contents = contents
	return true, nil
}

// endKeys drops the keys that this check and the previous one lack. It reports whether both have
// found the secret deleted or invalid.
func (f *Files[T]) endKeys(result error) bool {
	previous := f.invalid
	f.invalid = nil
	if invalid, ok := errors.AsType[invalidError](result); ok {
		f.invalid = withoutComments(invalid.text)
	}
	if previous == nil || f.invalid == nil {
		return false
	}
	f.value.Store(new(f.remaining(f.Value(), slices.Concat(previous, []byte("\n"), f.invalid))))
	f.contents = nil // so that restoring the file restores its keys
	return true
}

// withoutComments removes the lines that begin with #, where people leave old keys. It never
// returns nil.
func withoutComments(content []byte) []byte {
	text := []byte{}
	for line := range bytes.Lines(Text(content)) {
		if !bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) {
			text = append(text, line...)
		}
	}
	return text
}

// Run checks the files every [Interval] until ctx ends. It logs changes, and each error once.
func (f *Files[T]) Run(ctx context.Context, logger *slog.Logger) {
	if len(f.paths) == 0 {
		return
	}
	log := failure.Tracker{
		Logger: logger, Level: slog.LevelError, Failed: "reloading files failed", Recovered: "files valid again",
		Cause: error.Error,
	}
	for sleep.For(ctx, Interval) {
		changed, err := f.Check()
		hasRecovered := log.Note(err, "what", f.what)
		if changed && !hasRecovered {
			logger.Info("files reloaded", "what", f.what)
		}
	}
}
