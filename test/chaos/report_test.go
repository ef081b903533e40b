package chaos

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// examples is how many violations of each promise are printed.
const examples = 2

// A report counts how often each promise was checked and broken.
type report struct {
	t    *testing.T
	seed uint64
	// isSeveral is set if the episode has several failures at once. Then most promises do not apply.
	isSeveral atomic.Bool

	mu              sync.Mutex
	checked, broken map[string]int
	known           map[[2]any]bool // promises and the messages that have broken them
}

// A judge checks one promise.
type judge struct {
	*model
	report  *report
	promise string
}

// that fails the test unless the promise holds. x is the message concerned, or nil.
func (j judge) that(holds bool, x *message, format string, args ...any) {
	r := j.report
	if r.isSeveral.Load() && !slices.Contains(alwaysPromised, j.promise) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checked[j.promise]++
	if holds || x != nil && r.known[[2]any{j.promise, x}] {
		return
	}
	r.known[[2]any{j.promise, x}] = true
	if r.broken[j.promise]++; r.broken[j.promise] <= examples {
		r.t.Errorf("\nBROKEN with SEED=%d: %s.\n%s%s", r.seed, j.promise, fmt.Sprintf(format, args...), j.story(x))
	}
}

// story returns everything that has happened to a message, and the faults since it was sent.
func (j judge) story(x *message) string {
	if x == nil {
		return ""
	}
	type line struct {
		at   moment
		text string
	}
	var lines []line
	for _, o := range slices.Concat([]*op{x.publish}, x.repeats, x.changes, x.room.reads, x.room.lookups) {
		if o.message == x {
			lines = append(lines, line{o.sent, o.String()})
		}
	}
	// Of those who saw the same, only the first and the last are listed.
	first, last := map[string]line{}, map[string]line{}
	for _, v := range x.room.views() {
		for _, s := range v.sights {
			if s.of != x {
				continue
			}
			what := fmt.Sprintf("%s %q, rev %d, mid %s, ts %d", s.Type, s.text, s.Rev, s.MID, s.TS)
			at := cmp.Or(s.received, v.answered)
			l := line{at, fmt.Sprintf("%s   seen: %s in %s", seconds(at), what, v)}
			if old, ok := first[what]; !ok || at < old.at {
				first[what] = l
			}
			if at > last[what].at {
				last[what] = l
			}
		}
	}
	lines = slices.AppendSeq(slices.AppendSeq(lines, maps.Values(first)), maps.Values(last))
	for _, t := range j.troubles {
		if end := j.calmAfter(t.answered); end >= x.publish.sent {
			lines = append(lines, line{t.sent, fmt.Sprintf("%s FAULT: %s", span{t.sent, end}, t.name)})
		}
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.text, b.text)) })
	var b strings.Builder
	fmt.Fprintf(&b, "\nMessage %s in %s, from %q, except %q:", x.text, x.room.channel, x.from, x.except)
	for _, l := range slices.Compact(lines) {
		b.WriteString("\n  " + l.text)
	}
	return b.String()
}

// dump writes down all that happened in a room, for failures that one message does not explain.
func (r *room) dump(dir string) error {
	var b strings.Builder
	for _, o := range r.writes {
		fmt.Fprintf(&b, "%s, seen in %d copies: %s\n", o.message.text, len(o.message.copies), o)
	}
	for _, v := range r.views() {
		fmt.Fprintf(&b, "%s:", v)
		for _, s := range v.sights {
			fmt.Fprintf(&b, " %q@%d", s.text, s.TS)
		}
		b.WriteString("\n")
	}
	return os.WriteFile(filepath.Join(dir, strings.ReplaceAll(r.channel, ":", "-")+".txt"), []byte(b.String()), 0o600)
}

// summarize prints the numbers, so that a promise that is never checked gets noticed.
func (r *report) summarize() {
	all := []string{
		validRequests, answersOrder, liveMessages, bulkOnce, countsOfEvents, oneOpening, answersEnd, oneEnd, answersLast,
		survivorStores, outsiderGap, overloadEnds, healing, onlyMembers, removalsApply, inboxIsLive, noticesArrive,
		noticesOnce, noLateMessage, membersGetIn, noPermission, answersMove, screensAreRight, reloadIsRight, sentOnce,
		mentionsAreListed, mentionsAreRead, mentionsAreCounted, searchesAreRight,
	}
	for _, p := range promises {
		all = append(all, p.words)
	}
	text := fmt.Sprintf("SEED=%d\n checked  broken", r.seed)
	for _, words := range all {
		text += fmt.Sprintf("\n%8d %7d  %s", r.checked[words], r.broken[words], words)
	}
	r.t.Log(text)
}

func seconds(t moment) string { return fmt.Sprintf("%.3f", t.Seconds()) }

func (s span) String() string { return seconds(s.sent) + "-" + seconds(s.answered) }

func (o *op) String() string {
	return fmt.Sprintf("%s %s %s by %q via %s: %s %s %s", o.span, o.verb, o.text, o.who, o.via, o.outcome, o.code, o.mid)
}

func (v *view) String() string { return fmt.Sprintf("%s (%s)", v.who, v.span) }
