// Package chaos checks the promises of docs/messages.md, history.md, threads.md and transactions.md
// from outside, with real gateways, PostgreSQL and PgBouncer. `make chaos` runs it.
//
// A run starts with full memory and a large table, and consists of episodes. In each, members act
// in new rooms while one fault follows another. They only record what they send and get. At the end
// of the episode, each promise is checked against this record.
//
// Guests get into these rooms through memberships, and follow their inboxes. rooms_test.go has
// them, and checks the promises of docs/rooms.md.
//
// To extend it, add a row to one of these tables:
//
//   - actions, in actions_test.go: what members and their backends do;
//   - faults, in faults_test.go: what happens to the cluster, and what that excuses;
//   - promises, in promises_test.go: what must hold;
//   - roomKinds, in model_test.go: the rooms of an episode and their rules.
//
// No promise depends on how long something takes. After each fault, the test waits until it can
// prove that all gateways and the database have everything: a calm. Whatever was answered before a
// calm must be visible after it, unless the docs allow a fault to destroy it. model_test.go has
// these rules.
package chaos
