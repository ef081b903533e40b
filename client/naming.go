package client

import (
	"bytes"
	"encoding/json"
	"slices"
)

// A naming is how a message names a member.
type naming uint8

const (
	unnamed naming = iota
	// notified is for the payload's "notify", which does not count in a muted room.
	notified
	// mentioned is for the payload's "mentions".
	mentioned
)

// maxNames is how many members a message can name.
const maxNames = 50

// namingOf reads a payload by the same rules as gateways: see gateway/message/hints.go.
func namingOf(member, from string, payload json.RawMessage) naming {
	has := func(text string) bool { return bytes.Contains(payload, []byte(text)) }
	if member == from || !has(`"mentions"`) && !has(`"notify"`) && !has(`\u00`) {
		return unnamed
	}
	// Unlike a struct, a map only matches names in the same case.
	fields := decoded[map[string]json.RawMessage](payload)
	var ids, named []string
	for _, item := range decoded[[]json.RawMessage](fields["mentions"]) {
		ids = append(ids, decoded[string](decoded[map[string]json.RawMessage](item)["id"]))
	}
	mentions := len(ids)
	for _, item := range decoded[[]json.RawMessage](fields["notify"]) {
		ids = append(ids, decoded[string](item))
	}
	for i, id := range ids {
		switch {
		case len(named) == maxNames:
			return unnamed
		case id == member && i < mentions:
			return mentioned
		case id == member:
			return notified
		case id != from && !slices.Contains(named, id) && checkName("member", id) == nil:
			named = append(named, id)
		}
	}
	return unnamed
}

// decoded returns the zero value if the JSON has another type.
func decoded[T any](data json.RawMessage) (value T) {
	_ = json.Unmarshal(data, &value)
	return value
}

// A mentionCount has the unread mentions of an [openRoom].
type mentionCount struct {
	// isOffered is set if the room has [FeatureMentions].
	isOffered bool
	// inThreads and outside add up to the count. Reading the room clears those outside threads, which
	// are counted by their naming.
	inThreads int
	outside   [mentioned + 1]int
	// isSplit is set if inThreads is known. Otherwise it is 0, and outside includes the replies.
	isSplit bool
}

// countOf tells the mentions in threads from the others, as far as an answer allows.
func countOf(e *inboxEntry) mentionCount {
	if e.Mentions == nil {
		return mentionCount{isSplit: true}
	}
	c, n := mentionCount{isOffered: true}, *e.Mentions
	switch isExact := n < maxUnread; {
	case isExact && (n == len(e.Threads) || e.Last == nil || e.Last.MID == e.Read):
		c.inThreads, c.isSplit = n, true
	default:
		c.outside[mentioned], c.isSplit = n, isExact && len(e.Threads) == 0
	}
	return c
}

func (c *mentionCount) hasOutside() bool {
	return c.isOffered && c.outside[mentioned]+c.outside[notified] > 0
}

func (c *mentionCount) clearOutside() { clear(c.outside[:]) }

// total returns [InboxEntry.Mentions].
func (c *mentionCount) total(isMuted bool) int {
	if !c.isOffered {
		return 0
	}
	n := c.inThreads + c.outside[mentioned]
	if !isMuted {
		n += c.outside[notified]
	}
	return min(n, maxUnread)
}
