package chaos

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	duration = flag.Duration("time", 0, "how long faults happen; without it, the test is skipped")
	seed     = flag.Uint64("seed", 1, "selects the faults and actions; 0 is a random one")
	program  = flag.String("program", "", "the starling to test, instead of one built from this checkout")
	sizes    = flag.String("gateways", "1,3", "numbers of gateways, each for a run of its own")
	failures = flag.String("failures", "one", `"one" at a time, or "several" at once`)
	only     = flag.String("faults", "", "only faults whose name matches this regular expression")
)

const (
	episodeTime = 30 * time.Second
	memberCount = 8
)

func TestStoredMessagesKeepTheirPromises(t *testing.T) {
	if *duration == 0 {
		t.Skip("run `make chaos`")
	}
	require.Equal(t, "linux", runtime.GOOS, "the faults of the network need Linux")
	require.Contains(t, []string{"one", "several"}, *failures, "FAILURES")
	if *seed == 0 {
		*seed = 1 + rand.Uint64N(1e9)
	}
	t.Logf("SEED=%d", *seed)
	if *program == "" {
		*program = filepath.Join(t.TempDir(), "starling")
		out, err := exec.Command("go", "build", "-o", *program, "../../cmd/starling").CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	hasRun := false
	for word := range strings.SplitSeq(*sizes, ",") {
		n, _ := strconv.Atoi(word)
		require.Positive(t, n, "GATEWAYS=%s: must be numbers from 1, with commas between them", *sizes)
		if chosen := chooseFaults(t, n); len(chosen) > 0 {
			hasRun = true
			t.Run("GATEWAYS="+word, func(t *testing.T) { run(t, n, chosen) })
		}
	}
	require.True(t, hasRun, "FAULTS=%s: must match a fault of GATEWAYS=%s FAILURES=%s", *only, *sizes, *failures)
}

// chooseFaults returns the faults for a number of gateways.
func chooseFaults(t *testing.T, gateways int) []fault {
	names, err := regexp.Compile(*only)
	require.NoError(t, err, "FAULTS")
	all, on := slices.Clone(faults), onMesh
	if *failures == "several" {
		all = severalFailures()
	}
	if gateways == 1 {
		on = onOne
	}
	isShort := *duration <= longSeconds*time.Second && *only == ""
	return slices.DeleteFunc(all, func(f fault) bool {
		return f.on&on == 0 || !names.MatchString(f.name) || isShort && strings.HasPrefix(f.name, long)
	})
}

func run(t *testing.T, gateways int, chosen []fault) {
	r := &report{t: t, seed: *seed, checked: map[string]int{}, broken: map[string]int{}, known: map[[2]any]bool{}}
	defer r.summarize()
	c := startCluster(t, r, *program, gateways)
	c.calm()
	c.fillUp()

	// Every fault happens once before any is repeated. Even a short run has the most common ones.
	random, isSeveral := rand.New(rand.NewPCG(r.seed, 0)), *failures == "several"
	shuffle := func(list []fault) {
		random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	}
	deck := slices.Clone(chosen)
	if isSeveral {
		shuffle(deck)
	} else {
		shuffle(deck[min(commonFaults, len(deck)):])
	}
	next := func() fault {
		if len(deck) == 0 {
			deck = slices.Clone(chosen)
			shuffle(deck)
		}
		defer func() { deck = deck[1:] }()
		return deck[0]
	}
	for n, end := 1, c.now()+*duration; c.now() < end; n++ {
		r.isSeveral.Store(isSeveral)
		e := newEpisode(c, n, random)
		e.play(next, min(end, c.now()+episodeTime))
		e.check()
	}
	if !r.isSeveral.Load() {
		c.checkNotices()
	}
}

// An episode has its own rooms and members, so that the record stays small in a long run.
type episode struct {
	*cluster
	rand     *rand.Rand // for the test's goroutine
	rooms    []*room
	shared   []*room // with the outsider
	members  []*member
	guests   []*guest
	screens  *screens
	erasures []*op
	answers  []*answer
	stopping atomic.Bool
}

func newEpisode(c *cluster, n int, random *rand.Rand) *episode {
	e := &episode{cluster: c, rand: random}
	for _, kind := range roomKinds {
		e.rooms = append(e.rooms, &room{roomKind: kind, channel: fmt.Sprint(kind.name, ":", n)})
	}
	for i := range memberCount {
		e.members = append(e.members, e.newMember(fmt.Sprintf("%c%d", 'a'+i, n)))
	}
	for _, r := range e.rooms {
		for i := range r.oldRows {
			m := e.members[i%memberCount]
			x := m.newMessage(r, "an old row", 0)
			c.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
				VALUES ('old-%[1]d', '%[2]s', now() - interval '7 days', 2, %[1]d, '%[3]s', '%[4]s', '"%[5]s"', 0)`,
				x.number, r.channel, messageType, x.from, x.text))
			m.end(x.publish, reply{MID: fmt.Sprint("old-", x.number)})
		}
	}
	for i := range c.gateways {
		e.guests = append(e.guests, newGuest(e, n, i), newResident(e, n, len(c.gateways)+i))
	}
	e.screens = newScreens(e, n)
	return e
}

// play lets everybody act during faults, and then records the final state.
func (e *episode) play(next func() fault, until moment) {
	defer e.close()
	e.calm()
	e.screens.look(false)
	actors := []func(){e.screens.act, e.screens.actAsBackend}
	for _, m := range e.members {
		actors = append(actors, m.act)
	}
	for _, g := range e.guests {
		actors = append(actors, g.act)
	}
	var acting sync.WaitGroup
	for _, act := range actors {
		acting.Go(func() {
			for !e.stopping.Load() {
				act()
			}
		})
	}
	stop := func() {
		e.stopping.Store(true)
		acting.Wait()
	}
	defer stop()
	for e.suffer(next()); e.now() < until; {
		e.suffer(next())
	}
	stop()
	e.finish()
}

// suffer lets a fault happen, waits until the cluster has recovered, and looks at the screens.
func (e *episode) suffer(f fault) {
	e.leaveUnread(e.gateways[0])
	time.Sleep(500 * time.Millisecond)
	g, begin := e.gateways[e.rand.IntN(len(e.gateways))], e.now()
	e.t.Logf("%s %s (%s)", seconds(begin), f.name, g.Name)
	f.do(e, g)
	e.net.heal()
	e.trouble(trouble{span{begin, e.now()}, f.name + " (" + g.Name + ")", f.harm, ""})
	e.calm()
	e.checkGaps(span{begin, e.now()})
	for _, g := range e.guests {
		if !g.isResident {
			g.checkRemovals()
		}
	}
	e.screens.look(e.report.isSeveral.Load())
	e.fillUp()
}

// finish records the final state, once everybody has stopped.
func (e *episode) finish() {
	for _, m := range e.members {
		e.await(m.name+" can join", m.enter)
	}
	e.calm()
	for _, r := range e.rooms {
		e.awaitFeeds(r)
	}
	for _, r := range slices.Concat(e.rooms, e.shared) {
		e.audit(r)
	}
	for _, m := range e.members {
		e.await(m.name+" gets unread counts", m.countUnread)
	}
	if e.report.isSeveral.Load() {
		return
	}
	for _, a := range e.answers {
		e.auditAnswer(a)
	}
	for _, g := range e.guests {
		g.checkInbox()
		g.checkMentions()
		g.checkSearches()
	}
}

func (e *episode) close() {
	e.screens.close()
	for _, a := range e.answers {
		a.watcher.close()
	}
	for _, g := range e.guests {
		g.close()
	}
	for _, m := range e.members {
		m.close()
	}
}

// checkGaps judges the rows that a fault has added to the table of gaps, each of which alerts.
func (e *episode) checkGaps(s span) {
	var rows [][]string
	e.await("the gaps can be read", func() (ok bool) {
		rows, ok = e.sql.query("SELECT since, until, since > now() - interval '1 day' FROM starling.gaps")
		return ok
	})
	var added [][]string
	for _, row := range rows {
		if key := [2]string(row); !e.gaps[key] {
			e.gaps[key], added = true, append(added, row)
			e.judge(noFalseLoss).that(row[2] == "t", nil, "a gap of %s begins at %s", s, row[0])
		}
	}
	m := e.snapshot()
	e.judge(noFalseLoss).that(len(added) == 0 || m.mayLose(s), nil, "%s has added %q", s, added)
	if len(added) > 0 { // subscribers get their gap 5 s after the last row
		e.trouble(trouble{span{s.sent, e.now() + 10*time.Second}, "the table has a gap", lostRows, ""})
	}
}

// awaitFeeds waits until the members have received everything in a room.
func (e *episode) awaitFeeds(r *room) {
	last := e.members[0].publishOverHTTP(r)
	for _, m := range e.members {
		e.await(m.name+" receives "+last.text+" in "+r.channel, func() bool {
			m.mu.Lock()
			defer m.mu.Unlock()
			f := m.feeds[r.channel]
			return f.gap || !m.conn.isOpen() || !last.publish.isAnswered() ||
				slices.ContainsFunc(f.joins[len(f.joins)-1].sights, func(s sight) bool { return s.text == last.text })
		})
	}
}

// audit records what all gateways and the table have of a room in the end.
func (e *episode) audit(r *room) {
	var pages []*view
	for _, g := range e.gateways {
		var v *view
		e.await(g.Name+" returns all pages of "+r.channel, func() bool {
			v = e.pageOverHTTP(r, g, 100, 1000, true)
			return v.whole
		})
		pages = append(pages, v)
	}
	final := pages[len(pages)-1]
	if r.kept {
		e.await("the table can be read", func() bool {
			final = e.readTable(&e.sql, r, "true", nil)
			return final != nil
		})
		for _, v := range pages {
			e.judge(reloadIsRight).that(slices.Equal(v.texts(), final.texts()), nil,
				"%s of %s has\n%q, but the table\n%q", v, r.channel, v.texts(), final.texts())
		}
	}
	final.final = true
}

// check compares the record with the promises, and then forgets it.
func (e *episode) check() {
	var m model
	e.note(func() {
		m = model{e.erasures, e.troubles, e.calms, e.loads}
		e.troubles = slices.DeleteFunc(slices.Clone(e.troubles), func(t trouble) bool { return t.answered < e.now() })
		e.calms, e.loads = nil, nil
	})
	past := &e.endpoint.past
	past.troubles, past.calms = append(past.troubles, m.troubles...), append(past.calms, m.calms...)
	rooms := slices.Concat(e.rooms, e.shared)
	for _, r := range rooms {
		m.resolve(r)
		for _, o := range r.writes {
			// These can take memory long after their request.
			if o.verb == "erase" || m.landed(o) != o.answered {
				m.loads = append(m.loads, load{span{o.sent, m.landed(o)}, writeBytes})
			}
		}
	}
	for _, r := range rooms {
		for _, p := range promises {
			p.check(judge{&m, e.report, p.words}, r)
		}
		if e.t.Failed() {
			require.NoError(e.t, r.dump(e.logs))
		}
	}
	clear(e.report.known)
}
