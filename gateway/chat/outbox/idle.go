package outbox

import (
	"context"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
)

const (
	// idleAfter is how long polls stay quick after a backend's last message or removal from SQL. Then
	// they are idlePause apart.
	idleAfter, idlePause = time.Hour, time.Second
	// askPoll makes the gateway that polls do so now.
	askPoll ask.Kind[ask.None, ask.None] = "outbox.poll"
)

// usage knows when backends last used SQL.
type usage struct {
	mu   sync.Mutex
	last time.Time
}

// note records a use that was some time ago.
func (u *usage) note(ago time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if at := time.Now().Add(-ago); at.After(u.last) {
		u.last = at
	}
}

// quiet returns the time since the last use, up to idleAfter.
func (u *usage) quiet() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	return min(time.Since(u.last), idleAfter)
}

// NoteChange reports that the last poll has found an urgent change of a membership, such as a
// removal. That counts as a use of SQL, unless a gateway has just asked for a poll, as it does for
// a change over HTTP.
func (o *Outbox) NoteChange() {
	if at := o.askedAt.Load(); at == nil || time.Since(*at) > idlePause/2 {
		o.election.usage.note(0)
		sleep.Wake(o.asked)
	}
}

// pollSoon ends an idle pause, because a gateway knows of rows.
func (o *Outbox) pollSoon() {
	o.askedAt.Store(new(time.Now()))
	sleep.Wake(o.asked)
}

// pause waits for the next beat of a period. While the outbox is idle, it first waits until a
// gateway asks for a poll, but no longer than for the beat of idlePause.
func (o *Outbox) pause(ctx context.Context, period time.Duration) {
	earliest := time.Now().Add(sleep.ToBeat(period))
	if o.election.usage.quiet() == idleAfter {
		select {
		case <-o.asked:
		case <-time.After(sleep.ToBeat(idlePause)):
		case <-ctx.Done():
		}
	}
	sleep.For(ctx, time.Until(earliest))
}

// askForPolls wakes the gateway that polls whenever this one knows of rows, until ctx is done.
func (o *Outbox) askForPolls(ctx context.Context) {
	for sleep.For(ctx, pollPause) {
		select {
		case <-o.opts.Table.Pending():
		case <-ctx.Done():
			return
		}
		o.pollSoon()
		if others := o.election.pollers(); len(others) > 0 {
			asking, cancel := context.WithTimeout(ctx, idlePause)
			_, _ = askPoll.Ask(asking, o.opts.Cluster, ask.None{}, others...) // or its next poll finds them
			cancel()
		}
	}
}
