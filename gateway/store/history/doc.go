// Package history stores the messages of some channels on all gateways, so that clients get what
// they missed, and pages of older messages. A [History] connects the hub, the clients and the other
// gateways to the [log], which has the messages in memory, and to the [archiver], which copies them
// to the database.
//
// Where to read on:
//
//   - history.go stores publishes, and gateways.go exchanges them with the other gateways.
//   - changes.go and erase.go edit and delete messages. elsewhere.go finds those that only other
//     gateways still have.
//   - open.go, lost.go and ends.go grow and end open messages.
//   - join.go, pages.go, related.go and reads.go read messages. In kept channels, they do so
//     through table.go, unless trust.go says that the memory is enough.
//   - confirm.go checks edits and repeated requests against the table, and copies.go handles a
//     publish that two gateways have accepted.
//   - log/start.go explains how a gateway starts.
package history
