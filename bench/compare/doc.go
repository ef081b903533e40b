// Command compare compares Starling with Centrifugo, Socket.IO and Tinode on one machine, with the
// load and the checks of `starling bench`. Run it with hack/bench/compare.sh, which installs
// Socket.IO. Centrifugo's program must be in the PATH, or named with --centrifugo.
//
// Each round measures every system once, so that other activity on the machine affects
// all of them. The table shows the medians of all rounds, and the median of Starling's
// ratio to each of the others.
//
// The others run with their defaults, plus: WebSocket only for Socket.IO, and presence and join
// events where presence is measured. Centrifugo runs in insecure mode, without usage statistics,
// and with the two free options of https://centrifugal.dev/blog/2026/08/17/tuning-idle-connections.
// With --nodes above 1, they share a Redis server, while Starling's gateways use their mesh. The
// system "centrifugo+redis" uses Redis even on one node, and "baseline" is another Starling.
//
// The workload "app" is a whole chat, for Starling and Tinode. Tinode's programs tinode and
// tinode-db must be built with the tag postgres, and be in one folder. Each measurement gets a new
// PostgreSQL, whose CPU counts too. It has default settings, except for max_connections. The system
// "filled" is Starling with ten million stored messages and a million memberships. In "libraries",
// clients act as Starling's own libraries: they update the inbox entries of joined rooms from
// events, and don't mark their own messages as read. Nor do those of "tinode+libraries". "init" is
// "libraries" with the manifest that `starling init` writes, and with a mention in each message.
//
// With --figures, it runs everything that figures.tmpl names, and writes the manual's tables.
//
// The system "bare" shows the minimum cost: a server with the same WebSocket library that writes
// each publish to each subscriber and does nothing else.
package main
