package rooms

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/sleep"
	"github.com/starling-realtime/starling/gateway/webhooks"
)

const (
	// maxLate is how long after its time a notice is still sent. It also limits the period of a pass.
	maxLate = time.Hour
	// maxNotices and maxChannels limit what is read from the database at a time.
	maxNotices, maxChannels = 500, 100
	// passTimeout limits the search for a pass's channels, which reads all of its messages.
	passTimeout = time.Minute
)

// A notifier tells a webhook who has not read a message. Only the archiver does. It works in passes
// over the messages that have reached [Options.UnreadAfter] since the last one. The database only
// knows where the last complete pass has ended, so the next archiver repeats an incomplete one.
type notifier struct {
	opts    *Options
	failed  func(operation string, err error) bool
	started time.Time
}

func (n *notifier) run(ctx context.Context) {
	defer n.opts.Notices.Rest()
	for pause := time.Duration(0); n.opts.History.KeepsAny() && sleep.For(ctx, pause); {
		switch pause = time.Second; {
		case !n.opts.History.IsArchiver():
			n.opts.Notices.Rest()
		case n.opts.Notices != nil:
			pause = n.step(ctx)
		case !n.failed("notices", sleep.AtMost(ctx, timeout, n.opts.Archive.ForgetNoticed)):
			return // notices begin with new messages if they are enabled again
		}
	}
}

// step makes a pass if one is due, and returns the time until the next step.
func (n *notifier) step(ctx context.Context) (pause time.Duration) {
	after, ok := n.noticed(ctx, n.started.UnixMilli(), true)
	if !ok {
		return retryPause
	}
	age := n.opts.UnreadAfter
	if pause = time.Until(time.UnixMilli(after).Add(2 * age)); pause > 0 {
		return min(pause, age)
	}
	p := archive.Period{After: after, Until: min(time.Now().Add(-age).UnixMilli(), after+maxLate.Milliseconds())}
	for isArchived := n.opts.History.Archived(everything); !isArchived(); {
		if !n.pause(ctx, workPause) {
			return retryPause
		}
	}
	if !n.pass(ctx, p) {
		return retryPause
	}
	for _, ok = n.noticed(ctx, p.Until, false); !ok && n.pause(ctx, retryPause); {
		_, ok = n.noticed(ctx, p.Until, false)
	}
	return 0
}

// noticed is [archive.Archive.Noticed].
func (n *notifier) noticed(ctx context.Context, until int64, onlyFirst bool) (latest int64, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	latest, err := n.opts.Archive.Noticed(ctx, until, onlyFirst)
	return latest, !n.failed("notices", err)
}

// pause waits, and reports whether this gateway should go on.
func (n *notifier) pause(ctx context.Context, d time.Duration) bool {
	return sleep.For(ctx, d) && n.opts.History.IsArchiver()
}

// pass sends the notices of a period, and reports whether it has finished. After a failure, it
// reads the rest again, because members may have read or deleted messages in the meantime.
func (n *notifier) pass(ctx context.Context, p archive.Period) (finished bool) {
	searching, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	channels, err := n.opts.Archive.ActiveChannels(searching, p)
	if n.failed("notices", err) {
		return false
	}
	channels = slices.DeleteFunc(channels, func(c string) bool { return !n.opts.Notices.Wants(c) })
	slices.Sort(channels)
	for afterMember, pause := "", time.Duration(0); len(channels) > 0; {
		if !n.pause(ctx, pause) {
			return false
		}
		some := channels[:min(len(channels), maxChannels)]
		list, err := n.find(ctx, p, some, afterMember)
		if n.failed("notices", err) {
			pause = retryPause
			continue
		}
		var done int
		if done, pause = n.send(ctx, list); done == len(list) && len(list) < maxNotices {
			channels, afterMember = channels[len(some):], ""
		} else if done > 0 {
			last := list[done-1]
			channels, afterMember = channels[slices.Index(some, last.Message.Channel):], last.Member
		}
	}
	return true
}

func (n *notifier) find(
	ctx context.Context, p archive.Period, channels []string, after string,
) ([]archive.Notice, error) {
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	return n.opts.Archive.Notices(ctx, p, channels, after, maxNotices)
}

// send sends notices until a request fails. It returns how many are done, and how long to wait
// before the rest.
func (n *notifier) send(ctx context.Context, list []archive.Notice) (done int, pause time.Duration) {
	h := n.opts.History
	for done < len(list) {
		var batch webhooks.Batch
		var m *message.Message
		end := done
		for ; end < len(list) && !batch.IsFull(); end++ {
			member := list[end].Member
			if end == done || list[end].Message != list[end-1].Message {
				m = h.Current(*list[end].Message)
			}
			switch read := h.LatestRead(archive.Read{Member: member, Channel: m.Channel}); {
			case m.IsDeleted() || read.Compare(m.Position) >= 0: // the database does not know yet
			case time.Since(time.UnixMilli(m.At)) > n.opts.UnreadAfter+maxLate:
				batch.Drop()
			default:
				batch.Add(member, m)
			}
		}
		if pause = n.opts.Notices.Send(ctx, &batch); pause > 0 {
			return done, pause
		}
		done = end
	}
	return done, 0
}
