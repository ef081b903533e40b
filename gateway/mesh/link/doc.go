// Package link sends an ordered stream of frames from one process to another, exactly once and
// across broken connections. A link is one-way: two gateways use one for each lane and direction.
//
// # How it works
//
// A [Sender] dials the peer, writes one byte that identifies the protocol, completes a mutual TLS
// handshake and sends a hello. Then it sends frames, numbered from 1, and keeps each one until the
// [Receiver] has acknowledged it. An acknowledgement means that the receiver's [Handler] has
// applied the frame. After a broken connection the sender dials again and resumes after the last
// applied frame.
//
// Waking a process costs far more than a frame. So heartbeats follow the wall clock, and a frame's
// [Pace] lets it wait for a batch, or its acknowledgement for the next heartbeat.
//
// Each stream has a random id. If the receiver does not know a stream that has already started, the
// sender discards the stream, starts a new one and calls [SenderEvents.OnReset]. Its owner must
// then send the full state again.
//
// Processes are identified by their boot, a random id that changes with each start.
//
// # Guarantees
//
//   - [Handler.OnFrame] gets each frame of a stream exactly once and in order. Only a frame for
//     which it returned an error is sent again.
//   - Lost frames are always reported: by [SenderEvents.OnReset] to the sender, and by
//     [Handler.OnStream] to the receiver.
//   - [Sender.Enqueue] never blocks. Memory is limited by one budget for state and one for
//     publishes. A frame over budget is refused with [ErrOverBudget].
//   - Each side closes the connection if it receives nothing for [Timing.Silence].
//   - Two releases can connect if their protocol versions overlap. Otherwise the error names the
//     versions of both.
package link
