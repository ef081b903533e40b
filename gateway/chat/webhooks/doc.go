// Package webhooks reports who joins and leaves channels, and what clients publish, to HTTP
// endpoints.
//
// One gateway of the cluster, the leader, turns changes into events. It copies each event to the
// other gateways and then delivers it. When the leader stops or crashes, the gateway with the most
// complete journal takes over. It delivers the remaining events and reports what has changed in the
// meantime. The [journal] makes these decisions and does no I/O.
//
// For each webhook, a [sender] reads the journal into a [backlog]. A [queue] chooses the channels
// for each request with a scheduler of the package fair, and an [endpoint] makes the request.
// [Notices] use the same two, but come from a table instead of the journal: see
// ../rooms/noticesender.go.
//
// policy.go decides what follows a failed request, for both. expiry.go drops events that keep
// failing while the endpoint works, and refusals.go does so sooner after a 4xx. If no gateway
// remains to take over, saved.go keeps the waiting events in the database.
package webhooks
