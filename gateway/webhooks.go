package gateway

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/hub"
)

// newWebhooks returns nil if no webhooks are configured.
func (b *builder) newWebhooks() *webhooks.Webhooks {
	if len(b.cfg.Webhooks) == 0 {
		return nil
	}
	targets := make([]webhooks.Target, len(b.cfg.Webhooks))
	for i, hook := range b.cfg.Webhooks {
		targets[i] = b.webhookTarget(hook, b.access.webhooks[i])
		if same := func(t webhooks.Target) bool { return t.Name == targets[i].Name }; slices.ContainsFunc(targets[:i], same) {
			targets[i].Name += fmt.Sprintf("#%d", i)
		}
	}
	opts := webhooks.Options{
		Boot: b.boot, Cluster: b.cluster, Targets: targets, Answers: b.answers, NextID: b.ids.next,
		Random: rand.Float64, Roots: b.access.roots, Transport: b.transport, Logger: b.logger, Registerer: b.registry,
	}
	if b.db != nil && slices.ContainsFunc(b.cfg.Webhooks, hasEvents) {
		opts.Store = b.db
	}
	return webhooks.New(opts)
}

// hasEvents reports whether a webhook gets more than notices, which have a table of their own.
func hasEvents(hook settings.Webhook) bool {
	return slices.ContainsFunc(hook.Events, func(e settings.WebhookEvent) bool { return e != settings.MessagesUnread })
}

// webhookTarget returns the target of a webhook. keys is nil if the webhook belongs to a Pusher
// app.
func (b *builder) webhookTarget(hook settings.Webhook, keys func() [][]byte) webhooks.Target {
	t := webhooks.Target{
		URL: hook.URL, Key: hook.URL + " " + hook.App, Private: hook.AllowPrivateNetworks,
		Notices: slices.Contains(hook.Events, settings.MessagesUnread),
	}
	if to, err := url.Parse(hook.URL); err == nil {
		t.Name = to.Host // paths and queries can contain tokens
	}
	matches := func(string) bool { return true }
	if hook.Channels != nil {
		matches = auth.MatchChannels(hook.Channels)
	}
	t.Wants = func(e settings.WebhookEvent, channel string) bool {
		return slices.Contains(hook.Events, e) && matches(channel)
	}
	if keys != nil {
		t.Format = webhooks.Native(keys)
		return t
	}
	app := b.access.apps[slices.IndexFunc(b.access.apps, func(a *auth.App) bool { return a.ID == hook.App })]
	t.Format = webhooks.Pusher(app)
	wants := t.Wants
	t.Wants = func(e settings.WebhookEvent, channel string) bool {
		return wants(e, channel) && webhooks.InPusher(app, e, channel)
	}
	return t
}

// reportMessage passes a client's message to the webhooks that report it.
func (g *Gateway) reportMessage(mid, connection string, m actions.Message) {
	if g.webhooks.Wants(settings.ClientEvent, m.Channel) {
		g.webhooks.Publish(mid, m.Channel, m.Scope.From, webhooks.Message{
			Type: m.Type, Payload: m.Payload, About: m.Scope.About, Connection: connection,
		})
	}
}

// reportChange passes an edit or deletion that this gateway has accepted to the webhooks that
// report it.
func (b *builder) reportChange(e *hub.Event) {
	if b.webhooks != nil {
		b.webhooks.Change(changeOf(e))
	}
}

// reportEnd does the same for the end of an open message: see [history.Config].
func (b *builder) reportEnd(e *hub.Event) {
	if b.webhooks != nil {
		b.webhooks.End(changeOf(e), e.UnixMilli)
	}
}

func changeOf(e *hub.Event) webhooks.Event {
	report := webhooks.Event{
		Type: settings.MessageDeleted, Channel: e.Channel, Member: e.Change.By, MID: e.MID, Rev: e.Change.Rev,
		About: e.About,
	}
	if !e.Change.Deleted {
		report.Type, report.Message = settings.MessageEdited, &webhooks.Message{Type: e.Change.Type, Payload: e.Payload}
	}
	return report
}

// runWebhooks delivers events, if webhooks are configured. Call it once the hub has the presence of
// all other gateways.
func (g *Gateway) runWebhooks() {
	if g.webhooks != nil && g.ctx.Err() == nil {
		g.webhooks.Run(g.ctx, g.hub)
	}
}
