package files

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// cleanEvery is the time between two rounds. Without a rule for files, only earlier ones can be
	// left, so restEvery applies.
	cleanEvery, restEvery = 10 * time.Second, time.Hour
	// stepTimeout limits a statement or a request to the bucket.
	stepTimeout = 10 * time.Second
	// batch is about how many files a round checks together.
	batch = 200
	// A search begins clockSlack before the upload, because messages have the gateways' time.
	clockSlack = time.Hour
	// After each step of a search, the database gets idleFactor times as long for other work.
	idleFactor = 3
	// warnShare is how much of the space in the database may be used without a warning.
	warnShare = 0.8
)

// Run deletes the files that no message lists, if this gateway is the archiver, and watches the
// space in the database. It returns when ctx is done.
func (f *Files) Run(ctx context.Context) {
	h := f.opts.History
	var recounted time.Time
	for pause := time.Second; sleep.For(ctx, pause); {
		if !h.HasDatabaseWorkedFor(0) { // the archiver reports that
			continue
		}
		pause = restEvery
		isArchiver := h.IsArchiver()
		if isArchiver {
			if err := f.clean(ctx); ctx.Err() == nil {
				f.cleanupFailure.Note(err)
			}
		}
		if h.AllHints().Files {
			pause = sleep.ToBeat(cleanEvery)
			mustRecount := isArchiver && f.opts.Now().Sub(recounted) > restEvery
			if f.watchSpace(ctx, mustRecount) && mustRecount {
				recounted = f.opts.Now()
			}
		}
	}
}

// watchSpace reads how much space the files take, and reports whether that has worked.
func (f *Files) watchSpace(ctx context.Context, recount bool) bool {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	used, err := f.opts.DB.FileSpace(ctx, recount)
	if err != nil {
		return false
	}
	f.used.Store(used)
	if limit := f.opts.Limits.InDatabase; f.opts.Bucket == nil && float64(used) > warnShare*float64(limit) {
		err = fmt.Errorf("files take %s of %s: raise storage.files.postgresBytes, or set storage.files.s3",
			sizeText(used), sizeText(limit))
	}
	f.space.Note(err)
	return true
}

// clean checks all files that are due. One that cannot be deleted does not stop the others.
func (f *Files) clean(ctx context.Context) (err error) {
	for more := true; more && err == nil && f.opts.History.IsArchiver(); {
		var doubtful []postgres.File
		err = sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) (err error) {
			doubtful, more, err = f.opts.DB.DoubtfulFiles(ctx, batch)
			return err
		})
		byChannel := make(map[string][]postgres.File)
		for _, file := range doubtful {
			byChannel[file.Channel] = append(byChannel[file.Channel], file)
		}
		for channel, list := range byChannel {
			if failure := f.cleanIn(ctx, channel, list); failure != nil {
				err = failure
			}
		}
	}
	return err
}

// cleanIn deletes those of a channel's files that none of its messages lists.
func (f *Files) cleanIn(ctx context.Context, channel string, list []postgres.File) error {
	uses, err := f.search(ctx, channel, list)
	if err != nil {
		return err
	}
	for i := range list {
		file := &list[i]
		failure := sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) error {
			if mid := uses[file.ID]; mid != "" {
				return f.opts.DB.AddUse(ctx, file.ID, mid)
			}
			return f.remove(ctx, file)
		})
		if failure != nil {
			err = failure
		}
	}
	return err
}

// search returns a message for each file that has one. The hints are not enough for a deletion,
// because a gateway with other rules stores messages without them.
func (f *Files) search(ctx context.Context, channel string, list []postgres.File) (uses map[string]string, _ error) {
	wanted, since := make(map[string]*postgres.File), f.opts.Now()
	for i := range list {
		if file := &list[i]; file.Type != "" {
			wanted[file.ID] = file
			since = slices.MinFunc([]time.Time{since, file.Created}, time.Time.Compare)
		}
	}
	uses = make(map[string]string)
	if len(wanted) == 0 {
		return uses, nil
	}
	found := func(m *message.Message) {
		for _, id := range m.Files() {
			if file := wanted[id]; file != nil && file.IsListedBy(m) {
				uses[id] = m.MID
			}
		}
	}
	s := postgres.FileSearch{Channel: channel, IDs: slices.Collect(maps.Keys(wanted)), Since: since.Add(-clockSlack)}
	err := sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) error { return f.awaitRows(ctx, channel) })
	for more := true; more && err == nil && len(uses) < len(wanted); {
		begin := f.opts.Now()
		err = sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) (err error) {
			more, err = f.opts.DB.SearchFiles(ctx, &s, found)
			return err
		})
		sleep.For(ctx, idleFactor*f.opts.Now().Sub(begin))
	}
	return uses, err
}

// awaitRows waits until the table has all of a channel's messages so far.
func (f *Files) awaitRows(ctx context.Context, channel string) error {
	if err := f.opts.DB.AwaitOutboxIn(ctx, channel); err != nil {
		return err
	}
	return f.opts.History.AwaitArchived(ctx, channel)
}

// remove deletes a file, unless it has just got a use.
func (f *Files) remove(ctx context.Context, file *postgres.File) error {
	err := f.opts.DB.RetireFile(ctx, file)
	if errors.Is(err, postgres.ErrUnknown) {
		return nil
	}
	for attempt := file.Attempt; file.InBucket && attempt > 0 && err == nil; attempt-- {
		err = errNoBucket
		if f.opts.Bucket != nil {
			err = f.opts.Bucket.Delete(ctx, keyIn(file.ID, attempt))
		}
	}
	for more := true; more && err == nil; {
		more, err = f.opts.DB.DeleteFile(ctx, file.ID)
	}
	return err
}
