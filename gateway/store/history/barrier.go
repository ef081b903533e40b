package history

import (
	"context"
	"errors"
	"time"

	"github.com/starling-realtime/starling/gateway/base/coalesce"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// syncTimeout limits [awaitOthers].
const syncTimeout = time.Second

// ErrBehind means that this gateway may lack messages of other gateways.
var ErrBehind = errors.New("other gateways do not answer")

// A barrier lets a reader wait until the entries of the other gateways have arrived. Concurrent
// readers share one round trip.
type barrier struct {
	log *log.Log
	// others is nil if the gateway is standalone.
	others         replica.Peers
	syncs, gathers coalesce.Group[struct{}, struct{}]
}

// sync waits until this gateway has everything that any gateway has accepted so far, or returns
// [ErrBehind]. It ignores the deadline of ctx, which others may have used up.
func (b *barrier) sync(ctx context.Context) error {
	if b.others == nil {
		return nil
	}
	return awaitOthers(ctx, &b.syncs, func(ctx context.Context) bool {
		isSynced := b.log.Sync()
		return await(ctx, func() bool { return isSynced() || b.log.IsCutOff() }) && isSynced()
	})
}

// gather waits until this gateway has every answered message, also those of a gateway that hangs,
// or returns [ErrBehind]. It takes a round trip.
func (b *barrier) gather(ctx context.Context) error {
	all := func(hub.Boot) bool { return true }
	if b.others == nil {
		return nil
	}
	late := b.others.Fetch(ctx, all)
	if len(late) == 0 && b.log.HasAll() {
		return nil
	}
	return awaitOthers(ctx, &b.gathers, func(ctx context.Context) bool {
		stillLate := b.others.Fetch(ctx, all)
		return await(ctx, b.log.Gather(stillLate))
	})
}

// awaitOthers returns [ErrBehind] unless a wait for other gateways succeeds within syncTimeout.
// Concurrent callers share one.
func awaitOthers(ctx context.Context, s *coalesce.Group[struct{}, struct{}], wait func(context.Context) bool) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTimeout)
	defer cancel()
	_, err := s.Do(ctx, struct{}{}, func(ctx context.Context) (none struct{}, _ error) {
		if !wait(ctx) {
			return none, ErrBehind
		}
		return none, nil
	})
	if err != nil {
		return ErrBehind
	}
	return nil
}

// await waits until a condition is true. It returns false if ctx is done first.
func await(ctx context.Context, condition func() bool) bool {
	for pause := time.Millisecond; !condition(); pause = min(2*pause, workPause/5) {
		if !sleep.For(ctx, pause) {
			return false
		}
	}
	return true
}
