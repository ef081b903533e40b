package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// cleanEvery is the time between two rounds. Without a rule for files, only earlier ones can be
	// left, so restEvery applies.
	cleanEvery, restEvery = 10 * time.Second, time.Hour
	// stepTimeout limits a statement or a request to the bucket.
	stepTimeout = 10 * time.Second
	// A check whose search has taken slowSteps no longer keeps further files waiting, unless there
	// are maxChecks.
	slowSteps, maxChecks = 25, 200
	// A search begins clockSlack before the upload, because messages have the gateways' time.
	clockSlack = time.Hour
	// After each step of a search, the database gets idleFactor times as long for other work.
	idleFactor = 3
	// warnShare is how much of the space in the database may be used without a warning.
	warnShare = 0.8
)

// Run deletes the files that no message lists, if this gateway has that duty, and watches the
// space in the database. It returns when ctx is done.
func (f *Files) Run(ctx context.Context) {
	h := f.opts.History
	var recounted time.Time
	for pause := time.Second; sleep.For(ctx, pause); {
		f.parts.recent.Purge()
		cleans, more := f.opts.Cleans(), false
		if !cleans { // also during an outage: what the checks have seen would be outdated
			f.checks = nil
			f.backlog.Note(false)
		}
		if !h.HasDatabaseWorkedFor(0) { // the archiver reports that
			pause = max(pause, time.Second)
			continue
		}
		if cleans {
			var err error
			if more, err = f.clean(ctx); ctx.Err() == nil {
				f.cleanupFailure.Note(err)
			}
			f.backlog.Note(more || err != nil || len(f.checks) > 0)
		}
		hasRule := h.AllHints().Files
		if hasRule {
			mustRecount := cleans && f.opts.Now().Sub(recounted) > restEvery
			if mustRecount { // even if it fails, because it cannot get smaller
				recounted = f.opts.Now()
			}
			f.watchSpace(ctx, mustRecount)
		}
		switch {
		case more:
			pause = 0
		case hasRule || len(f.checks) > 0:
			pause = sleep.ToBeat(cleanEvery)
		default:
			pause = restEvery
		}
	}
}

// watchSpace frees the space of failed reservations, and reads how much the files take.
func (f *Files) watchSpace(ctx context.Context, recount bool) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	_ = f.opts.DB.ReleaseFiles(ctx) // the next round tries again
	used, err := f.opts.DB.FileSpace(ctx, recount)
	if err != nil {
		return
	}
	f.used.Store(used)
	if limit := f.opts.Limits.InDatabase; f.opts.Bucket == nil && float64(used) > warnShare*float64(limit) {
		err = fmt.Errorf("files take %s of %s: raise storage.files.postgresBytes, or set storage.files.s3",
			sizeText(used), sizeText(limit))
	}
	f.space.Note(err)
}

// A check deletes those of a channel's doubtful files that none of its messages lists. The hints
// are not enough for that, because a gateway with other rules stores messages without them. So it
// first searches the channel, and then decides about one file in each step.
type check struct {
	search postgres.FileSearch
	files  []postgres.File
	// uses has a message for each file that the search has found. steps counts the search's steps.
	uses       map[string]string
	steps      int
	isSearched bool
	// hasFailed is set if its last step has.
	hasFailed bool
}

// clean is a round, in which the checks take turns. more is set if its time was not enough.
func (f *Files) clean(ctx context.Context) (more bool, failure error) {
	isQuick := func(c *check) bool { return c.steps < slowSteps }
	moreAreDue := true
	for end := f.opts.Now().Add(cleanEvery); f.opts.Now().Before(end) && f.opts.Cleans(); {
		ready := f.readyChecks()
		if moreAreDue && len(ready) < maxChecks && !slices.ContainsFunc(ready, isQuick) {
			var err error
			if moreAreDue, err = f.addChecks(ctx); err != nil {
				return false, err
			}
			continue
		}
		if len(ready) == 0 {
			return false, failure
		}
		for _, c := range ready {
			err := f.step(ctx, c)
			switch {
			case err == nil || errors.Is(err, errObjects): // such a file is due again in a minute
				c.hasFailed = false
				f.backlog.Resume(c.search.Channel)
			case c.hasFailed && ctx.Err() == nil && f.opts.History.HasDatabaseWorkedFor(stepTimeout):
				f.backlog.PutOff(c.search.Channel, err)
			default: // by the next round, the archiver knows whether this is an outage
				c.hasFailed = true
				return false, err
			}
			failure = cmp.Or(err, failure)
		}
	}
	return true, failure
}

// readyChecks forgets the checks that are done, and returns those that need not wait.
func (f *Files) readyChecks() []*check {
	f.checks = slices.DeleteFunc(f.checks, func(c *check) bool { return len(c.files) == 0 })
	return slices.DeleteFunc(slices.Clone(f.checks), func(c *check) bool { return f.backlog.IsWaiting(c.search.Channel) })
}

// addChecks begins those of the next files that are due, except in channels that have one.
func (f *Files) addChecks(ctx context.Context) (more bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	var busy []string
	for _, c := range f.checks {
		busy = append(busy, c.search.Channel)
	}
	doubtful, more, err := f.opts.DB.DoubtfulFiles(ctx, busy)
	if err != nil {
		return false, err
	}
	byChannel := make(map[string]*check)
	for _, file := range doubtful {
		c := byChannel[file.Channel]
		if c == nil {
			c = &check{uses: make(map[string]string), isSearched: true}
			c.search.Channel, c.search.Since = file.Channel, f.opts.Now()
			byChannel[file.Channel], f.checks = c, append(f.checks, c)
		}
		c.files = append(c.files, file)
		if s := &c.search; file.Type != "" { // no message can give its readers an incomplete file
			s.Since = slices.MinFunc([]time.Time{s.Since, file.Created.Add(-clockSlack)}, time.Time.Compare)
			s.IDs, c.isSearched = append(s.IDs, file.ID), false
		}
	}
	return more, nil
}

// step takes the next step of a check.
func (f *Files) step(ctx context.Context, c *check) (err error) {
	if !c.isSearched {
		return f.search(ctx, c)
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	file := c.files[0]
	if mid := c.uses[file.ID]; mid != "" {
		err = f.opts.DB.AddUse(ctx, file.ID, mid)
	} else {
		err = f.remove(ctx, &file)
	}
	c.files = c.files[1:]
	if err != nil && !errors.Is(err, errObjects) {
		c.files = append(c.files, file) // after the others
	}
	return err
}

// search takes a step of a check's search.
func (f *Files) search(ctx context.Context, c *check) error {
	if c.steps == 0 || c.hasFailed {
		err := sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) error { return f.awaitRows(ctx, c.search.Channel) })
		if err != nil {
			return err
		}
	}
	found := func(m *message.Message) {
		listed := m.Files()
		for _, file := range c.files {
			if file.Type != "" && slices.Contains(listed, file.ID) && file.IsListedBy(m) {
				c.uses[file.ID] = m.MID
			}
		}
	}
	begin := f.opts.Now()
	err := sleep.AtMost(ctx, stepTimeout, func(ctx context.Context) error {
		more, err := f.opts.DB.SearchFiles(ctx, &c.search, found)
		c.isSearched = err == nil && (!more || len(c.uses) == len(c.search.IDs))
		return err
	})
	if err == nil {
		c.steps++
		sleep.For(ctx, worker.Rest(f.opts.Now().Sub(begin), idleFactor))
	}
	return err
}

// awaitRows waits until the table has all of a channel's messages so far.
func (f *Files) awaitRows(ctx context.Context, channel string) error {
	if err := f.opts.DB.AwaitOutboxIn(ctx, channel); err != nil {
		return err
	}
	return f.opts.History.AwaitArchived(ctx, channel)
}

// errObjects comes with an error of the bucket, which is no fault of a channel.
var errObjects = errors.New("deleting from the bucket")

// remove deletes a file, unless it has just got a use.
func (f *Files) remove(ctx context.Context, file *postgres.File) error {
	err := f.opts.DB.RetireFile(ctx, file)
	if errors.Is(err, postgres.ErrUnknown) {
		return nil
	}
	if err == nil && file.InBucket {
		if err := f.deleteObjects(ctx, file.ID, file.Attempt); err != nil {
			return fmt.Errorf("%w: %w", errObjects, err)
		}
	}
	for more := true; more && err == nil; {
		more, err = f.opts.DB.DeleteFile(ctx, file.ID)
	}
	return err
}
