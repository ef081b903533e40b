// Package push keeps members' devices, and sends notifications to them through the push services.
// Package rooms decides who gets one, and when.
//
// Endpoints and tokens are secrets, and services repeat them in their answers. So an error only has
// the status and a code: see [refusal].
//
// Files: push.go lists the services, devices.go registers devices, content.go says what a push
// shows, plain.go removes Markdown, service.go paces the requests and knows whether they work, and
// request.go makes them. web.go, fcm.go, apns.go and expo.go each speak to one kind of service.
// encrypt.go has RFC 8291, and token.go caches credentials.
package push

import (
	"context"
	"crypto/ecdsa"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/trust"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/meter"
)

// Credentials return the current secrets. Each is set if the settings refer to it.
type Credentials struct {
	WebKey, APNsKey func() *ecdsa.PrivateKey
	FCM             func() *ServiceAccount
	ExpoToken       func() string
}

// Options configure [Pushes]. All fields except Roots, Registerer and Transport are required.
type Options struct {
	// Settings are complete, or nil if pushes are off. Devices can then still be listed and removed.
	Settings    *settings.Push
	Credentials Credentials
	DB          *postgres.DB
	// ValidFrom returns the Unix millisecond from which on a member's tokens must have been issued.
	ValidFrom  func(member string) int64
	Roots      trust.Roots
	Now        func() time.Time
	Logger     *slog.Logger
	Registerer prometheus.Registerer
	// Transport replaces the network, for tests.
	Transport http.RoundTripper
}

// Pushes are the devices and their services. All methods are safe for concurrent use.
type Pushes struct {
	opts     Options
	services []*Service
	// kinds has the kinds of devices that can register.
	kinds []string
	// web and expo are nil if they are off.
	web  *web
	expo *expo
}

// New returns the pushes. It makes no request.
func New(opts Options) *Pushes {
	p, cfg := &Pushes{opts: opts}, opts.Settings
	if cfg == nil {
		return p
	}
	m := meter.NewSet(opts.Registerer, "starling_push_")
	results := m.Counters("notifications_total", "Pushes that a service has accepted (sent), or that never arrive: "+
		"the device is gone, the service has rejected them, or they were an hour late.", "service", "result")
	failures := m.Counters("failures_total", "Attempts to send a push that have failed. They are retried.", "service")
	add := func(kind, name string, pace pace, send func(context.Context, *client, []Push) []Result) {
		s := &Service{Name: name, pace: pace, send: send, client: newClient(pace.requests, opts.Roots, opts.Now)}
		if opts.Transport != nil {
			s.client.http.Transport = opts.Transport
		}
		s.watch(opts.Logger, results.MustCurryWith(prometheus.Labels{"service": name}), failures.WithLabelValues(name))
		p.services, p.kinds = append(p.services, s), slices.Compact(append(p.kinds, kind))
	}
	if cfg.Web != nil {
		p.web = newWeb(cfg.Web, opts.Credentials.WebKey)
		for _, name := range p.web.services() {
			add(protocol.WebDevice, name, singly(), one(p.web.send))
		}
	}
	if cfg.FCM != nil {
		f := &fcm{origin: string(cfg.FCM.URL), account: opts.Credentials.FCM}
		add(protocol.FCMDevice, protocol.FCMDevice, singly(), one(f.send))
	}
	if cfg.APNs != nil {
		a := &apns{cfg: cfg.APNs, key: opts.Credentials.APNsKey}
		add(protocol.APNsDevice, protocol.APNsDevice, singly(), one(a.send))
	}
	if cfg.Expo != nil {
		p.expo = newExpo(string(cfg.Expo.URL), opts.Credentials.ExpoToken)
		add(protocol.ExpoDevice, protocol.ExpoDevice, pace{expoRequests, expoBatch}, p.expo.send)
	}
	return p
}

// one adapts a service that takes one push in each request.
func one(send func(context.Context, *client, *Push) Result) func(context.Context, *client, []Push) []Result {
	return func(ctx context.Context, c *client, list []Push) []Result { return []Result{send(ctx, c, &list[0])} }
}

// IsOn reports whether any service is. p may be nil.
func (p *Pushes) IsOn() bool { return len(p.Services()) > 0 }

// Services returns those that are on. Each browser maker's counts as one. p may be nil.
func (p *Pushes) Services() []*Service {
	if p == nil {
		return nil
	}
	return p.services
}

// service returns nil if the service is off.
func (p *Pushes) service(name string) *Service {
	for _, s := range p.services {
		if s.Name == name {
			return s
		}
	}
	return nil
}

// After returns how long a message stays unread before it is pushed. Pushes must be on.
func (p *Pushes) After() time.Duration { return p.opts.Settings.After.Duration() }

// Run reads Expo's receipts until ctx is done.
func (p *Pushes) Run(ctx context.Context) {
	for p.expo != nil && sleep.For(ctx, time.Minute) {
		p.readReceipts(ctx)
	}
}

// Close closes the connections. Call it after the last request. p may be nil.
func (p *Pushes) Close() {
	for _, s := range p.Services() {
		s.client.http.CloseIdleConnections()
	}
}

// readReceipts removes the devices that Apple or Google have reported to Expo as gone.
func (p *Pushes) readReceipts(ctx context.Context) {
	s := p.service(protocol.ExpoDevice)
	goneAt := make(map[string]int64)
	for device, r := range p.expo.receipts(ctx, s.client) {
		s.note(device.Member, r)
		if r.Outcome == Gone {
			goneAt[device.ID] = r.GoneAt
		}
	}
	p.Forget(ctx, goneAt)
}

// Forget is [postgres.DB.ForgetDevices]. After a failure, the next push finds the devices again.
func (p *Pushes) Forget(ctx context.Context, goneAt map[string]int64) {
	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()
	_ = p.refusalOf(p.opts.DB.ForgetDevices(ctx, goneAt))
}
