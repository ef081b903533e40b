package backend

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// Backends use the key of an opening as a lock, so two gateways must not both accept it. A request
// first tells all gateways that it wants the key, and learns who else does. It only continues if
// nobody does. Otherwise, it asks again until the key is free or its message has arrived, and gives
// way meanwhile to requests with a lower ID. No gateway has a special role, so any can fail.

const (
	// roundTime is how long a request waits for the gateways each time, and lockTimeout altogether.
	roundTime, lockTimeout = time.Second, 6 * time.Second
	// lockLease is how long a gateway remembers a lock request. By then, it has the opening, if there
	// is one.
	lockLease = 3 * time.Second
	// firstPause and lastPause are the shortest and the longest time between two rounds.
	firstPause, lastPause = time.Millisecond, 100 * time.Millisecond
)

// A lockRequest says whether a request wants a key.
type lockRequest struct {
	From    string `json:"from"`
	Channel string `json:"channel"`
	// Keys are the forms of the key: see [opening.callers].
	Keys []string `json:"keys"`
	// IsTurn is set if the key is that of a turn, which all members of the channel share.
	IsTurn bool `json:"turn"`
	// ID names the request. Round counts its lock requests, which can overtake each other.
	ID    string `json:"id"`
	Round int    `json:"round"`
	Wants bool   `json:"wants"`

	expires time.Time
}

// A lockReply is the answer to a lock request.
type lockReply struct {
	// IDs are the other requests that want the key, and Taken is set if a message has it.
	IDs   []string `json:"ids"`
	Taken bool     `json:"taken"`
}

// keyLocks has the lock requests that this gateway has heard recently, by channel and key.
type keyLocks struct {
	mu    sync.Mutex
	byKey map[[2]string][]lockRequest
	swept time.Time
}

// handleLock records a lock request.
func (b *Backend) handleLock(c lockRequest) lockReply {
	var others []string
	for _, key := range c.Keys { // gateways that know different copies of a turn only share some
		others = append(others, b.keyLocks.record(c, key)...)
	}
	return lockReply{IDs: others, Taken: b.isTaken(c)}
}

// isTaken reports whether this gateway has a message with the key of a lock request.
func (b *Backend) isTaken(c lockRequest) bool {
	return slices.ContainsFunc(c.Keys, func(key string) bool {
		return b.opts.Keys.Has(c.From, c.Channel, key) || c.IsTurn && b.opts.Actions.RepeatsTurn(c.Channel, c.From, key)
	})
}

// record adds a lock request for one form of its key, and returns the IDs of the other requests
// that want that.
func (table *keyLocks) record(c lockRequest, form string) (others []string) {
	now, owner := time.Now(), c.From
	if c.IsTurn {
		owner = ""
	}
	table.mu.Lock()
	defer table.mu.Unlock()
	isOver := func(x lockRequest) bool { return !now.Before(x.expires) }
	if now.Sub(table.swept) > lockLease {
		table.swept = now
		maps.DeleteFunc(table.byKey, func(_ [2]string, list []lockRequest) bool { return isOver(list[len(list)-1]) })
	}
	key := [2]string{c.Channel, dedupe.ErasedKey(owner, form)} // the same for all bodies
	list := slices.DeleteFunc(table.byKey[key], func(x lockRequest) bool {
		return isOver(x) || x.ID == c.ID && x.Round < c.Round
	})
	if !slices.ContainsFunc(list, func(x lockRequest) bool { return x.ID == c.ID }) {
		c.expires = now.Add(lockLease)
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

// A quorum says how the gateways have answered the last round of a lock request.
type quorum struct {
	// answered and asked include this gateway.
	answered, asked int
}

// lockKeys waits until an opening has its keys to itself, or until this gateway has the message
// that took one. Gateways that have not answered may have accepted them, too.
func (b *Backend) lockKeys(ctx context.Context, m httpapi.Message, keys []string) (quorum, error) {
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	c := lockRequest{From: m.From, Channel: m.Channel, Keys: keys, ID: b.opts.NextID(), Wants: true}
	c.IsTurn = m.Type == hub.TypeTurn
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		begin, isTaken := time.Now(), b.isTaken(c)
		c.Wants = c.Wants && !isTaken
		others, heard := b.announce(ctx, c)
		isValid := ctx.Err() == nil && time.Since(begin) < lockLease-roundTime // this process may have been paused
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

// announce sends a lock request to all gateways, and merges their answers.
func (b *Backend) announce(ctx context.Context, c lockRequest) (all lockReply, heard quorum) {
	ctx, cancel := context.WithTimeout(ctx, roundTime)
	defer cancel()
	replies, _ := askLock.Ask(ctx, b, c) // never fails
	all = b.handleLock(c)                // again, for the requests of gateways whose answers are late
	heard.asked = len(replies)
	for _, r := range replies {
		if r.Err == nil {
			heard.answered++
		}
		all.IDs, all.Taken = append(all.IDs, r.Answer.IDs...), all.Taken || r.Answer.Taken
	}
	return all, heard
}
