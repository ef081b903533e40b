// Package webhooks reports who joins and leaves channels, and what clients publish, to HTTP
// endpoints.
//
// One gateway of the cluster, the leader, turns changes into events. It copies each event to the
// other gateways and then delivers it. When the leader stops or crashes, the gateway with the most
// complete journal takes over. It delivers the remaining events and reports what has changed in the
// meantime. The [journal] makes these decisions and does no I/O.
//
// For each webhook, a [sender] reads the journal into a [backlog]. A scheduler of the package fair
// chooses the channels for each request, and isolates those that fail. A [throttle] limits the size
// and rate of requests, and an [endpoint] makes them. [Notices] use the same three, but come from a
// table instead of the journal: see ../rooms/noticesender.go.
//
// To follow a failed request, start at [sender.retry] for events, or [Notices.Finish] for notices.
// Events that keep failing expire in [journal.trim]. refusals.go drops them sooner after a 4xx.
package webhooks
