// Package loadtest connects hundreds of clients that publish continuously, and reports what they
// experience while a test changes the cluster: lost, duplicate and misordered messages, false
// presence events, broken connections and the time until clients reconnect.
//
// Half of the channels match [HistoryPattern], for which the cluster should keep a history.
//
// It uses the public Go client, so a [Report] describes what a program sees: the client has already
// dropped duplicates by message ID. Every accepted message is accounted for at each of its
// subscribers. For the delay of messages, use `starling bench`.
package loadtest
