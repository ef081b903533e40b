package gateways

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// PublishEvery is the minimum time between two updates that only change counts.
	PublishEvery = 30 * time.Second
	// parallel limits how many gateways of a cluster are polled at once.
	parallel = 32
)

// A Snapshot is the last published state of a cluster.
type Snapshot struct {
	Gateways []Observation
	Mesh     MeshStatus
	// Lost are the pods that [Lost] returned.
	Lost []string
}

// ReadingOf returns the status of a pod's gateway, or nil if it is unknown.
func ReadingOf(all []Observation, pod string) *Reading {
	for _, o := range all {
		if o.Pod == pod {
			return o.Reading
		}
	}
	return nil
}

// A Poller holds the last status of the gateways in each cluster. Safe for concurrent use.
type Poller struct {
	fetch Fetch
	now   func() time.Time

	mu       sync.Mutex
	clusters map[types.NamespacedName]*polled
}

type polled struct {
	debounce  debounce
	published Snapshot
	at        time.Time
	// latest is the last reading, published or not.
	latest   []Observation
	latestAt time.Time
}

// NewPoller returns a poller that reads with fetch. Now is [time.Now], except in tests.
func NewPoller(fetch Fetch, now func() time.Time) *Poller {
	return &Poller{fetch: fetch, now: now, clusters: map[types.NamespacedName]*polled{}}
}

// Poll reads the status of all gateways of a cluster in parallel, and reports whether
// [Poller.Snapshot] has changed.
func (p *Poller) Poll(ctx context.Context, cluster types.NamespacedName, targets []Target) bool {
	all := p.ask(ctx, targets)
	if ctx.Err() != nil {
		return false // the readings are incomplete
	}
	now := p.now()
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.clusters[cluster]
	if c == nil {
		c = &polled{}
		p.clusters[cluster] = c
	}
	c.latest, c.latestAt = all, now
	next := Snapshot{Gateways: all, Mesh: c.debounce.update(CheckMesh(all), now), Lost: Lost(all)}
	urgent := next.Mesh != c.published.Mesh || !slices.Equal(next.Lost, c.published.Lost) ||
		!slices.EqualFunc(all, c.published.Gateways, sameGateway)
	if !urgent && (now.Sub(c.at) < PublishEvery || slices.EqualFunc(all, c.published.Gateways, sameCounts)) {
		return false
	}
	c.published, c.at = next, now
	return true
}

func (p *Poller) ask(ctx context.Context, targets []Target) []Observation {
	// Sorted, because caches list pods in any order.
	targets = slices.SortedFunc(slices.Values(targets), func(a, b Target) int { return cmp.Compare(a.Pod, b.Pod) })
	all := make([]Observation, len(targets))
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, target := range targets {
		all[i].Target = target
		if target.Address == "" {
			continue
		}
		group.Go(func() error {
			// A failure is an observation, too.
			reading, err := p.fetch(ctx, target)
			if err == nil {
				all[i].Reading = reading
			}
			all[i].Refused = errors.Is(err, syscall.ECONNREFUSED)
			return nil
		})
	}
	_ = group.Wait()
	return all
}

// Snapshot returns the last published state of a cluster, or false if there is none.
func (p *Poller) Snapshot(cluster types.NamespacedName) (Snapshot, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.clusters[cluster]; c != nil && !c.at.IsZero() {
		return c.published, true
	}
	return Snapshot{}, false
}

// Latest returns the last readings of a cluster, published or not, and their time.
func (p *Poller) Latest(cluster types.NamespacedName) ([]Observation, time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.clusters[cluster]; c != nil {
		return c.latest, c.latestAt
	}
	return nil, time.Time{}
}

// Keep drops every cluster that is not listed.
func (p *Poller) Keep(clusters map[types.NamespacedName]bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.clusters, func(key types.NamespacedName, _ *polled) bool { return !clusters[key] })
}

// sameGateway compares what is published immediately.
func sameGateway(a, b Observation) bool {
	if a.Pod != b.Pod || (a.Reading == nil) != (b.Reading == nil) {
		return false
	}
	if a.Reading == nil {
		return a.Serving == b.Serving
	}
	return a.Reading.Boot == b.Reading.Boot && a.Reading.Version == b.Reading.Version &&
		a.Reading.Ready == b.Reading.Ready && a.Reading.Draining == b.Reading.Draining &&
		a.Reading.phase() == b.Reading.phase() && slices.Equal(a.Reading.Refusals, b.Reading.Refusals) &&
		a.Reading.rebalance() == b.Reading.rebalance() && a.Reading.Losses() == b.Reading.Losses() &&
		a.Reading.Shortening() == b.Reading.Shortening() && slices.Equal(a.Reading.Origins, b.Reading.Origins) &&
		slices.EqualFunc(a.Reading.Dependencies, b.Reading.Dependencies, sameState)
}

// sameCounts compares what can be published later, if [sameGateway] is true.
func sameCounts(a, b Observation) bool {
	return a.Reading == nil || a.Reading.Connections == b.Reading.Connections && a.Reading.Members == b.Reading.Members &&
		a.Reading.Channels == b.Reading.Channels && len(a.Reading.Peers) == len(b.Reading.Peers) &&
		slices.EqualFunc(a.Reading.Dependencies, b.Reading.Dependencies, sameError)
}

func sameError(a, b Dependency) bool { return a.Error == b.Error }

// DebounceTime is how long a change must last before it counts, unless nothing was known before.
// During rollouts, connections between gateways change all the time.
const DebounceTime = 10 * time.Second

// A debounce delays changes until they have lasted for [DebounceTime].
type debounce struct {
	current MeshStatus
	pending MeshStatus
	since   time.Time
}

// update records the latest status and returns the debounced one.
func (d *debounce) update(v MeshStatus, now time.Time) MeshStatus {
	if d.current.Status == "" {
		// The gateways of a new cluster need time to connect.
		d.current = MeshStatus{metav1.ConditionUnknown, ReasonSettling, "the gateways are connecting to each other"}
	}
	switch {
	case v.Reason == d.current.Reason, d.current.Status == metav1.ConditionUnknown && v.Status != metav1.ConditionFalse:
		d.current, d.pending = v, MeshStatus{}
	case v.Reason != d.pending.Reason:
		d.pending, d.since = v, now
	case now.Sub(d.since) >= DebounceTime:
		d.current, d.pending = v, MeshStatus{}
	}
	return d.current
}
