package gateway

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/checks"
)

// Recheck makes all gateways check again what a member may do in its channels, and returns when the
// answers apply. After an error, call it again.
func (g *Gateway) Recheck(ctx context.Context, member string) error {
	result, err := g.backend.Recheck(ctx, member)
	if err == nil && len(result.Missing) > 0 {
		return fmt.Errorf("recheck: gateway %s did not respond: %s", result.Missing[0].Gateway, result.Missing[0].Reason)
	}
	return err
}

// completeWith is like complete, but does not require the settings that options replace.
func (c Config) completeWith(opts Options) (Config, error) {
	const standIn = "https://options.invalid"
	if opts.Authenticator != nil {
		c.Auth.Type, c.Auth.JWT = settings.JWT, &settings.Tokens{JWKSURL: standIn}
	}
	if opts.Check != nil {
		c.Checks.URL, c.Checks.SecretRef = standIn, &settings.SecretKeyReference{Name: "options", Key: "options"}
	}
	c, err := c.complete()
	if opts.Authenticator != nil {
		c.Auth.Type, c.Auth.JWT = settings.Anonymous, nil
	}
	if opts.Check != nil {
		c.Checks.URL, c.Checks.SecretRef = "", nil
	}
	return c, err
}

// newChecks returns nil without an endpoint or a function.
func (b *builder) newChecks(answer checks.Func) *checker.Checker {
	cfg := &b.cfg.Checks
	name, closeIdle := "Options.Check", func() {}
	if answer == nil {
		if cfg.URL == "" {
			return nil
		}
		endpoint := checker.NewEndpoint(cfg.URL, cfg.AllowPrivateNetworks, b.access.roots, b.access.checks, b.ids.next)
		if b.transport != nil {
			endpoint.SetTransport(b.transport)
		}
		answer, closeIdle = endpoint.Answer, endpoint.Close
		b.checksEndpoint = endpoint
		if to, err := url.Parse(cfg.URL); err == nil {
			name = to.Host // paths and queries can contain tokens
		}
	}
	c := checker.New(b.ctx, checker.Options{
		Name: name, Answer: answer, Messages: auth.MatchChannels(cfg.Messages), Data: auth.MatchChannels(cfg.Data),
		Deletions: auth.MatchChannels(cfg.Deletions), Logger: b.clientLog, Registerer: b.registry,
	})
	b.tasks.start(func() {
		<-b.ctx.Done()
		c.Wait()
		closeIdle()
	})
	return c
}

// grantSources returns the sources that the rules use.
func (b *builder) grantSources() (sources [auth.Sources]actions.Source) {
	if b.hasRuleFor(settings.AudienceBackend) {
		sources[auth.FromBackend] = b.checks
	}
	if b.needsMemberships() {
		sources[auth.FromMemberships] = b.rooms
	}
	return sources
}

// needsMemberships reports whether memberships decide what connections may do.
func (b *builder) needsMemberships() bool {
	hasBlocks := func(r settings.HistoryRule) bool { return r.Blocks }
	return b.hasRuleFor(settings.AudienceMembership) || slices.ContainsFunc(b.cfg.History.Rules, hasBlocks)
}

func (b *builder) hasRuleFor(audience settings.AudienceType) bool {
	return slices.ContainsFunc(b.cfg.Auth.Rules, func(r settings.ChannelRule) bool {
		return r.To != nil && r.To.Type == audience
	})
}
