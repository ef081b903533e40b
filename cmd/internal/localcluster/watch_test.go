package localcluster

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/cmd/internal/localcluster/front"
	"github.com/starling-realtime/starling/gateway/base/overview"
)

// A watched is a cluster of two gateways whose first one is polled without a network.
type watched struct {
	recorder
	code   int // of /readyz; 0 means no response
	status string
	open   int // response bodies
}

func startWatch(t *testing.T) *watched {
	w := &watched{}
	c := &cluster{
		opts: Options{Cluster: testCluster(2), View: w}, front: front.New(nil, front.Options{}),
		admin: adminClient{&http.Client{Transport: w}}, started: time.Now(), address: "front",
	}
	c.opts.Cluster.Settings.Demo = false
	c.slots = []*slot{{name: "a", cluster: c, at: addresses{admin: "admin"}}, {name: "b", cluster: c}}
	go c.slots[0].poll(t.Context(), c.slots[0].at, 7)
	synctest.Wait()
	return w
}

func (w *watched) RoundTrip(r *http.Request) (*http.Response, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.code == 0 {
		return nil, io.EOF
	}
	w.open++
	header := http.Header{overview.PIDHeader: {"7"}}
	response := &http.Response{StatusCode: w.code, Header: header, Body: body{strings.NewReader(w.status), w}}
	if r.URL.Path == "/status" && w.code == http.StatusServiceUnavailable {
		response.StatusCode = http.StatusOK
	}
	return response, nil
}

// A body must be read and closed, or each poll would need a new connection.
type body struct {
	*strings.Reader
	w *watched
}

func (b body) Close() error {
	if b.Len() == 0 {
		b.w.record(func() { b.w.open-- })
	}
	return nil
}

// respond lets the gateway respond in one way for a while, and returns the events of that time.
func (w *watched) respond(code int, status string, duration time.Duration) string {
	w.record(func() { w.code, w.status, w.events, w.states = code, status, nil, nil })
	time.Sleep(duration)
	synctest.Wait()
	_, events := w.look()
	return events
}

func TestSlowStartIsExplainedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const waiting = `{"reason":"waiting for peers"}`
		w := startWatch(t)
		require.Empty(t, w.respond(503, waiting, slowStart))
		require.Empty(t, w.respond(503, `{}`, latestAnnouncement))
		require.Equal(t, "a is not ready yet: waiting for peers", w.respond(503, waiting, time.Minute))
		require.Empty(t, w.states, "nothing has changed")
		require.Empty(t, w.respond(503, `{"members":1}`, time.Second), "clients cannot connect yet")
		require.Equal(t, Gateway{State: StateStarting, Members: 1}, w.gateways[0])
		require.Zero(t, w.open)
	})
}

func TestSlowGatewayDoesNotDelayTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWatch(t)
		require.Equal(t, "a is ready", w.respond(200, `{}`, latestAnnouncement))
		require.Equal(t, "1 of 2 gateways are ready; clients connect to ws://front/ws\nthe dashboard is at http://admin/ui/",
			w.respond(200, `{}`, time.Second))
		require.Equal(t, "a is no longer ready", w.respond(503, `{"reason":"full"}`, time.Minute))
	})
}

func TestBusyGatewayMayMissPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWatch(t)
		require.Equal(t, "a is ready", w.respond(200, `{"connections":3}`, readyInterval))
		require.Empty(t, w.respond(200, `{"connections":4}`, readyInterval))
		require.Empty(t, w.respond(0, "", 2*readyInterval))
		require.Equal(t, `a does not respond: Get "http://admin/readyz": EOF`, w.respond(0, "", readyInterval))
		require.Empty(t, w.respond(500, `{}`, time.Second))
		require.Equal(t, Gateway{State: StateNotReady, Connections: 3}, w.gateways[0], "counters are polled less often")
		require.Equal(t, "a is ready", w.respond(200, `{}`, readyInterval))
		require.Equal(t, "a is no longer ready", w.respond(503, `{}`, readyInterval))
	})
}
