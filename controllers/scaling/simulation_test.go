package scaling

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// A simulation plays the Deployment and ReplicaSet controllers, the kubelet, users and the
// operator, one event at a time and in any order.
type simulation struct {
	rnd                  *rand.Rand
	desired              int32
	replicas             int32
	generation, observed int
	template             int
	pods                 []*simPod
	cache                []Gateway // the operator's, which may be stale
	created              int
	byHand               bool // a user has scaled down the Deployment, and the ReplicaSet has not acted yet
	log                  strings.Builder
	violations           []string
	lowered              int
}

type simPod struct {
	Gateway
	template, left int  // left is how long it still drains
	scaled         bool // removed by a scale-down
	stopped        bool // scaled to zero during a rollout
}

func newSimulation(seed uint64) *simulation {
	s := &simulation{rnd: rand.New(rand.NewPCG(seed, seed)), desired: 3, replicas: 3}
	return s
}

func (s *simulation) logf(format string, args ...any) { fmt.Fprintf(&s.log, format+"\n", args...) }

func (s *simulation) fail(format string, args ...any) {
	s.violations = append(s.violations, fmt.Sprintf(format, args...))
}

func (s *simulation) live() []*simPod {
	return slices.DeleteFunc(slices.Clone(s.pods), func(p *simPod) bool { return p.Terminating })
}

func (s *simulation) gateways() []Gateway {
	var all []Gateway
	for _, p := range s.pods {
		g := p.Gateway
		g.Outdated = p.template != s.template
		all = append(all, g)
	}
	return all
}

func (s *simulation) rolling() bool {
	return slices.ContainsFunc(s.live(), func(p *simPod) bool { return p.template != s.template })
}

func (s *simulation) state(pods []Gateway) State {
	return State{
		Desired: s.desired, Exists: true, Current: s.replicas,
		Observed: s.observed == s.generation, Rolling: s.rolling(), Gateways: pods,
	}
}

// reconcile plays the operator. It plans again with live data before it scales down.
func (s *simulation) reconcile() {
	step := Plan(s.state(s.cache))
	for _, p := range s.pods {
		p.Marked = (p.Marked || slices.Contains(step.Mark, p.Name)) && !slices.Contains(step.Unmark, p.Name)
	}
	if len(step.Mark) > 0 {
		s.logf("operator: want %d, have %d: mark %s", s.desired, s.replicas, step.Victim)
	}
	if step.Replicas < s.replicas {
		step = Plan(s.state(s.gateways()))
	}
	if step.Replicas == s.replicas {
		return
	}
	switch {
	case step.Replicas > s.replicas && step.Replicas != s.desired:
		s.fail("raised to %d, not to the %d wanted", step.Replicas, s.desired)
	case step.Replicas < s.replicas:
		s.checkLowering(step)
	}
	s.logf("operator: want %d, have %d: scale to %d %s", s.desired, s.replicas, step.Replicas, step.Victim)
	s.replicas = step.Replicas
	s.generation++
}

func (s *simulation) checkLowering(step Step) {
	s.lowered++
	if step.Replicas == 0 && s.desired == 0 && s.rolling() {
		for _, p := range s.pods {
			p.stopped = true
		}
		return
	}
	if step.Replicas != s.replicas-1 || step.Replicas < s.desired {
		s.fail("lowered from %d to %d, %d wanted", s.replicas, step.Replicas, s.desired)
	}
	if len(s.live()) < len(s.pods) {
		s.fail("lowered while a gateway drains")
	}
	if s.rolling() && !slices.ContainsFunc(s.live(), func(p *simPod) bool { return p.Unschedulable }) {
		s.fail("lowered during a rollout")
	}
}

// control plays the Deployment and ReplicaSet controllers. It creates and removes
// all surplus pods at once.
func (s *simulation) control() {
	s.observed = s.generation
	live := s.live()
	limit := int(s.replicas)
	if s.rolling() {
		limit++ // the surge
	}
	for n := len(live); n < limit; n++ {
		s.created++
		s.pods = append(s.pods, &simPod{
			Name: fmt.Sprintf("g%03d", s.created), Revision: fmt.Sprint(s.template), Unschedulable: s.rnd.IntN(4) == 0, template: s.template,
		})
	}
	if n := len(live) - limit; n > 0 {
		slices.SortFunc(live, func(a, b *simPod) int { return s.surplus(a) - s.surplus(b) })
		for _, p := range live[:n] {
			s.end(p, !s.byHand && p.template == s.template) // the rollout removes outdated ones anyway
		}
	}
	s.byHand = s.byHand && len(s.live()) > int(s.replicas) // the surge ends later
	// A rollout removes an old pod when enough pods are ready.
	unready := slices.ContainsFunc(s.live(), func(p *simPod) bool { return !p.Ready })
	if s.rolling() && !unready && len(s.live()) > int(s.replicas) {
		for _, p := range s.live() {
			if p.template != s.template {
				s.end(p, false)
				break
			}
		}
	}
}

// surplus is the order in which a ReplicaSet removes pods.
func (s *simulation) surplus(p *simPod) int {
	switch {
	case p.template != s.template:
		return 0
	case p.Unschedulable:
		return 1
	case !p.Ready:
		return 2
	case p.Marked:
		return 3
	}
	return 4
}

func (s *simulation) end(p *simPod, scaled bool) {
	p.Terminating, p.left, p.scaled = true, 1+s.rnd.IntN(5), scaled
	s.logf("terminate %s", p.Name)
	n := 0
	for _, p := range s.pods {
		if p.scaled && !p.stopped {
			n++
		}
	}
	if n > 1 {
		s.fail("%d gateways drain because of a scale-down", n)
	}
}

// advance lets time pass: pods start, drain and accept clients.
func (s *simulation) advance() {
	for _, p := range s.pods {
		switch {
		case p.Terminating:
			p.left--
		case p.Unschedulable:
			p.Unschedulable = s.rnd.IntN(3) > 0
		default:
			p.Ready = p.Ready || s.rnd.IntN(2) == 0
			p.Connections = s.rnd.IntN(100)
		}
	}
	s.pods = slices.DeleteFunc(s.pods, func(p *simPod) bool { return p.Terminating && p.left < 0 })
}

// act plays a user, who scales the cluster or the Deployment, or changes the spec.
func (s *simulation) act() {
	switch s.rnd.IntN(4) {
	case 0, 1:
		s.desired = int32(s.rnd.IntN(7))
		s.logf("user: scale the cluster to %d", s.desired)
	case 2:
		if to := int32(s.rnd.IntN(9)); to != s.replicas {
			s.logf("user: scale the Deployment from %d to %d", s.replicas, to)
			s.byHand = s.byHand || int(to) < len(s.live())
			s.replicas = to
			s.generation++
		}
	default:
		s.template++
		s.generation++
		s.logf("user: change the template")
	}
}

// run simulates n events, with or without changes by users.
func (s *simulation) run(n int, users bool) {
	for range n {
		switch s.rnd.IntN(8) {
		case 0, 1, 2:
			s.reconcile()
		case 3, 4:
			s.control()
		case 5:
			s.advance()
		case 6:
			s.cache = s.gateways()
		default:
			if users && s.rnd.IntN(3) == 0 {
				s.act()
			}
		}
	}
}
