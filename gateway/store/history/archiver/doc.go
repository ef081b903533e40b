// Package archiver copies the history to the archive, and back when a cluster starts.
//
// One gateway writes for all: the one with the lowest boot of those that reach the database, on the
// larger side of a partition. It writes an entry once another gateway has it, and tells the others
// how far it is. Only then are publishes to kept channels answered. A gateway whose entries have
// waited for a second writes them itself.
//
// Each batch gets a token, and names the token of the batch before it. If the database has lost
// that one, as in a failover, it refuses the new batch. The gateways then write again what they
// still have: entries in memory, read positions and recent deletions.
//
// During a deployment without a mesh, two instances write at once: see overlap.go.
package archiver
