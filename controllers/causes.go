package controllers

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// annotationCauses has the causes of a hold as JSON. It is written together with the pause, so that
// the hold outlasts restarts of the operator and of the gateway that has failed.
const annotationCauses = "realtime.starling.dev/held-for"

const (
	// maxCauses and maxCauseError keep the annotation small, whatever gateways report.
	maxCauses, maxCauseError = 32, 600
	// noticeWithin is how much later than another gateway one may notice the same failure, in seconds.
	noticeWithin = 15
)

// A cause is a reason to hold a rollout: a dependency that only the old gateways could use, or an
// origin that only they allow.
type cause struct {
	Name   string `json:"name,omitempty"`
	Origin string `json:"origin,omitempty"`
	// Error and Since describe the first failure. Later ones would only make the Deployment change.
	Error string    `json:"error"`
	Since time.Time `json:"since,omitzero"`
	// InUse is set if real use has failed. Then only real use can show that it works.
	InUse bool `json:"inUse,omitempty"`
	// History is a checksum of spec.history, for a removed keep.
	History uint32 `json:"history,omitempty"`
	// Previous has the revisions of the gateways that the hold protects. It is the same in all causes.
	Previous []string `json:"previous,omitempty"`
}

func (c cause) isOrigin() bool { return c.Origin != "" }

func (c cause) protects(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.Contains(c.Previous, revisionOf(pod))
}

// holds reports whether a pod has a template that has been held.
func (c cause) holds(o *observation, pod *corev1.Pod) bool {
	return !c.protects(pod) && (len(c.Previous) > 0 || isNew(o, pod))
}

// previous returns [cause.Previous].
func previous(o *observation) (revisions []string) {
	if stored := storedCauses(o.deployment); len(stored) > 0 && len(stored[0].Previous) > 0 {
		return stored[0].Previous
	}
	for i := range o.pods {
		pod := &o.pods[i]
		isHeld := held(o.deployment) && revisionOf(pod) == o.revision
		if revisionOf(pod) != "" && !isHeld && !isNew(o, pod) {
			revisions = append(revisions, revisionOf(pod))
		}
	}
	slices.Sort(revisions)
	return slices.Compact(revisions)
}

// storedCauses returns the causes for which a rollout is held.
func storedCauses(d *appsv1.Deployment) (all []cause) {
	if held(d) && json.Unmarshal([]byte(d.Annotations[annotationCauses]), &all) != nil {
		return nil
	}
	return all
}

// A comparison has the gateways with the wanted template, and the ready ones with another.
type comparison struct {
	fresh, old []gateways.Observation
	now        time.Time
	spec       *v1alpha1.RealtimeClusterSpec
}

func compareGenerations(o *observation) comparison {
	fresh, old := generations(o)
	return comparison{fresh, slices.DeleteFunc(old, isAbsent), o.now, &o.cluster.Spec}
}

func (c comparison) history() uint32 {
	text, _ := json.Marshal(c.spec.History) //nolint:errchkjson // it came from JSON
	return crc32.ChecksumIEEE(text)
}

func isAbsent(g gateways.Observation) bool { return g.Reading == nil || !g.Reading.Ready }

// causes returns the stored causes that have not been disproved, and any new ones.
func causes(o *observation) []cause {
	c := compareGenerations(o)
	all := slices.DeleteFunc(storedCauses(o.deployment), c.isOver)
	if len(c.old) > 0 || held(o.deployment) { // otherwise, there is nothing to protect
		all = c.withFailures(all)
	}
	for _, found := range lockedOut(o) {
		if len(all) < maxCauses && !slices.ContainsFunc(all, func(known cause) bool { return known.Origin == found.Origin }) {
			all = append(all, found)
		}
	}
	protected := previous(o)
	for i := range all {
		all[i].Previous = protected
	}
	return all
}

// withFailures adds the dependencies that only new gateways cannot use.
func (c comparison) withFailures(all []cause) []cause {
	for _, g := range c.fresh {
		if isAbsent(g) {
			continue
		}
		for _, d := range g.Reading.Dependencies {
			switch i := slices.IndexFunc(all, func(known cause) bool { return known.Name == d.Name }); {
			case d.Error == "" || d.Name == gateways.Origins:
			case i >= 0:
				all[i].InUse = all[i].InUse || d.FailsInUse()
			case c.isRegression(d) && len(all) < maxCauses:
				since := c.now.Add(-time.Duration(d.FailingSeconds * float64(time.Second))).UTC().Truncate(time.Second)
				found := cause{Name: d.Name, Error: clip(d.Error, maxCauseError), Since: since, InUse: d.FailsInUse()}
				if d.Name == gateways.Keep {
					found.History = c.history()
				}
				all = append(all, found)
			}
		}
	}
	return all
}

// isOver reports whether the new gateways have shown that they can use a dependency, or the old
// ones that they cannot either. That no gateway complains any more shows neither.
func (c comparison) isOver(known cause) bool {
	if known.isOrigin() {
		return allowsOrigin(c.spec.Auth.AllowedOrigins, known.Origin)
	}
	if d := c.failure(known.Name); d != nil {
		longest := *d // the gateway forgets when it restarts
		longest.FailingSeconds = max(d.FailingSeconds, c.now.Sub(known.Since).Seconds())
		works, isShared := c.amongOld(longest)
		// A probe that is only unsure would not have begun a hold either.
		if isShared || c.isRegression(longest) {
			return d.Name == known.Name && isShared && !works
		}
	}
	if len(c.fresh) == 0 || c.silent() != "" {
		return false
	}
	// Real use never proves a keep, but a gateway reviews changed history rules when it starts.
	hasOtherRules := known.History != 0 && known.History != c.history()
	return !known.InUse || hasOtherRules || slices.ContainsFunc(c.fresh, func(g gateways.Observation) bool {
		isRemoved := g.Reading.Need(known.Name) == nil
		return isRemoved || g.Reading.HasProven(known.Name)
	})
}

// failure returns the current failure of a dependency on a new gateway, or nil.
func (c comparison) failure(name string) *gateways.Dependency {
	for _, g := range c.fresh {
		if g.Reading == nil {
			continue
		}
		if d := g.Reading.Need(name); d != nil && d.Error != "" {
			return d
		}
	}
	return nil
}

// silent returns a new gateway that has not tried all of its dependencies, or an empty string.
func (c comparison) silent() string {
	isPending := func(d gateways.Dependency) bool { return d.Pending }
	for _, g := range c.fresh {
		if isAbsent(g) || slices.ContainsFunc(g.Reading.Dependencies, isPending) {
			return g.Pod
		}
	}
	return ""
}

// isRegression reports whether a new gateway's failure is its own. It is not if the old gateways
// have failed for as long: replacing them loses nothing, and may repair something else.
func (c comparison) isRegression(d gateways.Dependency) bool {
	works, isShared := c.amongOld(d)
	return works || !isShared && !d.Unsure
}

// amongOld reports whether an old gateway can use a dependency, and whether one has the same
// failure. An outage that began later explains nothing.
func (c comparison) amongOld(d gateways.Dependency) (works, isShared bool) {
	for _, g := range c.old {
		switch other := g.Reading.Need(d.Name); {
		case other == nil || other.Pending:
		case other.Error == "":
			works = true
		case (other.Fails() || d.Unsure) && other.FailingSeconds+noticeWithin >= d.FailingSeconds:
			isShared = true
		}
	}
	return works, isShared
}

// regression returns what a rollout must wait for because of its new gateways, or an empty string.
// Once it is held, they must all report: an old gateway is removed as soon as the hold ends.
func regression(o *observation) string {
	c := compareGenerations(o)
	if all := causes(o); len(all) > 0 {
		if i := slices.IndexFunc(all, cause.isOrigin); i >= 0 {
			return all[i].Error
		}
		// One that fails now is the most useful to know.
		first := all[max(0, slices.IndexFunc(all, func(known cause) bool { return c.failure(known.Name) != nil }))]
		if d := c.failure(first.Name); d != nil {
			return fmt.Sprintf("the new gateways can use %s: %s", d.Name, d.Error)
		}
		return fmt.Sprintf("the new gateways show that they can use %s, which failed earlier: %s", first.Name, first.Error)
	}
	if pod := c.silent(); pod != "" && held(o.deployment) {
		return "gateway " + pod + " has reported its dependencies"
	}
	return ""
}
