package presence

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// AwaitInterest waits until every connected gateway has applied this gateway's interest in the
// channel, recorded at seq. From then on, the channel's connections receive every publish accepted
// by any gateway, or a gap event.
//
// It returns false if this takes longer than [Config.InterestTimeout] or ctx is done, and
// immediately if a gateway has been unreachable for longer than that timeout. Gateways that have
// stopped are skipped. If one returns, local connections get a gap event once it has caught up.
func (p *Presence) AwaitInterest(ctx context.Context, channel string, seq uint64) bool {
	complete := p.awaitInterest(ctx, hub.Bucket(channel), seq)
	if !complete {
		p.partialJoins.Inc()
	}
	return complete
}

func (p *Presence) awaitInterest(ctx context.Context, bucket int, seq uint64) bool {
	if p.cfg.Context.Err() != nil {
		return false
	}
	complete, reachable, wait := p.interestApplied(bucket, seq)
	if complete || !reachable {
		return complete
	}
	timer := time.NewTimer(p.cfg.InterestTimeout)
	defer timer.Stop()
	for !complete && reachable {
		select {
		case <-wait:
		case <-timer.C:
			return false
		case <-ctx.Done():
			return false
		case <-p.cfg.Context.Done():
			return false
		}
		complete, reachable, wait = p.interestApplied(bucket, seq)
	}
	return complete
}

// interestApplied reports whether all peers have applied an interest. If not, reachable reports
// whether waiting makes sense, and wait is closed when it is time to check again.
func (p *Presence) interestApplied(bucket int, seq uint64) (complete, reachable bool, wait <-chan struct{}) {
	l := p.log
	l.mu.Lock()
	defer l.mu.Unlock()
	complete = true
	for f := range l.followers {
		if f.hasApplied(bucket, seq) {
			continue
		}
		if f.peer.gateway.IsGone() {
			f.skip()
			continue
		}
		complete = false
		if s := f.sender.Status(); s.State != link.StateLinked && time.Since(s.Since) > p.cfg.InterestTimeout {
			return false, false, nil
		}
	}
	if complete {
		return true, true, nil
	}
	return false, true, l.waitChannel(seq)
}

// IsApplied reports whether all gateways have applied this one's interest in a channel, recorded at
// seq.
func (p *Presence) IsApplied(channel string, seq uint64) bool {
	complete, _ := p.log.lacking(hub.Bucket(channel), seq)
	return complete
}

// AwaitApplied waits until [Presence.IsApplied], at most for [wire.Patience] or until ctx is done.
// A gateway that has not acknowledged anything for that long delays nobody any longer. It returns
// the gateways that lack the interest, including those that are gone.
func (p *Presence) AwaitApplied(ctx context.Context, channel string, seq uint64) (late []hub.Boot) {
	bucket, l := hub.Bucket(channel), p.log
	if _, wait := l.lacking(bucket, seq); wait != nil {
		ctx, cancel := context.WithTimeout(ctx, wire.Patience)
		defer cancel()
		for ; wait != nil && ctx.Err() == nil; _, wait = l.lacking(bucket, seq) {
			select {
			case <-wait:
			case <-ctx.Done():
			}
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for f := range l.followers {
		if !f.hasApplied(bucket, seq) {
			late = append(late, f.peer.gateway.Boot)
		}
	}
	return late
}

// lacking reports whether all followers have applied a change. If one is about to, wait is closed
// when it is time to check again.
func (l *changeLog) lacking(bucket int, seq uint64) (complete bool, wait <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	complete = true
	for f := range l.followers {
		if f.hasApplied(bucket, seq) || f.peer.gateway.IsGone() {
			continue
		}
		if complete = false; f.isApplying(seq) {
			return false, l.waitChannel(seq)
		}
	}
	return complete, nil
}

// leftFor is how long a gateway that has lost its interest in a channel may hold a batch of it. If
// it hangs for longer, it counts as silent, and the log asks the others.
const leftFor = 5 * time.Second

// HasJustLeft reports whether the gateway may have lost its interest in a channel recently, and not
// before a time. Then its messages there may still wait for a batch.
func (p *Peer) HasJustLeft(channel string, notBefore time.Time) bool {
	until := time.Duration(p.justLeft[hub.Bucket(channel)].Load())
	return time.Since(p.began) < until && !p.began.Add(until-leftFor).Before(notBefore)
}

func (p *Peer) noteLeft(bucket int) {
	p.justLeft[bucket].Store(int64(time.Since(p.began) + leftFor))
}

func (p *Peer) noteInterest(channel string) {
	if notify := p.presence.cfg.OnInterest; notify != nil {
		notify(p.gateway.Boot, channel)
	}
}
