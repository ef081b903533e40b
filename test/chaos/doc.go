// Package chaos checks the promises of docs/failures.md, history.md, messages.md and database.md
// from outside, with real gateways, clients, PostgreSQL and PgBouncer. `make chaos` runs it.
//
// A run starts with full memory and a large table, and consists of episodes. In each, three kinds
// of users act in new rooms while one fault follows another:
//
//   - People use MessageLists of client/js. After each fault, their screens must show what the
//     table has. See screens_test.go.
//   - Members speak the protocol. They only record what they send and get, and look at each
//     confirmed write at once: in the table, and on another gateway. At the end of the episode,
//     each promise is checked against this record. answers_test.go has their open messages.
//   - Guests get into rooms through memberships, and follow their inboxes. See rooms_test.go.
//     Messages name them, and mentions_test.go checks their mentions. search_test.go checks what
//     they find.
//
// With one failure at a time, all promises hold, except for the excuses. With several at once, only
// those in several_test.go do.
//
// To extend it, add a row to one of these tables:
//
//   - people, in screens_test.go: who looks at which list, on which network;
//   - actions, in actions_test.go: what members and their backends do;
//   - faults, in faults_test.go: what happens to the cluster;
//   - conditions and incidents, in several_test.go: faults that happen two at once;
//   - promises, in promises_test.go: what must hold;
//   - excuses, in excuses_test.go: when it need not, and where the docs say so;
//   - roomKinds, in model_test.go: the rooms of an episode and their rules.
//
// A write that was answered without partial must be visible to every later request. For the others,
// the test waits after each fault until it can prove that all gateways and the database have
// everything: a calm.
//
// A slow machine breaks no promise. What must happen during a fault is tried a number of times
// while the fault lasts, and a gateway that the machine stalls counts as one more fault.
package chaos
