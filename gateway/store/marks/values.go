package marks

import (
	"cmp"
	"encoding/binary"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A Value is what a mark holds. Of two values, the greater one remains.
type Value[V any] interface {
	compare(V) int
	// size returns the memory for its texts.
	size() int
	// frames returns the kind of its frames, and the feature bits of the gateways that exchange them.
	frames() (kind link.Kind, features uint64)
	append(b []byte) []byte
	read(r *codec.Reader) V
}

// A Read is the last message that a member has read in a channel.
type Read struct {
	MID string
	message.Position
	// IsUnchecked is set while the database may have a further position.
	IsUnchecked bool
}

// compare prefers the later message. For the same message, a checked value beats an unchecked one.
func (v Read) compare(x Read) int {
	byCheck := cmp.Compare(codec.Flag(x.IsUnchecked, 1), codec.Flag(v.IsUnchecked, 1))
	return cmp.Or(v.Compare(x.Position), byCheck)
}

func (v Read) size() int { return len(v.MID) }

func (Read) frames() (link.Kind, uint64) { return wire.KindReads, wire.FeatureHistory }

func (v Read) append(b []byte) []byte {
	b = binary.AppendUvarint(codec.AppendText(b, v.MID), uint64(v.At))
	return binary.AppendUvarint(binary.BigEndian.AppendUint64(b, uint64(v.Boot)), v.Number)
}

func (Read) read(r *codec.Reader) Read {
	return Read{
		MID: r.Text(), At: int64(r.Uvarint()), Boot: hub.Boot(r.Uint64()), Number: r.Uvarint(),
	}
}

// A Renewal is a time in Unix milliseconds. If it is 10:00, the member needs a token that was
// issued at 10:00 or later. Its mark has no channel.
type Renewal int64

func (v Renewal) compare(x Renewal) int     { return cmp.Compare(v, x) }
func (Renewal) size() int                   { return 0 }
func (Renewal) frames() (link.Kind, uint64) { return wire.KindRenewals, 0 }

// The wire format is that of a read position with only a time.
func (v Renewal) append(b []byte) []byte {
	return Read{At: int64(v)}.append(b)
}

func (Renewal) read(r *codec.Reader) Renewal { return Renewal(Read{}.read(r).At) }

// A Deletion says that a message was deleted or erased. Its mark has the message's ID as its name.
// It outlives the history's entry, in case the database lacks or loses the deletion.
type Deletion message.Kind

func (v Deletion) compare(x Deletion) int    { return cmp.Compare(v, x) }
func (Deletion) size() int                   { return 0 }
func (Deletion) frames() (link.Kind, uint64) { return wire.KindDeletions, wire.FeatureDeletions }

func (v Deletion) append(b []byte) []byte {
	return append(b, codec.Flag(v == Deletion(message.Erase), 1))
}

func (Deletion) read(r *codec.Reader) Deletion {
	if r.Byte()&1 != 0 {
		return Deletion(message.Erase)
	}
	return Deletion(message.Delete)
}

// A Publish is a recent message that has left the history. Its mark has a hash of the publisher and
// the idempotency key as its name, so that new gateways recognize a retry.
type Publish Read

func (v Publish) compare(x Publish) int      { return Read(v).compare(Read(x)) }
func (v Publish) size() int                  { return Read(v).size() }
func (v Publish) append(b []byte) []byte     { return Read(v).append(b) }
func (Publish) read(r *codec.Reader) Publish { return Publish(Read{}.read(r)) }
func (Publish) frames() (link.Kind, uint64)  { return wire.KindPublishes, wire.FeatureHistory }

// An OutboxPublisher is the gateway that has published a message from the outbox, which has since
// left the history. Its mark has the message's ID as its name.
type OutboxPublisher hub.Boot

func (v OutboxPublisher) compare(x OutboxPublisher) int      { return cmp.Compare(v, x) }
func (OutboxPublisher) size() int                            { return 0 }
func (OutboxPublisher) read(r *codec.Reader) OutboxPublisher { return OutboxPublisher(r.Uint64()) }

func (v OutboxPublisher) append(b []byte) []byte { return binary.BigEndian.AppendUint64(b, uint64(v)) }

func (OutboxPublisher) frames() (link.Kind, uint64) { return wire.KindOutboxRows, wire.FeatureHistory }
