package hold

import (
	"cmp"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// An Observation is the state of a cluster.
type Observation struct {
	Now time.Time
	// Spec has its defaults, and Template is the hash of its pod template.
	Spec     *v1alpha1.RealtimeClusterSpec
	Template string
	// Deployment is nil if there is none. Revision is that of its latest pods, or empty if unknown.
	Deployment *appsv1.Deployment
	Revision   string
	// Gateways leaves out those that are terminating.
	Gateways []Gateway
	Mesh     gateways.MeshStatus
}

// A Gateway is a pod, and what its gateway reports.
type Gateway struct {
	// Revision is Kubernetes' hash of the pod's template.
	Name, Revision string
	// HasSettings is set if it has the wanted image and settings, and IsNew if it also has the rest of
	// the wanted template.
	HasSettings, IsNew bool
	// IsReady is the pod's condition. IsCounted is set if it was in [Decision.Counted] before.
	IsReady, IsCounted  bool
	Created, ReadySince time.Time
	AllowedOrigins      []string
	// Reading is nil if it does not respond.
	Reading *gateways.Reading
}

func (g Gateway) isAbsent() bool   { return g.Reading == nil || !g.Reading.Ready }
func (g Gateway) isTakenOut() bool { return g.Reading != nil && g.Reading.IsTakenOut() }
func (g Gateway) serves() bool     { return !g.isAbsent() && g.IsReady }

// A Decision says what the operator must do.
type Decision struct {
	// Holds pauses the rollout, unless TriesTemplate lets it replace one held gateway.
	Holds, TriesTemplate bool
	// Causes is the value of [resources.AnnotationHeldFor], or empty.
	Causes string
	// About names what a hold is about. Why says what it waits for, and what the user can do.
	About, Why string
	// BlocksGrowth is set if more replicas would start gateways with a held template.
	BlocksGrowth bool
	// Held names the gateways whose failures the hold is about, unless they fail clients: that is an
	// outage, too. After the hold, it names those that are out and wait to be replaced.
	Held []string
	// Out has the gateways that must have no clients, with the reason for their drain.
	Out map[string]string
	// Counted names the gateways that the disruption budget may count on.
	Counted []string
}

// Decide returns the decision for a cluster.
func Decide(o *Observation) (d Decision) {
	if o.Deployment == nil {
		return d
	}
	stored := recordOf(o.Deployment)
	r := o.update(stored)
	d.Holds, d.About, d.Why = o.holds(stored, r), r.about(), "the rollout is paused "+o.why(r)
	if !d.Holds {
		r = record{}
	}
	d.Causes, d.TriesTemplate, d.BlocksGrowth = r.String(), o.triesTemplate(r), o.blocksGrowth(r, d.Holds)
	d.Out, d.Counted = o.unfit(r), o.counted(r, d.Holds)
	for _, g := range o.Gateways {
		hurts := !g.isAbsent() && d.Out[g.Name] == "" && slices.ContainsFunc(g.Reading.Dependencies, StopsClients)
		if r.holds(g) && !hurts || d.Out[g.Name] != "" && o.isAbandoned(g) {
			d.Held = append(d.Held, g.Name)
		}
	}
	return d
}

// IsHeld reports whether the operator holds the rollout of a Deployment, which may be nil. With
// causes, it need not be paused: see [Decision.TriesTemplate].
func IsHeld(d *appsv1.Deployment) bool {
	return d != nil && d.Annotations[resources.AnnotationHeld] != "" &&
		(d.Spec.Paused || d.Annotations[resources.AnnotationHeldFor] != "")
}

// IsRolling reports whether a Deployment has pods to replace. It is false until the Deployment
// controller has seen the latest change.
func IsRolling(d *appsv1.Deployment) bool {
	return d.Status.ObservedGeneration >= d.Generation && d.Status.UpdatedReplicas < d.Status.Replicas
}

// holds is [Decision.Holds]. A user's pause does not end a hold, which would forget its causes.
func (o *Observation) holds(stored, r record) bool {
	isHeld, d := IsHeld(o.Deployment), o.Deployment
	switch {
	case o.Spec.Rollout.Guard == v1alpha1.GuardNone:
		return false
	case slices.ContainsFunc(r.causes, cause.isOrigin):
		return true
	case *d.Spec.Replicas == 0: // no gateway is left to protect, and none could disprove a cause
		return false
	case o.has(func(g Gateway) bool { return stored.protects(g) && g.IsNew }): // the user has gone back
		return false
	case isHeld && d.Annotations[resources.AnnotationHeld] != o.Template:
		return o.has(r.protects)
	case isHeld: // an old gateway is removed as soon as the hold ends
		return len(r.causes) > 0 || o.silent() != "" || o.Mesh.Status != metav1.ConditionTrue
	}
	isSplit := o.Mesh.Status == metav1.ConditionFalse &&
		(o.Mesh.Reason == gateways.ReasonSplit || o.Mesh.Reason == gateways.ReasonGhost)
	isActive := o.Spec.Rollout.Policy != v1alpha1.RolloutPaused && IsRolling(d)
	return isActive && (len(r.causes) > 0 || isSplit && o.startsGateways())
}

// startsGateways reports whether gateways with the wanted template are yet to start, or started
// recently.
func (o *Observation) startsGateways() bool {
	d := o.Deployment
	return d.Status.UpdatedReplicas < min(*d.Spec.Replicas, d.Status.Replicas) || o.has(func(g Gateway) bool {
		return g.HasSettings && !o.isReadyFor(g, d.Spec.MinReadySeconds)
	})
}

// triesTemplate reports whether a template has inherited a hold, and so needs a gateway with which
// to disprove its causes. A missing origin needs no gateway: the spec shows it.
func (o *Observation) triesTemplate(r record) bool {
	d := o.Deployment
	if !IsHeld(d) || len(r.causes) == 0 || slices.ContainsFunc(r.causes, cause.isOrigin) {
		return false
	}
	// Kubernetes would replace a protected gateway that does not count as available.
	const margin = 5
	isYoung := func(g Gateway) bool {
		return r.protects(g) && !g.isTakenOut() && !o.isReadyFor(g, resources.TimesOf(o.Spec).MinReady+margin)
	}
	return !o.has(isYoung) &&
		(d.Annotations[resources.AnnotationHeld] != o.Template || !d.Spec.Paused || d.Status.UpdatedReplicas == 0)
}

// blocksGrowth is [Decision.BlocksGrowth]. Kubernetes divides replicas among all ReplicaSets that
// have pods, also right after the hold. A hold for an origin usually begins before there is one.
func (o *Observation) blocksGrowth(r record, holds bool) bool {
	d := o.Deployment
	if len(r.causes) > 0 && !o.has(r.holds) {
		return slices.ContainsFunc(r.causes, func(c cause) bool { return !c.isOrigin() })
	}
	saysPaused := func(c appsv1.DeploymentCondition) bool { return c.Reason == "DeploymentPaused" }
	return holds || IsHeld(d) || !d.Spec.Paused && slices.ContainsFunc(d.Status.Conditions, saysPaused)
}

// why continues [Decision.Why].
func (o *Observation) why(r record) string {
	const advice = "; repair that, or apply a corrected manifest or the previous one"
	if i := slices.IndexFunc(r.causes, cause.isOrigin); i >= 0 {
		return "until " + lockedOut(r.causes[i].Origin)
	}
	for _, c := range r.causes { // one that fails now is the most useful to know
		if d := o.failure(c.Name); d != nil {
			return "until the new gateways can use " + d.Name + ": " + d.Error + advice
		}
	}
	switch {
	case len(r.causes) > 0:
		c := r.causes[0]
		return "until the new gateways show that they can use " + c.Name + ", which failed earlier: " + c.Error + advice
	case o.Mesh.Status == metav1.ConditionTrue:
		return "until gateway " + o.silent() + " has reported its dependencies" + advice
	case o.Mesh.Status == metav1.ConditionFalse:
		return "until all gateways are connected to each other: " + o.Mesh.Message + advice
	}
	return "because the state of the mesh is unknown: " + cmp.Or(o.Mesh.Message, "the gateways have not been polled yet")
}

func (o *Observation) has(matches func(Gateway) bool) bool {
	return slices.ContainsFunc(o.Gateways, matches)
}

func oldest(all []Gateway) Gateway {
	return slices.MinFunc(all, func(a, b Gateway) int { return a.Created.Compare(b.Created) })
}

func (o *Observation) isReadyFor(g Gateway, seconds int32) bool {
	return g.IsReady && o.Now.Sub(g.ReadySince) >= time.Duration(seconds)*time.Second
}
