package search

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// indexEvery is the time between two steps, so that many messages share one. Without a rule, there
	// can only be an index to remove, and restEvery applies.
	indexEvery, restEvery = 2 * time.Second, time.Hour
	// lag is the age at which messages are indexed. While another instance may write, it is
	// sharedLag, because this one cannot wait for those writes.
	lag, sharedLag = postgres.LateAfter + postgres.LateAfter/2, 8 * time.Second
	stepTimeout    = time.Minute
)

// Run keeps the index up to date while this gateway is the archiver, until ctx is done.
func (s *Search) Run(ctx context.Context) {
	for pause := time.Second; sleep.For(ctx, pause); {
		pause = sleep.ToBeat(indexEvery)
		if !s.opts.History.IsArchiver() || !s.opts.History.HasDatabaseWorkedFor(0) {
			s.backlog.Note(false)
			continue
		}
		begin := s.opts.Now()
		more, err := s.index(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case more: // the database gets as much time for other work
			pause = worker.Rest(s.opts.Now().Sub(begin), 1)
		case err == nil && s.rules == "":
			pause = restEvery
		}
		s.failed("index", err)
		s.indexFailure.Note(err)
		s.backlog.Note(more || err != nil)
	}
}

// index takes a step, and reports whether another one is due.
func (s *Search) index(ctx context.Context) (more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	h, age := s.opts.History, lag
	if h.HasUnreachableGateways() || h.MayOverlap() {
		age = sharedLag
	}
	hashes := make(map[int][]byte)
	step := postgres.IndexStep{
		Rules: s.rules, IsSearched: s.isSearched, Until: s.opts.Now().Add(-age).UnixMilli(),
		Add: func(i int, payload []byte) { hashes[i] = hashesOf(payload) },
		Merge: func(places []postgres.Place, blocks []postgres.Block) []postgres.Block {
			updates := make([]update, len(places))
			for i, place := range places {
				updates[i] = update{place, hashes[i]}
			}
			return merge(updates, blocks)
		},
	}
	for isArchived := h.Archived(""); !isArchived(); {
		if !sleep.For(ctx, postgres.LateAfter/50) {
			return false, nil // the archiver reports that
		}
	}
	return s.opts.DB.Index(ctx, &step)
}
