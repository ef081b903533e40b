// Package replica defines how the mesh carries state that all gateways have, such as the history.
// The mesh passes frames on and reports what happens to its links; it knows nothing of their
// contents.
package replica

import (
	"context"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

// A State is replicated over the messages lane. All methods are safe for concurrent use.
type State interface {
	// Features returns the feature bits that announce it, and Knows reports whether a kind of frames
	// is its own.
	Features() uint64
	Knows(kind link.Kind) bool
	// Connect is called before everything below.
	Connect(peers Peers)
	// Run does the state's own work until ctx is done.
	Run(ctx context.Context)

	// Receive applies a frame. The body is only valid during the call.
	Receive(from *roster.Gateway, kind link.Kind, body []byte) error
	// Acked records that a gateway has applied all frames up to a result of [Peers.Send].
	Acked(g *roster.Gateway, seq uint64)
	// LinkChanged records what has happened to a gateway.
	LinkChanged(g *roster.Gateway, e Event)

	// Begin records that discovery has named all gateways that it can find. Before it accepts clients,
	// a gateway waits for InSync with each of them, and then for AwaitReady.
	Begin()
	InSync(g *roster.Gateway) bool
	AwaitReady(ctx context.Context)
	// Leave hands over what only this gateway has, until ctx is done.
	Leave(ctx context.Context)
}

// An Event is what has happened to a gateway.
type Event uint8

const (
	// Found means that discovery has found it. Whether it can be reached is not known yet.
	Found Event = iota
	// Linked means that all lanes from and to it work, for the first time or again.
	Linked
	// Dropped means that frames to it may be lost.
	Dropped
	// Silent means that it was not heard for a while.
	Silent
	// Ended means that it has stopped, and that everything it had sent was received.
	Ended
	// Removed means that the mesh has forgotten it.
	Removed
)

// A Borrower is a [State] whose frames can wait for a batch.
type Borrower interface {
	// Borrow gets the last frames of gateways that do not answer from the others, and waits for them
	// briefly or until ctx is done.
	Borrow(ctx context.Context, late []hub.Boot)
	// Withholds reports whether it has frames for a gateway that it has not queued yet.
	Withholds(from hub.Boot) bool
	// Awaits reports whether it expects more frames from a gateway that is silent.
	Awaits(boot hub.Boot) bool
}

// Peers sends to the other gateways, in order with everything else on the messages lane.
type Peers interface {
	// Send queues a frame and retains its body. It returns false if there is no room.
	Send(to hub.Boot, kind link.Kind, body []byte) (seq uint64, ok bool)
	// SendStored is like Send for a message of a channel, which need not be written or acknowledged at
	// once. Hurry ends that wait for all frames to a gateway.
	SendStored(to hub.Boot, channel string, body []byte, pace link.Pace) (seq uint64, ok bool)
	Hurry(to hub.Boot)
	// CatchUp waits until this gateway has the messages of some channels, or of all, that wait for a
	// batch at other gateways.
	CatchUp(ctx context.Context, channels ...string)
	// Fetch waits until this gateway has all frames that some gateways have queued so far, and returns
	// those that do not answer soon.
	Fetch(ctx context.Context, from func(hub.Boot) bool) (late []hub.Boot)
	// HasRoom reports whether it makes sense to send a gateway more of what it lacks.
	HasRoom(to hub.Boot) bool
	// ForwardStored sends an encoded message to those of the gateways that keep no history.
	ForwardStored(channel string, body []byte, to []hub.Boot)
	// AllLeave reports whether there are other gateways, and all of them are about to stop.
	AllLeave() bool
}
