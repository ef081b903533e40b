// Package search finds a member's messages by their words.
//
// A member only searches their own rooms, and wants the newest results first. So the index is not
// inverted. It has a room's messages in order, in blocks of a few dozen. A block has the hashes of
// each message's terms, and a Bloom filter of them all. A search narrows down in three steps:
//
//  1. The database walks back through the blocks of the member's rooms, and tests their filters.
//  2. The gateway tests the hashes of each message in the blocks that pass.
//  3. It reads the remaining messages, and compares their current text with the query.
//
// Only the last step decides, so an outdated index can miss a message, but never show a wrong one.
//
// Files: search.go answers requests, scan.go has these steps, blocks.go the format, and indexer.go
// the worker that writes it.
package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/gateway/words"
	"github.com/starling-realtime/starling/internal/meter"
)

// Options configure a [Search]. All fields are required.
type Options struct {
	DB      *postgres.DB
	History *history.History
	// ReplyBytes limits a page.
	ReplyBytes int
	Now        func() time.Time
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// A Search is safe for concurrent use. Nil has no channels.
type Search struct {
	opts Options
	// rules is [postgres.IndexStep.Rules].
	rules        string
	indexFailure failure.Tracker
	backlog      *worker.Backlog
	errors       *prometheus.CounterVec
}

// New returns a search. It indexes nothing before [Search.Run].
func New(opts Options) *Search {
	s := &Search{opts: opts}
	listed := fmt.Append(nil, "version ", words.Version)
	for _, r := range opts.History.Rules() { // an earlier rule without search can exclude channels
		listed = fmt.Appendf(listed, ", %q %t", r.Channels, r.Hints.Search)
		if r.Hints.Search {
			s.rules = string(listed)
		}
	}
	if s.rules == "" {
		opts.Registerer = nil
	}
	s.indexFailure.Messages = failure.Messages{
		Logger: opts.Logger, Level: slog.LevelWarn, Failed: "messages not indexed", Recovered: "messages indexed again",
	}
	s.backlog = worker.NewBacklog("index", opts.Now, opts.Logger, opts.Registerer)
	s.errors = meter.NewSet(opts.Registerer, "starling_search_").
		Counters("errors_total", "Searches and steps of the index that the database has failed.", "operation")
	return s
}

func (s *Search) isSearched(channel string) bool { return s.opts.History.Hints(channel).Search }

// failed counts an error, and reports whether there is one.
func (s *Search) failed(operation string, err error) bool {
	if err != nil && !errors.Is(err, context.Canceled) {
		s.errors.WithLabelValues(operation).Inc()
		s.opts.Logger.Debug("search operation failed", "operation", operation, "error", err)
	}
	return err != nil
}

// A Query searches a member's rooms.
type Query struct {
	Member, Text string
	// Channel limits it to one room. Optional.
	Channel string
	After   protocol.Cursor
	Limit   int
	// May reports whether the caller may read a channel in which the member has a role.
	May func(channel, role string) bool
}

// Find returns the next messages that match, newest first. It also returns the cost of its work,
// even if it fails.
func (s *Search) Find(ctx context.Context, q Query) (reply protocol.FoundReply, cost int, _ *protocol.Error) {
	before, isValid := q.After.Position()
	switch {
	case s == nil || s.rules == "":
		return reply, 0, protocol.Errorf(protocol.CodeBadRequest, "no search: it requires keep and search in a history rule")
	case q.Channel != "" && !s.isSearched(q.Channel):
		return reply, 0, protocol.Errorf(protocol.CodeBadRequest,
			"no search in channel %q: it requires keep and search in its history rule", q.Channel)
	case !isValid:
		return reply, 0, protocol.Errorf(protocol.CodeBadRequest, "cursor must be the next value of an earlier page")
	}
	x := newScan(s, words.Parse(q.Text), before, q.Limit)
	if len(x.hashes) == 0 {
		return reply, 0, nil
	}
	err := s.opts.History.AwaitLostRows(ctx)
	if err == nil {
		err = x.listRooms(ctx, &q)
	}
	if err == nil {
		err = x.run(ctx)
	}
	if s.failed("search", err) {
		return reply, x.cost, protocol.Errorf(protocol.CodeUnavailable, "messages cannot be searched now: try again later").
			WithRetryAfter(2 * time.Second.Milliseconds())
	}
	return x.reply, x.cost, nil
}
