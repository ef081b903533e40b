package main

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/bench/loadtest"
)

const withHistory = head + `spec:
  replicas: 3
  auth: {type: Anonymous}
  drain: {deregister: 0s, window: 1s, close: 1s}
  history: {rules: [{channels: ["` + loadtest.HistoryPattern + `"], messages: 1000}]}
`

// The clients publish while their gateway restarts, is killed, or loses their connections. test/e2e
// repeats this with more of them on Kubernetes.
func TestRecoveryUnderLoad(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("a load test")
	}
	members, every := 60, 10*time.Millisecond
	if testing.Short() {
		members, every = 24, 40*time.Millisecond
	}
	e, flags := startEndpoint(t)
	up := startUp(t, withHistory, flags...)
	clients, err := loadtest.Start(t.Context(), loadtest.Config{
		URL: "ws://" + up.address() + "/ws", Clients: members, Channels: 12, Every: every, Arrivals: 20,
	})
	require.NoError(t, err)
	defer clients.Close()
	// The gateway that sends the webhooks copies them to the others from its first heartbeat on, a
	// second after its start.
	e.requirePresent(t, members)
	time.Sleep(3 * time.Second)
	restart := func(signal syscall.Signal, gateway string) {
		old := up.pid(gateway)
		require.NoError(t, syscall.Kill(old, signal))
		eventually(t, gateway+" has restarted", func() error {
			if up.pid(gateway) == old {
				return errNotYet
			}
			return nil
		})
	}
	for _, change := range []func(){
		func() {
			before, cut := clients.Connects(), clients.Cut("gateway-1")
			require.Positive(t, cut)
			eventually(t, "clients have reconnected", func() error {
				if clients.Connects() < before+cut {
					return errNotYet
				}
				return nil
			})
		},
		func() { restart(syscall.SIGKILL, "gateway-1") },
		func() { restart(syscall.SIGTERM, "gateway-2") },
	} {
		m, err := clients.Begin(t.Context())
		require.NoError(t, err)
		change()
		eventually(t, "all clients are connected", clients.Connected)
		eventually(t, "all clients see each other", clients.Complete)
		r := clients.End(t.Context(), "", m, time.Time{})
		require.Positive(t, r.Recovered, "%+v", r)
		require.Zero(t, r.Lost+r.Duplicates+r.Repeated+r.OutOfOrder, "%+v", r)
		require.Zero(t, r.Unrecovered+r.HistoryGaps, "%+v", r)
		e.requirePresent(t, members)
	}
}
