// Package renewals knows from when on each member's tokens must have been issued. Gateways tell
// each other at once. The database, if there is one, carries renewals over a restart, and to the
// other instance of an overlapping deployment. Looking one up only needs the memory.
package renewals

import (
	"context"
	"crypto/sha256"
	"errors"
	"log/slog"
	"time"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// memoryBytes limits each table in memory. It is enough for 70,000 members.
	memoryBytes = 16 << 20
	// saveBytes is enough for about 1,000 renewals.
	saveBytes = 256 << 10
	// timeout limits a write, and loadTimeout a read. Clients wait startWait for the first one.
	timeout, loadTimeout, startWait = 3 * time.Second, 30 * time.Second, 4 * time.Second
	// syncEvery is the time between two exchanges with the database, and retryPause that after a
	// failure.
	syncEvery, retryPause = 5 * time.Second, 500 * time.Millisecond
	trimEvery             = time.Hour
)

// Options configure [Renewals].
type Options struct {
	// DB is optional.
	DB *postgres.DB
	// Members returns those who are connected.
	Members func() []string
	// Renewal asks a member's clients for newer tokens, if they need them. It must not block.
	Renewal func(member string, validFrom int64)
	Logger  *slog.Logger
}

// Renewals are times in Unix milliseconds. All methods are safe for concurrent use.
type Renewals struct {
	// Marks has those that the mesh has made, by member.
	Marks *marks.Table[marks.Renewal]

	opts Options
	// all also has those from the database, by the hash of the member.
	all *marks.Table[marks.Renewal]
	// loading is done once the first read has ended, or taken too long.
	loading     context.Context //nolint:containedctx // only for its timer
	stopLoading context.CancelFunc
	failure     failure.Tracker

	// Only Run uses these. saved is the last move in Marks that the database has.
	cursor postgres.RenewalCursor
	saved  uint64
}

// New returns the renewals. With a database, call [Renewals.Run] soon.
func New(opts Options) *Renewals {
	r := &Renewals{opts: opts, all: marks.New[marks.Renewal](memoryBytes, nil)}
	r.Marks = marks.New(memoryBytes, func(m marks.Mark[marks.Renewal]) {
		r.all.Learn(hashOf(m.Name), "", m.Value)
		opts.Renewal(m.Name, int64(m.Value))
	})
	r.failure.Messages = failure.Messages{
		Logger: opts.Logger, Level: slog.LevelWarn,
		Failed: "renewals not in sync with the database", Recovered: "renewals in sync with the database again",
		Cause: func(err error) string { return string(postgres.Reason(err)) },
	}
	r.loading, r.stopLoading = context.WithTimeout(context.Background(), startWait)
	if opts.DB == nil {
		r.stopLoading()
	}
	return r
}

func hashOf(member string) string {
	hash := sha256.Sum256([]byte(member))
	return string(hash[:16])
}

// ValidFrom returns the time of a member's last renewal, or 0. Right after the start, it waits for
// the database. If that fails, members who are let in meanwhile must renew once it answers.
func (r *Renewals) ValidFrom(member string) int64 {
	<-r.loading.Done()
	from, _ := r.all.Get(hashOf(member), "")
	return int64(from)
}

// Save stores a renewal in the database, if there is one. After an error, [Renewals.Run] does that
// later, provided that the renewal is in Marks.
func (r *Renewals) Save(ctx context.Context, member string, validFrom int64) error {
	if r.opts.DB == nil {
		return nil
	}
	return r.save(ctx, map[string]int64{hashOf(member): validFrom})
}

func (r *Renewals) save(ctx context.Context, byHash map[string]int64) error {
	return sleep.AtMost(ctx, timeout, func(ctx context.Context) error { return r.opts.DB.SaveRenewals(ctx, byHash) })
}

// Run exchanges renewals with the database until ctx is done.
func (r *Renewals) Run(ctx context.Context) {
	defer r.stopLoading()
	trimmed := time.Now()
	for pause := time.Duration(0); r.opts.DB != nil && sleep.For(ctx, pause); {
		err := sleep.AtMost(ctx, loadTimeout, r.load)
		r.stopLoading()
		if err == nil {
			err = r.saveMarks(ctx)
		}
		if err == nil && time.Since(trimmed) > trimEvery {
			trimmed, err = time.Now(), sleep.AtMost(ctx, loadTimeout, r.opts.DB.TrimRenewals)
		}
		if ctx.Err() == nil && !errors.Is(err, postgres.ErrNotPrepared) { // the tables are about to be created
			r.failure.Note(err)
		}
		pause = sleep.ToBeat(syncEvery)
		if err != nil {
			pause = retryPause
		}
	}
}

// load learns the renewals that are new in the database, and applies them to the connections.
func (r *Renewals) load(ctx context.Context) error {
	news := make(map[string]int64)
	next, err := r.opts.DB.LoadRenewals(ctx, r.cursor, func(hash string, from int64) {
		if known, _ := r.all.Get(hash, ""); int64(known) < from {
			r.all.Learn(hash, "", marks.Renewal(from))
			news[hash] = from
		}
	})
	if next.Server != r.cursor.Server { // a failover may have lost some
		r.saved = 0
	}
	r.cursor = next
	if len(news) == 0 {
		return err
	}
	for _, member := range r.opts.Members() {
		if from, isNew := news[hashOf(member)]; isNew {
			r.opts.Renewal(member, from)
		}
	}
	return err
}

// saveMarks also saves the renewals of other gateways, in case they could not.
func (r *Renewals) saveMarks(ctx context.Context) error {
	for {
		list, next := r.Marks.After(r.saved, saveBytes, false)
		if len(list) == 0 {
			return nil
		}
		byHash := make(map[string]int64, len(list))
		for _, m := range list {
			byHash[hashOf(m.Name)] = int64(m.Value)
		}
		if err := r.save(ctx, byHash); err != nil {
			return err
		}
		r.saved = next
	}
}
