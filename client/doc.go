// Package client is Starling's Go client. It keeps a connection to a cluster, whatever happens to
// gateways and networks.
//
//	c, err := client.Connect(ctx, "wss://chat.example.com/ws", client.Options{Token: token})
//	if err != nil {
//		return err
//	}
//	defer c.Close()
//	room, err := c.Join(ctx, "room:1", client.JoinOptions{OnEvent: func(e client.Event) { … }})
//	if err != nil {
//		return err
//	}
//	mid, err := room.Publish(ctx, "chat", map[string]string{"text": "hi"}, client.PublishOptions{})
//
// # Guarantees
//
//   - The client reconnects until [Client.Close], or until an error that no retry can fix: see
//     [Client.Err]. It backs off with full jitter and waits as long as a gateway asks.
//   - When a gateway asks it to move, it first connects and joins elsewhere, and reads both
//     connections for a while. No message is lost or repeated, and nobody sees the member leave.
//   - Publishes of a channel are sent in order. If an answer is lost, the client retries with the
//     same key, so that the publish happens once. A rate-limited publish is sent again when the
//     gateway allows it, and no later one with a key overtakes it.
//   - In a kept channel, a publish that the database has not confirmed succeeds, and is repeated in
//     the background until it is stored, the channel is left or the client is closed.
//   - Publishes wait while there is no connection, up to a number of bytes. After that they fail
//     with [ErrQueueFull].
//   - Each channel's events arrive in order, one at a time. If publishes may be missing, there is a
//     [Gap].
//   - In channels with history, the client receives what it missed after a reconnect, in order and
//     without repetitions. There is a Gap only if the gateway no longer has everything.
//   - The [Presence] events always add up to [Channel.Members]. After a reconnect there is one
//     event with all differences, if any.
//   - A slow program never blocks the connection: see [JoinOptions].
//
// All methods are safe for concurrent use, and Close waits for all goroutines.
//
// # Limitations
//
// Gateways keep history only for the channels in their configuration. In others, each reconnect
// causes a Gap: load what you need from your own storage. The client does not follow HTTP
// redirects.
package client
