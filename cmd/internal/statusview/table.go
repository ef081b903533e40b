package statusview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

// A row is a gateway and the time of its status.
type row struct {
	*overview.Gateway
	at time.Time
}

// A Column is a column of a [Table]. Numbers are right-aligned.
type Column[R any] struct {
	Title  string
	Number bool
	Text   func(R) string
}

// columns returns the columns, with or without those of [FormatWide].
func columns(wide bool) []Column[row] {
	all := []Column[row]{
		{Title: "GATEWAY", Text: func(r row) string { return r.Node }},
		{Title: "READY", Text: func(r row) string { return ready(r.Gateway) }},
		{Title: "CONNECTIONS", Number: true, Text: func(r row) string { return count(r.Connections) }},
		{Title: "MEMBERS", Number: true, Text: func(r row) string { return count(r.Members) }},
		{Title: "CHANNELS", Number: true, Text: func(r row) string { return count(r.Channels) }},
		{Title: "IN/S", Number: true, Text: figure(func(s *overview.Step) string { return rate(s.In) })},
		{Title: "OUT/S", Number: true, Text: figure(func(s *overview.Step) string { return rate(s.Out) })},
		{Title: "P99", Number: true, Text: figure(func(s *overview.Step) string { return millis(s.P99Ms) })},
		{Title: "SLOW", Number: true, Text: func(r row) string { return count(r.SlowTotal) }},
		{Title: "LIMIT", Number: true, Text: func(r row) string { return count(r.MaxConnections) }},
		{Title: "DRAIN", Text: func(r row) string { return drain(r.Drain) }},
		{Title: "UP", Number: true, Text: func(r row) string { return age(r.at.Sub(r.StartedAt)) }},
		{Title: "VERSION", Text: func(r row) string { return r.Version }},
		{Title: "BOOT", Text: func(r row) string { return r.Boot }},
		{Title: "NOT CONNECTED TO", Text: func(r row) string { return cmp.Or(strings.Join(r.Unseen, ", "), "-") }},
	}
	return slices.DeleteFunc(all, func(c Column[row]) bool {
		return !wide && slices.Contains([]string{"SLOW", "LIMIT", "UP", "BOOT"}, c.Title)
	})
}

// Lines returns the summary, one line per gateway, and any problems.
func Lines(o *overview.Overview, wide bool) []string {
	lines := append(summary(o), "")
	rows := make([]row, len(o.Gateways))
	for i := range o.Gateways {
		rows[i] = row{&o.Gateways[i], o.At}
	}
	lines = append(lines, Table(columns(wide), rows)...)
	if trouble := troubles(o); len(trouble) > 0 {
		lines = append(append(lines, ""), trouble...)
	}
	return lines
}

// Table returns the header and one line per row, without control characters.
func Table[R any](columns []Column[R], rows []R) []string {
	lines := make([]string, len(rows)+1)
	for _, c := range columns {
		cells, widest := []string{c.Title}, len(c.Title)
		for _, r := range rows {
			cell := clean(c.Text(r))
			cells = append(cells, cell)
			widest = max(widest, utf8.RuneCountInString(cell))
		}
		if !c.Number {
			widest = -widest // aligns to the left
		}
		for i, cell := range cells {
			lines[i] += fmt.Sprintf("%*s  ", widest, cell)
		}
	}
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}
	return lines
}

// summary summarizes the cluster in two lines, or three if channels have history.
func summary(o *overview.Overview) []string {
	t := o.Totals()
	first := fmt.Sprintf("Cluster %s: %s, %s ready", clean(o.Cluster), plural(t.Gateways, "gateway"), count(t.Ready))
	if t.Draining > 0 {
		first += fmt.Sprintf(", %s draining", count(t.Draining))
	}
	first += fmt.Sprintf("; %s, %s in %s",
		plural(t.Connections, "connection"), plural(t.Members, "member"), plural(t.Channels, "channel"))
	second := fmt.Sprintf("%s messages/s in, %s/s out", rate(t.In), rate(t.Out))
	if t.P99Ms != nil {
		second += fmt.Sprintf("; p99 delay %s", millis(t.P99Ms))
	}
	if t.Stored == nil {
		return []string{first, second}
	}
	third := fmt.Sprintf("%s in the history; %s of %s MiB",
		plural(t.Stored.Messages, "message"), mebibytes(t.Stored.Bytes), mebibytes(t.Stored.MaxBytes))
	if a := t.Stored.Archive; a != nil {
		third += "; database " + behind(a)
	}
	return []string{first, second, third}
}

// troubles lists problems, one per line.
func troubles(o *overview.Overview) []string {
	var lines []string
	for i := range o.Gateways {
		if s := o.Gateways[i].Stored; s != nil && s.Archive != nil && s.Archive.Shortening != nil {
			lines = append(lines, clean(s.Archive.Shortening.String()))
			break // the others have the same warning
		}
	}
	for _, m := range o.Missing {
		lines = append(lines, fmt.Sprintf("%s did not respond: %s", clean(m.Node), clean(m.Reason)))
	}
	for i := range o.Gateways {
		g := &o.Gateways[i]
		if !g.Ready && g.Reason != "" && !g.Draining {
			lines = append(lines, fmt.Sprintf("%s is not ready: %s", clean(g.Node), clean(g.Reason)))
		}
		if g.Ready && g.Stored != nil && !g.Stored.Complete {
			lines = append(lines, clean(g.Node)+" lacks messages of the history")
		}
		if g.Stored != nil && g.Stored.Archive != nil && g.Stored.Archive.Error != "" {
			a := g.Stored.Archive
			lines = append(lines, fmt.Sprintf("%s has failed to keep messages in the database for %s: %s",
				clean(g.Node), age(seconds(a.FailingSeconds)), clean(a.Error)))
		}
		if g.Stored != nil && g.Stored.Archive != nil && g.Stored.Archive.Blocked != "" {
			lines = append(lines, clean(g.Node)+" is blocked in the database: "+clean(g.Stored.Archive.Blocked))
		}
		for _, w := range g.Webhooks {
			lines = append(lines, fmt.Sprintf("%s has failed to deliver webhooks to %s for %s: %s",
				clean(g.Node), clean(w.Name), age(o.At.Sub(w.Since)), clean(w.Error)))
		}
		if c := g.Checks; c != nil {
			lines = append(lines, fmt.Sprintf("%s has failed to get %s checks answered by %s for %s: %s",
				clean(g.Node), clean(c.Kind), clean(c.Name), age(seconds(c.FailingSeconds)), clean(c.Error)))
		}
		for _, d := range g.Dependencies {
			isShown := func(line string) bool {
				return strings.HasPrefix(line, clean(g.Node)+" ") && strings.HasSuffix(line, clean(d.Error))
			}
			if d.Error != "" && !d.Unsure && !slices.ContainsFunc(lines, isShown) {
				lines = append(lines, fmt.Sprintf("%s has failed to use %s for %s: %s",
					clean(g.Node), clean(d.Name), age(seconds(d.FailingSeconds)), clean(d.Error)))
			}
		}
		if g.SlowTotal > 0 {
			lines = append(lines, fmt.Sprintf("%s has %s", clean(g.Node), plural(g.SlowTotal, "slow connection")))
		}
	}
	return lines
}
