// Package history stores the messages of some channels on all gateways, so that clients get what
// they missed, and pages of older messages. A [History] connects the hub, the clients and the other
// gateways to the [log], which has the messages in memory, and to the [archiver], which copies them
// to the database.
//
// # Terms
//
// log/doc.go explains the terms of the memory, and log/start.go how a gateway starts. This package
// uses a few more:
//
//   - The table is the archive: the database table with the messages of kept channels. A row is a
//     message in it. The tail of a channel is what the memory has, and the table still lacks.
//   - Copies are a publish and its retry, if two gateways have accepted one each. They have the
//     same idempotency key, but usually different IDs.
//   - An end is the edit that closes an open message, and gives it a state such as "stopped".
//   - A mark is a small value that all gateways share, such as how far a member has read a channel,
//     or that a message is deleted: see [marks.Table].
//   - The outbox is the database table in which messages from the SQL function starling.publish
//     wait until a gateway publishes them.
//   - An instance outside the mesh, or external writer, writes to the same tables, but its messages
//     never reach this memory. An example is the old instance during a deployment without a mesh.
//     While it runs, the archive is shared: see archiver/overlap.go.
//
// # Where to read on
//
// Writing:
//
//   - history.go stores publishes, and gateways.go exchanges them with the other gateways.
//   - changes.go edits and deletes a message, and erase.go deletes all messages of a member.
//     peerlookup.go finds those that only other gateways still have, and outbox.go waits for those
//     that none has yet.
//   - open.go grows and ends open messages, leases.go ends abandoned ones, and ends.go reports the
//     end that wins. turns.go keeps a turn of an AI chat from running twice.
//   - copies.go applies a change to all copies in memory, and copyids.go to those that only the
//     table knows. confirm.go checks edits and repeated requests against the table. keys.go
//     remembers the keys of messages that have left the memory. late.go finds older ones.
//
// Reading:
//
//   - join.go replays messages to a client that joins, and offsets.go renews its offset. reads.go
//     has read positions and unread counts.
//   - pages.go chooses the memory or the table for a page, pager.go reads the page, and related.go
//     adds the events about its messages, such as reactions.
//   - table.go merges rows with the tail.
//     rows.go reads single rows, and barrier.go waits for the other gateways.
//   - staleness.go says when the memory may lack rows, and failover.go when the table may.
//   - imports.go makes readers notice the rows that an import has added.
//
// Besides, replacedrules.go keeps storing channels after a typo in the rules, rooms.go answers the
// questions of package rooms, and metrics.go has the metrics.
package history
