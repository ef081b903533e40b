package gateway

import (
	"context"
	"net/http"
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
