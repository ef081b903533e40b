package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A Rule says what to keep of some channels.
type Rule struct {
	// Channels are patterns of the channels to which the rule applies.
	Channels []string
	// Messages, Age and Bytes limit each channel. The oldest messages are removed first.
	Messages int
	Age      time.Duration
	Bytes    int
	// Keep is how long the archive keeps the messages, or 0 if it does not.
	Keep time.Duration
	// ShareReads lets members see how far the others have read.
	ShareReads bool
	// Hints says what the archive stores beside the messages.
	Hints message.Hints
	// IsFormer is set if the rule has left the settings, perhaps by a typo. If "chat:*" becomes
	// "chta:*", "chat:*" still applies for a while: see history.Config.AddFormerRules.
	IsFormer bool
}

// rules are this gateway's rules, and how the other gateways differ.
type rules struct {
	// matchers has a function for each rule, and patterns the patterns of all rules. anyKept is set if
	// a rule has [Rule.Keep]. These three never change.
	matchers []func(channel string) bool
	patterns []string
	anyKept  bool
	// outsiders are connected gateways without any history. differs is set while there is one, or
	// while a connected gateway has other patterns: see [Log.AllHaveHistory].
	outsiders map[hub.Boot]bool
	differs   bool
}

func newRules(cfg *Config) rules {
	r := rules{outsiders: make(map[hub.Boot]bool)}
	for _, rule := range cfg.Rules {
		r.matchers = append(r.matchers, cfg.Compile(rule.Channels))
		r.patterns = append(r.patterns, rule.Channels...)
		r.anyKept = r.anyKept || rule.Keep > 0
	}
	return r
}

// HasKeptChannels reports whether the archive keeps any channel.
func (l *Log) HasKeptChannels() bool { return l.rules.anyKept }

// IsKept reports whether the archive keeps a channel.
func (l *Log) IsKept(channel string) bool {
	if !l.rules.anyKept {
		return false
	}
	r := l.Rule(channel)
	return r != nil && r.Keep > 0
}

// Rule returns the rule that applies to a channel, or nil.
func (l *Log) Rule(channel string) *Rule {
	for i, matches := range l.rules.matchers {
		if matches(channel) {
			return &l.cfg.Rules[i]
		}
	}
	return nil
}

// A safeguard is a part of the protocol. Simulations leave one out to show that it is needed.
type safeguard uint8

const (
	_ safeguard = iota
	// guardAck: a publish is answered once another gateway has it.
	guardAck
	// guardEverybody: a log is complete once all gateways have sent what they have of it.
	guardEverybody
	// guardTwo: if two gateways stop at the same time, messages may be lost.
	guardTwo
	// guardBreaks: offsets name the breaks in the history.
	guardBreaks
	// guardMajority: only gateways that reach over half of the cluster treat others as stopped.
	guardMajority
	// guardReplica: a gateway only counts as a replica once it has finished its start.
	guardReplica
	// guardUnreached: discovery also names gateways that cannot be reached.
	guardUnreached
	// guardReported: a log is broken if less of it is left than some gateway has reported.
	guardReported
	// guardWait: joins wait until everything is here.
	guardWait
	// guardSplitBrain: if two sides of a partition have given each other up, messages may be lost.
	guardSplitBrain
)

// Outsider records whether a gateway that keeps no history is connected.
func (l *Log) Outsider(boot hub.Boot, connected bool) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	if connected {
		l.rules.outsiders[boot] = true
	} else if l.rules.outsiders[boot] {
		delete(l.rules.outsiders, boot)
		l.endLapse(nil)
	}
	l.compareRules()
}

// compareRules checks whether all connected gateways keep the history of the same channels.
func (l *Log) compareRules() {
	hasOtherRules := func(p *gateway) bool { return p.state == live && p.covers != nil }
	differs := len(l.rules.outsiders) > 0 || slices.ContainsFunc(l.cluster.list, hasOtherRules)
	if l.rules.differs && !differs && l.lapses.offsetsAt == 0 {
		l.newOffsets = true
		l.cfg.Host.Wake()
	}
	l.rules.differs = differs
}

// allHaveHistory reports whether all connected gateways keep a channel's history. Otherwise,
// messages may be missing, and offsets from that time can never be used.
func (l *Log) allHaveHistory(channel string) bool {
	if !l.rules.differs {
		return true
	}
	if len(l.rules.outsiders) > 0 {
		return false
	}
	for _, p := range l.cluster.list {
		if p.state == live && p.covers != nil && !p.covers(channel) {
			return false
		}
	}
	return true
}

// AllHaveHistory reports whether all connected gateways keep a channel's history.
func (l *Log) AllHaveHistory(channel string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.allHaveHistory(channel)
}
