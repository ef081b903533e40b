package view

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/starling-realtime/starling/cmd/internal/localcluster"
)

const clock = "15:04:05"

// Lines writes events and logs as plain lines. It is safe for concurrent use.
type Lines struct {
	mu       sync.Mutex
	out      io.Writer
	withLogs bool
	now      func() time.Time
}

// NewLines returns a view that writes to out, with or without the gateways' logs.
func NewLines(out io.Writer, withLogs bool) *Lines {
	return &Lines{out: out, withLogs: withLogs, now: time.Now}
}

// Listening implements [localcluster.View]. It does nothing, because an event announces the
// address.
func (l *Lines) Listening(string) {}

// Page implements [localcluster.View].
func (l *Lines) Page(url string) { l.write("\n    " + invitation(url) + "\n\n") }

// Event implements [localcluster.View].
func (l *Lines) Event(text string) {
	l.write(fmt.Sprintf("%s %s\n", l.now().Format(clock), clean(text)))
}

// Log implements [localcluster.View].
func (l *Lines) Log(gateway, line string) {
	if l.withLogs {
		l.write(fmt.Sprintf("%s | %s\n", gateway, clean(line)))
	}
}

// Update implements [localcluster.View]. It does nothing, because events report all changes.
func (l *Lines) Update([]localcluster.Gateway) {}

// write ignores errors, because there is nowhere to report them.
func (l *Lines) write(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, _ = io.WriteString(l.out, text)
}
