package drain

import (
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// A Client is an open connection. All methods are safe for concurrent use.
type Client interface {
	// Moves returns the state that this package keeps for the client.
	Moves() *Moves
	// Move asks the client to reconnect after a delay, and to read from both connections during the
	// overlap.
	Move(reason string, after, overlap time.Duration)
	// End closes the connection. It returns false if it is already closing.
	End(code protocol.CloseCode, reason string) bool
	IsClosing() bool
}

// Clients are the clients of this gateway.
type Clients interface {
	Each(fn func(Client))
	// Len returns the number of clients. Open returns the number of open connections, including
	// those that are not clients yet.
	Len() int
	Open() int
}

// Moves is the state that this package keeps for each client. Call [Moves.Settle] when the client
// connects and whenever it is asked to move.
type Moves struct {
	// round is the drain that last asked the client to move.
	round atomic.Uint32
	// settled is when the client connected or was last asked to move, in milliseconds of the
	// gateway's clock.
	settled atomic.Int64
	// rebalanced is set if the client was asked to move by a [Rebalancer].
	rebalanced atomic.Bool
}

// Settle records when the client connected or was asked to move.
func (m *Moves) Settle(nowMs int64) { m.settled.Store(nowMs) }

// WasAsked reports whether the client was ever asked to move.
func (m *Moves) WasAsked() bool { return m.round.Load() != 0 || m.rebalanced.Load() }

// leavingFor is how long a client that was asked to move is expected to leave.
const leavingFor = 30 * time.Second

// isLeaving reports whether the client was just asked to move.
func (m *Moves) isLeaving(now int64) bool {
	return m.WasAsked() && now-m.settled.Load() < leavingFor.Milliseconds()
}

// Moving counts the clients that were just asked to move, or whose connections are closing. They
// may already be connected to another gateway. nowMs is the time as passed to [Moves.Settle].
func Moving(clients Clients, nowMs int64) (n int) {
	clients.Each(func(c Client) {
		if c.Moves().isLeaving(nowMs) || c.IsClosing() {
			n++
		}
	})
	return n
}

// shuffled returns the matching clients in random order.
func shuffled(clients Clients, match func(Client) bool) []Client {
	var list []Client
	clients.Each(func(c Client) {
		if match(c) {
			list = append(list, c)
		}
	})
	rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// take calls fn for the first n clients that are still open, and returns the rest of the list.
func take(list []Client, n int, fn func(Client)) []Client {
	for len(list) > 0 && n > 0 {
		if c := list[0]; !c.IsClosing() {
			fn(c)
			n--
		}
		list[0] = nil
		list = list[1:]
	}
	return list
}
