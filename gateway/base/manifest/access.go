package manifest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/api/settings"
)

// This file has the [Warnings] about who may use which channels.

func audience(rule settings.ChannelRule) settings.AudienceType {
	if rule.To == nil {
		return settings.AudienceEveryone
	}
	return rule.To.Type
}

func isForAll(rule settings.ChannelRule) bool {
	return audience(rule) == settings.AudienceEveryone || audience(rule) == settings.AudienceMember
}

// openedRules finds rules that were meant to protect channels, which another rule opens to all.
// Permissions only add up, unlike those of most firewalls and proxies.
func (r *review) openedRules() {
	for i, rule := range r.Auth.Rules {
		for _, p := range patternsOf(rule.Channels, "auth.rules[%d].channels", i) {
			opens := func(other settings.ChannelRule) bool { return r.opens(other, rule, p.text) }
			if j := slices.IndexFunc(r.Auth.Rules, opens); j >= 0 {
				r.warn("%s does not protect its channels, because auth.rules[%d] opens them to everybody: "+
					"narrow that rule's channels, or allow each action in only one of the two", p, j)
			} else if j, action := r.bypass(rule, p.text); j >= 0 {
				r.warn("%s reserves %s for some roles, but auth.rules[%d] gives it to all others, too: "+
					"allow it in only one of the two, or narrow that rule's channels", p, action, j)
			}
		}
	}
}

// covering returns a rule's pattern that matches all channels of another pattern.
func (r *review) covering(rule settings.ChannelRule, text string) (wide string, found bool) {
	for _, wide := range rule.Channels {
		if covers(wide, text) && r.isSigned(wide) == r.isSigned(text) {
			return wide, true
		}
	}
	return "", false
}

// bypass returns the index of a rule that makes a rule for some roles or claims useless in the
// channels of a pattern, or -1, and an action that both allow. A rule for few may repeat the
// actions of all if it adds some. But a rule that gives publish to the default role is there to
// silence the other roles, whatever else it allows.
func (r *review) bypass(reserved settings.ChannelRule, text string) (index int, action string) {
	hasRoles := reserved.To != nil && reserved.To.Roles != nil
	if !hasRoles && audience(reserved) != settings.AudienceClaim {
		return -1, ""
	}
	giver := func(action string) int {
		return slices.IndexFunc(r.Auth.Rules, func(rule settings.ChannelRule) bool {
			_, isCovered := r.covering(rule, text)
			isForAllMembers := hasRoles && audience(rule) == settings.AudienceMembership && rule.To.Roles == nil
			allows := slices.Contains(rule.Allow, action) || action == "delete" && slices.Contains(rule.Allow, "edit")
			return isCovered && allows && (isForAll(rule) || isForAllMembers)
		})
	}
	actions := reserved.Allow
	if hasRoles && slices.Contains(reserved.To.Roles, "member") && slices.Contains(actions, "publish") {
		actions = []string{"publish"}
	}
	if len(actions) == 0 || slices.ContainsFunc(actions, func(action string) bool { return giver(action) < 0 }) {
		return -1, ""
	}
	return giver(actions[0]), actions[0]
}

// opens reports whether one rule gives everybody what another reserves in the channels of a
// pattern. A rule for few often repeats the actions of one for all, and adds some. That is only
// suspicious if the rule for all reaches private rooms by accident, with a wider pattern.
func (r *review) opens(open, reserved settings.ChannelRule, text string) bool {
	wide, isCovered := r.covering(open, text)
	if !isCovered || !isForAll(open) {
		return false
	}
	added := slices.DeleteFunc(slices.Clone(reserved.Allow), func(action string) bool {
		return slices.Contains(open.Allow, action)
	})
	reads := func(action string) bool {
		return slices.Contains(reserved.Allow, action) && slices.Contains(open.Allow, action)
	}
	isLeaked := len(added) == 0 || wide != text && (reads("join") || reads("history"))
	switch audience(reserved) {
	case settings.AudienceMembership, settings.AudienceBackend:
		return isLeaked
	case settings.AudienceClaim:
		return len(added) == 0
	default:
		if placeholder.MatchString(text) {
			return len(added) == 0 && !placeholder.MatchString(wide)
		}
		return isLeaked && audience(reserved) == settings.AudienceMember && audience(open) == settings.AudienceEveryone &&
			r.isPublic(text)
	}
}

// isSigned reports whether a pattern names channels that need the signature of a Pusher app. Other
// patterns, such as "*", don't apply to these.
func (r *review) isSigned(text string) bool {
	return slices.ContainsFunc(r.Pusher.Apps, func(app settings.PusherApp) bool {
		name, found := strings.CutPrefix(text, app.ChannelPrefix)
		return found && (strings.HasPrefix(name, "private-") || strings.HasPrefix(name, "presence-"))
	})
}

// pusherName matches the names that Pusher's clients can ask for, and patterns for them.
var pusherName = regexp.MustCompile(`^[\w=@,.;*-]+$`)

// isPublic reports whether a pattern matches channels that Pusher's clients can ask for without a
// signature. They have no claims, so placeholders never match.
func (r *review) isPublic(text string) bool {
	return !r.isSigned(text) && slices.ContainsFunc(r.Pusher.Apps, func(app settings.PusherApp) bool {
		start, _, hasStar := strings.Cut(text, "*")
		name, found := strings.CutPrefix(text, app.ChannelPrefix)
		if !found && hasStar && strings.HasPrefix(app.ChannelPrefix, start) {
			name, found = text[len(start):], true
		}
		return found && pusherName.MatchString(name)
	})
}

// pusherWithoutRules finds apps whose public channels lack the protection that they seem to have.
func (r *review) pusherWithoutRules() {
	if len(r.Pusher.Apps) > 0 && r.Auth.Rules == nil && r.Auth.Type == settings.Anonymous {
		r.warn("spec.pusher.apps has no auth.rules, so anybody can publish in public channels with Starling's client: " +
			`add rules, such as [{channels: ["*"], allow: [join, history]}]`)
	}
}

// pusherInRules finds rules that were meant for everybody with a token, and now also apply to
// Pusher's clients. These can only listen to public channels, so a rule that allows more was not
// written for them.
func (r *review) pusherInRules() {
	for i, rule := range r.Auth.Rules {
		if r.Auth.Type != settings.JWT || rule.To != nil || !slices.Contains(rule.Allow, "join") {
			continue
		}
		isForTokens := slices.Contains(rule.Allow, "publish") || slices.Contains(rule.Allow, "typing")
		for _, p := range patternsOf(rule.Channels, "auth.rules[%d].channels", i) {
			if r.isPublic(p.text) && (isForTokens || p.text == "*") {
				r.warn("%s also lets Pusher's clients join, which need no token: "+
					"add to: {type: Member} to the rule, or to: {type: Everyone} if you mean that", p)
			}
		}
	}
}

// rulesWithoutTokens finds rules that rely on tokens, although nobody has one.
func (r *review) rulesWithoutTokens() {
	if r.Auth.Type != settings.Anonymous {
		return
	}
	for i, rule := range r.Auth.Rules {
		if audience(rule) != settings.AudienceEveryone {
			r.warn("spec.auth.rules[%d] never applies, because its type %s needs a token: use auth.type JWT", i, rule.To.Type)
		}
	}
	for _, p := range r.rulePatterns() {
		if placeholder.MatchString(strings.ReplaceAll(p.text, "{sub}", "")) {
			r.warn("%s never matches, because claims need a token: use auth.type JWT", p)
		}
	}
}
