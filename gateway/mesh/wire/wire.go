// Package wire defines what gateways send to each other: lanes, kinds of frames and feature bits.
// Gateways of different releases form one mesh during an upgrade, so never renumber or reuse
// anything here.
package wire

import (
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
)

// A Lane is one of the two streams from a gateway to each other one. Each uses its own connection.
type Lane uint8

const (
	// Presence carries presence, interest and typing, so that they never wait behind messages.
	Presence Lane = iota
	// Messages carries publishes, the history, gaps and questions.
	Messages
	// Lanes is the number of lanes.
	Lanes
)

// FirstByte returns the first byte of the lane's connections.
func (l Lane) FirstByte() byte { return link.FirstByte + byte(l) }

// FirstCallback is the first byte of a connection that the receiver of a lane has dialed, because
// its sender could not.
const FirstCallback = link.FirstByte + byte(Lanes)

// Feature bits, which gateways exchange when they connect. They differ with a gateway's settings.
// Release 0841959b also sends the other bits up to 1<<12, so a new one must be higher.
const (
	// FeatureHistory means that the gateway stores messages.
	FeatureHistory = 1 << 1
	// FeatureDeletions means that the gateway has a database, and exchanges marks for recent
	// deletions.
	FeatureDeletions = 1 << 5
)

const (
	// Batch is the longest time that a client's message waits for gateways without subscribers.
	Batch = 100 * time.Millisecond
	// Patience limits how long a request waits for a gateway's batch. By then, the batch is overdue.
	Patience = 250 * time.Millisecond
)

// The kinds of frames, besides those of the links themselves.
const (
	// KindDelta carries one change to the sender's own entries.
	KindDelta = link.FirstKind + iota
	// KindBucket carries part of the sender's entries in one bucket. The last part completes it.
	KindBucket
	// KindInSync marks the end of a full sync: the receiver now holds all of the sender's entries.
	KindInSync
	// KindCheckpoint carries the digest of the sender's entries at this position in the stream.
	KindCheckpoint
	// KindPublish carries a publish that the sender accepted.
	KindPublish
	// KindGap reports that earlier publishes to some or all channels were dropped.
	KindGap
	// KindCloseNotice announces an orderly shutdown of the sender.
	KindCloseNotice
	// KindResync asks the receiver for a full sync of its entries.
	KindResync
	// KindEcho repeats the number of the receiver's last query. It follows all changes made before.
	KindEcho
	// KindStored carries a publish to a channel with history, KindRecords a part of a gateway's log
	// of such publishes, and KindInventory what the sender has of all logs. Only gateways with
	// history get them.
	KindStored
	KindRecords
	KindInventory
	// KindKey carries the key of a publish to a gateway that did not receive the publish itself.
	KindKey = link.FirstKind + 0x10 | link.Optional
	// KindLoad carries the sender's load.
	KindLoad = link.FirstKind + 0x11 | link.Optional
	// KindArchived carries how much of each log is in the archive. Only gateways with history get it.
	KindArchived = link.FirstKind + 0x13 | link.Optional
	// KindData carries one change to the sender's copies of members' data. Its body is that of
	// KindDelta.
	KindData = link.FirstKind + 0x12 | link.Optional
	// KindReads carries how far members have read channels.
	KindReads = link.FirstKind + 0x14 | link.Optional
	// KindRenewals carries from when on members' tokens must have been issued.
	KindRenewals = link.FirstKind + 0x16 | link.Optional
	// KindDeletions carries which messages were deleted recently.
	KindDeletions = link.FirstKind + 0x17 | link.Optional
	// KindPublishes carries the keys of recent messages that have left the history.
	KindPublishes = link.FirstKind + 0x18 | link.Optional
	// KindOutboxRows carries the IDs of messages from the outbox that have left the history.
	KindOutboxRows = link.FirstKind + 0x19 | link.Optional
	// KindCaughtUp is KindEcho for the messages lane. It takes the frames along that wait for a batch.
	KindCaughtUp = link.FirstKind + 0x20 | link.Optional
)

// LaneOf returns the lane that carries a kind, or false if this release does not know the kind.
func LaneOf(k link.Kind) (l Lane, known bool) {
	switch k {
	case KindDelta, KindData, KindBucket, KindInSync, KindCheckpoint, KindResync, KindEcho, KindLoad:
		return Presence, true
	case KindPublish, KindGap, KindCloseNotice, KindKey, KindCaughtUp, link.KindRequest, link.KindAnswer:
		return Messages, true
	default:
		return Messages, IsReplicated(k)
	}
}

// IsReplicated reports whether a kind belongs to state that all gateways have, such as the history.
func IsReplicated(k link.Kind) bool {
	switch k {
	case KindStored, KindRecords, KindInventory, KindArchived, KindReads, KindRenewals, KindDeletions, KindPublishes,
		KindOutboxRows:
		return true
	default:
		return false
	}
}
