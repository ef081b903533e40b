package manifest

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/starling-realtime/starling/api/settings"
)

// Warnings describes the probable mistakes in valid settings: those after which channels are not
// protected, checked or stored as their author meant. Gateways log them and start anyway, and
// `starling init --check` fails. Each says what to change, and none applies to a correct manifest.
func Warnings(s settings.Settings) []string {
	r := review{Settings: s}
	r.texts()
	if len(r.warnings) == 0 { // otherwise, this would mostly repeat them
		r.misspellings()
	}
	r.shadowedHistory()
	r.openedRules()
	r.pusherWithoutRules()
	r.pusherInRules()
	r.rulesWithoutTokens()
	r.unusedChecks()
	return r.warnings
}

// A review collects the warnings about some settings.
type review struct {
	settings.Settings
	warnings []string
}

func (r *review) warn(format string, args ...any) {
	r.warnings = append(r.warnings, fmt.Sprintf(format, args...))
}

func (r *review) rulePatterns() (list []pattern) {
	for i, rule := range r.Auth.Rules {
		list = append(list, patternsOf(rule.Channels, "auth.rules[%d].channels", i)...)
	}
	return list
}

func (r *review) historyPatterns() (list []pattern) {
	for i, rule := range r.History.Rules {
		list = append(list, patternsOf(rule.Channels, "history.rules[%d].channels", i)...)
	}
	return list
}

// selections returns the patterns of each feature that applies to some channels.
func (r *review) selections() [][]pattern {
	lists := [][]pattern{
		r.historyPatterns(), patternsOf(r.Checks.Messages, "checks.messages"), patternsOf(r.Checks.Data, "checks.data"),
		patternsOf(r.Checks.Deletions, "checks.deletions"),
	}
	for i, hook := range r.Webhooks {
		lists = append(lists, patternsOf(hook.Channels, "webhooks[%d].channels", i))
	}
	return lists
}

// texts finds patterns and claims that are wrong in themselves.
func (r *review) texts() {
	for _, p := range slices.Concat(r.rulePatterns(), slices.Concat(r.selections()...)) {
		if mistake := patternMistake(p.text); mistake != "" {
			r.warn("%s %s", p, mistake)
		}
	}
	for i, rule := range r.Auth.Rules {
		if rule.To == nil {
			continue
		}
		for _, text := range append([]string{rule.To.Claim}, rule.To.Values...) {
			if mistake := pasteMistake(text); mistake != "" {
				r.warn("spec.auth.rules[%d].to (%q) %s", i, text, mistake)
			}
		}
	}
}

// misspellings finds patterns that narrowly miss channels of the rules. That a pattern matches none
// of them is not enough, because tokens and backends can use any other channel.
func (r *review) misspellings() {
	known := r.rulePatterns()
	if len(known) == 0 {
		known = r.historyPatterns()
	}
	texts := make([]string, len(known))
	for i, p := range known {
		texts[i] = anyValue(p.text)
	}
	for _, list := range r.selections() {
		isSelected := func(text string) bool {
			return slices.ContainsFunc(list, func(p pattern) bool { return overlap(p.text, text) })
		}
		for _, p := range list {
			// A rule for "*", such as one for moderators, says nothing about the spelling.
			if slices.ContainsFunc(texts, func(text string) bool { return text != "*" && overlap(p.text, text) }) {
				continue
			}
			i := slices.IndexFunc(texts, func(text string) bool { return isMisspelling(p.text, text) && !isSelected(text) })
			if i >= 0 {
				r.warn("%s matches no channel of %s: correct the one that is misspelled", p, known[i])
			}
		}
	}
}

// shadowedHistory finds history rules that never apply to some of their channels.
func (r *review) shadowedHistory() {
	for i, rule := range r.History.Rules {
		for _, p := range patternsOf(rule.Channels, "history.rules[%d].channels", i) {
			first := slices.IndexFunc(r.History.Rules, func(other settings.HistoryRule) bool {
				return slices.ContainsFunc(other.Channels, func(text string) bool { return covers(text, p.text) })
			})
			applied := r.History.Rules[first]
			applied.Channels = rule.Channels
			if !reflect.DeepEqual(applied, rule) {
				r.warn("%s has no effect, because channels use the first rule that matches: "+
					"move its rule before history.rules[%d]", p, first)
			}
		}
	}
}

// unusedChecks finds an endpoint that is never asked.
func (r *review) unusedChecks() {
	asksBackend := func(rule settings.ChannelRule) bool { return audience(rule) == settings.AudienceBackend }
	if r.Checks.URL != "" && len(r.Checks.Messages)+len(r.Checks.Data)+len(r.Checks.Deletions) == 0 &&
		!slices.ContainsFunc(r.Auth.Rules, asksBackend) {
		r.warn("spec.checks checks nothing: add messages or data to it, or a rule with to: {type: Backend}")
	}
}
