package rooms

import (
	"context"
	"errors"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// The questions to other gateways. Their names and bodies are part of the mesh's wire format.
const (
	askChanges ask.Kind[batch, ask.None]             = "rooms.changes"
	askVersion ask.Kind[any, int64]                  = "rooms.version"
	askRecheck ask.Kind[[]postgres.Change, ask.None] = "rooms.recheck"
	askClear   ask.Kind[clearing, ask.None]          = "rooms.clear"
	askExpired ask.Kind[[]string, ask.None]          = "rooms.expired"
)

// applyTimeout is how long a gateway may take to answer. By then, it has looked up the memberships,
// or has closed the connections that may have lost one.
const applyTimeout = checker.Timeout + 500*time.Millisecond

// askAll returns the answers of the other gateways that answer in time, and whether all have. It
// asks busy ones again, because they still deliver messages.
func askAll[Q, A any](
	ctx context.Context, cluster ask.Cluster, kind ask.Kind[Q, A], question Q,
) (answers []A, isComplete bool) {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	var busy []hub.Boot
	for isComplete = true; ; {
		replies, err := kind.Ask(ctx, cluster, question, busy...)
		if err == nil {
			busy = nil
		}
		for _, r := range replies {
			switch {
			case r.Err == nil:
				answers = append(answers, r.Answer)
			case errors.Is(r.Err, ask.ErrBusy):
				busy = append(busy, r.Boot)
			default:
				isComplete = false
			}
		}
		if err == nil && len(busy) == 0 {
			return answers, isComplete
		}
		if !sleep.For(ctx, workPause) {
			return answers, false
		}
	}
}
