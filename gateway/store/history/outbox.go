package history

import (
	"context"
	"errors"
	"fmt"

	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// starling.publish returns a message's ID before any gateway has the message. So a request with
// such an ID that finds nothing waits for the outbox, and then looks again.

var errInOutbox = errors.New("the message may still be in the outbox")

func (h *History) isFromOutbox(mid string) bool { return h.archiver != nil && dedupe.IsOutboxID(mid) }

// awaitOutbox waits until gateways have published what is now in the outbox for a channel.
func (h *History) awaitOutbox(ctx context.Context, channel string) error {
	err := h.cfg.DB.AwaitOutboxIn(ctx, channel)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return errInOutbox
	}
	return fmt.Errorf("waiting for the outbox: %w", err)
}
