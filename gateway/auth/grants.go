package auth

import "github.com/starling-realtime/starling/api/settings"

// A Source decides for each member and channel whether a rule applies. Its answer is a grant.
type Source uint8

const (
	// FromBackend is the app's backend, for rules of type Backend.
	FromBackend Source = iota
	// FromMemberships is the table of memberships, for rules of type Membership.
	FromMemberships
	// Sources is the number of sources.
	Sources
)

// sourceOf returns the source that decides about an audience, if there is one.
func sourceOf(audience settings.AudienceType) (source Source, found bool) {
	source, found = map[settings.AudienceType]Source{
		settings.AudienceBackend: FromBackend, settings.AudienceMembership: FromMemberships,
	}[audience]
	return source, found
}

// Grantable returns the actions that a source's rules allow in a channel, if the source agrees.
func (p *Permissions) Grantable(source Source, channel string) (actions Action) {
	for _, r := range p.rules {
		if r.grantable[source]&^actions != 0 && r.matches(channel, p.from.signedPrefix(channel), p.who) {
			actions |= r.grantable[source]
		}
	}
	return actions
}
