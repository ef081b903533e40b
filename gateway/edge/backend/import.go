package backend

import (
	"context"

	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Import implements [httpapi.Backend].
func (b *Backend) Import(ctx context.Context, request *portable.Import) (portable.Result, error) {
	if b.opts.Imports == nil {
		return portable.Result{}, problemOf(protocol.Errorf(protocol.CodeBadRequest, "imports require spec.storage.postgres"))
	}
	result, err := b.opts.Imports.Import(ctx, request)
	return result, problemOf(err)
}
