package history

import (
	"context"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// answering is a cluster with one other gateway, which has these handlers.
type answering ask.Handlers

// Ask implements [ask.Cluster].
func (a answering) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	reply := ask.Reply{Err: ask.ErrUnknownKind}
	if handle := a[kind]; handle != nil {
		reply.Body, reply.Err = handle(ctx, "", body)
	}
	return []ask.Reply{reply}, nil
}

// findTarget calls [History.FindTarget] while frames are delivered.
func (n *node) findTarget(mid string) (target Target, err error) {
	done := make(chan struct{}, 1)
	go func() {
		target, err = n.FindTarget(n.cluster.t.Context(), "r", mid)
		done <- struct{}{}
	}()
	for synctest.Wait(); len(done) == 0; synctest.Wait() {
		n.cluster.settle()
		time.Sleep(time.Millisecond)
	}
	return target, err
}

// Two gateways have accepted a publish and its retry. One of them no longer has either copy.
func TestDeletionReachesCopiesThatOnlyAnotherGatewayHas(t *testing.T) {
	for _, mid := range []string{"first", "retry"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			large := c.start()
			c.messages = 1
			small := c.start()
			for id, n := range map[string]*node{"first": large, "retry": small} {
				n.keys.remember("ann", "r", "key", id)
				_, err := n.hub.Publish("r", "chat", "secret", hub.PublishOptions{MID: id, From: "ann", Key: "key"})
				require.NoError(t, err)
			}
			c.settle()
			time.Sleep(time.Second)
			publish(t, small.hub, "r", "bob", "a", "b")
			c.settle()

			handlers := ask.Handlers{}
			small.UseCluster(answering(handlers), ask.Handlers{})
			_, err := small.findTarget(mid)
			require.ErrorIs(t, err, ErrNotFound, "a gateway of ba286212 lacks the question")

			large.UseCluster(nil, handlers)
			target, err := small.findTarget(mid)
			require.NoError(t, err)
			require.NoError(t, small.Change(t.Context(), target, &message.Change{Kind: message.Delete}, nil, Answer{}))
			c.settle()
			require.Equal(t, []string{"a", "b"}, slices.Sorted(maps.Keys(large.page(false))), "deleted as %q", mid)
		})
	}
}
