package hold

import (
	"slices"

	"github.com/starling-realtime/starling/controllers/gateways"
)

// silentFor is how long a pod must be ready to count although its gateway does not respond, in
// seconds. The operator may never reach it.
const silentFor = 60

// counted is [Decision.Counted]. A gateway that counts stays so unless it is held: if it fails
// later, it is taken out, and Kubernetes only counts ready pods.
func (o *Observation) counted(r record, holds bool) (names []string) {
	hasOld := o.has(func(g Gateway) bool { return g.IsReady && !g.IsNew && !r.holds(g) })
	// With one more, as in a rollout, the budget would let two gateways go at once.
	room := *o.Deployment.Spec.Replicas
	for _, g := range o.Gateways {
		if g.IsCounted && (!hasOld || !r.holds(g)) {
			names = append(names, g.Name)
			if g.IsReady {
				room--
			}
		}
	}
	byAge := func(a, b Gateway) int { return a.Created.Compare(b.Created) }
	for _, g := range slices.SortedStableFunc(slices.Values(o.Gateways), byAge) {
		isSuspect := hasOld && (r.holds(g) || holds && g.IsNew)
		if room > 0 && !g.IsCounted && !isSuspect && o.worksLikeOthers(g) {
			names, room = append(names, g.Name), room-1
		}
	}
	return names
}

// worksLikeOthers reports whether a gateway has tried its dependencies, and fails no required one
// that another gateway may be able to use. So in an outage, a replacement counts.
func (o *Observation) worksLikeOthers(g Gateway) bool {
	if g.Reading == nil {
		return o.Mesh.Status != "" && o.isReadyFor(g, silentFor)
	}
	return g.serves() && !slices.ContainsFunc(g.Reading.Dependencies, func(d gateways.Dependency) bool {
		return d.Pending || d.Fails() && !d.Optional && o.has(func(other Gateway) bool { return other.mayUse(d.Name) })
	})
}

// mayUse reports whether a ready gateway is not known to fail a dependency that it has.
func (g Gateway) mayUse(name string) bool {
	if !g.IsReady || g.Reading == nil {
		return g.IsReady && g.IsCounted
	}
	d := g.Reading.Need(name)
	return d != nil && !d.Fails()
}
