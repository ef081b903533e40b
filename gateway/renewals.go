package gateway

import (
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/store/renewals"
)

// newRenewals only uses the database if clients have tokens, which can outlive a gateway.
func (b *builder) newRenewals() *renewals.Renewals {
	opts := renewals.Options{
		Members: session.Memberships(func() *session.Server { return b.sessions }).Members,
		Renewal: func(member string, validFrom int64) { b.sessions.Renew(member, validFrom) },
		Logger:  b.logger,
	}
	if _, usesTokens := b.access.clients.(auth.TokenVerifier); usesTokens {
		opts.DB = b.db
	}
	return renewals.New(opts)
}
