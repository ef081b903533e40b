package history

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Most requests are answered once the archiver has written their entries. Some must also ask the
// table:
//
//   - A retry or a second deletion adds nothing to the log, and a full memory may have evicted the
//     first attempt before it was written.
//   - An edit can lose against that of an instance outside the mesh, which nobody has noticed yet.
//   - A changed message can have other IDs, which the memory no longer knows: see copyids.go.

// A confirmer queues the requests that wait for the table, and answers them in batches.
type confirmer struct {
	log      *log.Log
	db       *postgres.DB
	archiver *archiver.Archiver
	// applyToOtherIDs is [History.applyToOtherIDs].
	applyToOtherIDs func(context.Context, []*applied) error

	wake chan struct{}
	// failed has the deletions that still have to be repeated under other IDs. Only
	// [confirmer.run] uses it.
	failed []*applied

	mu        sync.Mutex
	waiting   []confirmation
	isStopped bool
}

// A confirmation is a request that waits for the table: a retried publish, a new edit, a change
// that was requested again, or a change that must reach its message's other IDs.
type confirmation struct {
	// version is the message as its row must be, if a change was requested again. For a retried
	// publish and for a new edit, only its channel and ID are set.
	version message.Message
	isEdit  bool
	// repeat is set instead of version for [confirmer.underAllIDs].
	repeat   *applied
	answered func(partial bool)
}

// confirmed wraps an answer, so that it also waits for a confirmation, and is partial if that
// fails. In a channel that is not kept, it returns the answer as it is.
func (q *confirmer) confirmed(c confirmation, a Answer) Answer {
	if !q.log.IsKept(c.version.Channel) {
		return a
	}
	c.answered = a.Stored
	return Answer{Copied: a.Copied, Stored: func(partial bool) {
		if partial {
			c.answered(true)
			return
		}
		isQueued := q.add(c)
		if !isQueued {
			c.answered(true)
		}
	}}
}

func (q *confirmer) add(c confirmation) (ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isStopped {
		return false
	}
	q.waiting = append(q.waiting, c)
	sleep.Wake(q.wake)
	return true
}

// take empties the queue. If isStopped is set, the queue accepts no more.
func (q *confirmer) take(isStopped bool) []confirmation {
	q.mu.Lock()
	defer q.mu.Unlock()
	list := q.waiting
	q.waiting, q.isStopped = nil, isStopped
	return list
}

// run answers the waiting confirmations in batches until ctx is done.
func (q *confirmer) run(ctx context.Context) {
	for isStopped := false; !isStopped; {
		isStopped = ctx.Err() != nil
		q.confirm(ctx, q.take(isStopped))
		var again <-chan time.Time
		if len(q.failed) > 0 {
			again = time.After(repeatAgainAfter)
		}
		select {
		case <-ctx.Done():
		case <-q.wake:
		case <-again:
		}
	}
}

// confirm answers a list, with one query for each kind in it.
func (q *confirmer) confirm(ctx context.Context, list []confirmation) {
	ctx, cancel := context.WithTimeout(ctx, log.AnswerAfter)
	defer cancel()
	var retries, edits, changes, repeats []confirmation
	for _, c := range list {
		switch {
		case c.repeat != nil:
			repeats = append(repeats, c)
		case c.isEdit:
			edits = append(edits, c)
		case c.version.Change.Kind != message.Original:
			changes = append(changes, c)
		default:
			retries = append(retries, c)
		}
	}
	if len(retries) > 0 {
		written, err := q.db.Written(ctx, postgres.Tail{Messages: versionsOf(retries)})
		if err == nil {
			err = q.db.AwaitStandby(ctx)
		}
		q.archiver.Count(err)
		slices.Sort(written)
		for _, c := range retries {
			_, isWritten := slices.BinarySearch(written, c.version.MID)
			c.answered(err != nil || !isWritten)
		}
	}
	if len(edits) > 0 {
		last, err := q.db.LastChanges(ctx, versionsOf(edits))
		q.archiver.Count(err)
		for _, c := range edits {
			c.answered(err != nil || q.log.NeverArrives(last[c.version.MID]))
		}
	}
	if len(changes) > 0 {
		err := q.db.Rewrite(ctx, versionsOf(changes))
		if err == nil {
			err = q.db.AwaitStandby(ctx)
		}
		q.archiver.Count(err)
		for _, c := range changes {
			c.answered(err != nil)
		}
	}
	q.confirmRepeats(ctx, repeats)
}

// confirmRepeats repeats changes under the other IDs of their messages, including the deletions for
// which that has failed before.
func (q *confirmer) confirmRepeats(ctx context.Context, list []confirmation) {
	changes := q.failed
	q.failed = nil
	for _, c := range list {
		changes = append(changes, c.repeat)
	}
	err := q.applyToOtherIDs(ctx, changes)
	for _, c := range list {
		c.answered(err != nil)
	}
	if err != nil {
		q.failed = deletionsOf(changes)
	}
}

func versionsOf(list []confirmation) []message.Message {
	versions := make([]message.Message, len(list))
	for i, c := range list {
		versions[i] = c.version
	}
	return versions
}

// WhenWritten is like [History.WhenStored] for the retry of a message. In a kept channel, the
// answer is partial unless the table has the message.
func (h *History) WhenWritten(channel, mid string, a Answer) {
	retry := confirmation{version: message.Message{Channel: channel, MID: mid}}
	h.log.WhenCopied(h.answerFor(channel, h.confirmer.confirmed(retry, a)))
}

// underAllIDs wraps an answer, so that the change is first repeated under the message's other IDs.
// The answer is partial if the table cannot be asked for them.
func (q *confirmer) underAllIDs(change applied, a Answer) Answer {
	if !q.log.IsKept(change.target.Channel) {
		return a
	}
	change.payload = bytes.Clone(change.payload)
	return Answer{Copied: a.Copied, Stored: func(partial bool) {
		c := confirmation{repeat: &change, answered: func(bool) {}}
		switch {
		case a.Stored == nil:
		case partial: // the cause may be another gateway, while the table works
			a.Stored(true)
		default:
			c.answered = a.Stored
		}
		isQueued := q.add(c)
		if !isQueued {
			c.answered(true)
		}
	}}
}
