// Package imports writes a chat from elsewhere into the tables, and makes all gateways show it.
// Nothing is published, so there are no webhooks or checks. lines.go converts lines to rows.
package imports

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/rooms"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// askImported calls [history.History.Imported]. Its name and body are part of the mesh's wire
// format.
const askImported ask.Kind[[]postgres.ImportedChannel, ask.None] = "imports.written"

const (
	// writeTimeout limits a request's transaction, with its wait for those of others.
	writeTimeout, askTimeout = time.Minute, 3 * time.Second
	// channelsPerQuestion keeps a question well within a frame.
	channelsPerQuestion = 1000
)

// Options configure [Imports]. All fields are required, unless they say otherwise.
type Options struct {
	DB    *postgres.DB
	Rooms *rooms.Rooms
	// History is nil if no channel has history, and Cluster for a standalone gateway.
	History *history.History
	Cluster ask.Cluster
	// Answers gets the handlers for questions from other gateways.
	Answers ask.Handlers
	// PayloadBytes limits the payload of a message, and FileBytes a file.
	PayloadBytes int
	FileBytes    int64
	Now          func() time.Time
	Logger       *slog.Logger
}

// Imports take lines from backends. All methods are safe for concurrent use.
type Imports struct{ opts Options }

// New returns the imports, and adds their handler to opts.Answers.
func New(opts Options) *Imports {
	x := &Imports{opts}
	askImported.Handle(opts.Answers, x.handleImported)
	return x
}

func (x *Imports) handleImported(ctx context.Context, _ string, list []postgres.ImportedChannel) (ask.None, error) {
	x.opts.History.Imported(ctx, list)
	return ask.None{}, nil
}

// Import stores lines that have passed [portable.Line.Check], and returns once all gateways show
// them. After an error, they may be stored, and the request must be repeated.
func (x *Imports) Import(ctx context.Context, request *portable.Import) (portable.Result, *protocol.Error) {
	if err := x.tellOthers(ctx, nil); err != nil {
		return portable.Result{}, err
	}
	b := newBatch(&x.opts, request)
	// A live message must not be sorted before an imported one that was confirmed earlier.
	if ahead := b.newest.Sub(x.opts.Now()); ahead > 0 && !request.DryRun {
		sleep.For(ctx, ahead)
	}
	if ctx.Err() != nil {
		return portable.Result{}, unavailable("the request was canceled")
	}
	// The transaction can commit after the caller has left, and gateways must still hear of it.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	written, err := x.opts.DB.Import(ctx, &b.rows)
	if err != nil {
		x.opts.Logger.Warn("import failed", "error", err)
		return portable.Result{}, unavailable("the database has not stored the lines, and the gateway's log says why")
	}
	// Hidden pasts come first, or the gaps would make members load what they may not see.
	isHidden := x.opts.Rooms.Reload(ctx, written.Hidden)
	x.opts.History.Imported(ctx, written.Channels)
	var failure *protocol.Error
	for some := range slices.Chunk(written.Channels, channelsPerQuestion) {
		if err := x.tellOthers(ctx, some); err != nil {
			failure = err
		}
	}
	if !isHidden {
		failure = unavailable("a gateway does not answer")
	}
	return b.result(written), failure
}

// tellOthers passes channels to the other gateways. Without any, it only checks that they answer.
func (x *Imports) tellOthers(ctx context.Context, list []postgres.ImportedChannel) *protocol.Error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	results, err := askImported.Ask(ctx, x.opts.Cluster, list)
	for _, r := range results {
		err = errors.Join(err, r.Err)
	}
	if err != nil || x.opts.History.IsCutOff() {
		return unavailable("a gateway does not answer")
	}
	return nil
}

func unavailable(cause string) *protocol.Error {
	err := protocol.Errorf(protocol.CodeUnavailable, "cannot import now: %s: repeat the request", cause)
	err.RetryAfterMs = 2 * time.Second.Milliseconds()
	return err
}
