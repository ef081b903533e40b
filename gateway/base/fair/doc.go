// Package fair shares a resource so that no owner of work, such as a member or a room, holds up the
// others.
//
//   - In a [Queue], owners take turns.
//   - A [Gate] uses a queue to limit concurrent operations.
//   - A [Scheduler] combines items into batches, and isolates those that make a batch fail or hang.
//     Checks, webhook events and notices all use it.
//   - A [Batcher] runs a scheduler for callers who wait for an answer.
//
// # How a bad item is isolated
//
// Suppose that an endpoint fails every request that has a message of Eve.
//
//  1. Her message and 99 others wait in the lane [Healthy], and share a batch. It fails.
//  2. The scheduler sends them again in the lane [Split], say in ten batches of ten. Nine succeed.
//     The tenth is split again, so Eve's message now fails alone.
//  3. The caller decides what follows. A check fails. An event or a notice is pushed into the lane
//     [Retry] after a backoff.
//  4. The scheduler remembers the message's keys: Eve and her channel. Their next items wait in the
//     lane [Suspect], until one succeeds in time. The same goes for the keys of an overdue batch.
//
// Lanes never share a batch, and work as bulkheads: some of the concurrent batches are reserved for
// healthy items. Each [Key] has a limit too, so Eve cannot take all that suspects may use.
//
// If an endpoint is slow for everybody, most items are suspects. They still share batches. If it
// was down, [Scheduler.Forgive] undoes the splitting.
package fair
