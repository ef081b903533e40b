package archiver

import (
	"context"
	"errors"
	"time"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/history/log"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/sleep"
)

// loadPatience is how long the clients of a cluster that starts wait for the messages of an earlier
// one. If these are loaded later, new ones wait for up to catchUpPatience to be written.
const loadPatience, catchUpPatience = 4 * time.Second, 30 * time.Second

// restore continues the history of an earlier cluster. It returns an error if it should be tried
// again.
func (a *Archiver) restore(ctx context.Context) error {
	if a.loading.IsZero() {
		a.loading = time.Now()
	}
	left := loadPatience - time.Since(a.loading)
	var past *Past
	err := sleep.AtMost(ctx, max(left, retryPause), func(ctx context.Context) (err error) {
		if err = a.cfg.Archive.Prepare(ctx); err == nil {
			past, err = a.load(ctx)
		}
		return err
	})
	if !a.cfg.Log.NeedsPast() {
		return nil // another gateway has begun the history
	}
	if err != nil && left > 0 {
		return err
	}
	if err != nil {
		a.failed(err)
		a.cfg.Logger.Error("starting without the archive's latest messages, clients may have missed some")
	}
	a.Restore(past)
	return nil
}

// catchUp loads the history of an earlier cluster, after this one has begun without it.
func (a *Archiver) catchUp(ctx context.Context) error {
	has, err := a.progress(ctx)
	if err != nil {
		return err
	}
	if a.cfg.Log.Knows(has.Logs) { // other gateways have written them
		a.Restore(&Past{Token: has.Token})
		return nil
	}
	var past *Past
	err = sleep.AtMost(ctx, catchUpPatience, func(ctx context.Context) (err error) {
		past, err = a.load(ctx)
		return err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		a.cfg.Logger.Error("continuing without the archive's latest messages", "error", err)
		a.Restore(&Past{Token: has.Token})
	}
	if err != nil {
		return err
	}
	a.Restore(past)
	a.cfg.OnCaughtUp(&past.Past)
	a.cfg.Logger.Info("archive's latest messages loaded", "messages", len(past.Messages))
	return nil
}

// load returns the history of an earlier cluster, which is empty if there was none.
func (a *Archiver) load(ctx context.Context) (*Past, error) {
	past := &Past{}
	loaded, err := a.cfg.Archive.Load(ctx, archive.Limits{
		Since: time.Now().Add(-log.OffsetAge).UnixMilli(), Bytes: a.cfg.Bytes, Keeps: a.cfg.Log.IsKept,
	}, func(m *message.Message) { past.Messages = append(past.Messages, *m) })
	if err != nil {
		return nil, err
	}
	has, breaks, err := decodeProgress(loaded.Progress)
	if err != nil {
		return nil, err
	}
	past.Logs, past.Breaks, past.Kept, past.Token = has.Logs, breaks, has.Kept, has.Token
	past.Since, past.Newest, past.Clean = max(loaded.Since, loaded.GapUntil+1), loaded.Newest, loaded.Clean
	return past, nil
}
