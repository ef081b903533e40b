package backend

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// Backends use the key of an opening as a lock, so two gateways must not both accept it. A request
// first tells all gateways that it wants the key, and learns who else does. It only continues if
// nobody does. Otherwise, it asks again until the key is free or its message has arrived, and gives
// way meanwhile to requests with a lower ID. No gateway has a special role, so any can fail.

const (
	// roundTime is how long a request waits for the gateways each time, and claimTime altogether.
	roundTime, claimTime = time.Second, 6 * time.Second
	// claimLease is how long a gateway remembers a claim. By then, it has the opening, if there is
	// one.
	claimLease = 3 * time.Second
	// firstPause and lastPause are the shortest and the longest time between two rounds.
	firstPause, lastPause = time.Millisecond, 100 * time.Millisecond
)

// A claim says whether a request wants a key.
type claim struct {
	From    string `json:"from"`
	Channel string `json:"channel"`
	// Keys are the forms of the key: see [opening.callers].
	Keys []string `json:"keys"`
	// IsTurn is set if the key is that of a turn, which all members of the channel share.
	IsTurn bool `json:"turn"`
	// ID names the request. Round counts its claims, which can overtake each other.
	ID    string `json:"id"`
	Round int    `json:"round"`
	Wants bool   `json:"wants"`

	expires time.Time
}

// rivals is the answer to a claim.
type rivals struct {
	// IDs are the other requests that want the key, and Taken is set if a message has it.
	IDs   []string `json:"ids"`
	Taken bool     `json:"taken"`
}

// claims are those that this gateway has heard recently, by channel and key.
type claims struct {
	mu    sync.Mutex
	byKey map[[2]string][]claim
	swept time.Time
}

// handleClaim records a claim.
func (b *Backend) handleClaim(c claim) rivals {
	var others []string
	for _, key := range c.Keys { // gateways that know different copies of a turn only share some
		others = append(others, b.claims.record(c, key)...)
	}
	return rivals{IDs: others, Taken: b.isTaken(c)}
}

// isTaken reports whether this gateway has a message with the key of a claim.
func (b *Backend) isTaken(c claim) bool {
	return slices.ContainsFunc(c.Keys, func(key string) bool {
		return b.opts.Keys.Has(c.From, c.Channel, key) || c.IsTurn && b.opts.Actions.RepeatsTurn(c.Channel, c.From, key)
	})
}

// record adds a claim for one form of its key, and returns the IDs of the other requests that want
// that.
func (table *claims) record(c claim, form string) (others []string) {
	now, owner := time.Now(), c.From
	if c.IsTurn {
		owner = ""
	}
	table.mu.Lock()
	defer table.mu.Unlock()
	isOver := func(x claim) bool { return !now.Before(x.expires) }
	if now.Sub(table.swept) > claimLease {
		table.swept = now
		maps.DeleteFunc(table.byKey, func(_ [2]string, list []claim) bool { return isOver(list[len(list)-1]) })
	}
	key := [2]string{c.Channel, dedupe.ErasedKey(owner, form)} // the same for all bodies
	list := slices.DeleteFunc(table.byKey[key], func(x claim) bool {
		return isOver(x) || x.ID == c.ID && x.Round < c.Round
	})
	if !slices.ContainsFunc(list, func(x claim) bool { return x.ID == c.ID }) {
		c.expires = now.Add(claimLease)
		list = append(list, c)
	}
	table.byKey[key] = list
	for _, x := range list {
		if x.Wants && x.ID != c.ID {
			others = append(others, x.ID)
		}
	}
	return others
}

// A turnout says how the gateways have answered the last round of a claim.
type turnout struct {
	// answered and asked include this gateway.
	answered, asked int
	// hasEarlier is set if one of them has an earlier release, which cannot take part.
	hasEarlier bool
}

// claim waits until an opening has its keys to itself, or until this gateway has the message that
// took one. Gateways that have not answered may have accepted them, too.
func (b *Backend) claim(ctx context.Context, m httpapi.Message, keys []string) (turnout, error) {
	ctx, cancel := context.WithTimeout(ctx, claimTime)
	defer cancel()
	c := claim{From: m.From, Channel: m.Channel, Keys: keys, ID: b.opts.NextID(), Wants: true}
	c.IsTurn = m.Type == hub.TypeTurn
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		begin, isTaken := time.Now(), b.isTaken(c)
		c.Wants = c.Wants && !isTaken
		others, heard := b.announce(ctx, c)
		isValid := ctx.Err() == nil && time.Since(begin) < claimLease-roundTime // this process may have been paused
		if isTaken || c.Wants && isValid && len(others.IDs) == 0 && !others.Taken {
			return heard, nil
		}
		c.Wants = !slices.ContainsFunc(others.IDs, func(id string) bool { return id < c.ID })
		c.Round++
		if !sleep.For(ctx, pause) {
			return heard, undecided("another gateway is opening a message with this key")
		}
	}
}

// announce sends a claim to all gateways, and merges their answers.
func (b *Backend) announce(ctx context.Context, c claim) (all rivals, heard turnout) {
	ctx, cancel := context.WithTimeout(ctx, roundTime)
	defer cancel()
	replies, _ := askClaim.Ask(ctx, b, c) // never fails
	all = b.handleClaim(c)                // again, for the claims of gateways whose answers are late
	heard.asked = len(replies)
	for _, r := range replies {
		isEarlier := errors.Is(r.Err, ask.ErrUnknownKind)
		if r.Err == nil || isEarlier {
			heard.answered++
		}
		heard.hasEarlier = heard.hasEarlier || isEarlier
		all.IDs, all.Taken = append(all.IDs, r.Answer.IDs...), all.Taken || r.Answer.Taken
	}
	return all, heard
}
