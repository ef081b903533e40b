// Package log stores the messages of some channels on all gateways, so that clients get what they
// missed while they were disconnected. It has no sockets and no clock, so that the same code runs
// in simulations with thousands of failures.
//
// # How it works
//
// Each gateway numbers the messages and changes that it accepts. This is its log, which it sends to
// all other gateways in order: at once to those with subscribers in the channel, and within 100 ms
// to the others. A publish is safe once another gateway has it, or at once if there is no other. If
// the channel is also kept in the database, the publish is only answered once it is written there.
// If a gateway hangs, the others copy its last entries from each other: see [Log.Borrow].
//
// When a gateway stops, its log is incomplete until the others have asked each other what they have
// of it. If two gateways stop before that, messages may be lost, and their logs are broken.
//
// An offset says what a client has, such as everything until 10:00, and gateway A's messages up to
// number 9. A client that returns gets what the logs have in its channel beyond that.
//
// A client resumes only from memory, even in a channel that is kept in the database. If it has
// missed 150 messages and the memory has the last 100, it gets a gap, although the database has all
// 150. The database serves pages, and the latest messages for a client that has no usable offset.
//
// # Terms
//
//   - A boot is a random number for one run of a gateway. After a restart, it has a new boot and a
//     new log. Each other gateway is connected, silent or stopped: see [State].
//   - A rule gives some channels history, and sets their limits: see [Rule].
//   - An open message still grows, like an AI answer. Its first entry is the opening, and each
//     addition is a piece.
//   - An entry is a message, a change (an edit or a deletion), or a piece.
//   - A hidden retry is a second copy of a publish. It is stored, but clients don't get it.
//   - A replica is a gateway that has finished its start, and so has had the whole history.
//   - The archive is the table with the messages of kept channels, whose rule has [Rule.Keep].
//   - A gap tells a client that it may have missed messages.
//   - A partial answer tells a publisher that its message was delivered, but may not be stored.
//   - A gateway is given up when the others treat it as stopped, although it may only be cut off.
//     It must restart.
//
// The other terms need an example. Gateway A has accepted the messages 1 to 9. 1 and 2 were in the
// channel "old", the others in "room", whose rule allows four.
//
//   - A share is what a channel knows of one log: in "room", the last message of A is 9.
//   - The cut of a share is its last removed message, here 5. A client that only has 4 gets a gap.
//   - The floor of a log is its last message in a channel that was forgotten to save memory. If
//     "old" is forgotten, the floor is 2, and nobody knows any more which channel 1 and 2 were in.
//   - The watermark is a time up to which a gateway has all logs. Once it has passed the time of
//     message 9, offsets need not name A.
//   - A break is a possible loss of messages, as when A crashes together with the only other
//     gateway that has 9. Offsets contain a checksum of all breaks, so earlier ones get a gap.
//   - A reset is a break only for the channels that are not kept. It is recorded when all gateways
//     have stopped cleanly and continue from the archive.
//   - A lapse is a time in which some gateway stored no history of a channel, because it had other
//     rules. The channel's offsets from before the end of the lapse get a gap.
//
// # Where to read on
//
//   - log.go and memory.go store an entry. replicate.go sends it, and acks.go answers its
//     publish.
//   - limits.go removes entries, and tombstones.go says what remains known of them.
//   - rules.go selects the channels with history, and lapses.go records lapses.
//   - gateways.go tracks the state of each other gateway, and cluster.go says what follows from all
//     of them, such as who has the majority. start.go starts this one, and recovery.go closes the
//     log of one that has stopped. breaks.go records breaks and resets.
//   - inventory.go asks the other gateways what they have. feed.go and records.go copy logs to a
//     gateway that lacks them, and borrow.go gets the last entries of one that hangs. frames.go
//     encodes what they send.
//   - retries.go keeps a gateway from showing a retried message twice.
//   - offset.go, clock.go and replay.go let clients resume. packedoffsets.go puts the offsets of
//     many channels into one text.
//   - read.go finds and lists the messages in memory.
//   - changes.go applies edits and deletions, and open.go collects the pieces of open messages.
//   - archive.go hands out what the archive lacks. table.go says when readers must use the archive
//     instead of the memory.
//
// # Guarantees
//
// The limitations below name the exceptions.
//
//   - [Log.Resume] only returns [Recovered] if all answered publishes since the offset follow.
//   - Each publisher's messages stay in order, and none is delivered or replayed twice.
//   - A message comes after all that its gateway had before, whatever the clocks say.
//   - Memory is bounded by [Config.Bytes], with two exceptions. A removed open message stays until
//     it ends, and a removed change until the archive has it: see open.go and changes.go.
//   - Whenever something is removed, offsets that would need it are refused.
//
// # Limitations
//
// While the times of messages are over 100 ms ahead of a gateway's clock, a message that it accepts
// within 2 ms of another one can get the same time, and be sorted before it. Always choosing a
// later time would push the times ever further ahead of the clocks.
//
// If new gateways start on the smaller side of a partition that lasts longer than 10 seconds, both
// sides can conclude that they are the larger one. Their messages can then be lost, and a client
// that changes sides can get some twice or out of order. The break is only recorded when the sides
// meet again, so there is none if one side stops before that. The same happens if a firewall
// refuses connections between gateways, because that looks like a crash.
//
// If half of the gateways vanish within 10 seconds, without refusing connections, the others cannot
// know whether they are cut off. Each client that returns gets a gap until more gateways run than
// have vanished, or until all have been replaced.
//
// If two gateways accept a publish and its retry, a client that resumes can get both copies: if its
// first copy is lost or removed, or if the message is open or changed. See retries.go.
//
// If an edit arrives after a newer change of its message has left the memory, clients get a gap
// instead. A gateway that starts later does not know of that change, and replays the edit.
//
// Suppose that a cluster runs with kept channels, then without any, and then with them again, with
// a full stop each time. The second run leaves no trace in the archive. So offsets from the first
// run get no gap, although the second run's messages are lost.
package log
