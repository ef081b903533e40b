package webhooks

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/hub"
)

const (
	// saveTimeout is how long a stopping gateway waits for the store.
	saveTimeout = 3 * time.Second
	// quietTries is how often a stopping gateway checks for waiting events before it logs that.
	quietTries = 6
	// lastLook is the longest pause between two looks into the store.
	lastLook = time.Minute
)

// ErrLost is the error of a gateway for which [Webhooks.Lost] is not 0.
var ErrLost = errors.New("stopped before the webhooks had the last events")

// A Store keeps the waiting events of a gateway that has stopped without a successor.
type Store interface {
	SaveEvents(ctx context.Context, events []byte) error
	// TakeEvents removes what was saved, and passes it to each, oldest first. After an error, some of
	// it may come again.
	TakeEvents(ctx context.Context, each func(events []byte)) error
}

// A savedEvent is the form of a [record] in a [Store]. Later releases must be able to read it.
type savedEvent struct {
	Event
	Done []string `json:"done,omitempty"`
}

// stranded returns the events that are lost if this gateway stops now, while others with these
// states go on.
func (j *journal) stranded(others map[hub.Boot]state) (list []savedEvent) {
	j.mu.Lock()
	defer j.mu.Unlock()
	hasAll := func(s state) bool { return s.Epoch == j.epoch && s.Next >= j.end() }
	if !slices.ContainsFunc(slices.Collect(maps.Values(others)), hasAll) {
		for i := range j.records {
			list = j.appendOwed(list, &j.records[i], j.first+uint64(i))
		}
	}
	for i := range j.queue {
		list = j.appendOwed(list, &j.queue[i], math.MaxUint64)
	}
	return list
}

// appendOwed appends an event if any webhook still has to get it. The lock is held.
func (j *journal) appendOwed(list []savedEvent, r *record, position uint64) []savedEvent {
	owes := func(h *hook) bool { return j.owes(h, r, position) }
	if r.forgotten || !slices.ContainsFunc(j.hooks, owes) {
		return list
	}
	e := savedEvent{Event: r.Event}
	for _, h := range j.hooks {
		if !owes(h) {
			e.Done = append(e.Done, h.id())
		}
	}
	return append(list, e)
}

// Linger waits until a stop would lose no event, or ctx is done. Call it once the last clients have
// left. With a [Store], it does not wait.
func (w *Webhooks) Linger(ctx context.Context) {
	if w.opts.Store != nil {
		return
	}
	w.isStopping.Store(true)
	for tries := 1; w.hub.Load() != nil && len(w.journal.stranded(nil)) > 0; tries++ {
		staying := states(ctx, w, askState, nil)
		maps.DeleteFunc(staying, func(_ hub.Boot, s state) bool { return s.Stopping })
		waiting := w.journal.stranded(staying)
		if len(waiting) > 0 && tries == quietTries {
			w.opts.Logger.Warn("waiting for a webhook before stopping", "events", len(waiting))
		}
		if len(waiting) == 0 || !sleep.For(ctx, sleep.Backoff(gather, beat, tries)) {
			return
		}
	}
}

// Lost returns how many events [Webhooks.Run] could neither deliver nor hand over when it ended.
func (w *Webhooks) Lost() int64 { return w.lost.Load() }

// save puts events into the store, or reports them as lost.
func (w *Webhooks) save(ctx context.Context, events []savedEvent) {
	if len(events) == 0 {
		return
	}
	var cause any = "no database, and no other gateway"
	if w.opts.Store != nil {
		cause = sleep.AtMost(ctx, saveTimeout, func(ctx context.Context) error {
			encoded, err := json.Marshal(events)
			if err != nil {
				return err
			}
			return w.opts.Store.SaveEvents(ctx, encoded)
		})
	}
	if cause == nil {
		w.opts.Logger.Info("webhook events saved", "count", len(events))
		return
	}
	w.lost.Add(int64(len(events)))
	w.opts.Logger.Error("webhook events lost", "count", len(events), "cause", cause)
}

// watchStore restores events while this gateway leads, until ctx is done. It looks often at first,
// because the old instance of an overlapping deployment saves its events after the new one's start.
func (w *Webhooks) watchStore(ctx context.Context) {
	for since := time.Now(); sleep.For(ctx, min(beat+time.Since(since)/10, lastLook)); {
		if w.journal.leads() {
			w.restore(ctx)
		} else {
			since = time.Now()
		}
	}
}

// restore moves the store's events into the journal. If another gateway leads, it puts them back.
func (w *Webhooks) restore(ctx context.Context) {
	events := w.takeSaved(ctx)
	if len(events) == 0 {
		return
	}
	records := make([]record, len(events))
	for i, e := range events {
		records[i] = record{Event: e.Event, at: time.Now(), done: e.Done}
	}
	if !w.journal.restore(records) && !w.journal.elect(states(ctx, w, askState, nil), records...) {
		w.save(context.WithoutCancel(ctx), events)
		return
	}
	w.journal.correctPresence(records, lookIn(w.hub.Load()))
	w.opts.Logger.Info("webhook events restored", "count", len(events))
	w.poke()
}

// takeSaved empties the store. Gateways that stop together save the same events, which it returns
// once.
func (w *Webhooks) takeSaved(ctx context.Context) (all []savedEvent) {
	seen := make(map[string]bool)
	err := w.opts.Store.TakeEvents(ctx, func(encoded []byte) {
		var events []savedEvent
		if err := json.Unmarshal(encoded, &events); err != nil {
			w.opts.Logger.Error("webhook events lost", "cause", err)
		}
		for _, e := range events {
			if !seen[e.ID] {
				all, seen[e.ID] = append(all, e), true
			}
		}
	})
	if err != nil { // the database's own health check reports that
		w.opts.Logger.Debug("reading saved webhook events failed", "error", err)
	}
	return all
}

// restore adds saved events, or returns false if this gateway does not lead.
func (j *journal) restore(saved []record) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.isLeading() {
		j.addSaved(saved)
	}
	return j.isLeading()
}

// addSaved adds those of some events that the journal lacks. The lock is held.
func (j *journal) addSaved(saved []record) {
	if len(saved) == 0 {
		return
	}
	known := make(map[string]bool, len(j.records))
	for i := range j.records {
		known[j.records[i].ID] = true
	}
	for _, r := range saved {
		if !known[r.ID] {
			j.add(r)
		}
	}
}

// correctPresence reports the subjects of restored events again, if their last event is outdated.
func (j *journal) correctPresence(restored []record, look look) {
	reported := make(map[subject]bool)
	var order []subject
	for i := range restored {
		if s, present := restored[i].subject(); restored[i].isPresence() {
			reported[s], order = present, append(order, s)
		}
	}
	j.mu.Lock()
	for i := range j.records {
		if s, present := j.records[i].subject(); j.records[i].isPresence() {
			reported[s] = present
		}
	}
	j.mu.Unlock()
	// Backwards, so that members leave before their channel is vacated.
	for _, s := range slices.Backward(order) {
		look(s, func(present bool) {
			j.mu.Lock()
			defer j.mu.Unlock()
			if j.isLeading() && present != reported[s] {
				j.report(s, present)
				reported[s] = present
			}
		})
	}
}
