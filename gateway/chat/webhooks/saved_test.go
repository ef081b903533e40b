package webhooks

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// A storeInMemory stands in for the database.
type storeInMemory struct {
	mu   sync.Mutex
	rows [][]byte
	err  error
}

func (s *storeInMemory) SaveEvents(_ context.Context, events []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.rows = append(s.rows, events)
	}
	return s.err
}

func (s *storeInMemory) TakeEvents(_ context.Context, each func([]byte)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; len(s.rows) > 0 && s.err == nil; s.rows = s.rows[1:] {
		each(s.rows[0])
	}
	return s.err
}

func (s *storeInMemory) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
}

// startAlone starts a gateway that only shares its store with others.
func startAlone(t *testing.T, store Store, box *inbox) *node {
	t.Helper()
	return (&network{store: store, standalone: true, ids: int(time.Now().Unix())}).start(t, box.receive(t))
}

// shutDown stops gateways at the same time, as a drain of some length does.
func shutDown(t *testing.T, drain time.Duration, nodes ...*node) (lost int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), drain)
	defer cancel()
	var stopping sync.WaitGroup
	for _, n := range nodes {
		stopping.Go(func() {
			n.Linger(ctx)
			n.stop()
		})
	}
	stopping.Wait()
	for _, n := range nodes {
		lost = max(lost, n.Lost())
	}
	return lost
}

func TestWaitingEventsSurviveARestartAndStayFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, box := new(storeInMemory), &inbox{down: true}
		for _, ids := range [][]string{{"a", "secret", "b"}, {"c"}} {
			n := startAlone(t, store, box)
			for _, id := range ids {
				n.say(id)
			}
			time.Sleep(time.Second)
			n.Forget("secret")
			require.Zero(t, shutDown(t, time.Minute, n))
			require.NotContains(t, string(store.rows[0]), "secret")
		}
		time.Sleep(48 * time.Hour)
		box.setDown(false)
		n := startAlone(t, store, box)
		n.say("d")
		require.Equal(t, []string{"a", "b", "c", "d"}, box.take(time.Second))
		require.Zero(t, shutDown(t, time.Minute, n))
		require.Empty(t, store.rows)
	})
}

func TestSavedEventsKeepTheirFormat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box := new(inbox)
		startAlone(t, &storeInMemory{rows: [][]byte{[]byte(`[
			{"id":"a","type":"client_event","channel":"r","ts":1,"message":{"type":"m","payload":1},"done":["ca978112ca1bbdca"]},
			{"id":"b","type":"client_event","channel":"r","ts":2,"message":{"type":"m","payload":2}}]`)}}, box)
		require.Equal(t, []string{"b"}, box.take(time.Second))
	})
}

// The old instance saves its events long after the new one has started. Meanwhile, Ann has left,
// and a message was deleted on the new one.
func TestWaitingEventsSurviveAnOverlappingDeployment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, box := new(storeInMemory), &inbox{down: true}
		old := startAlone(t, store, box)
		time.Sleep(time.Second)
		old.net.see(hub.OpJoin, "ann")
		old.say("a")
		old.say("secret")
		next := startAlone(t, store, box)
		next.Forget("secret")
		time.Sleep(time.Minute)
		require.Zero(t, shutDown(t, time.Minute, old))
		box.setDown(false)
		require.Equal(t, []string{"channel_occupied ", "member_added ann", "a", "member_removed ann", "channel_vacated "},
			box.take(10*time.Second))
	})
}

func TestEventsThatSeveralGatewaysSaveArriveOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box, works := &inbox{down: true}, new(inbox)
		net := &network{store: new(storeInMemory), more: map[string]transport{"works": works.receive(t)}}
		start := func() (nodes []*node) {
			for range 3 {
				nodes = append(nodes, net.start(t, box.receive(t)))
			}
			time.Sleep(2 * silence)
			return nodes
		}
		nodes := start()
		for i, id := range []string{"a", "b", "c"} {
			nodes[i].say(id)
			time.Sleep(time.Second)
		}
		require.Zero(t, shutDown(t, time.Minute, nodes...))
		box.setDown(false)
		start()
		require.Equal(t, []string{"a", "b", "c"}, box.take(time.Minute))
		require.Equal(t, []string{"a", "b", "c"}, works.take(0), "the other webhook had them already")
	})
}

func TestSavedEventsWaitForTheDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, box := new(storeInMemory), &inbox{down: true}
		n := startAlone(t, store, box)
		n.say("a")
		time.Sleep(time.Second)
		require.Zero(t, shutDown(t, time.Minute, n))
		store.fail(errors.New("away"))
		box.setDown(false)
		startAlone(t, store, box).say("b")
		require.Equal(t, []string{"b"}, box.take(time.Hour))
		store.fail(nil)
		require.Equal(t, []string{"a"}, box.take(lastLook+time.Second))
	})
}

func TestWithoutADatabaseTheLastGatewayTriesWhileItDrains(t *testing.T) {
	const drain = 30 * time.Second
	for name, tt := range map[string]struct {
		gateways, stopping int
		outage             time.Duration
		lost               int64
		waits              bool
	}{
		"a short outage":         {1, 1, drain / 2, 0, true},
		"a long outage":          {1, 1, 2 * drain, 1, true},
		"all gateways stop":      {3, 3, drain / 2, 0, true},
		"all stop, and it lasts": {3, 3, 2 * drain, 1, true},
		"another gateway stays":  {3, 2, 2 * drain, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net, box := new(network), &inbox{down: true}
				var nodes []*node
				for range tt.gateways {
					nodes = append(nodes, net.start(t, box.receive(t)))
					time.Sleep(2 * beat)
				}
				nodes[0].say("a")
				time.Sleep(time.Second)
				time.AfterFunc(tt.outage, func() { box.setDown(false) })
				begin := time.Now()
				require.Equal(t, tt.lost, shutDown(t, drain, nodes[:tt.stopping]...))
				require.Equal(t, tt.waits, time.Since(begin) > settleTime)
				require.Less(t, time.Since(begin), min(tt.outage, drain)+silence)
				require.Len(t, box.take(3*drain), int(1-tt.lost))
			})
		})
	}
}

func TestEventsThatTheDatabaseRefusesAreReportedAsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startAlone(t, &storeInMemory{err: errors.New("disk full")}, &inbox{down: true})
		n.say("a")
		time.Sleep(time.Second)
		require.EqualValues(t, 1, shutDown(t, time.Minute, n))
		require.Contains(t, n.log.String(), `level=ERROR msg="webhook events lost" count=1 cause="disk full"`)
	})
}
