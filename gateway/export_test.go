package gateway

import (
	"context"
	"net/http"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh"
)

// NewPatientMesh is like [NewMesh], but never takes a slow gateway for one that has failed. Many
// gateways in one process can be silent for seconds on a busy machine, which rightly causes gaps.
func NewPatientMesh(host ClusterHost) (Cluster, error) {
	cfg, err := meshConfig(host)
	if err != nil {
		return nil, err
	}
	cfg.Timing.Silence, cfg.Timing.Dial, cfg.Timing.Handshake = 5*time.Minute, time.Minute, time.Minute
	return mesh.New(cfg)
}

// StopAsOnSIGTERM drains and closes a gateway within the times that [Run] gives it.
func (g *Gateway) StopAsOnSIGTERM() error {
	return g.stop(context.Background(), new(http.Server), new(http.Server))
}

// WithFakeClock is [synctest.Test] on one thread, for tests that are not parallel. On several, the
// race detector can crash: https://github.com/golang/go/issues/78156.
func WithFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	threads := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(threads)
	synctest.Test(t, test)
}
