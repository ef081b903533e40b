package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// When a whole cluster starts, one gateway loads the latest messages: see ../log/start.go. It takes
// those of the last day, newest first, up to [Config.Bytes].

const (
	// loadPatience is how long that gateway tries to load them, before it starts without them.
	// While they keep arriving, it goes on for up to loadLongest.
	loadPatience, loadLongest = 4 * time.Second, 20 * time.Second
	// keysPatience limits the later attempt to load only their keys. Writing waits for that.
	keysPatience = 30 * time.Second
)

// maxKeys limits the keys that are loaded without their messages.
const maxKeys = 50_000

// restore continues the history of an earlier cluster. It returns an error if it should be tried
// again.
func (a *Archiver) restore(ctx context.Context) error {
	if a.waitingSince.IsZero() {
		a.waitingSince = time.Now()
	}
	deadline := time.Now().Add(max(loadPatience-time.Since(a.waitingSince), retryPause))
	var past *Past
	err := sleep.AtMost(ctx, time.Until(deadline), a.cfg.DB.Prepare)
	if err == nil {
		past, err = a.loadLatest(ctx, deadline)
	}
	if !a.cfg.Log.NeedsPast() {
		return nil // another gateway has begun the history
	}
	if err != nil && time.Since(a.waitingSince) < loadPatience {
		return err
	}
	if err != nil {
		a.failed(err)
		a.cfg.Logger.Error("starting without the archive's latest messages, clients may have missed some")
	}
	a.Restore(past)
	return nil
}

// loadLatest gives up at a deadline, which moves while messages arrive. Without them, all clients
// would reload their rooms, which is far more work for a database that is slow already.
func (a *Archiver) loadLatest(ctx context.Context, deadline time.Time) (*Past, error) {
	loading, cancel := context.WithTimeout(ctx, loadLongest)
	defer cancel()
	silence := time.AfterFunc(time.Until(deadline), cancel)
	defer silence.Stop()
	past, err := a.load(loading, time.Now().Add(-log.OffsetAge), func() {
		silence.Reset(loadPatience)
		a.cfg.Log.NoteLoaded()
	})
	if errors.Is(err, context.Canceled) && ctx.Err() == nil {
		return nil, fmt.Errorf("loading the newest messages: %w: %w", postgres.ErrUnavailable, context.DeadlineExceeded)
	}
	return past, err
}

// loadKeys learns the recent keys of an earlier cluster, after this one has begun without them. Its
// messages stay in the table.
func (a *Archiver) loadKeys(ctx context.Context) error {
	var past *Past
	err := sleep.AtMost(ctx, keysPatience, func(ctx context.Context) (err error) {
		past, err = a.load(ctx, noMessages(), func() {})
		return err
	})
	if errors.Is(err, context.DeadlineExceeded) { // the table still refuses a second row
		a.cfg.Logger.Error("continuing without the archive's latest keys", "error", err)
		a.Restore(&Past{})
	}
	if err != nil {
		return err
	}
	past.Past = log.Past{Logs: past.Logs, Newest: past.Newest}
	a.Restore(past)
	return nil
}

// loadExternalKeys learns the keys of the messages that an [externalWriter] has stored, if there
// are new ones. After an error, the next call tries again, until those keys have expired.
func (a *Archiver) loadExternalKeys(ctx context.Context) error {
	gap := a.lastOverlapGap()
	if gap.Equal(a.maintenance.loadedGap) || time.Since(gap) > dedupe.TTL {
		return nil
	}
	err := sleep.AtMost(ctx, timeout, func(ctx context.Context) error {
		_, err := a.load(ctx, noMessages(), func() {})
		return err
	})
	if err == nil {
		a.maintenance.loadedGap = gap
	}
	return err
}

// noMessages returns a time in the future. With it, [Archiver.load] only learns keys.
func noMessages() time.Time { return time.Now().Add(log.OffsetAge) }

// load returns the history of an earlier cluster from a time on, and learns the keys of recent
// messages before it. It is empty if there was none. It calls progress after every few messages.
func (a *Archiver) load(ctx context.Context, since time.Time, progress func()) (*Past, error) {
	const few = 64
	past := &Past{}
	loaded, err := a.cfg.DB.Load(ctx, postgres.Limits{
		Since: since.UnixMilli(), Bytes: a.cfg.Bytes, IsKept: a.cfg.Log.IsKept, Keys: maxKeys,
	}, func(m *message.Message) {
		if len(past.Messages) == cap(past.Messages) { // append grows long lists in small steps
			past.Messages = slices.Grow(past.Messages, len(past.Messages))
		}
		past.Messages = append(past.Messages, *m)
		if len(past.Messages)%few == 0 {
			progress()
		}
	})
	if err != nil {
		return nil, err
	}
	has, lost, err := decodeProgress(loaded.Progress)
	if err != nil {
		return nil, err
	}
	a.cfg.OnKeys(loaded.Keyed)
	past.Logs, past.Kept, past.Token = has.Logs, has.Kept, has.Token
	past.Breaks, past.Lapses = lost.breaks, lost.lapses
	past.Since = max(loaded.Since, loaded.GapUntil+1)
	past.Newest, past.Clean = loaded.Newest, loaded.Clean
	return past, nil
}
