package gateway

import (
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Status is the response of GET /status. Channels, members and presence entries cover the whole
// cluster, so do not add up the numbers of several gateways.
type Status struct {
	Node    string `json:"node"`
	Boot    string `json:"boot"`
	Version string `json:"version"`
	Cluster string `json:"cluster"`
	// Ready reports whether the gateway accepts clients, and Reason why not.
	Ready    bool   `json:"ready"`
	Reason   string `json:"reason,omitempty"`
	Draining bool   `json:"draining"`
	// Phase is the phase of the drain.
	Phase string      `json:"phase"`
	Drain DrainStatus `json:"drain"`
	// Rebalance is the progress of moving clients to gateways with fewer.
	Rebalance   drain.RebalanceStatus `json:"rebalance"`
	StartedAt   time.Time             `json:"startedAt"`
	Connections int                   `json:"connections"`
	// Moving is how many of the connections have been asked to move or are closing. Their clients may
	// already have another one.
	Moving          int `json:"moving"`
	MaxConnections  int `json:"maxConnections"`
	AcceptPerSecond int `json:"acceptPerSecond"`
	Channels        int `json:"channels"`
	LocalChannels   int `json:"localChannels"`
	Members         int `json:"members"`
	PresenceEntries int `json:"presenceEntries"`
	LocalEntries    int `json:"localPresenceEntries"`
	// Stored is nil without history and database.
	Stored *overview.Stored `json:"stored,omitempty"`
	// Webhooks has the webhooks to which this gateway cannot deliver events.
	Webhooks []overview.Webhook `json:"webhooks,omitempty"`
	// Checks is set while the backend's checks fail.
	Checks *overview.Checks `json:"checks,omitempty"`
	// Dependencies are what this gateway needs. Only GET /status?probe makes it try them without
	// traffic.
	Dependencies []overview.Dependency `json:"dependencies,omitempty"`
	Peers        []PeerStatus          `json:"peers"`
	// Refusals has the gateways that answer, but that this one cannot connect to.
	Refusals []Refusal `json:"refusals,omitempty"`
	// RefusedClients is set if most clients were refused lately because of their tokens or origins.
	RefusedClients *auth.Refusals `json:"refusedClients,omitempty"`
	// Origins are those from which members have connected in the last day, or tried to.
	Origins []string `json:"origins,omitempty"`
	// Figures cover the last few seconds. They are nil right after the start.
	Figures *overview.Step `json:"figures,omitempty"`
	// MeshKeys are the IDs of the accepted mesh keys, primary first. They are not secret.
	MeshKeys []string `json:"meshKeys,omitempty"`
}

// Status returns the response of GET /status.
func (g *Gateway) Status() Status {
	counts, progress := g.hub.Stats(), g.DrainStatus()
	ready, reason := g.Ready()
	moving := drain.Moving(drainClients{g}, g.clock()) // first, or one that leaves now would count as staying
	s := Status{
		Node: g.node, Boot: g.boot.String(), Version: buildinfo.Version(), Cluster: g.cfg.Cluster,
		Ready: ready, Reason: reason, Draining: g.drainer.IsDraining(), Phase: progress.Phase, Drain: progress,
		StartedAt:   g.started.UTC(),
		Connections: g.slots.Open(), MaxConnections: *g.cfg.Capacity.Connections,
		Moving:          moving,
		AcceptPerSecond: *g.cfg.Capacity.AcceptPerSecond,
		Channels:        counts.Channels, LocalChannels: counts.LocalChannels, Members: counts.Members,
		PresenceEntries: counts.PresenceEntries, LocalEntries: counts.LocalEntries,
		Peers: []PeerStatus{}, Figures: g.sampler.history.Last(), Rebalance: g.rebalancer.Status(),
		Dependencies: g.dependencies.Report(), Origins: g.sessions.Pages().Origins(),
	}
	if g.history != nil || g.db != nil {
		s.Stored = &overview.Stored{MaxBytes: *g.cfg.Capacity.HistoryBytes, Complete: true, Archive: g.archiveStatus()}
	}
	if g.history != nil {
		h := g.history.Stats()
		s.Stored.Messages, s.Stored.Bytes, s.Stored.Complete = h.Messages, h.Bytes, h.Complete
	}
	if g.webhooks != nil {
		s.Webhooks = g.webhooks.Failing()
	}
	s.RefusedClients, s.Checks = g.refusedClients(), (*overview.Checks)(g.checks.Failing())
	if g.meshKeys != nil {
		s.MeshKeys = g.meshKeys.IDs()
	}
	if g.cluster != nil {
		status := g.cluster.Status()
		s.Peers, s.Refusals = append(s.Peers, status.Peers...), status.Refusals
	}
	return s
}

// archiveStatus returns nil without a database.
func (g *Gateway) archiveStatus() *overview.Archive {
	if g.db == nil {
		return nil
	}
	behind, failure := g.history.ArchiveStatus()
	since, err := g.outbox.Failure()
	if failure != nil {
		since, err = failure.Since, failure.Err
	}
	s := &overview.Archive{BehindSeconds: max(behind, g.outbox.Behind()).Seconds()}
	s.Resets, s.Gaps = g.db.Losses()
	s.Shortening = (*overview.Shortening)(g.db.Shortening())
	if err != nil {
		s.FailingSeconds = time.Since(since).Round(time.Millisecond).Seconds()
		s.Reason, s.Error = string(postgres.Reason(err)), err.Error()
	}
	if blocked := g.history.Blocked(); blocked != nil && blocked.Error() != s.Error {
		s.Blocked = blocked.Error()
	}
	return s
}

func (g *Gateway) refusedClients() *auth.Refusals {
	if refused := g.sessions.Pages().Refusals(); refused != nil || g.tokens == nil {
		return refused
	}
	return g.tokens.Refusals()
}

// Ready reports whether the gateway accepts clients, and if not, why.
func (g *Gateway) Ready() (ready bool, reason string) { return g.ready.state() }

const (
	// maxErrors and maxSlow limit the log messages and slow connections in an overview.
	maxErrors = 30
	maxSlow   = 20
)

// describe returns the dashboard's overview of this gateway, with the history after since, in Unix
// seconds.
func (g *Gateway) describe(since int64) overview.Gateway {
	s, pool := g.Status(), g.pool.Stats()
	out := overview.Gateway{
		Node: s.Node, Boot: s.Boot, Version: s.Version, Cluster: s.Cluster, Ready: s.Ready, Reason: s.Reason,
		Draining: s.Draining, Drain: s.Drain, StartedAt: s.StartedAt,
		Connections: s.Connections, MaxConnections: s.MaxConnections,
		Channels: s.Channels, LocalChannels: s.LocalChannels, Members: s.Members,
		Stored: s.Stored, Webhooks: s.Webhooks, Checks: s.Checks, Peers: s.Peers, Figures: s.Figures,
		Dependencies: s.Dependencies,
		History:      g.sampler.history.Since(since), SlowCloses: pool.SlowCloses, Errors: g.recent.Latest(maxErrors),
	}
	if pool.Behind > 0 {
		out.Slow, out.SlowTotal = g.sessions.Slowest(maxSlow)
	}
	return out
}
