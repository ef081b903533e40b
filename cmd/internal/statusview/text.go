package statusview

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

func ready(g *overview.Gateway) string {
	if g.Ready {
		return "yes"
	}
	return "no"
}

func drain(d overview.Drain) string {
	if !d.Active() {
		return "-"
	}
	return fmt.Sprintf("%s, %s left", d.Phase, count(d.Connections))
}

// figure returns a column that formats a value of the latest step, or a dash if there is none.
func figure(text func(*overview.Step) string) func(row) string {
	return func(r row) string {
		if r.Figures == nil {
			return "-"
		}
		return text(r.Figures)
	}
}

// count formats a number with thousands separators.
func count(n int) string {
	text := strconv.Itoa(n)
	for at := len(text) - 3; at > 0 && text[at-1] != '-'; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// rate formats a rate per second, with one decimal if it is below 10.
func rate(f float64) string {
	if f > 0 && f < 9.95 {
		return strconv.FormatFloat(f, 'f', 1, 64)
	}
	return count(int(f + 0.5))
}

func mebibytes(bytes int) string { return rate(float64(bytes) / (1 << 20)) }

// millis formats a duration in milliseconds.
func millis(ms *float64) string {
	switch {
	case ms == nil:
		return "-"
	case *ms < 0.995:
		return strconv.FormatFloat(*ms, 'f', 2, 64) + " ms"
	case *ms < 9.95:
		return strconv.FormatFloat(*ms, 'f', 1, 64) + " ms"
	case *ms < 9_950:
		return count(int(*ms+0.5)) + " ms"
	default:
		return strconv.FormatFloat(*ms/1000, 'f', 0, 64) + " s"
	}
}

// age formats a duration like kubectl does.
func age(d time.Duration) string {
	switch {
	case d < 0:
		return "-"
	case d < 2*time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%dm", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%dh", int(d.Hours()))
	default:
		return fmt.Sprintf("%dd", int(d.Hours()/24))
	}
}

func seconds(f float64) time.Duration { return time.Duration(f * float64(time.Second)) }

// behind says whether the database has all messages. Those of the last second are on their way.
func behind(a *overview.Archive) string {
	if a.BehindSeconds < 1 {
		return "up to date"
	}
	return age(seconds(a.BehindSeconds)) + " behind"
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return count(n) + " " + what + "s"
}

// clean replaces control characters, which could control the terminal.
func clean(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return utf8.RuneError
		}
		return r
	}, text)
}
