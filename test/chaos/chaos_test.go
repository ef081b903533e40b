package chaos

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	duration     = flag.Duration("time", 0, "how long faults happen; without it, the test is skipped")
	seed         = flag.Uint64("seed", 1, "selects the faults and actions; 0 is a random one")
	program      = flag.String("program", "", "the starling to test, instead of one built from this checkout")
	gatewayCount = flag.Int("gateways", 3, "number of gateways, at least 2")
	only         = flag.String("faults", "", "only faults whose name matches this regular expression")
)

const (
	episodeTime = 30 * time.Second
	memberCount = 8
)

func TestStoredMessagesKeepTheirPromises(t *testing.T) {
	if *duration == 0 {
		t.Skip("run `make chaos`")
	}
	r := &report{t: t, seed: *seed, checked: map[string]int{}, broken: map[string]int{}, known: map[[2]any]bool{}}
	if r.seed == 0 {
		r.seed = 1 + rand.Uint64N(1e9)
	}
	t.Logf("SEED=%d", r.seed)
	names, err := regexp.Compile(*only)
	require.NoError(t, err, "FAULTS")
	all := slices.Concat(faults, overlaps())
	if *duration > longSeconds*time.Second || *only != "" {
		all = append(all, longFaults...)
	}
	chosen := slices.DeleteFunc(all, func(f fault) bool { return !names.MatchString(f.name) })
	if len(chosen) == 0 {
		t.Fatalf("FAULTS=%s: must match a name in faults_test.go or overlaps_test.go", *only)
	}
	require.Equal(t, "linux", runtime.GOOS, "the faults of the network need Linux")
	require.GreaterOrEqual(t, *gatewayCount, 2, "GATEWAYS")
	defer r.summarize()
	c := startCluster(t, r)
	c.calm()
	c.fillUp()

	// Every fault happens once before any is repeated.
	random := rand.New(rand.NewPCG(r.seed, 0))
	var deck []int
	next := func() fault {
		if len(deck) == 0 {
			deck = random.Perm(len(chosen))
		}
		defer func() { deck = deck[1:] }()
		return chosen[deck[0]]
	}
	for n, end := 1, c.now()+*duration; c.now() < end; n++ {
		e := newEpisode(c, n, random)
		e.play(next, min(end, c.now()+episodeTime))
		e.check()
	}
	c.checkNotices()
}

// An episode has its own rooms and members, so that the record stays small in a long run.
type episode struct {
	*cluster
	rand     *rand.Rand // for the test's goroutine
	rooms    []*room
	shared   []*room // with the outsider
	members  []*member
	guests   []*guest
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
		e.guests = append(e.guests, newGuest(e, n, i))
	}
	return e
}

// play lets the members act during faults, and then records the final state.
func (e *episode) play(next func() fault, until moment) {
	var acting sync.WaitGroup
	stop := func() {
		e.stopping.Store(true)
		acting.Wait()
	}
	defer func() {
		stop()
		for _, g := range e.guests {
			g.close()
		}
		for _, m := range e.members {
			m.close()
		}
	}()
	e.calm()
	for _, m := range e.members {
		acting.Go(func() {
			for !e.stopping.Load() {
				m.act()
			}
		})
	}
	for _, g := range e.guests {
		acting.Go(func() {
			for !e.stopping.Load() {
				g.act()
			}
		})
	}
	for e.now() < until {
		e.leaveUnread(e.gateways[0])
		time.Sleep(500 * time.Millisecond)
		f, g, begin := next(), e.gateways[e.rand.IntN(len(e.gateways))], e.now()
		e.t.Logf("%s %s (%s)", seconds(begin), f.name, g.Name)
		if f.harm&lostCommits != 0 {
			e.failedOver.Store(int64(never))
		}
		f.do(e, g)
		e.net.heal()
		e.failedOver.CompareAndSwap(int64(never), int64(e.now()))
		e.trouble(trouble{span{begin, e.now()}, f.name + " (" + g.Name + ")", f.harm, ""})
		e.calm()
		e.checkGaps(span{begin, e.now()})
		for _, g := range e.guests {
			g.checkRemovals()
		}
		e.fillUp()
	}
	stop()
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
	for _, a := range e.answers {
		e.auditAnswer(a)
	}
	for _, m := range e.members {
		e.await(m.name+" gets unread counts", m.countUnread)
	}
	for _, g := range e.guests {
		g.checkInbox()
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
	var final *view
	for _, g := range e.gateways {
		e.await(g.Name+" returns all pages of "+r.channel, func() bool {
			final = e.pageOverHTTP(r, g, 100, 1000, true)
			return final.whole
		})
	}
	if r.kept {
		e.await("the table can be read", func() bool {
			final = e.readTable(&e.sql, r, "true", nil)
			return final != nil
		})
	}
	final.final = true
}

// check compares the record with the promises, and then forgets it.
func (e *episode) check() {
	var m model
	e.note(func() {
		m = model{e.erasures, e.troubles, e.calms, e.loads}
		e.troubles, e.calms, e.loads = nil, nil, nil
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
