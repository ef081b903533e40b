package gateways

import (
	"slices"
	"strings"
	"time"
)

// A Dependency is something that a gateway needs, such as its database. The operator treats all of
// them alike, so gateways can add more.
type Dependency struct {
	// Name is the same on all gateways. A name such as "a/b" is a part of "a", and fails with it.
	Name string `json:"name"`
	// Optional is set if a failure need not stop joins or messages.
	Optional bool `json:"optional"`
	// Pending is set until the gateway has tried it.
	Pending bool `json:"pending"`
	// Use says what real use has shown, for a dependency whose failure can end without a repair.
	Use string `json:"use"`
	// Error is empty unless it fails. Problem then says what does not work, and Reason is for the
	// condition Degraded.
	Error          string  `json:"error"`
	Problem        string  `json:"problem"`
	Reason         string  `json:"reason"`
	FailingSeconds float64 `json:"failingSeconds"`
	// Unsure is set if the evidence is weak or old, as when only a probe has failed.
	Unsure bool `json:"unsure"`
	// Evidence is [Unsettled], [Tested] or empty.
	Evidence string `json:"evidence"`
}

// Values of [Dependency.Evidence].
const (
	// Unsettled means that a difference from other gateways proves nothing, as when an outage has just
	// begun or ended. FailingSeconds is still set after its end.
	Unsettled = "unsettled"
	// Tested means that the gateway's own test fails, and not only real use.
	Tested = "tested"
)

// Patience is how long a dependency may fail, because it may be restarting.
const Patience = 20 * time.Second

// NoticeWithin is how much later than another gateway one may notice an outage.
// Gateways test the bucket and the endpoint for checks every 30 s.
const NoticeWithin = 40 * time.Second

// FailingFor returns how long it has failed.
func (d *Dependency) FailingFor() time.Duration {
	return time.Duration(d.FailingSeconds * float64(time.Second))
}

// Works reports whether the gateway can use the dependency, and others would know that by now.
func (d *Dependency) Works() bool { return d.Error == "" && !d.Pending && d.Evidence != Unsettled }

// Fails reports whether the gateway is sure that it cannot use the dependency at the moment.
func (d *Dependency) Fails() bool { return d.Error != "" && !d.Unsure }

// KeepsFailing reports whether it has failed for longer than [Patience].
func (d *Dependency) KeepsFailing() bool { return d.Fails() && d.FailingFor() >= Patience }

// Values of [Dependency.Use].
const (
	UseFailing = "failing"
	UseWorking = "working"
	UseUnknown = "unknown"
)

// The dependencies that the operator knows by name.
const (
	// Keep fails if the history rules keep fewer channels than before.
	Keep = "storage.postgres/keep"
	// Origins holds no rollout, because members can make origins up: see [Reading.Origins].
	Origins = "auth.allowedOrigins"
)

// FailsInUse reports whether the dependency has a failure whose end proves nothing: see
// [Reading.HasProven].
func (d *Dependency) FailsInUse() bool { return d.Use == UseFailing }

// HasProven reports whether real use of a dependency succeeds on the gateway.
func (r *Reading) HasProven(name string) bool {
	d := r.Need(name)
	return d != nil && d.Use == UseWorking
}

// Need returns the dependency with a name, or the one that it is a part of if that fails. It
// returns nil if the gateway has neither.
func (r *Reading) Need(name string) *Dependency {
	i := slices.IndexFunc(r.Dependencies, func(d Dependency) bool {
		return d.Name == name || d.Fails() && strings.HasPrefix(name, d.Name+"/")
	})
	if i < 0 {
		return nil
	}
	return &r.Dependencies[i]
}

// sameState compares dependencies without their times and errors, which can change with each poll.
func sameState(a, b Dependency) bool {
	return a.Name == b.Name && a.Pending == b.Pending && (a.Error == "") == (b.Error == "") && a.Unsure == b.Unsure &&
		a.KeepsFailing() == b.KeepsFailing() && a.Use == b.Use && a.Evidence == b.Evidence
}
