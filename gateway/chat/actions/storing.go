package actions

import (
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// The archive stores the messages of all members in order, so one member's backlog delays everybody.
// Each member may add storedBurst rows, in the unit of [message.Hints.Rows]. That allowance is
// renewed at once if at most smallBacklog rows of this gateway wait, and otherwise slowly, so that
// people can chat on during an outage.
const storedBurst, storedPerSecond, smallBacklog = 500, 100, 250

func newWriters() *limits.Keyed[string] {
	return limits.NewKeyed[string](limits.KeyedOptions{
		PerSecond: storedPerSecond, Burst: storedBurst, MaxKeys: limits.ManyKeys,
	})
}

// PacePublish pauses a member who publishes faster than the archive stores, and refuses the message
// if [MaxWait] is not enough. Call it right before [Client.Publish], so that the backlog includes
// all earlier messages.
func (c *Client) PacePublish(m *Message) *protocol.Error {
	if m.Scope.Signal != nil {
		return nil
	}
	return c.paceStoring(m.Channel, m.Payload, false)
}

// PaceChange is like [Client.PacePublish] for [Client.Change].
func (c *Client) PaceChange(change ChangeRequest) *protocol.Error {
	return c.paceStoring(change.Channel, change.Payload, true)
}

func (c *Client) paceStoring(channel string, payload []byte, isChange bool) *protocol.Error {
	a := c.actions
	if !a.opts.History.IsKept(channel) {
		return nil
	}
	member, rows := c.memberIn(channel), a.opts.History.Hints(channel).Rows(payload, isChange)
	var waited time.Duration
	for {
		wait := a.writers.TakeN(member, rows, time.Now())
		switch {
		case wait == 0:
			return nil
		case !a.opts.History.HasBacklog(smallBacklog):
			a.writers.Forget(member)
			continue
		case waited >= MaxWait:
			a.opts.OnLimit("storedWrites")
			return protocol.Errorf(protocol.CodeRateLimited,
				"this member sends faster than the database stores: try again later").WithRetryAfter(jitter(wait))
		}
		// The backlog is usually gone within milliseconds. Doubling keeps a long wait cheap.
		pause := min(wait, max(waited, 2*time.Millisecond), MaxWait-waited)
		sleep.For(a.ctx, pause)
		a.metrics.paced.Add(pause.Seconds())
		waited += pause
	}
}
