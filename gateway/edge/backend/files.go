package backend

import (
	"context"

	"github.com/starling-realtime/starling/gateway/chat/files"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Upload implements [httpapi.Backend].
func (b *Backend) Upload(ctx context.Context, channel string, u httpapi.Upload) (protocol.FileReply, error) {
	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()
	upload := files.Upload{Channel: channel, Member: u.From, Name: u.Name, Size: *u.Size, IsBackend: true}
	reply, err := b.opts.Files.Upload(ctx, upload)
	return reply, problemOf(err)
}

// File implements [httpapi.Backend].
func (b *Backend) File(ctx context.Context, channel, id, mid string) (protocol.FileReply, error) {
	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()
	reply, err := b.opts.Files.Address(ctx, files.Query{Channel: channel, ID: id, MID: mid})
	return reply, problemOf(err)
}
