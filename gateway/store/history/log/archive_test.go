package log_test

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// A database is the archive of a simulation. It can be slow, away, or fail over to a replica that
// lacks its last second.
type database struct {
	s *simulation
	records
	// before has older versions of the records.
	before []version
	away   bool
	delay  time.Duration
	// batches counts the written ones, and lost the messages that a failover has lost.
	batches, lost int
	hasFailedOver bool
	// since is the latest time from which on a cluster has loaded the messages.
	since int64
	// undeleted has the time of each deletion that a failover has lost, by message.
	undeleted map[int]int64
}

// records is what the database has.
type records struct {
	rows map[int]*message.Message // by message
	// changes has the latest change of each message.
	changes map[int]*message.Message
	tokens  map[[16]byte]bool
	last    archiver.Status
	breaks  []uint64
	clean   bool
	gaps    []log.Gap
	// latest has the last batch of each gateway, oldest first.
	latest []archiver.Past
}

type version struct {
	at time.Duration
	records
}

func newDatabase(s *simulation) *database {
	return &database{
		s: s, delay: 5 * ms, undeleted: make(map[int]int64),
		rows: make(map[int]*message.Message), changes: make(map[int]*message.Message),
		tokens: map[[16]byte]bool{{}: true},
	}
}

func (r *records) clone() records {
	c := *r
	c.rows, c.changes, c.tokens = maps.Clone(r.rows), maps.Clone(r.changes), maps.Clone(r.tokens)
	return c
}

// write applies a batch. It returns false if an earlier one is missing.
func (d *database) write(b *archiver.Batch, breaks []uint64, clean bool) bool {
	if !d.tokens[b.Token] {
		return false
	}
	if n := len(d.before); n == 0 || d.s.now-d.before[n-1].at > 100*ms {
		d.before = append(d.before, version{d.s.now, d.clone()})
	}
	d.batches++
	for _, m := range b.Messages {
		d.upsert(m.Message())
	}
	d.gaps = append(d.gaps, b.Gaps...)
	d.last = b.Status
	binary.BigEndian.PutUint64(d.last.Token[:], uint64(d.batches))
	d.tokens[d.last.Token], d.breaks, d.clean = true, breaks, clean
	batch := archiver.Past{Logs: b.Logs, Clean: clean, Token: d.last.Token}
	d.latest = append(d.others(writerOf(&batch)), batch)
	return true
}

func writerOf(batch *archiver.Past) hub.Boot { return batch.Logs[len(batch.Logs)-1].Boot }

// others returns the last batches of all gateways but one.
func (d *database) others(boot hub.Boot) []archiver.Past {
	return slices.DeleteFunc(slices.Clone(d.latest), func(p archiver.Past) bool { return writerOf(&p) == boot })
}

// upsert stores a message, or changes one. An older version never replaces a newer one.
func (d *database) upsert(m message.Message) {
	x := d.s.message(&m)
	if m.IsChange {
		x = x.target
	}
	if x.twin != nil && !d.has(x) && d.has(x.twin) {
		return // it is a copy. Clients of a simulation change both
	}
	if m.IsChange {
		if last := d.changes[x.id]; last == nil || message.Apply(new(*last), &m) {
			d.changes[x.id] = new(m)
		}
		m.Seq, m.IsChange, m.Change.Position = uint64(x.id), false, message.Position{}
	}
	if row := d.rows[x.id]; row == nil || message.Apply(new(*row), &m) {
		d.rows[x.id] = &m
	}
}

func (d *database) has(m *simMessage) bool { return d.rows[m.id] != nil }

func (d *database) hasGapAt(at int64) bool {
	return slices.ContainsFunc(d.gaps, func(g log.Gap) bool { return g.Since <= at && at <= g.Until })
}

// failOver loses the last second.
func (d *database) failOver() {
	for i, v := range slices.Backward(d.before) {
		if v.at > d.s.now-time.Second {
			continue
		}
		d.s.log("the database falls back to %s", v.at)
		d.hasFailedOver = true
		d.lost += len(d.rows) - len(v.rows)
		for id, change := range d.changes {
			if change.IsDeleted() && v.changes[id] != change {
				d.undeleted[id] = change.Logged().At
			}
		}
		d.records, d.before = v.clone(), d.before[:i]
		return
	}
}

// load returns what a new cluster loads. Sometimes only the latest messages fit into memory.
func (d *database) load() *archiver.Past {
	p := &archiver.Past{Kept: d.last.Kept}
	p.Logs, p.Clean, p.Breaks = d.last.Logs, d.clean && len(d.gaps) == 0, d.breaks
	if len(d.rows) > 0 && d.s.chance(50) {
		p.Since = d.s.time().Add(-d.s.between(0, 2*time.Minute)).UnixMilli()
		d.since = max(d.since, p.Since)
	}
	for _, rows := range []map[int]*message.Message{d.rows, d.changes} {
		for _, id := range slices.Sorted(maps.Keys(rows)) {
			m := rows[id]
			if p.Newest = max(p.Newest, m.Logged().At); m.Logged().At >= p.Since {
				p.Messages = append(p.Messages, *m)
			}
		}
	}
	if d.clean { // from now on, there may be messages that the archive lacks
		d.write(&archiver.Batch{Status: d.last}, d.breaks, false)
	}
	p.Token = d.last.Token
	return p
}

// WakeArchiver implements [log.Host].
func (g *simGateway) WakeArchiver() {
	if g.s.db != nil && !g.writing {
		g.writing = true
		g.s.after(g.s.between(0, ms/5), g.archive)
	}
}

// archive does what is due with the database, as an archiver does.
func (g *simGateway) archive() {
	g.writing = false
	if !g.up {
		return
	}
	s, d, a := g.s, g.s.db, g.archiver
	unreached := func() { a.Reached(false) }
	switch {
	case g.store.NeedsPast():
		g.loading = cmp.Or(g.loading, s.now)
		g.request(func() { a.Restore(d.load()) }, func() {
			if s.now > g.loading+4*time.Second {
				a.Restore(nil)
			}
		})
	case !a.Reaches():
		g.request(func() { a.Reached(true) }, unreached)
	case a.NeedsPast():
		g.request(g.loadKeys, unreached)
	case s.now > g.checked+time.Second && (a.IsArchiver() || g.store.IsCutOff()):
		g.checked = s.now
		token := a.Token()
		g.request(func() {
			if d.tokens[token] {
				a.Examine(d.others(g.boot))
			} else {
				a.Rewind(new(d.last))
			}
		}, unreached)
	default:
		if b := a.NextBatch(false); b != nil {
			g.write(b)
		}
	}
}

// loadKeys continues the archive of an earlier cluster, after this one has begun without it.
func (g *simGateway) loadKeys() {
	past := g.s.db.load()
	past.Past = log.Past{Logs: past.Logs, Newest: past.Newest}
	g.archiver.Restore(past)
}

func (g *simGateway) write(b *archiver.Batch) {
	d, breaks := g.s.db, g.store.Breaks()
	g.request(func() {
		if !d.write(b, breaks, false) {
			g.archiver.Rewind(new(d.last))
			return
		}
		token := d.last.Token
		g.writing = true
		g.s.after(d.delay/2, func() {
			if g.writing = false; g.up {
				g.archiver.Written(b, token)
				g.WakeArchiver()
			}
		})
	}, func() { g.archiver.Reached(false) })
}

// request calls done when the database does something, or failed if it is away.
func (g *simGateway) request(done, failed func()) {
	g.writing = true
	wait, d := g.s.db.delay, g.s.db
	if d.away {
		wait = 500 * ms
	}
	g.s.after(wait, func() {
		if g.writing = false; !g.up {
			return
		}
		if d.away {
			failed()
		} else {
			done()
		}
		g.WakeArchiver()
	})
}

// writesLast reports whether a gateway waits for the others, because all stop and it writes to the
// archive.
func (g *simGateway) writesLast() bool {
	others := slices.ContainsFunc(g.s.gateways, func(p *simGateway) bool { return p != g && p.up })
	return g.s.db != nil && others && len(g.s.alive()) == 0 && g.archiver.IsArchiver()
}

// finishArchive writes the rest, if this is the last gateway to stop.
func (g *simGateway) finishArchive() {
	d, a := g.s.db, g.archiver
	if d == nil {
		return
	}
	if a.Stop(); d.away || !g.store.View().IsLast {
		return
	}
	if a.Reached(true); a.NeedsPast() {
		g.loadKeys()
	}
	for b := a.NextBatch(true); b != nil; b = a.NextBatch(true) {
		last := len(b.Messages)+len(b.Gaps) == 0
		if !d.write(b, g.store.Breaks(), last) {
			a.Rewind(new(d.last))
		} else if a.Written(b, d.last.Token); last {
			return
		}
	}
}

// shutdown stops all gateways. They start again a little later.
func (s *simulation) shutdown() {
	for _, g := range s.alive() {
		g.leave()
	}
	s.after(s.between(10*time.Second, 20*time.Second), func() {
		for range 1 + s.r.IntN(3) {
			s.start()
		}
	})
}

// blackout ends all gateways at once. They start again a little later.
func (s *simulation) blackout() {
	for _, g := range s.alive() {
		s.kill(g, false)
	}
	s.after(s.between(100*ms, 5*time.Second), func() {
		for range 1 + s.r.IntN(3) {
			s.start()
		}
	})
}

// archiveTroubles are what can happen beside a scenario.
var archiveTroubles = map[string]func(s *simulation, d *database){
	"none": func(*simulation, *database) {},
	"slow": func(s *simulation, d *database) {
		s.every(time.Second, 5*time.Second, func() { d.delay = s.between(ms, 800*ms) })
	},
	"away": func(s *simulation, d *database) {
		s.every(2*time.Second, 8*time.Second, func() { d.away = !d.away })
		s.at(60*time.Second, func() { d.away = false })
	},
	"failover": func(s *simulation, d *database) {
		s.every(5*time.Second, 15*time.Second, d.failOver)
	},
	"blackout": func(s *simulation, _ *database) {
		s.every(10*time.Second, 20*time.Second, s.blackout)
	},
	// The next cluster begins without the database, and catches up.
	"late": func(s *simulation, d *database) {
		s.after(s.between(5*time.Second, 15*time.Second), func() {
			s.blackout()
			d.away = true
			s.after(s.between(10*time.Second, 20*time.Second), func() { d.away, s.ledger.returned = false, s.now })
		})
	},
	"shutdown": func(s *simulation, _ *database) {
		s.every(25*time.Second, 40*time.Second, s.shutdown)
	},
}

// Whatever happens to the gateways and the database, the archive has all answered messages. If it
// has one that the gateways have discarded, they know that they must read the archive.
func TestArchive(t *testing.T) {
	names := slices.Sorted(maps.Keys(archiveTroubles))
	scenarios, seed := []string{"crash", "partition", "wild"}, *first
	if !testing.Short() {
		scenarios = append(scenarios, "calm", "rollout", "scale", "memory", "loop", "bridge")
	}
	for _, scenario := range scenarios {
		for _, trouble := range names {
			for range max(1, *seeds/100) {
				seed++
				t.Run(fmt.Sprintf("%d-%s-%s", seed, scenario, trouble), func(t *testing.T) {
					s := simulate(t, scenario, seed, func(s *simulation) {
						s.trace, s.changing = *tracing, seed%2 == 1
						s.db, s.limits.Keep = newDatabase(s), time.Hour
						s.at(6*time.Second, func() { archiveTroubles[trouble](s, s.db) })
					})
					require.Empty(t, s.failures[:min(len(s.failures), 3)])
					require.Positive(t, s.db.batches)
					s.db.check(t)
					s.db.checkVersions(t)
				})
			}
		}
	}
}

// The next archiver is cut off from the present one. A third gateway tells it of messages that were
// written and removed meanwhile.
func TestWrittenMessagesAreNotRecordedAsLost(t *testing.T) {
	for seed := range uint64(10) {
		s := simulate(t, "calm", seed, func(s *simulation) {
			s.size, s.db, s.limits.Keep, s.limits.Messages = 5, newDatabase(s), time.Hour, 5
			s.at(8*time.Second, func() {
				all := slices.SortedFunc(slices.Values(s.alive()), func(a, b *simGateway) int {
					return cmp.Compare(a.boot, b.boot)
				})
				writer, next := all[0], all[1]
				s.cut(writer, next)
				for range 8 {
					writer.accept(s.newMessage(writer, 0))
				}
				s.after(time.Second, writer.leave)
				s.after(6*time.Second, func() { s.heal(writer, next) })
			})
		})
		require.Empty(t, s.failures, "seed %d", seed)
		require.Empty(t, s.db.gaps, "seed %d", seed)
	}
}

// Both gateways store their own messages during a split, and remove most of them from memory.
func TestAHealedSplitLeavesNoGapInTheArchive(t *testing.T) {
	for seed := range uint64(20) {
		s := simulate(t, "calm", seed, func(s *simulation) {
			s.size, s.db, s.limits.Keep, s.limits.Messages = 2, newDatabase(s), time.Hour, 5
			s.at(8*time.Second, func() { s.split(1, 15*time.Second) })
		})
		require.Empty(t, s.failures, "seed %d", seed)
		require.Empty(t, s.db.gaps, "seed %d", seed)
	}
}

// isOverlooked reports whether some gateway would serve the pages around a row from its memory.
func (d *database) isOverlooked(m *simMessage) bool {
	row := d.rows[m.id]
	return slices.ContainsFunc(d.s.alive(), func(g *simGateway) bool {
		return g.store.HasAll() && !g.store.MayBeStale(row.Channel, row.Position)
	})
}

func (d *database) check(t *testing.T) {
	t.Helper()
	last := d.s.alive()[0].store.WholeLogs() // the archive may have more of the others
	missing := func(m *simMessage) bool { return !d.has(m) }
	mayHaveLost := d.lost > 0 || d.hasFailedOver && d.s.result.partial > 0
	if len(d.gaps) > 0 && !d.s.scarce && !mayHaveLost {
		t.Errorf("the archive has gaps without need")
	}
	for _, m := range d.s.messages {
		n, isKnown := last[m.boot] // if not, the gateways have started without the database
		switch {
		case m.channel >= channels || m.boot == 0:
		case d.lost > 0 && m.at <= d.s.ledger.lossAt: // neither the database nor a gateway had it
		case m.answered && missing(m) && (m.twin == nil || missing(m.twin)) && !d.hasGapAt(m.stamp):
			t.Errorf("%s was answered, and is neither in the archive nor in a gap of %v", m, d.gaps)
			return
		case m.stamp < d.since: // it was not loaded
		case !missing(m) && isKnown && m.number > n && d.isOverlooked(m):
			t.Errorf("%s is in the archive, but a gateway has discarded it and trusts its memory", m)
			return
		}
	}
}
