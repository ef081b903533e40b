// Package webhooks reports who joins and leaves channels, and what clients publish, to HTTP
// endpoints.
//
// One gateway of the cluster, the leader, turns changes into events. It copies each event to the
// other gateways and then delivers it. When the leader stops or crashes, the gateway with the most
// complete journal takes over. It delivers the remaining events and reports what has changed in the
// meantime. The [journal] makes these decisions and does no I/O.
//
// For each webhook, a [sender] reads the journal into a [backlog], and makes the requests that its
// [schedule] chooses.
package webhooks
