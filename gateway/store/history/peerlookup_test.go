package history

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// asks lets a gateway get the answers of some others. err stands for one that does not answer.
func (n *node) asks(err error, others ...*node) {
	n.cfg.AskToFind = func(_ context.Context, q FindRequest, _ []hub.Boot) (list []FoundMessage, _ error) {
		for _, other := range others {
			list = append(list, other.AnswerFind(q)...)
		}
		return list, err
	}
}

// findTarget calls [History.FindTarget] while frames are delivered.
func (n *node) findTarget(mid string) (Target, error) {
	var target Target
	done := make(chan error, 1)
	go func() {
		var err error
		target, err = n.FindTarget(n.cluster.t.Context(), "r", mid)
		done <- err
	}()
	for synctest.Wait(); len(done) == 0; synctest.Wait() {
		n.cluster.settle()
		time.Sleep(time.Millisecond)
	}
	err := <-done
	return target, err
}

// acceptTwice returns two gateways that have accepted a publish and its retry. The second one keeps
// only a few messages.
func acceptTwice(t *testing.T, messages int) (large, small *node) {
	t.Helper()
	c := newCluster(t)
	large = c.start()
	c.messages = messages
	small = c.start()
	for i, n := range []*node{large, small} {
		mid := []string{"first", "retry"}[i]
		n.keys.remember("ann", "r", "key", mid)
		_, err := n.hub.Publish("r", "chat", "secret", hub.PublishOptions{MID: mid, From: "ann", Key: "key"})
		require.NoError(t, err)
		time.Sleep(time.Millisecond)
	}
	c.settle()
	time.Sleep(time.Second)
	return large, small
}

// changeTarget edits a message, or deletes it if payload is empty.
func (n *node) changeTarget(mid, payload string) (partial bool) {
	t := n.cluster.t
	t.Helper()
	target, err := n.findTarget(mid)
	require.NoError(t, err)
	c := &message.Change{Kind: message.Edit}
	if payload == "" {
		c.Kind = message.Delete
	}
	require.NoError(t, n.Change(t.Context(), target, c, []byte(payload), Answer{Stored: func(p bool) { partial = p }}))
	n.cluster.settle()
	return partial
}

// Two gateways have accepted a publish and its retry. One of them lacks a copy, or both.
func TestDeletionReachesCopiesThatOnlyAnotherGatewayHas(t *testing.T) {
	for name, x := range map[string]struct {
		messages int
		mid      string
		isEdited bool
	}{
		"as the first attempt":     {messages: 1, mid: "first"},
		"as the retry":             {messages: 1, mid: "retry"},
		"only the retry is left":   {messages: 2, mid: "retry"},
		"only a late edit is left": {messages: 1, mid: "retry", isEdited: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				large, small := acceptTwice(t, x.messages)
				publish(t, small.hub, "r", "bob", "a", "b")
				small.cluster.settle()
				small.asks(nil, large)
				if x.isEdited {
					time.Sleep(dedupe.TTL)
					small.changeTarget(x.mid, `"another secret"`)
				}
				_, needsLookup := small.Peek("r", x.mid)
				require.False(t, small.changeTarget(x.mid, ""))
				require.Equal(t, []string{"a", "b"}, slices.Sorted(maps.Keys(large.page(false))))
				require.True(t, needsLookup, "a client's deletion takes the same path")
			})
		})
	}
}

func TestChangeWithoutAnAnswerAboutCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large, small := acceptTwice(t, 2)
		publish(t, small.hub, "r", "bob", "a", "b")
		small.cluster.settle()
		small.asks(context.DeadlineExceeded)
		_, err := small.findTarget("first")
		require.ErrorIs(t, err, ErrBehind)
		require.True(t, small.changeTarget("retry", ""), "the deletion may have missed a copy")

		small.asks(context.DeadlineExceeded, large)
		require.True(t, small.changeTarget("retry", ""))
		require.NotContains(t, large.page(false), "first", "a repetition deletes the copies that are reported")
	})
}

func TestOneMembersUnknownIDsDoNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large, small := acceptTwice(t, 1)
		publish(t, small.hub, "r", "bob", "a", "b")
		small.cluster.settle()
		var asked atomic.Int32
		small.cfg.AskToFind = func(ctx context.Context, q FindRequest, _ []hub.Boot) ([]FoundMessage, error) {
			asked.Add(1)
			if !sleep.For(ctx, 150*time.Millisecond) {
				return nil, ctx.Err()
			}
			return large.AnswerFind(q), nil
		}
		var flood sync.WaitGroup
		defer flood.Wait()
		for range 1000 {
			flood.Go(func() { _, _ = small.FindTarget(fair.For(t.Context(), "eve"), "r", "unknown") })
		}
		for asked.Load() < maxFinds {
			small.cluster.settle()
			time.Sleep(time.Millisecond)
		}
		require.False(t, small.changeTarget("first", ""))
		require.NotContains(t, large.page(false), "first")
	})
}

// A status message is edited again and again, while newer messages push it out of the memory.
func TestRepeatedEditsAskNoOtherGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.messages = 2
		n, _ := c.start(), c.start()
		_, err := n.hub.Publish("r", "chat", "status", hub.PublishOptions{MID: "status", From: "ann", Key: "key"})
		require.NoError(t, err)
		for _, mid := range []string{"a", "b", "c"} {
			n.changeTarget("status", `"edited"`)
			publish(t, n.hub, "r", "bob", mid)
			_, needsLookup := n.Peek("r", "status")
			require.False(t, needsLookup)
		}
		require.NotContains(t, n.page(false), "status")
	})
}
