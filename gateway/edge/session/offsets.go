package session

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

const (
	// maxStreamID keeps the ids of events below 8 KiB, because proxies such as nginx refuse requests
	// with longer headers.
	maxStreamID = 7 << 10
	// longStreamID is the length above which an event's id is only sent once per streamIDPause.
	longStreamID  = 512
	streamIDPause = time.Second
	// unknownOffset stands for a lost offset. A client that resumes with it gets the latest messages.
	unknownOffset = "-"
	// packedID begins an id with packed offsets.
	packedID = "~"
)

// streamOffsets has the client's offset in each channel of an event stream. Together, they are the
// ids of the events, so that a browser sends them when it reconnects.
type streamOffsets struct {
	names []string
	send  func(frame []byte) error

	// mu keeps the ids in order, as events of several channels can arrive at the same time.
	mu      sync.Mutex
	offsets []string
	// joining counts the channels with history that are not joined yet.
	joining int
	// pauseUntil is when the next id is due. Until then, events have none, and set late.
	pauseUntil time.Time
	late       *time.Timer
}

// newStreamOffsets returns nil if no channel has history.
func newStreamOffsets(q streamQuery, hasHistory func(channel string) bool, send func([]byte) error) *streamOffsets {
	o := &streamOffsets{send: send, offsets: make([]string, len(q.channels))}
	for i, c := range q.channels {
		o.names = append(o.names, c.name)
		o.offsets[i] = cmp.Or(c.after, unknownOffset)
		if hasHistory(c.name) {
			o.joining++
		}
	}
	if o.joining == 0 {
		return nil
	}
	return o
}

// deliver queues an event with the offsets after it.
func (o *streamOffsets) deliver(e *hub.Event) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.send(protocol.StreamEventWithID(e, o.next(e.Channel, e.Offset)))
}

// joined confirms a join. The last one always has an id.
func (o *streamOffsets) joined(j protocol.JoinReply) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.joining--; o.joining == 0 {
		o.pauseUntil = time.Time{}
	}
	_ = o.send(protocol.StreamFrame(protocol.StreamJoinedFrame(j, nowMs()), o.next(j.Channel, j.Offset)))
}

// next records a channel's offset and returns the id, or "" if the client keeps the previous one.
func (o *streamOffsets) next(channel, offset string) string {
	if offset == "" {
		return ""
	}
	o.offsets[slices.Index(o.names, channel)] = offset
	pause := time.Until(o.pauseUntil)
	if pause <= 0 {
		return o.issue()
	}
	if o.late == nil {
		o.late = time.AfterFunc(pause, o.sendLate)
	}
	return ""
}

// sendLate sends an id without an event, unless one has brought it. Otherwise, a quiet stream would
// repeat its last events after a reconnect, or lose its offsets when they expire.
func (o *streamOffsets) sendLate() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.late != nil {
		_ = o.send(protocol.StreamID(o.issue())) // the stream may have ended
	}
}

// issue returns the id that is about to be sent.
func (o *streamOffsets) issue() string {
	if o.late != nil {
		o.late.Stop()
		o.late = nil
	}
	id := idOf(o.offsets)
	if len(id) > longStreamID {
		o.pauseUntil = time.Now().Add(streamIDPause)
	}
	return id
}

// idOf joins offsets, or packs them if they are too long. If there is still not enough room, it
// leaves out those of some channels.
func idOf(offsets []string) string {
	if id := strings.Join(offsets, ","); len(id) <= maxStreamID {
		return id
	}
	if packed, ok := log.PackOffsets(offsets, maxStreamID-len(packedID)); ok {
		return packedID + packed
	}
	offsets, room := slices.Clone(offsets), maxStreamID-len(offsets)*len(unknownOffset+",")
	for i := range offsets {
		if len(offsets[i]) > room {
			offsets[i] = unknownOffset
		}
		room -= len(offsets[i])
	}
	return strings.Join(offsets, ",")
}

// offsetsOf is the inverse of idOf.
func offsetsOf(id string) []string {
	packed, isPacked := strings.CutPrefix(id, packedID)
	if !isPacked || len(id) > maxStreamID {
		return strings.Split(id, ",")
	}
	offsets := log.UnpackOffsets(packed)
	for i := range offsets {
		offsets[i] = cmp.Or(offsets[i], unknownOffset)
	}
	return offsets
}
