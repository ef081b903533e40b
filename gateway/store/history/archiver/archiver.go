package archiver

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

const (
	// timeout limits an operation of the archive, and retryPause is the time between two attempts.
	timeout, retryPause = 5 * time.Second, 500 * time.Millisecond
	// workPause is the time between two steps of a long maintenance task.
	workPause = 100 * time.Millisecond
	// checkEvery is the time between two checks whether the archive still has the last batch, and
	// writeEvery the longest time between two batches.
	checkEvery, writeEvery = time.Second, time.Minute
	// shareEvery is the time between two batches of a busy cluster, so that many publishes share
	// one commit. After a large batch, largeEvery applies. On average, an answer waits half of that
	// time.
	shareEvery, largeEvery = 16 * time.Millisecond, 10 * time.Millisecond
)

// Config configures an [Archiver]. Only OnUnseenChange and Registerer are optional.
type Config struct {
	Self    hub.Boot
	Log     *log.Log
	Rules   []log.Rule
	Compile func(patterns []string) func(channel string) bool
	DB      *postgres.DB
	// Bytes limits the messages that are loaded.
	Bytes     int
	Reads     *marks.Table[marks.Read]
	Deletions *marks.Table[marks.Deletion]
	// Send and OnUnseenChange are those of [StateConfig].
	Send           func(to hub.Boot, s *Status) bool
	OnUnseenChange func()
	// OnKeys is called with the messages that are not loaded, but whose keys still count, newest
	// first.
	OnKeys func([]message.Message)
	// OnDoubled is called with [Status.Doubled] after a batch.
	OnDoubled func(channels []string)
	// OnOpenRows is called regularly with the messages whose row is still open, on the gateway that
	// writes for all.
	OnOpenRows func([]message.Message)
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// An Archiver writes to the archive, if it is this gateway's turn. If no rule keeps messages, it
// only applies deletions to those that were kept earlier. All methods are safe for concurrent use.
type Archiver struct {
	*State
	cfg         Config
	wake        chan struct{}
	failure     failure.Tracker
	maintenance maintenance
	saves       saves
	// blocked has the latest error with a [postgres.Obstacle], and blockedAt its time.
	blocked   failure.Tracker
	blockedAt atomic.Pointer[time.Time]

	written prometheus.Counter
	seconds prometheus.Histogram
	errors  *prometheus.CounterVec

	// mu is held while the archiver writes, so that Finish does not do so beside Run.
	mu sync.Mutex
	// waitingSince is when this gateway began to wait for the database during its start, or zero.
	waitingSince time.Time
	// wrote is when the last batch began, and checked when the last check did. Setting one to zero
	// makes the next one due. server is the database server that has answered the last check.
	wrote, checked time.Time
	server         string
	pace           sleep.Pace
	// isFinished is set once the last batch has marked the archive as complete.
	isFinished bool
}

// A Failure is why the archive fails, and since when.
type Failure struct {
	Err   error
	Since time.Time
}

// New returns an archiver. It does nothing before [Archiver.Run].
func New(cfg Config) *Archiver {
	a := &Archiver{cfg: cfg, wake: make(chan struct{}, 1), maintenance: maintenance{turn: make(chan struct{}, 1)}}
	a.maintenance.erased = make(map[string]time.Time)
	a.saves.wake = make(chan struct{}, 1)
	a.pace = sleep.Pace{Every: shareEvery, AfterLarge: largeEvery}
	a.failure.Messages = failure.Messages{
		Logger: cfg.Logger, Level: slog.LevelError, Failed: "archive failed", Recovered: "archive works again",
		Cause: func(err error) string { return string(postgres.Reason(err)) + postgres.Obstacle(err) },
	}
	a.blocked.Messages = failure.Messages{
		Logger: cfg.Logger, Level: slog.LevelWarn, Failed: "archive blocked", Recovered: "archive no longer blocked",
		Cause: postgres.Obstacle,
	}
	a.State = NewState(StateConfig{
		Self: cfg.Self, Log: cfg.Log, Rules: cfg.Rules, Now: time.Now, Send: cfg.Send, Wake: a.Wake,
		OnUnseenChange: cfg.OnUnseenChange,
	})
	var registerer prometheus.Registerer
	if cfg.Log.HasKeptChannels() && cfg.Registerer != nil {
		registerer = cfg.Registerer
		cfg.Registerer.MustRegister(postgres.BehindGauge("messages", cfg.Log.Behind))
	}
	a.maintenance.expiring = worker.NewBacklog("expiry", time.Now, cfg.Logger, registerer)
	set := meter.NewSet(registerer, "starling_archive_")
	a.written = set.Counter("messages_total", "Messages that this gateway has written to the archive.")
	a.seconds = set.Histogram("write_seconds", "Time that the archive took to store a batch of messages.",
		.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10)
	a.errors = set.Counters("errors_total", "Failed operations of the archive, by reason.", "reason")
	return a
}

// Wake makes the archiver look for work soon.
func (a *Archiver) Wake() { sleep.Wake(a.wake) }

// WakeForEntry is like Wake after the log has got a new entry.
func (a *Archiver) WakeForEntry() {
	a.pace.Arrive()
	a.Wake()
}

// Failure returns why the archive fails, or nil.
func (a *Archiver) Failure() *Failure {
	since, err := a.failure.Get()
	if err == nil {
		return nil
	}
	return &Failure{Err: err, Since: since}
}

// Blocked returns the error of an operation that a session or a constraint has stopped lately.
func (a *Archiver) Blocked() error { return a.blocked.Err() }

// Run works until ctx is done. Call [Archiver.Wake] at least every second.
func (a *Archiver) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { a.runMaintenance(ctx) })
	if !a.cfg.Log.HasKeptChannels() {
		return
	}
	running.Go(func() { a.runSaves(ctx) })
	running.Go(func() { a.reviewRules(ctx) })
	for {
		if err := a.step(ctx); err != nil && ctx.Err() == nil {
			a.failed(err)
			if postgres.Reason(err) == postgres.ErrUnavailable || !a.Reaches() {
				a.noteAway()
			}
			a.Reached(false)
			sleep.For(ctx, retryPause)
		}
		select {
		case <-ctx.Done():
			return
		case <-a.wake:
		}
	}
}

// step does what is due.
func (a *Archiver) step(ctx context.Context) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.isFinished {
		return nil
	}
	if err := a.prepare(ctx); err != nil {
		return err
	}
	for ctx.Err() == nil {
		if err := a.check(ctx); err != nil {
			return err
		}
		b := a.NextBatch(time.Since(a.wrote) > writeEvery)
		if b == nil {
			break
		}
		a.pace.Begin(len(b.Messages))
		if _, err := a.write(ctx, b, false); err != nil {
			return err
		}
		a.recovered()
		a.pace.Wait(ctx)
	}
	a.recovered()
	return nil
}

// prepare connects at the start and after a failure. If this gateway begins the history, it loads
// the latest messages. If the cluster has begun without them, it loads only their keys.
func (a *Archiver) prepare(ctx context.Context) error {
	if !a.Reaches() && !a.cfg.Log.NeedsPast() {
		if err := a.connect(ctx); err != nil && !a.cfg.Log.NeedsPast() {
			return err
		}
	}
	if a.cfg.Log.NeedsPast() {
		if err := a.restore(ctx); err != nil {
			return err
		}
		return a.prepare(ctx)
	}
	if a.NeedsPast() {
		return a.loadKeys(ctx)
	}
	return nil
}

// connect prepares the database. If that hangs while the gateway starts, the time counts towards
// loadPatience, because the gateway may have to begin the history.
func (a *Archiver) connect(ctx context.Context) error {
	begin, isStarting, patience := time.Now(), !a.cfg.Log.IsReplica(), timeout
	if isStarting && a.waitingSince.IsZero() {
		patience = loadPatience - retryPause
	}
	if err := sleep.AtMost(ctx, patience, a.cfg.DB.Prepare); err != nil {
		if isStarting && a.waitingSince.IsZero() {
			a.waitingSince = begin
		}
		return err
	}
	a.waitingSince, a.wrote, a.checked = time.Time{}, time.Time{}, time.Time{}
	a.Reached(true)
	return nil
}

// check makes sure that the archive still has the last batch, and looks for an [externalWriter],
// about once a second. Read positions and deletions have no tokens that would show their loss. So
// they are saved again whenever another database server answers.
func (a *Archiver) check(ctx context.Context) error {
	if time.Since(a.checked) < checkEvery-workPause || !a.IsArchiver() && !a.cfg.Log.IsCutOff() {
		return nil
	}
	a.checked = time.Now()
	var checked postgres.Checked
	err := sleep.AtMost(ctx, timeout, func(ctx context.Context) (err error) {
		checked, err = a.cfg.DB.Check(ctx, a.Token())
		return err
	})
	if errors.Is(err, postgres.ErrLost) {
		return a.rewind(ctx)
	}
	if err != nil {
		return err
	}
	if checked.Server != a.server {
		a.server = checked.Server
		a.maintenance.mustRepeat.Store(true)
	}
	a.Examine(decodeOthers(checked.Others))
	if a.IsShared() {
		a.wrote = time.Time{} // a batch shows the external writer that this cluster runs
	}
	return nil
}

// write writes a batch. If the archive has lost earlier ones, it rewinds instead, and returns
// false. clean marks the archive as complete, so that the next cluster can accept saved offsets.
func (a *Archiver) write(ctx context.Context, b *Batch, clean bool) (written bool, err error) {
	begin := time.Now()
	out := postgres.Batch{
		After: b.Token, Clean: clean, IsOwn: b.IsOwn,
		Logs: encodeProgress(&b.Status, losses{a.cfg.Log.Breaks(), a.cfg.Log.Lapses()}),
	}
	// The table refuses m because it is a retry. If its original has left the memory, m was not
	// hidden, and subscribers have got both. During a split, they may have got m, and loaded the row.
	out.OnCopy = func(m *message.Message, original string) {
		first, found := a.cfg.Log.Find(m.Channel, original)
		mayHaveBoth := !found || !a.cfg.Log.IsInMemory(first.Position) || a.cfg.Log.WereSplit(m.Channel, m.At, first.At)
		isArchived, isMissed := a.cfg.Log.IsArchived([]message.Position{m.Position})
		isReported := isArchived && !isMissed // a new archiver repeats the latest messages
		if mayHaveBoth && !isReported && !slices.Contains(b.Doubled, m.Channel) {
			b.Doubled = append(b.Doubled, m.Channel)
		}
	}
	out.Messages = make([]message.Message, len(b.Messages))
	for i, m := range b.Messages {
		out.Messages[i] = m.Message()
	}
	for _, g := range b.Gaps {
		out.Gaps = append(out.Gaps, postgres.Gap(g))
	}
	var token postgres.Token
	err = sleep.AtMost(ctx, timeout, func(ctx context.Context) error {
		return a.stride.Take(ctx, log.BatchRows, func(int) (rows int, err error) {
			token, err = a.cfg.DB.Write(ctx, &out)
			return b.Rows, err
		})
	})
	if errors.Is(err, postgres.ErrLost) {
		return false, a.rewind(ctx)
	}
	if err != nil {
		return false, err
	}
	a.wrote = begin
	if len(b.Gaps) > 0 { // deletions may be among the missing entries
		a.maintenance.mustRepeat.Store(true)
	}
	a.written.Add(float64(len(b.Messages)))
	a.seconds.Observe(time.Since(begin).Seconds())
	a.cfg.OnDoubled(b.Doubled)
	a.Written(b, token)
	return true, nil
}

// rewind makes the gateways write everything again that the archive has lost.
func (a *Archiver) rewind(ctx context.Context) error {
	has, err := a.progress(ctx)
	if err != nil {
		return err
	}
	a.cfg.Logger.Warn("archive has lost messages, writing them again")
	a.Rewind(has)
	a.wrote = time.Time{}
	a.maintenance.mustRepeat.Store(true)
	return nil
}

// progress returns what the archive's last batch says.
func (a *Archiver) progress(ctx context.Context) (has *Status, err error) {
	err = sleep.AtMost(ctx, timeout, func(ctx context.Context) error {
		p, err := a.cfg.DB.Progress(ctx)
		if err == nil {
			has, _, err = decodeProgress(p)
		}
		return err
	})
	return has, err
}

// Count counts a failed operation of the archive. It ignores nil.
func (a *Archiver) Count(err error) {
	if err != nil {
		a.errors.WithLabelValues(string(postgres.Reason(err))).Inc()
		a.cfg.Logger.Debug("archive operation failed", "error", err)
	}
	if postgres.Obstacle(err) != "" {
		a.blockedAt.Store(new(time.Now()))
		a.blocked.Note(err)
	}
}

// failed logs and counts a failure.
func (a *Archiver) failed(err error) {
	a.Count(err)
	a.failure.Note(err, "reason", string(postgres.Reason(err)))
}

// recovered ends a failure once old messages are written, by any gateway. That the database can be
// read is not enough: its disk may be full.
func (a *Archiver) recovered() {
	if a.failure.Err() != nil && a.cfg.Log.Behind() < 2*retryPause {
		a.failure.Note(nil)
	}
}

// Finish writes the rest and marks the archive as complete, if this is the last gateway to stop. A
// gateway that is cut off writes its own entries. While messages or marks are unwritten, it waits
// up to five seconds for a database that fails.
func (a *Archiver) Finish(ctx context.Context) {
	a.Stop()
	_, isWaiting := a.cfg.Log.OwnProgress()
	isLast := a.cfg.Log.View().IsLast
	mustWrite := isLast || isWaiting && a.cfg.Log.IsCutOff()
	if !a.cfg.Log.HasKeptChannels() || !mustWrite {
		return // without waiting for a write that hangs
	}
	patience, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		err := a.writeRest(ctx, isLast)
		if err != nil {
			a.failed(err)
			a.Reached(false) // so that the next attempt prepares the database
		}
		hasUnwritten := a.cfg.Log.Backlog() > 0 || a.maintenance.failing.Load()
		if a.Reaches() || !hasUnwritten || !sleep.For(patience, workPause) { // Run may have failed, too
			return
		}
	}
}

// writeRest is one attempt of [Archiver.Finish].
func (a *Archiver) writeRest(ctx context.Context, isLast bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.prepare(ctx); err != nil {
		return err
	}
	for !a.isFinished {
		b := a.NextBatch(isLast)
		if b == nil {
			return nil // it is cut off and done, or another gateway has just connected
		}
		isEmpty := len(b.Messages)+len(b.Gaps) == 0 // nothing is left, so this batch marks the archive
		isWritten, err := a.write(ctx, b, isEmpty)
		if err != nil {
			return err
		}
		a.isFinished = isWritten && isEmpty
	}
	for more := true; more; {
		more = a.saveAll(ctx)
	}
	return nil
}
