package rooms

import (
	"context"
	"sync"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// changedLists collects the channels whose clients should reload the list of members.
type changedLists struct {
	wake     signal
	mu       sync.Mutex
	channels map[string]bool
}

func newChangedLists() *changedLists {
	return &changedLists{wake: make(signal, 1), channels: make(map[string]bool)}
}

func (l *changedLists) add(changes []postgres.Change) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range changes {
		if !c.IsPrivate {
			l.channels[c.Channel] = true
			l.wake.raise()
		}
	}
}

// run passes the channels to notify, each at most once a second, until ctx is done.
func (l *changedLists) run(ctx context.Context, notify func(channel string)) {
	for l.wake.await(ctx) {
		l.mu.Lock()
		channels := l.channels
		l.channels = make(map[string]bool)
		l.mu.Unlock()
		for channel := range channels {
			notify(channel)
		}
		sleep.For(ctx, eventEvery)
	}
}
