// Package load generates load on a server and measures the result. It opens many WebSocket
// connections, publishes at a fixed rate and measures the latency of every delivery.
//
// A [Process] runs a load generator in a separate process, so that its resource usage is not
// counted as the server's. It is this program running [Serve], and it exits with its parent. On
// Linux, one goroutine reads all connections with epoll. On other systems, and with TLS, each
// connection has its own goroutine, and the generator may become the bottleneck.
//
//   - Latencies are free of coordinated omission: they start when a publish, join or connection was
//     due, not when it was sent. The generator's own lateness is reported separately.
//   - Every delivery is checked: each connection must receive each stream in order and without
//     duplicates. The driver calculates missing deliveries from the number of messages sent.
package load
