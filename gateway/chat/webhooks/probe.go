package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/starling-realtime/starling/gateway/base/dependency"
)

// Probe sends a request without events to a target, by its index in [Options].
func (w *Webhooks) Probe(ctx context.Context, target int) error {
	err := w.senders[target].probe(ctx)
	if status, ok := errors.AsType[*statusError](err); ok {
		return ProbeError(status.code, err)
	}
	return err
}

func (e *endpoint) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return e.post(ctx, e.opts.NextID(), []Event{})
}

// ProbeError returns the error for an endpoint that has refused an empty request with a status.
// Some statuses may come from a handler that works, but expects at least one item.
func ProbeError(status int, err error) error {
	switch status {
	case http.StatusBadRequest, http.StatusUnprocessableEntity, http.StatusInternalServerError:
		return fmt.Errorf("%w (%w)", err, dependency.ErrUnsure)
	}
	return err
}

// Failure returns why this gateway cannot deliver events to a target, and since when, or nil.
func (w *Webhooks) Failure(target int) (since time.Time, err error) {
	for _, f := range w.Failing() {
		if f.Name == w.opts.Targets[target].Name {
			return f.Since, errors.New(f.Error)
		}
	}
	return since, nil
}

// Name returns the name of a target.
func (w *Webhooks) Name(target int) string { return w.opts.Targets[target].Name }
