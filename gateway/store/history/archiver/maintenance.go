package archiver

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// saveEvery is the time between two batches of marks, and saveBytes their size.
	saveEvery, saveBytes = time.Second, 256 << 10
	// expireEvery and expireReadsEvery are the times between two passes over messages and over read
	// positions.
	expireEvery, expireReadsEvery = time.Minute, time.Hour
	// sweepEvery is the time between two passes over the hints.
	sweepEvery = 24 * time.Hour
	// openEvery is the time between two looks for open rows, and openRows limits each.
	openEvery, openRows = 15 * time.Second, 1000
	// blockedRetry is the pause of a pass that a [postgres.Obstacle] has stopped. If none has stopped
	// anything for blockedFor, it counts as gone.
	blockedRetry, blockedFor = 10 * time.Second, 30 * time.Second
)

// maintenance is the state of the work that runs beside the batches, so that messages never wait
// for it. Each gateway saves the marks that it has moved itself. The archiver also saves those of
// the others, in case they could not.
type maintenance struct {
	// mustRepeat is set if the archive may have lost marks, and failing while saving fails.
	mustRepeat, failing atomic.Bool
	// savedUpTo is a number from [marks.Table.Last]. If it is 70, the archive probably has the
	// first 70 moves of read positions, because saving still worked in the round after them.
	savedUpTo atomic.Uint64
	// loadedGap is the time of the last gap whose keys [Archiver.loadExternalKeys] has loaded.
	loadedGap time.Time
	// expiring is the backlog of old messages, and saving the size of the next batch of marks.
	expiring *worker.Backlog
	saving   worker.Stride

	// turn is held while marks are saved, and protects the rest.
	turn chan struct{}
	// own is how far this gateway has saved its own moves, and all how far it has saved everybody's.
	own, all moves
	// repeatUpTo is the number of the last deletion that the archive may have lost. In kept channels,
	// batches normally write deletions. Those up to this number are also saved as marks.
	repeatUpTo uint64
	// erased has the latest erasures that this gateway has made: the time of each, by member.
	erased map[string]time.Time
}

// moves has the number of the last saved move in each table of marks.
type moves struct{ reads, deletions uint64 }

// An expiry is a regular pass that deletes what is too old, in short steps.
type expiry struct {
	every time.Duration
	// step returns false at the end of the pass.
	step func(ctx context.Context) (more bool, err error)
	due  time.Time
}

// Retention returns what some rules say about the archive.
func Retention(rules []log.Rule, compile func(patterns []string) func(channel string) bool) postgres.Retention {
	retention := postgres.Retention{Compile: compile}
	for _, r := range rules {
		if r.IsFormer {
			retention.Former = append(retention.Former, r.Channels...)
		} else {
			retention.Rules = append(retention.Rules, postgres.KeepRule{Channels: r.Channels, Keep: r.Keep})
		}
	}
	return retention
}

// reviewRules records this gateway's rules in the database as soon as it is reached, and then every
// minute. All gateways do, so that none deletes what another one's rules still keep, as in a paused
// rollout.
func (a *Archiver) reviewRules(ctx context.Context) {
	retention := Retention(a.cfg.Rules, a.cfg.Compile)
	for pause := workPause; sleep.For(ctx, pause); {
		if !a.Reaches() {
			continue
		}
		err := sleep.AtMost(ctx, timeout, func(ctx context.Context) error {
			_, err := a.cfg.DB.ReviewRules(ctx, retention)
			return err
		})
		a.Count(err)
		pause = expireEvery
		if err != nil {
			pause = timeout
		}
	}
}

func (a *Archiver) runMaintenance(ctx context.Context) {
	retention := Retention(a.cfg.Rules, a.cfg.Compile)
	var (
		read  postgres.Read
		sweep postgres.HintSweep
	)
	expiries := []expiry{
		{every: expireEvery, step: func(ctx context.Context) (more bool, err error) {
			more, err = a.cfg.DB.ExpireMessages(ctx, retention)
			a.maintenance.expiring.Note(more || err != nil)
			return more, err
		}},
		{every: openEvery, step: func(ctx context.Context) (more bool, err error) {
			rows, err := a.cfg.DB.OpenRows(ctx, openRows)
			a.cfg.OnOpenRows(rows)
			return false, err
		}},
		{every: expireReadsEvery, step: func(ctx context.Context) (more bool, err error) {
			read, err = a.cfg.DB.ExpireReads(ctx, read, retention)
			return read != postgres.Read{}, err
		}},
		{every: sweepEvery, step: func(ctx context.Context) (more bool, err error) {
			return a.cfg.DB.SweepHints(ctx, &sweep)
		}},
	}
	for pause, seen := saveEvery, uint64(0); sleep.For(ctx, pause); {
		_ = a.SaveOwn(ctx) // the next call tries again
		a.Count(a.repeatLostErasures(ctx))
		if a.IsWorking() {
			a.maintenance.savedUpTo.Store(seen)
			seen = a.cfg.Reads.Last()
		}
		if at := a.blockedAt.Load(); at != nil && time.Since(*at) > blockedFor {
			a.blocked.Note(nil)
		}
		pause = sleep.ToBeat(saveEvery)
		if !a.IsArchiver() {
			a.maintenance.expiring.Note(false)
			continue
		}
		a.Count(a.loadExternalKeys(ctx))
		more := a.saveAll(ctx)
		for i := range expiries {
			hasNextStep := a.expire(ctx, &expiries[i])
			more = more || hasNextStep
		}
		if more {
			pause = workPause
		}
	}
}

// expire takes a step of a pass, if one is due, and reports whether there is another.
func (a *Archiver) expire(ctx context.Context, e *expiry) (more bool) {
	if time.Now().Before(e.due) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	more, err := e.step(ctx)
	a.Count(err)
	if !more && err == nil {
		e.due = time.Now().Add(e.every)
	} else if postgres.Obstacle(err) != "" {
		e.due = time.Now().Add(blockedRetry)
	}
	return more && err == nil
}

// IsWorking reports whether messages and marks reach the archive at the moment.
func (a *Archiver) IsWorking() bool { return !a.maintenance.failing.Load() && a.CanArchive() }

// HasRoomForReads reports whether another read position can wait in memory until it is saved.
func (a *Archiver) HasRoomForReads() bool {
	return a.IsWorking() || !a.cfg.Reads.IsFullSince(a.maintenance.savedUpTo.Load())
}

// KnowsRead reports whether the memory has had a member's read position since the archive last
// worked. If the memory only got it later, the table may have a further one.
func (a *Archiver) KnowsRead(member, channel string) bool {
	return a.cfg.Reads.HasSince(member, channel, a.maintenance.savedUpTo.Load())
}

// inTurn calls fn while nobody else saves marks, unless ctx is done first.
func (a *Archiver) inTurn(ctx context.Context, fn func() error) error {
	select {
	case a.maintenance.turn <- struct{}{}:
		defer func() { <-a.maintenance.turn }()
		return fn()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// SaveOwn saves the marks that this gateway has moved. Concurrent calls share a commit.
func (a *Archiver) SaveOwn(ctx context.Context) error {
	reads, deletions := a.cfg.Reads.Last(), a.cfg.Deletions.Last()
	return a.inTurn(ctx, func() (err error) {
		for own := &a.maintenance.own; err == nil && (own.reads < reads || own.deletions < deletions); {
			err = a.save(ctx, own, true)
		}
		if !errors.Is(ctx.Err(), context.Canceled) { // a client that leaves says nothing about the database
			a.maintenance.failing.Store(err != nil)
		}
		return err
	})
}

// saveAll saves the next marks of all gateways, and reports whether there are more.
func (a *Archiver) saveAll(ctx context.Context) (more bool) {
	c, last := &a.maintenance, moves{a.cfg.Reads.Last(), a.cfg.Deletions.Last()}
	err := a.inTurn(ctx, func() error {
		mustRepeat := c.mustRepeat.Swap(false)
		if mustRepeat {
			c.all, c.repeatUpTo = moves{}, last.deletions
		}
		err := a.save(ctx, &c.all, false)
		more = c.all.reads < last.reads || c.all.deletions < last.deletions
		return err
	})
	return more && err == nil
}

// save saves the next deletions and read positions, and advances after past them. If own is set, it
// only saves those that this gateway has moved.
func (a *Archiver) save(ctx context.Context, after *moves, own bool) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	mayBeLost := !own && after.deletions < a.maintenance.repeatUpTo
	saveReads := func(ctx context.Context, list []postgres.Read) error {
		_, err := a.saveReads(ctx, list)
		return err
	}
	deletionRow := func(m marks.Mark[marks.Deletion]) (row message.Message, wanted bool) {
		row = message.Message{MID: m.Name, Channel: m.Channel, Change: message.Change{Kind: message.Kind(m.Value)}}
		return row, mayBeLost || !a.cfg.Log.IsKept(m.Channel)
	}
	readRow := func(m marks.Mark[marks.Read]) (row postgres.Read, wanted bool) {
		row = postgres.Read{Member: m.Name, Channel: m.Channel, MID: m.Value.MID, Position: m.Value.Position}
		return row, a.cfg.Log.IsKept(m.Channel)
	}
	err := a.maintenance.saving.Take(ctx, saveBytes, func(bytes int) (int, error) {
		deletionsErr := saveBatch(ctx, a.cfg.Deletions, &after.deletions, bytes, own, a.cfg.DB.Delete, deletionRow)
		readsErr := saveBatch(ctx, a.cfg.Reads, &after.reads, bytes, own, saveReads, readRow)
		return bytes, errors.Join(deletionsErr, readsErr)
	})
	a.Count(err)
	return err
}

// saveReads saves read positions. The table may have a further one, as for a position that was set
// while the database was away. It returns those. The member's devices then learn the further of the
// two.
func (a *Archiver) saveReads(ctx context.Context, list []postgres.Read) (further []postgres.Read, err error) {
	further, err = a.cfg.DB.SaveReads(ctx, list)
	for _, r := range further {
		if _, isKnown := a.cfg.Reads.Get(r.Member, r.Channel); isKnown { // otherwise, it was erased
			a.cfg.Reads.Move(r.Member, r.Channel, marks.Read{MID: r.MID, Position: r.Position})
		}
	}
	// Where the table has no further position, an unchecked one is now checked, and can be
	// reported.
	for i := 0; i < len(list) && err == nil; i++ {
		r := &list[i]
		if own, _ := a.cfg.Reads.Get(r.Member, r.Channel); own.IsUnchecked && own.Position == r.Position {
			a.cfg.Reads.Move(r.Member, r.Channel, marks.Read{MID: r.MID, Position: r.Position})
		}
	}
	return further, err
}

// saveBatch converts the next marks of a table to rows, and saves those that rowOf wants. Unless
// that fails, it advances after past all of them.
func saveBatch[V marks.Value[V], Row any](
	ctx context.Context, t *marks.Table[V], after *uint64, bytes int, own bool,
	save func(context.Context, []Row) error, rowOf func(marks.Mark[V]) (row Row, wanted bool),
) error {
	list, next := t.After(*after, bytes, own)
	var rows []Row
	for _, m := range list {
		row, wanted := rowOf(m)
		if wanted {
			rows = append(rows, row)
		}
	}
	if len(rows) > 0 {
		if err := save(ctx, rows); err != nil {
			return err
		}
	}
	*after = next
	return nil
}
