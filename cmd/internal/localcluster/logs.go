package localcluster

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"sync"
)

const (
	// maxLogLine is the maximum length of a log line in bytes. Longer lines are split.
	maxLogLine = 8 << 10
	// maxLogFile is the size in bytes at which a log file is rotated. One old file is kept.
	maxLogFile = 16 << 20
	// tailLines is the number of recent lines kept for the error message when a gateway fails. It
	// is enough for the start of a panic.
	tailLines = 40
)

// A logSink writes a gateway's output to a file and to the view, and keeps the last lines in
// memory. It outlives restarts and is safe for concurrent use.
type logSink struct {
	name string
	path string
	view View

	mu      sync.Mutex
	file    *os.File
	size    int64
	failed  bool
	partial []byte
	tail    []string
}

// newLogSink opens the log file at path for appending.
func newLogSink(name, path string, view View) (*logSink, error) {
	s := &logSink{name: name, path: path, view: view}
	if err := s.open(); err != nil {
		return nil, fmt.Errorf("opening the log of %s: %w", name, err)
	}
	return s, nil
}

func (s *logSink) open() error {
	file, err := os.OpenFile(s.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		_ = file.Close()
		return err
	}
	s.file, s.size = file, info.Size()
	return nil
}

// Write never fails, so that a full disk cannot stop a gateway.
func (s *logSink) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.partial = append(s.partial, p...)
	for {
		end := bytes.IndexByte(s.partial, '\n')
		switch {
		case end >= 0 && end <= maxLogLine:
			s.line(s.partial[:end])
			s.partial = s.partial[end+1:]
		case len(s.partial) > maxLogLine:
			s.line(s.partial[:maxLogLine])
			s.partial = s.partial[maxLogLine:]
		default:
			return len(p), nil
		}
	}
}

// clearTail forgets the last lines of the previous process.
func (s *logSink) clearTail() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tail = nil
}

// flush writes an unfinished last line.
func (s *logSink) flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.partial) > 0 {
		s.line(s.partial)
		s.partial = nil
	}
}

func (s *logSink) line(raw []byte) {
	text := strings.ToValidUTF8(strings.TrimSuffix(string(raw), "\r"), "\uFFFD")
	s.tail = append(s.tail, text)
	if len(s.tail) > tailLines {
		s.tail = s.tail[1:]
	}
	s.view.Log(s.name, text)
	if err := s.store(text + "\n"); err != nil && !s.failed {
		s.failed = true
		s.view.Event(fmt.Sprintf("cannot write the log file of %s, further lines may be missing: %v", s.name, err))
	}
}

func (s *logSink) store(text string) error {
	if s.size+int64(len(text)) > maxLogFile {
		if err := s.rotate(); err != nil {
			return err
		}
	}
	n, err := s.file.WriteString(text)
	s.size += int64(n)
	return err
}

func (s *logSink) rotate() error {
	if err := s.file.Close(); err != nil {
		return err
	}
	if err := os.Rename(s.path, s.path+".1"); err != nil {
		return err
	}
	return s.open()
}

// lastLines returns the most recent lines, oldest first.
func (s *logSink) lastLines() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string(nil), s.tail...)
}

func (s *logSink) close() error {
	s.flush()
	return s.file.Close()
}
