package presence

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/link/linktest"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// The channels of the replication tests, some of which share a bucket.
var modelChannels = []string{"room", "c97", channelLike("room", 1), channelLike("room", 2), "lobby", "ä channel"}

// channelLike returns the nth channel in the same bucket as the given one.
func channelLike(channel string, n int) string {
	for i := 0; ; i++ {
		name := fmt.Sprintf("%s%d", channel, i)
		if hub.Bucket(name) != hub.Bucket(channel) {
			continue
		}
		if n--; n == 0 {
			return name
		}
	}
}

// A replication consists of a hub, its log, a link and a receiver. The test passes the frames
// between them.
type replication struct {
	log      *changeLog
	follower *follower
	sender   *linktest.Sender
	owner    *hub.Hub
	conns    map[string]*conn

	wants    *logReplicator
	received *hub.Hub
	peer     *Peer
	// fed is the last bucket that was sent, and taken the last frame that was delivered.
	fed   int
	taken uint64
	told  bool
	// interests holds the log positions of the owner's interests.
	interests map[string]uint64
}

const ownerBoot = hub.Boot(77)

func newReplication(t interface{ Cleanup(func()) }) *replication {
	r := &replication{
		conns: make(map[string]*conn), wants: &logReplicator{}, fed: -1, interests: make(map[string]uint64),
	}
	r.log, r.follower, r.sender = newFollowedLog()
	r.owner = hub.New(hub.Options{Replicator: &logReplicator{log: r.log}})
	r.received = hub.New(hub.Options{Replicator: r.wants})
	p := New(Config{
		Checkpoint: 5 * time.Second, Query: func(hub.Boot, uint64) {}, Changed: func() {},
		Logger: slog.New(slog.DiscardHandler),
	})
	p.Start(r.received)
	g := roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, ownerBoot, "owner", time.Now())
	r.peer = p.Add(g, &linktest.Sender{}, func() {})
	t.Cleanup(r.owner.Close)
	t.Cleanup(r.received.Close)
	return r
}

// join joins a new connection of a member, or does nothing if the member is already in the channel.
func (r *replication) join(t require.TestingT, channel, member, id string) {
	c := r.conns[id]
	if c == nil {
		c = &conn{id: id, member: member}
		r.conns[id] = c
	}
	result, err := r.owner.Join(channel, c.member, c, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(t, err)
	r.interests[channel] = result.InterestSeq
}

func (r *replication) leave(t require.TestingT, channel, conn string) {
	if c := r.conns[conn]; c != nil {
		_, err := r.owner.Leave(channel, c.member, c)
		require.NoError(t, err)
	}
}

func (r *replication) disconnect(conn string) {
	if c := r.conns[conn]; c != nil {
		r.owner.Disconnect(c)
		delete(r.conns, conn)
	}
}

// feed runs one step of a peer's feeder. It reports whether there was anything to do.
func (r *replication) feed(t require.TestingT) bool {
	next := r.follower.nextOutOfSync(r.fed)
	if next < 0 {
		r.fed = -1
		if r.told && r.follower.isSyncSent() {
			return false
		}
		r.told = r.log.sendInSync(r.follower)
		return !r.follower.stale
	}
	r.told, r.fed = false, next
	r.owner.LocalBucket(next, func(state hub.BucketState) {
		require.NoError(t, r.log.sendBucket(r.follower, next, state))
	})
	return true
}

// deliver makes the receiver apply up to n frames.
func (r *replication) deliver(t require.TestingT, n int) {
	for _, f := range r.sender.Take(n) {
		r.taken = f.Seq
		if f.Kind == wire.KindCheckpoint || f.Kind == wire.KindInSync {
			c, err := parseCheckpoint(f.Body)
			require.NoError(t, err)
			require.Equal(t, c.digest, r.received.RemoteDigest(ownerBoot), "at position %d of the log", c.seq)
		}
		require.NoError(t, r.peer.Apply(link.Frame{Kind: f.Kind, Seq: f.Seq, Body: f.Body}))
	}
}

// reset discards the stream. Between its steps, it runs what may happen before the reset is
// reported.
func (r *replication) reset(between func()) {
	r.sender.BeginReset()
	r.taken = 0
	between()
	r.peer.Begin(true)
	r.follower.reset()
	r.told = false
	between()
	r.sender.EndReset()
}

// requireSound checks that everything that the log considers applied was applied.
func (r *replication) requireSound(t require.TestingT) {
	for _, channel := range modelChannels {
		r.log.mu.Lock()
		seq := r.interests[channel]
		applied := seq > 0 && r.follower.hasApplied(hub.Bucket(channel), seq)
		r.log.mu.Unlock()
		if !applied || r.owner.ConnectionCount(channel) == 0 {
			continue
		}
		r.wants.to = nil
		_, err := r.received.Publish(channel, "chat", nil, hub.PublishOptions{Key: "k"})
		require.NoError(t, err)
		require.Contains(t, r.wants.to, ownerBoot, "interest in %q counts as applied", channel)
	}
}

// finish brings the receiver up to date.
func (r *replication) finish(t require.TestingT) {
	r.sender.Budget = [2]int{}
	for n := 0; r.feed(t); n++ {
		require.Less(t, n, 10*hub.Buckets, "the feeder finds no end")
	}
	r.log.sendCheckpoint(r.follower)
	r.deliver(t, -1)
	r.follower.acked(r.sender.AckAll())
	require.True(t, r.follower.inSync())
	require.Equal(t, r.log.position().digest, r.received.RemoteDigest(ownerBoot))
	for _, channel := range modelChannels {
		require.ElementsMatch(t, r.owner.Presence(channel), r.received.Presence(channel), channel)
	}
}

// A receiver that applies the frames of a stream in order ends up equal to the owner, for any
// interleaving of changes, overflows, resets and acknowledgements. It is equal at every checkpoint
// and has applied everything that the log considers applied.
func TestReplicationConverges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newReplication(t)
		channel := rapid.SampledFrom(modelChannels)
		conn := rapid.SampledFrom([]string{"1", "2", "3", "4", "5", "6"})
		member := rapid.SampledFrom([]string{"ann", "bob", "cid"})
		change := func() {
			switch rapid.IntRange(0, 7).Draw(t, "change") {
			case 0:
				r.leave(t, channel.Draw(t, "channel"), conn.Draw(t, "conn"))
			case 1:
				r.disconnect(conn.Draw(t, "conn"))
			case 2:
				if c := r.conns[conn.Draw(t, "conn")]; c != nil {
					_ = r.owner.SetTyping(channel.Draw(t, "channel"), c.member, rapid.Bool().Draw(t, "typing"), c)
				}
			case 3, 4:
				if c := r.conns[conn.Draw(t, "conn")]; c != nil {
					data := rapid.SampledFrom([]string{"", "1", "2", "3"}).Draw(t, "data")
					_ = r.owner.Update(channel.Draw(t, "channel"), c.member, c, hub.SetData(data))
				}
			default:
				r.join(t, channel.Draw(t, "channel"), member.Draw(t, "member"), conn.Draw(t, "conn"))
			}
		}
		feed := func() {
			for range rapid.IntRange(1, 300).Draw(t, "feeds") {
				r.feed(t)
			}
		}
		// Single changes are only sent in sync, which random steps rarely reach.
		settle := func(t *rapid.T) {
			r.finish(t)
			for range 5 {
				change()
			}
		}
		settle(t)
		r.finish(t)
		t.Repeat(map[string]func(*rapid.T){
			"change":     func(*rapid.T) { change() },
			"settle":     settle,
			"feed":       func(*rapid.T) { feed() },
			"deliver":    func(t *rapid.T) { r.deliver(t, rapid.IntRange(0, 300).Draw(t, "frames")) },
			"ack":        func(*rapid.T) { r.follower.acked(r.sender.Ack(r.taken)) },
			"resync":     func(*rapid.T) { r.follower.resync() },
			"checkpoint": func(*rapid.T) { r.log.sendCheckpoint(r.follower) },
			"overflow":   func(*rapid.T) { r.sender.Budget[link.ClassState] = 1 },
			"room":       func(*rapid.T) { r.sender.Budget[link.ClassState] = 0 },
			"reset": func(t *rapid.T) {
				r.reset(func() {
					for range rapid.IntRange(0, 3).Draw(t, "between") {
						if rapid.Bool().Draw(t, "feeds") {
							r.feed(t)
						} else {
							change()
						}
					}
				})
			},
			// The receiver drops the owner's entries, and the owner's sender then starts a new
			// stream.
			"drop": func(*rapid.T) {
				r.received.DropRemote(ownerBoot)
				r.reset(func() {})
			},
			"": func(t *rapid.T) { r.requireSound(t) },
		})
		r.finish(t)
	})
}

// A bucket may show that a member has moved on from its sender. So members that seem to have left
// wait for another round of answers.
func TestBucketRepeatsTheQuery(t *testing.T) {
	r := newReplication(t)
	leaves, now := r.peer.presence.leaves, time.Now()
	leaves.hold(now)
	query, _, _ := leaves.step(now, []witness{{ownerBoot, 0}})
	require.EqualValues(t, 1, query)
	r.feed(t)
	r.deliver(t, -1)
	_, release, _ := leaves.step(now, []witness{{ownerBoot, 1}})
	require.Zero(t, release)
	_, release, _ = leaves.step(now, []witness{{ownerBoot, 2}})
	require.EqualValues(t, 1, release)
}

// A full sync can be large, so it is not requested for each checkpoint that does not match.
func TestResyncRequestsAreLimited(t *testing.T) {
	r, now := newReplication(t), time.Now()
	sent := r.peer.sender.(*linktest.Sender)
	for _, step := range []struct {
		after    time.Duration
		requests int
	}{{0, 1}, {0, 0}, {2500*time.Millisecond - 1, 0}, {2500 * time.Millisecond, 1}} {
		r.peer.requestResync(now.Add(step.after))
		require.Len(t, sent.Take(-1), step.requests, "after %s", step.after)
	}
}

// A bucket that does not fit into one frame is applied as a whole, so that no member leaves and
// returns because of how it is split.
func TestLargeBucketIsAppliedAsAWhole(t *testing.T) {
	const members = 1500
	r, observer := newReplication(t), &conn{id: "observer", member: "observer"}
	pad := strings.Repeat("x", 190)
	for i := range members {
		member, id := fmt.Sprintf("%s%d", pad, i), fmt.Sprint(i)
		r.join(t, "room", member, id)
		require.NoError(t, r.owner.Update("room", member, r.conns[id], hub.SetData(id)))
	}
	bucket := hub.Bucket("room")
	send := func() {
		r.owner.LocalBucket(bucket, func(state hub.BucketState) {
			require.NoError(t, r.log.sendBucket(r.follower, bucket, state))
		})
	}
	apply := func(frames []linktest.Frame) {
		for _, f := range frames {
			require.NoError(t, r.peer.Apply(link.Frame{Kind: f.Kind, Seq: f.Seq, Body: f.Body}))
		}
	}
	send()
	r.deliver(t, -1)
	_, err := r.received.Join("room", "observer", observer, hub.JoinOptions{})
	require.NoError(t, err)
	require.Equal(t, members+1, r.received.MemberCount("room"))
	joined := observer.events

	// The link starts a new stream in the middle of the bucket, with some parts in the old stream and
	// the others in the new one.
	for cut, parts := 0, 3; cut <= parts; cut++ {
		for applied := range cut + 1 {
			r.follower.resync()
			send()
			all := r.sender.Take(-1)
			parts = len(all)
			require.Greater(t, parts, 2)
			apply(all[:applied])
			r.peer.Begin(true)
			apply(all[cut:])
			r.reset(func() {})
			send()
			r.deliver(t, -1)
			require.Equal(t, members+1, r.received.MemberCount("room"))
			require.Equal(t, joined, observer.events)
			require.Equal(t, r.log.position().digest, r.received.RemoteDigest(ownerBoot), "with the members' data")
			require.Empty(t, r.peer.parts, "nothing is kept of a complete bucket")
		}
	}
}

// A logReplicator connects a hub to a log, and records where its publishes would be sent.
type logReplicator struct {
	log *changeLog
	to  []hub.Boot
}

func (r *logReplicator) Append(d hub.Delta) uint64 {
	if r.log == nil {
		return 1
	}
	return r.log.append(d)
}

func (r *logReplicator) Forward(_ *hub.Event, _ hub.PublishOptions, to []hub.Boot) {
	r.to = append([]hub.Boot(nil), to...)
}

func (r *logReplicator) Hold() uint64 { return 0 }

// A conn counts what it receives.
type conn struct {
	id, member string
	events     int
}

func (c *conn) ID() string { return c.id }

func (c *conn) Deliver(*hub.Event) error { c.events++; return nil }

func (c *conn) OnClose(func()) {}
