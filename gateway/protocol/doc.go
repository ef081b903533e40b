// Package protocol implements the wire format starling.v1. It parses client frames, and encodes
// server frames as complete, unmasked WebSocket frames that are ready to write.
//
// Payloads must be valid JSON in UTF-8 and are forwarded verbatim. An event is encoded only once,
// however many connections receive it: see [EventFrame].
//
// The package holds no state and does no I/O. Reading frames from the connection (masking,
// fragments, control frames) is left to the WebSocket library.
package protocol
