package importer

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
)

// A terminal's line changes every terminalPeriod. A log gets a line every logPeriod.
const terminalPeriod, logPeriod = 200 * time.Millisecond, 10 * time.Second

const clearLine = "\r\x1b[K"

// progress shows how far a step is. It is safe for concurrent use.
type progress struct {
	out        io.Writer
	isTerminal bool
	now        func() time.Time

	mu                   sync.Mutex
	step                 string
	done, total          int
	began, shown, warned time.Time
}

// begin starts a step of total lines, or of an unknown number if that is 0.
func (p *progress) begin(step string, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.step, p.done, p.total, p.began = step, 0, total, p.now()
	if p.shown.IsZero() {
		p.shown = p.began
	}
	if p.isTerminal || total > 0 {
		p.show(p.began)
	}
}

func (p *progress) advance(lines int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done += lines
	period := logPeriod
	if p.isTerminal {
		period = terminalPeriod
	}
	if now := p.now(); now.Sub(p.shown) >= period {
		p.show(now)
	}
}

func (p *progress) show(now time.Time) {
	text := p.step + ": " + count(p.done, "lines")
	if p.total > 0 {
		text = fmt.Sprintf("%s: %s of %s", p.step, humanize.Comma(int64(p.done)), count(p.total, "lines"))
	}
	if p.done > 0 && p.done < p.total {
		left := time.Duration(float64(now.Sub(p.began)) * float64(p.total-p.done) / float64(p.done))
		text += fmt.Sprintf(", about %s left", left.Truncate(time.Second)+time.Second)
	}
	if p.shown = now; p.isTerminal {
		_, _ = io.WriteString(p.out, clearLine+text)
	} else {
		_, _ = fmt.Fprintln(p.out, text)
	}
}

// retrying says why nothing advances.
func (p *progress) retrying(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := p.now(); now.Sub(p.warned) >= logPeriod {
		p.warned = now
		p.clear()
		_, _ = fmt.Fprintf(p.out, "Trying again: %s\n", printable(err.Error()))
	}
}

// clear makes room for other output.
func (p *progress) clear() {
	if p.isTerminal {
		_, _ = io.WriteString(p.out, clearLine)
	}
}
