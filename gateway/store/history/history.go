package history

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/coalesce"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// A Rule says what to keep of some channels.
type Rule = log.Rule

// Config configures a [History]. Boot, Rules, Compile and Remember are required.
type Config struct {
	Boot    hub.Boot
	Rules   []Rule
	Compile func(patterns []string) func(channel string) bool
	// Bytes limits the memory for all messages.
	Bytes int
	// Remember records the idempotency key of a member's publish. If an earlier publish had that
	// key, it returns the earlier message's ID and true.
	Remember func(member, channel, key, mid string, at time.Time) (first string, duplicate bool)
	// ReplaceKey is [dedupe.Cache.Replace].
	ReplaceKey func(member, channel, key, lostMID, retryMID string)
	// AskToFind returns what [History.AnswerFind] returns on some other gateways. If one does not
	// answer, it also returns an error.
	AskToFind func(ctx context.Context, q FindRequest, to []hub.Boot) ([]FoundMessage, error)
	// DB is the database, which rules with Keep need. Nil if there is none.
	DB *postgres.DB
	// OnGivenUp is called when the other gateways have treated this one as stopped, because they did
	// not hear from it. It must restart.
	OnGivenUp func()
	// OnChange is called on each gateway with the event of an edit or a deletion, while the channel
	// is locked. isOwn is only set on the gateway that has accepted the change, so that it is
	// reported once. It is not set if the message was deleted before, or for the end of an open
	// message, which goes to OnEnd.
	OnChange func(e *hub.Event, isOwn bool)
	// OnEnd is called with the end of an open message, on the gateway whose end wins: see ends.go.
	// It must not block.
	OnEnd func(e *hub.Event)
	// OnTouch is called after a channel has got a message or a change, from any gateway. Pieces and
	// messages about other messages don't count. If channel is "", any channel may have changed. If
	// isEvent is set, the channel is locked, and its subscribers get an event or a position. It
	// must not block.
	OnTouch func(channel string, isEvent bool)
	// OnRead is called whenever a member has read more of a channel, on any gateway. It must not
	// block.
	OnRead     func(marks.Mark[marks.Read])
	Tracer     *telemetry.Tracer
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// A History stores the messages of some channels. It is the hub's [hub.History]. In a cluster, all
// gateways store the same. Nil keeps no history.
type History struct {
	cfg     Config
	log     *log.Log
	metrics *metrics
	wake    chan struct{}
	began   time.Time
	reads   *marks.Table[marks.Read]
	keys    *keyStore
	// archiver and deletions are nil without an archive.
	archiver  *archiver.Archiver
	deletions *marks.Table[marks.Deletion]
	ends      *endReporter
	// wakeKept wakes [History.watchKept].
	wakeKept chan struct{}
	// orphans has the IDs of the messages that were open in the table, but not in memory, at the
	// last call of [History.endOrphans].
	orphans map[string]bool
	// replayed caches the messages that were replayed last.
	replayed  replayCache
	confirmer *confirmer
	rows      *rowReader
	barrier   *barrier
	pauses    pauseDetector
	imports   recentImports
	// isGivenUp is set once the other gateways treat this one as stopped.
	isGivenUp atomic.Bool
	// unstored is set by [History.Leave].
	unstored int
	// These let concurrent requests share one read of the table.
	pages  coalesce.Group[PageKey, Page]
	latest coalesce.Group[latestKey, []message.Message]
	// finds limits the questions for messages that only other gateways may have.
	finds *fair.Gate
	// hub is set by Start. others is set by Connect, unless the gateway is standalone.
	hub    *hub.Hub
	others replica.Peers
}

var (
	_ hub.History   = (*History)(nil)
	_ replica.State = (*History)(nil)
	_ log.Host      = (*host)(nil)
)

const (
	// In addition to [Config.Bytes], read positions may take a quarter of it, deletions a sixteenth,
	// and keys an eighth.
	readsShare, deletionsShare, keysShare = 4, 16, 8
	// minKeysBytes is enough for about 10,000 keys. A small memory removes messages sooner, so more
	// of their keys are still valid.
	minKeysBytes = 3 << 20
	// outboxRowsBytes is enough for [dedupe.MaxOutboxIDs] if channel names have up to 100 bytes.
	outboxRowsBytes = dedupe.MaxOutboxIDs * 340
	// A cluster that starts fills up to half of [Config.Bytes] from the archive.
	loadShare = 2
	// workPause is the longest time between two calls of [log.Log.Work], or idlePause if it rests.
	workPause, idlePause = 100 * time.Millisecond, time.Second
)

// New returns an empty history, or nil if there are no rules.
func New(cfg Config) *History {
	if len(cfg.Rules) == 0 {
		return nil
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	h := &History{cfg: cfg, wake: make(chan struct{}, 1), finds: fair.NewGate(maxFinds)}
	h.reads = marks.New(cfg.Bytes/readsShare, h.readMoved)
	h.began = time.Now()
	h.keys, h.ends = newKeyStore(&cfg), newEndReporter(cfg.OnEnd)
	h.log = log.New(log.Config{
		Self: cfg.Boot, Host: (*host)(h), Now: time.Now, Rules: cfg.Rules, Compile: cfg.Compile, Bytes: cfg.Bytes,
		CopyWindow: dedupe.CopyWindow, OnRemove: h.keys.saveKey, ReplaceKey: cfg.ReplaceKey,
	})
	h.keys.log, h.barrier = h.log, &barrier{log: h.log}
	h.wakeKept = make(chan struct{}, 1)
	h.metrics = newMetrics(h.log, cfg.Registerer)
	if cfg.DB != nil {
		cfg.DB.Hints = h.Hints
		h.deletions = marks.New[marks.Deletion](cfg.Bytes/deletionsShare, nil)
		h.archiver = archiver.New(archiver.Config{
			Self: cfg.Boot, Log: h.log, Rules: cfg.Rules, DB: cfg.DB, Bytes: cfg.Bytes / loadShare,
			Reads: h.reads, Deletions: h.deletions, Send: h.sendStatus, OnKeys: h.keys.learnPastKeys,
			OnUnseenChange: func() { h.touch("", false) }, OnOpenRows: h.endOrphans, OnDoubled: h.invalidate,
			Compile: cfg.Compile, Logger: cfg.Logger, Registerer: cfg.Registerer,
		})
	}
	h.rows = &rowReader{db: cfg.DB, archiver: h.archiver}
	h.confirmer = &confirmer{
		log: h.log, db: cfg.DB, archiver: h.archiver, applyToOtherIDs: h.applyToOtherIDs, wake: make(chan struct{}, 1),
	}
	return h
}

// States returns what the gateways of a cluster must exchange, in the order in which they leave.
func (h *History) States() []replica.State {
	switch {
	case h == nil:
		return nil
	case h.deletions == nil:
		return []replica.State{h.reads, h.keys.publishes, h.keys.outboxRows, h}
	}
	return []replica.State{h.reads, h.keys.publishes, h.keys.outboxRows, h.deletions, h}
}

// Start sets the hub, which must use this history. A standalone gateway then calls Begin, Run and
// AwaitReady; in a cluster, the mesh does.
func (h *History) Start(u *hub.Hub) { h.hub = u }

// Run keeps the history in step with the other gateways and the archive until ctx is done.
func (h *History) Run(ctx context.Context) {
	var archiving sync.WaitGroup
	defer archiving.Wait()
	if h.archiver != nil {
		archiving.Go(func() { h.archiver.Run(ctx) })
		archiving.Go(func() { h.confirmer.run(ctx) })
		archiving.Go(func() { h.watchKept(ctx) })
		archiving.Go(func() { h.loadImports(ctx) })
	}
	timer, pause := time.NewTimer(sleep.ToBeat(workPause)), workPause
	defer timer.Stop()
	offsets := offsetRounds{sent: time.Now()}
	for {
		if h.others != nil {
			h.pauses.beat(h.log)
		}
		h.log.Work()
		if h.log.HasKeptChannels() {
			h.archiver.Work()
			h.archiver.Wake()
		}
		anyOpen := h.endLost()
		h.sendImportGaps()
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
			if pause == workPause {
				continue
			}
			pause = workPause
		case <-timer.C:
			offsets.send(h.hub, h.log)
			isIdle := h.log.Rest()
			pause = workPause
			if isIdle && !anyOpen {
				pause = idlePause
			}
		}
		timer.Reset(sleep.ToBeat(pause))
	}
}

// HasHistory reports whether a rule applies to a channel, so that its messages are in memory.
func (h *History) HasHistory(channel string) bool { return h != nil && h.log.Rule(channel) != nil }

// AllHaveHistory reports whether all connected gateways store a channel's messages. During a
// rollout of other rules, they may not. Messages can then neither be changed nor opened.
func (h *History) AllHaveHistory(channel string) bool { return h.log.AllHaveHistory(channel) }

// Keeps is [History.HasHistory], not [History.IsKept]. It only exists for [hub.History], whose
// names are public.
func (h *History) Keeps(channel string) bool { return h.HasHistory(channel) }

// IsKept reports whether a channel's messages are kept in the archive.
func (h *History) IsKept(channel string) bool { return h != nil && h.log.IsKept(channel) }

// Refuses reports whether a new message of a channel would be stored nowhere, because the other
// gateways treat this one as stopped.
func (h *History) Refuses(channel string) bool {
	return h != nil && h.isGivenUp.Load() && h.HasHistory(channel)
}

// PositionOf is [log.Log.PositionOf].
func (h *History) PositionOf(channel, mid string) (_ message.Position, found bool) {
	return h.log.PositionOf(channel, mid)
}

// Offset implements [hub.History].
func (h *History) Offset(channel string) string { return h.log.Offset(channel) }

// Append implements [hub.History].
func (h *History) Append(e *hub.Event, opts hub.PublishOptions, to []hub.Boot) bool {
	span := h.cfg.Tracer.Forward(e, &opts, len(to))
	defer span.End()
	m := message.New(e, &opts)
	var copied func(number uint64, partial bool)
	if opts.OnStored != nil {
		answer := Answer{Stored: opts.OnStored, Copied: opts.OnCopied}
		begin := time.Now()
		isKept := h.IsKept(e.Channel)
		copied = func(number uint64, partial bool) {
			var entries []message.Position
			if isKept {
				entries = []message.Position{{Boot: h.cfg.Boot, Number: number}}
			}
			h.answer(answer, begin, entries, partial)
		}
	}
	needs := func(boot hub.Boot) bool { return !opts.MayWait || slices.Contains(to, boot) }
	record, offset := h.log.AppendFor(&m, copied, needs)
	if record == nil {
		if copied != nil {
			copied(0, true)
		}
		return false
	}
	e.Offset, e.UnixMilli = offset, m.At
	if m.About == "" {
		h.touch(e.Channel, true)
	}
	if h.others != nil {
		h.others.ForwardStored(e.Channel, record.Unplaced(), to)
	}
	return true
}

// touch reports that a channel's messages have changed: see [Config.OnTouch].
func (h *History) touch(channel string, isEvent bool) {
	if h.cfg.OnTouch != nil {
		h.cfg.OnTouch(channel, isEvent)
	}
}

// An Answer has the callbacks of a request that waits until something is stored. Neither may block
// or call the hub.
type Answer struct {
	// Stored is called once other gateways have the entry and, in a kept channel, the archive has
	// it, too. If that takes too long, partial is set.
	Stored func(partial bool)
	// Copied is called before Stored, as soon as the wait for other gateways is over. Optional.
	Copied func()
}

// answer continues a request after its wait for the other gateways, which has timed out if partial
// is set. In a kept channel, the request then waits until the archive has the entries.
func (h *History) answer(a Answer, begin time.Time, unarchived []message.Position, partial bool) {
	if a.Copied != nil {
		a.Copied()
	}
	if len(unarchived) > 0 && !partial {
		rest := Answer{Stored: a.Stored} // Copied is only called once
		h.archiver.Await(unarchived, func(partial bool) { h.answer(rest, begin, nil, partial) })
		return
	}
	h.metrics.acknowledge.Observe(time.Since(begin).Seconds())
	if partial {
		h.metrics.partial.Inc()
	}
	a.Stored(partial)
}

// answerFor returns a callback for the log that continues with [History.answer]. The request then
// waits until the archive has all that a channel has now, or all channels if channel is "".
func (h *History) answerFor(channel string, a Answer) func(uint64, bool) {
	begin, unarchived := time.Now(), h.log.Waiting(channel)
	return func(_ uint64, partial bool) { h.answer(a, begin, unarchived, partial) }
}

// WhenStored calls answered once everything in a channel so far is stored: see [Answer].
func (h *History) WhenStored(channel string, answered func(partial bool)) {
	h.log.WhenCopied(h.answerFor(channel, Answer{Stored: answered}))
}

// Stats returns the history's totals.
func (h *History) Stats() log.Stats { return h.log.Stats() }

// Count returns the number of a channel's messages in memory.
func (h *History) Count(channel string) (n int) {
	if h.HasHistory(channel) {
		h.log.Backwards(channel, message.Position{}, func(log.Stored) bool {
			n++
			return true
		})
	}
	return n
}

// ArchiveStatus returns the age of the oldest message that the archive lacks, and why it fails, or
// nil.
func (h *History) ArchiveStatus() (behind time.Duration, failure *archiver.Failure) {
	if h == nil || h.archiver == nil {
		return 0, nil
	}
	return h.log.Behind(), h.archiver.Failure()
}

// Blocked is [archiver.Archiver.Blocked]. h may be nil.
func (h *History) Blocked() error {
	if h == nil || h.archiver == nil {
		return nil
	}
	return h.archiver.Blocked()
}

// HasWritten reports whether any gateway is known to have written to its archive. h may be nil.
func (h *History) HasWritten() bool {
	return h != nil && h.archiver != nil && h.archiver.Token() != postgres.Token{}
}

// IsArchiver reports whether this gateway writes to the archive. None does if no channel is kept.
func (h *History) IsArchiver() bool {
	return h != nil && h.log.HasKeptChannels() && h.archiver.IsArchiver()
}
