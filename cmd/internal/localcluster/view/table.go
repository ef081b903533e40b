package view

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/cmd/internal/localcluster"
	"github.com/starling-realtime/starling/cmd/internal/statusview"
)

// recentEvents is the number of events shown below the table.
const recentEvents = 8

// Terminal control sequences.
const (
	cursorUp   = "\x1b[%dA\r"
	eraseBelow = "\x1b[J"
	bold       = "\x1b[1m"
	dim        = "\x1b[2m"
	red        = "\x1b[31m"
	green      = "\x1b[32m"
	yellow     = "\x1b[33m"
	reset      = "\x1b[0m"
)

// TableOptions configure a [Table].
type TableOptions struct {
	// Title is the first line.
	Title string
	// Color enables colors.
	Color bool
	// Size returns the terminal's current width and height. Required.
	Size func() (width, height int)
}

// Table displays the gateways and recent events, updated in place. It does not show logs. It is
// safe for concurrent use.
type Table struct {
	out  io.Writer
	opts TableOptions
	now  func() time.Time

	mu       sync.Mutex
	address  string
	page     string
	gateways []localcluster.Gateway
	events   []string
	drawn    int // number of lines last drawn
}

// NewTable returns a view that writes to the terminal out.
func NewTable(out io.Writer, opts TableOptions) *Table {
	return &Table{out: out, opts: opts, now: time.Now}
}

// Listening implements [localcluster.View].
func (t *Table) Listening(address string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.address = "Clients connect to ws://" + address + "/ws"
}

// Page implements [localcluster.View]. Unlike an event, the address stays on the screen.
func (t *Table) Page(url string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.page = "    " + invitation(url)
	t.draw()
}

// Event implements [localcluster.View].
func (t *Table) Event(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events = append(t.events, t.now().Format(clock)+"  "+strings.ReplaceAll(clean(text), "\t", " "))
	if len(t.events) > recentEvents {
		t.events = t.events[1:]
	}
	t.draw()
}

// Log implements [localcluster.View]. It does nothing, because logs go to files.
func (t *Table) Log(string, string) {}

// Update implements [localcluster.View].
func (t *Table) Update(gateways []localcluster.Gateway) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gateways = append(t.gateways[:0], gateways...)
	t.draw()
}

// draw replaces the previous output in a single write to avoid flicker.
func (t *Table) draw() {
	var text strings.Builder
	if t.drawn > 0 {
		fmt.Fprintf(&text, cursorUp, t.drawn)
	}
	text.WriteString(eraseBelow)
	lines := t.lines(t.opts.Size())
	for _, line := range lines {
		text.WriteString(line + "\n")
	}
	t.drawn = len(lines)
	_, _ = io.WriteString(t.out, text.String())
}

// lines returns at most as many lines as fit on the screen, because the cursor cannot return to
// lines that have scrolled away.
func (t *Table) lines(width, height int) []string {
	lines := []string{t.paint(cut(t.opts.Title, width), bold), cut(t.address, width), ""}
	if t.page != "" {
		lines = append(lines, t.paint(cut(t.page, width), bold), "")
	}
	lines = append(lines, t.rows(width)...)
	lines = append(lines, "")
	room := max(height-1-len(lines), 0)
	for _, event := range t.events[max(len(t.events)-room, 0):] {
		lines = append(lines, t.paint(cut(event, width), dim))
	}
	return lines[:min(len(lines), max(height-1, 0))]
}

func columns() []statusview.Column[localcluster.Gateway] {
	type gateway = localcluster.Gateway
	return []statusview.Column[gateway]{
		{Title: "GATEWAY", Text: func(g gateway) string { return g.Name }},
		{Title: "STATE", Text: func(g gateway) string { return string(g.State) }},
		{Title: "CONNECTIONS", Number: true, Text: func(g gateway) string { return orDash(g.Connections, g.PID != 0) }},
		{Title: "MEMBERS", Number: true, Text: func(g gateway) string { return orDash(g.Members, g.PID != 0) }},
		{Title: "PEERS", Number: true, Text: func(g gateway) string { return orDash(g.Peers, g.PID != 0) }},
		{Title: "PID", Number: true, Text: func(g gateway) string { return orDash(g.PID, g.PID != 0) }},
		{Title: "ADDRESS", Text: func(g gateway) string { return g.Address }},
	}
}

func orDash(n int, known bool) string {
	if !known {
		return "-"
	}
	return strconv.Itoa(n)
}

// rows returns the header and one line per gateway.
func (t *Table) rows(width int) []string {
	lines := statusview.Table(columns(), t.gateways)
	for i, line := range lines {
		line = cut(line, width)
		if i > 0 {
			line = t.paint(line, color(t.gateways[i-1].State))
		}
		lines[i] = line
	}
	return lines
}

func color(state localcluster.State) string {
	switch state {
	case localcluster.StateReady:
		return green
	case localcluster.StateNotReady, localcluster.StateRestarting:
		return red
	case localcluster.StateStopped:
		return dim
	default:
		return yellow
	}
}

func (t *Table) paint(text, style string) string {
	if !t.opts.Color || text == "" {
		return text
	}
	return style + text + reset
}
