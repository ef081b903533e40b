// Package localcluster runs a RealtimeCluster on one machine, for `starling up`. Each gateway is a
// process on loopback, and all share one address for clients.
//
//   - When [Run] returns, all processes have exited and all private files are deleted. If the
//     parent process is killed, the gateways notice and clean up.
//   - A gateway that crashes is restarted with a growing delay. If one keeps failing to start, the
//     whole cluster stops with the gateway's last log lines.
//   - If another process takes a gateway's port before it listens, the gateway starts again with
//     other ports. The other process's responses never count as the gateway's.
//   - Every run uses a new random cluster key in a directory that only the user can read.
//
// It is meant for development and trials, not for production.
package localcluster
