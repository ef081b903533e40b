package history

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// formerWait limits how long a start waits for the earlier rules.
const formerWait = 2 * time.Second

// AddFormerRules goes on keeping the channels of a pattern that was replaced less than a day ago.
// If "chat:*" becomes "chta:*", new messages would otherwise be confirmed, and never stored. If the
// database does not answer, it adds nothing: the archiver warns once it does.
func (c *Config) AddFormerRules(ctx context.Context) {
	if !slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.Keep > 0 }) || c.DB == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, formerWait)
	defer cancel()
	versions, err := c.DB.EarlierRules(ctx, archiver.Retention(c.Rules, c.Compile))
	if err != nil {
		return
	}
	for _, earlier := range versions {
		c.addReplaced(earlier)
	}
}

// addReplaced adds the kept patterns of earlier rules, if the current rules keep a new pattern. If
// "chat:*" is gone and there is no new pattern, it was removed on purpose.
func (c *Config) addReplaced(earlier []postgres.KeepRule) {
	isNew := func(pattern string) bool {
		return !slices.ContainsFunc(earlier, func(r postgres.KeepRule) bool { return slices.Contains(r.Channels, pattern) })
	}
	i := slices.IndexFunc(c.Rules, func(r Rule) bool {
		return r.Keep > 0 && !r.IsFormer && slices.ContainsFunc(r.Channels, isNew)
	})
	if i < 0 {
		return
	}
	former := c.Rules[i] // for its limits
	former.IsFormer, former.ShareReads = true, false
	for _, r := range earlier {
		for _, pattern := range r.Channels {
			former.Channels, former.Keep = []string{pattern}, r.Keep
			c.addFormer(former)
		}
	}
}

// addFormer adds a rule with one former pattern. If "chat:*" now falls under a rule "*" that keeps
// nothing, it goes in front of that rule. It is not added if that rule keeps its channels, or lists
// "chat:*" itself.
func (c *Config) addFormer(former Rule) {
	pattern := former.Channels[0]
	i := slices.IndexFunc(c.Rules, func(r Rule) bool { return c.Compile(r.Channels)(postgres.Example(pattern)) })
	switch {
	case former.Keep == 0:
	case i < 0:
		c.Rules = append(c.Rules, former)
	case c.Rules[i].Keep == 0 && !slices.Contains(c.Rules[i].Channels, pattern):
		c.Rules = slices.Insert(c.Rules, i, former)
	}
}
