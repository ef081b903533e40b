package rooms

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/sleep"
)

// Kinds of requests between gateways. They and their JSON bodies are part of the mesh's wire
// format.
const (
	askChanges = "rooms.changes"
	askVersion = "rooms.version"
)

const (
	// pollPause and maxPollPause limit the time between two polls, unless more changes are waiting.
	pollPause, maxPollPause = 100 * time.Millisecond, 250 * time.Millisecond
	// checkEvery is the time between two checks whether this gateway has missed changes.
	checkEvery = 5 * time.Second
	// askTimeout is so short that a gateway that hangs does not delay the next changes for a second.
	askTimeout = 500 * time.Millisecond
	// maxChanges limits the changes that are handled together.
	maxChanges = 1000
	// maxVersions is how many versions a gateway remembers.
	maxVersions = 256
)

// A follower applies changes of memberships to this gateway's connections.
//
// The gateway that polls the outbox passes the changes to all others and deletes them, whether or
// not all have answered. Each deletion gives the table a new version, a random number that the
// gateways get with the changes. A gateway that finds an unknown version in the database has missed
// changes, and checks all of its members again. That needs no knowledge of the other gateways,
// which a long partition would take away.
type follower struct {
	opts     *Options
	inboxes  *inboxes
	rechecks rechecks
	failed   func(operation string, err error) bool

	applied, reloads  prometheus.Counter
	committed, missed signal

	// polling is held during a poll.
	polling sync.Mutex

	mu sync.Mutex
	// snapshot is the database's at the last poll of the outbox. Without one, nothing is polled.
	snapshot string
	// versions are those up to which this gateway has applied all changes, oldest first.
	versions []int64
}

// A batch has the changes that lead from one version to another.
type batch struct {
	After   int64            `json:"after"`
	Version int64            `json:"version"`
	Changes []archive.Change `json:"changes"`
}

func newFollower(opts *Options, in *inboxes, failed func(string, error) bool, auto promauto.Factory) *follower {
	f := &follower{
		opts: opts, inboxes: in, failed: failed, committed: make(signal, 1), missed: make(signal, 1),
		rechecks: rechecks{grants: opts.Grants, wake: make(signal, 1)},
		versions: []int64{0}, // nothing was deleted yet
		applied: auto.NewCounter(prometheus.CounterOpts{
			Name: "starling_membership_changes_total", Help: "Added and removed memberships that this gateway has applied.",
		}),
		reloads: auto.NewCounter(prometheus.CounterOpts{
			Name: "starling_membership_reloads_total",
			Help: "Times that this gateway read all memberships of its members again, because it had missed changes.",
		}),
	}
	opts.Answers[askChanges] = func(_ context.Context, _ string, body []byte) ([]byte, error) {
		var b batch
		err := json.Unmarshal(body, &b)
		if err == nil {
			f.apply(b)
		}
		return nil, err
	}
	opts.Answers[askVersion] = func(context.Context, string, []byte) ([]byte, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		return json.Marshal(f.versions[len(f.versions)-1])
	}
	return f
}

// Polled reports that this gateway has polled the outbox, at a snapshot of the database. While that
// stays the same, nothing was committed. It does not block.
func (r *Rooms) Polled(snapshot string) {
	f := r.changes
	f.mu.Lock()
	defer f.mu.Unlock()
	if snapshot != f.snapshot {
		f.snapshot = snapshot
		f.committed.raise()
	}
}

// Rest reports that another gateway polls the outbox. It waits for the current poll.
func (r *Rooms) Rest() {
	f := r.changes
	f.polling.Lock()
	defer f.polling.Unlock()
	f.forgetSnapshot()
}

// forgetSnapshot pauses polls until the outbox's next one.
func (f *follower) forgetSnapshot() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.snapshot = ""
}

func (f *follower) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { f.rechecks.run(ctx) })
	running.Go(func() {
		for f.missed.await(ctx) {
			f.reload()
		}
	})
	running.Go(func() {
		for isFirst := true; isFirst || sleep.For(ctx, checkEvery); isFirst = false {
			if f.opts.Grants != nil || f.inboxes.isUsed() {
				f.check(ctx)
			}
		}
	})
	for f.committed.await(ctx) {
		begin := time.Now()
		more, err := f.poll(ctx)
		switch {
		case f.failed("poll", err):
			f.forgetSnapshot()
			sleep.For(ctx, retryPause)
		case more:
			f.committed.raise()
		default:
			// Deleted rows make a poll slow for as long as an old transaction can see them.
			sleep.For(ctx, min(max(pollPause, 4*time.Since(begin)), maxPollPause))
		}
	}
}

// poll passes the next changes to all gateways, and reports whether there may be more.
func (f *follower) poll(ctx context.Context) (more bool, err error) {
	f.polling.Lock()
	defer f.polling.Unlock()
	f.mu.Lock()
	rests := f.snapshot == ""
	f.mu.Unlock()
	if rests {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	changes, err := f.opts.Archive.Changes(ctx, maxChanges)
	if err != nil {
		return false, err
	}
	if len(changes.List) == 0 {
		f.apply(batch{After: changes.After, Version: changes.After})
		return false, nil
	}
	b := batch{After: changes.After, Version: f.opts.Random(), Changes: changes.List}
	f.apply(b)
	f.ask(ctx, askChanges, b)
	return len(b.Changes) == maxChanges, f.opts.Archive.DeleteChanges(ctx, changes, b.Version)
}

// ask returns the answers of the other gateways that answer in time.
func (f *follower) ask(ctx context.Context, kind string, question any) (answers [][]byte) {
	if f.opts.Cluster == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	body, _ := json.Marshal(question) //nolint:errchkjson // cannot fail for strings and numbers
	replies, _ := f.opts.Cluster.Ask(ctx, kind, body)
	for _, r := range replies {
		if r.Err == nil {
			answers = append(answers, r.Body)
		}
	}
	return answers
}

// check finds out whether this gateway has missed changes: from the database, or else from the
// other gateways. It also applies those that are waiting, in case no gateway polls.
func (f *follower) check(ctx context.Context) {
	reading, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	changes, err := f.opts.Archive.Changes(reading, maxChanges)
	if !f.failed("poll", err) {
		f.apply(batch{After: changes.After, Version: changes.After, Changes: changes.List})
		return
	}
	for _, answer := range f.ask(ctx, askVersion, nil) {
		var version int64
		if json.Unmarshal(answer, &version) == nil && version != 0 {
			f.apply(batch{After: version, Version: version})
		}
	}
}

// apply starts to apply changes. If they follow an unknown version, it starts a reload, too.
func (f *follower) apply(b batch) {
	f.mu.Lock()
	if !slices.Contains(f.versions, b.After) {
		f.missed.raise()
	}
	for _, v := range [...]int64{b.After, b.Version} {
		if !slices.Contains(f.versions, v) {
			f.versions = append(f.versions[max(0, len(f.versions)-maxVersions):], v)
		}
	}
	f.mu.Unlock()
	f.applied.Add(float64(len(b.Changes)))
	f.inboxes.changed(b.Changes)
	f.rechecks.add(b.Changes)
}

// reload checks the memberships of all members again.
func (f *follower) reload() {
	var members []string
	if f.opts.Grants != nil {
		members = f.opts.Grants.Members()
	}
	if len(members) == 0 && !f.inboxes.isUsed() {
		return
	}
	f.reloads.Inc()
	f.inboxes.touch(everything)
	for some := range slices.Chunk(members, maxRechecks) {
		var running sync.WaitGroup
		for _, member := range some {
			running.Go(func() { f.opts.Grants.Recheck(member, true) })
		}
		running.Wait()
	}
}
