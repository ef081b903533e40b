package duty_test

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/dependency"
	"github.com/starling-realtime/starling/gateway/chat/duty"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// A cluster has three gateways, of which the first is the archiver. Each letter of state says
// whether one passes its test, is unsure, fails it, or is gone.
type cluster struct {
	state   atomic.Value
	answers [3]ask.Handlers
}

func (c *cluster) is(gateway int, letter byte) bool {
	return c.state.Load().(string)[gateway] == letter
}

func (c *cluster) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) (replies []ask.Reply, _ error) {
	for i := 1; i < len(c.answers); i++ {
		r := ask.Reply{Boot: hub.Boot(i), Err: ask.ErrUnknownKind}
		if len(to) > 0 && !slices.Contains(to, r.Boot) {
			continue
		}
		if !c.is(i, 'g') {
			r.Body, r.Err = c.answers[i][kind](ctx, "archiver", body)
		}
		replies = append(replies, r)
	}
	return replies, nil
}

func TestOneGatewayHasTheDutyAndCanDoItIfAnyCan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			c       cluster
			duties  []*duty.Duty
			running sync.WaitGroup
		)
		t.Cleanup(running.Wait)
		grades := map[byte]dependency.Grade{'p': dependency.Passed, 'u': dependency.Doubtful, 'f': dependency.Failed}
		c.state.Store("ppp")
		for i := range c.answers {
			c.answers[i] = ask.Handlers{}
			d := duty.New(duty.Options{
				Name: "job", Cluster: &c, Answers: c.answers[i], IsArchiver: func() bool { return i == 0 },
				Test: func() dependency.Grade { return grades[c.state.Load().(string)[i]] },
			})
			duties = append(duties, d)
			running.Go(func() { d.Run(t.Context()) })
		}
		for _, step := range []struct {
			state string
			want  int
		}{
			{"ppp", 0},
			{"ffp", 2},
			{"fpp", 2},
			{"fpg", 1},
			{"fff", 0},
			{"fgg", 0},
			{"fgp", 2},
			{"ppp", 0},
			{"ffu", 2},
			{"uuu", 0},
			{"fup", 2},
			{"upf", 1},
		} {
			c.state.Store(step.state)
			time.Sleep(15 * time.Second)
			for i, d := range duties {
				require.Equal(t, i == step.want, d.IsOwn(), "gateway %d of %s", i, step.state)
			}
		}
	})
}
