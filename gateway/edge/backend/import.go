package backend

import (
	"context"
	"errors"

	"github.com/starling-realtime/starling/gateway/portable"
)

// Import stores lines that the caller has validated.
func (b *Backend) Import(context.Context, *portable.Import) (portable.Result, error) {
	return portable.Result{}, errors.ErrUnsupported
}
