package mesh

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
)

// leaveAll shuts nodes down at the same moment. Each closes as soon as it has sent its close
// notices. The timeout is far longer than a gateway's, so the test fails if one waits for another
// that is gone.
func leaveAll(t *testing.T, nodes ...*node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	failed := make([]error, len(nodes))
	var leaving sync.WaitGroup
	begin := make(chan struct{})
	for i, n := range nodes {
		leaving.Go(func() {
			<-begin
			failed[i] = n.mesh.leave(ctx)
			n.kill()
		})
	}
	close(begin)
	leaving.Wait()
	for i, n := range nodes {
		require.NoError(t, failed[i], "%s leaves\n%s", n.name, n.log.tail(30))
	}
}

// Gateways that stop at the same moment do not wait for each other.
func TestAllLeaveAtOnce(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		for _, n := range nodes {
			n.join(t, "room", "of "+n.name)
			n.publish(t, "room", "of "+n.name, "the last word")
		}
		leaveAll(t, nodes...)
	})
}

// A gateway closes its links right after Leave, so its close notice must have been applied by then.
func TestLeaveWaitsForTheCloseNotice(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		require.NoError(t, b.leave(t.Context()))
		require.True(t, a.peers.get(b.cfg.Boot).HasLeft())
		require.Equal(t, []bool{false, true}, []bool{a.anyStaying(), b.anyStaying()})
	})
}

// A gateway shuts down while a peer, which has sent a close notice itself, ends before it can
// answer.
func TestLeaveAfterThePeerHasLeft(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b")
	nodes := c.start("a", "b")
	a, b := nodes[0], nodes[1]
	// From here on, a applies no presence from b, so b waits for this frame.
	deaf := &a.mesh.peers.get(b.boot).mu
	deaf.Lock()
	defer deaf.Unlock()
	presence := b.mesh.peers.get(a.boot).lanes[wire.Presence].sender
	_, err := presence.EnqueueForced(link.ClassState, wire.KindLoad, encodeLoad(Load{}))
	require.NoError(t, err)
	left := make(chan error, 1)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	go func() { left <- b.mesh.leave(ctx) }()
	require.NoError(t, a.mesh.peers.get(b.boot).sendCloseNotice(ctx))
	select {
	case err := <-left:
		require.Fail(t, "b did not wait for a, which was there still", "%v", err)
	default:
	}
	// This is the first step of Close.
	a.mesh.peers.get(b.boot).stop()
	require.NoError(t, <-left)
}

// A crashed peer does not delay the shutdown, and running peers still get their close notice.
func TestLeaveAfterACrash(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		w := nodes[0].join(t, "room", "ann")
		nodes[1].join(t, "room", "bob")
		c.awaitPresence(t, "room", "ann", "bob")
		nodes[1].publish(t, "room", "bob", "the last word")
		nodes[2].kill()
		leaveAll(t, nodes[1])
		require.Equal(t, 1, w.count(`chat room "the last word"`))
		require.True(t, nodes[0].mesh.peers.get(nodes[1].boot).HasLeft())
	})
}

// Close tells both the links and memberlist, so nobody reports a failure. The last gateway waits
// for nobody.
func TestCloseIsNoFailure(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		a, b := nodes[0], nodes[1]
		p := a.mesh.peers.get(b.boot)
		require.NoError(t, b.mesh.Close(t.Context()))
		awaitState(t, a, b, "orphan")
		require.True(t, p.HasLeft())
		require.False(t, p.IsAlive())
		require.Zero(t, a.logged("peer lost")+b.logged("leaving mesh failed"))
		require.Empty(t, b.mesh.Status().Peers)

		nodes[2].kill()
		awaitState(t, a, nodes[2], "orphan")
		began := time.Now()
		require.NoError(t, a.mesh.Flush(t.Context()))
		require.NoError(t, a.mesh.leave(t.Context()))
		require.Zero(t, time.Since(began))
	})
}

// A peer may crash while this gateway waits for it.
func TestLeaveEndsWithThePeer(t *testing.T) {
	withPair(t, func(t *testing.T, w *world, a, b *simNode, _ *client) {
		w.net.cut(a.name, b.name, time.Second)
		a.enter(t, "late")
		b.stop(false)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		require.NoError(t, a.leave(ctx))
	})
}

// If the last messages are lost, there is no close notice, because it would hide the gap.
func TestNoCloseNoticeAfterALoss(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, ann *client) {
		b.publish(t, "arrives")
		require.NoError(t, b.Flush(t.Context()))
		<-a.receivers[wire.Messages].Forget(b.cfg.Boot)
		b.publish(t, "lost")
		require.ErrorIs(t, b.leave(t.Context()), link.ErrReset)
		b.stop(false)
		time.Sleep(time.Second)
		require.Equal(t, 1, ann.count("gap room "+b.name))
	})
}
