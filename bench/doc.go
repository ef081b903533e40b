// Package bench implements `starling bench`, which measures a cluster as its clients see it.
//
// A run starts its own gateways or uses running ones. Load generators in separate processes
// (package load) open the connections of a [Scenario] and publish or join. The [Report] combines
// their results with the resource usage of the servers (package proc). [Server] also supports other
// servers and protocols.
//
//   - A report checks the guarantees: every message reaches every subscriber once and in order, and
//     the server closes no connection. [Report].Faults lists violations.
//   - By default, it only uses loopback.
//   - Values that cannot be measured are listed, never estimated.
//
// All load generators are in this folder. Command compare runs this one against other servers.
// Packages loadtest and crowd use the Go client instead, because they test what a program
// experiences: the first while a cluster changes, and the second with a whole chat's requests.
//
// Results depend on the machine, so compare alternating runs on the same one.
package bench
