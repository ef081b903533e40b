// Package archiver copies the history to the archive, and back when a cluster starts.
//
// One gateway writes for all: the one with the lowest boot of those that reach the database, on the
// larger side of a partition. It writes an entry once another gateway has it, and tells the others
// how far it is. Only then are publishes to kept channels answered. A gateway whose entries have
// waited for a second writes them itself.
//
// If the database loses commits, it refuses the next batch, and the gateways write again what they
// still have: entries in memory, read positions and recent deletions.
//
// A [State] makes these decisions without I/O, and status.go shares its progress with the other
// gateways. An [Archiver] carries the decisions out: archiver.go writes, restore.go loads, saves.go
// commits read positions for those who wait, chores.go saves marks and deletes what is too old, and
// erasures.go repeats the erasures that a failover has lost.
package archiver
