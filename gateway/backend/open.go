package backend

import (
	"context"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/history"
	"github.com/starling-realtime/starling/gateway/httpapi"
)

// Open implements [httpapi.Backend].
func (b *Backend) Open(ctx context.Context, caller httpapi.Caller, m httpapi.Message) (httpapi.Published, error) {
	if err := b.opts.Actions.AdmitOpen(m.Channel); err != nil {
		return httpapi.Published{}, problemOf(err)
	}
	results, err := b.Publish(ctx, caller, []httpapi.Message{m})
	if err != nil {
		return httpapi.Published{}, err
	}
	return results[0], nil
}

// Append implements [httpapi.Backend]. Items are paced like publishes.
func (b *Backend) Append(ctx context.Context, caller httpapi.Caller, a *httpapi.Addition) (httpapi.Grown, error) {
	if b.opts.Actions.NeedsArchive(a.Channel, a.MID) {
		if err := a.Admit(); err != nil {
			return httpapi.Grown{}, err
		}
	}
	size := actions.MessageOverhead
	for _, item := range a.Items {
		size += len(item) + len(",")
	}
	b.opts.Actions.Pause(b.pause(caller.Key, size))
	b.opts.Actions.AwaitRoom()
	grown, err := b.opts.Actions.Grow(ctx, &history.Addition{
		Channel: a.Channel, MID: a.MID, At: a.At, Items: a.Items, End: a.End, Bytes: a.Bytes,
	})
	if err != nil {
		return httpapi.Grown{}, problemOf(err)
	}
	return httpapi.Grown(grown), nil
}
