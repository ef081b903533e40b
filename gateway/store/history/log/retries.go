package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// If two gateways accept a publish and its retry, two logs have that message. Each gateway hides
// the copy that arrives second, and recognizes it by its idempotency key: see [Host.IsRetry].
//
// That fails at a gateway that starts later. By then, the key may have expired, or a limit may have
// removed one of the copies. So the others tell it which messages are affected.

// noteRetried records that the messages with some numbers may have a second copy. Readers of a kept
// channel then ask the archive, which has only one.
func (l *Log) noteRetried(messages []message.Message, numbers []uint64) {
	if len(numbers) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range messages {
		c, p := l.memory.channels[messages[i].Channel], messages[i].Logged()
		if c != nil && slices.Contains(numbers, p.Number) {
			c.copiedAt = max(c.copiedAt, p.At)
		}
	}
}

// hideOldRetries hides the later one of two copies, if both are still shown.
func (c *channel) hideOldRetries(window time.Duration) {
	type publish struct{ from, key string }
	shown := make(map[publish]*entry)
	for _, e := range c.entries {
		if e.at > c.copiedAt {
			return
		}
		from, _, key := e.record.Skim()
		if e.hidden || e.change || len(key) == 0 {
			continue
		}
		p := publish{string(from), string(key)}
		if first := shown[p]; first != nil && e.isRetryOf(first, window) {
			e.hidden = true
			c.retries++
			continue
		}
		shown[p] = e
	}
}

// isRetryOf reports whether an entry repeats an earlier one with the same key. After the key has
// expired, it can be used for a new message.
func (e *entry) isRetryOf(first *entry, window time.Duration) bool {
	return e.origin != first.origin && e.at-first.at < window.Milliseconds()
}
