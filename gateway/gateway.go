package gateway

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/dependency"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/chat/duty"
	"github.com/starling-realtime/starling/gateway/chat/files"
	"github.com/starling-realtime/starling/gateway/chat/outbox"
	"github.com/starling-realtime/starling/gateway/chat/push"
	"github.com/starling-realtime/starling/gateway/chat/rooms"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/edge/backend"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/pusher"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/edge/transfer"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/ops/admin"
	"github.com/starling-realtime/starling/gateway/store/bucket"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// A Gateway serves clients. Create it with [New] and shut it down with [Gateway.Close]. All methods
// are safe for concurrent use.
type Gateway struct {
	cfg        Config
	node       string
	boot       hub.Boot
	started    time.Time
	logger     *slog.Logger
	logSampler *telemetry.LogSampler
	recent     *telemetry.RecentLogs
	registry   *prometheus.Registry
	metrics    *metrics
	sampler    sampler
	tracer     *telemetry.Tracer // nil if tracing is off

	hub       *hub.Hub
	pool      *fanout.Pool
	actions   *actions.Actions
	sessions  *session.Server
	proxies   limits.Proxies
	pending   *limits.Pending
	slots     *limits.Slots
	queue     *limits.AcceptQueue
	backend   *backend.Backend
	api       *httpapi.API
	transfers *transfer.Handler
	pusher    *pusher.Server // nil without apps
	apiKeys   *auth.APIKeys  // nil turns the HTTP API off
	tokens    *auth.Watch    // nil without tokens
	admin     *admin.Admin

	history  *history.History   // nil if no channel has history
	db       *postgres.DB       // nil without a database
	outbox   *outbox.Outbox     // nil without a database
	rooms    *rooms.Rooms       // nil without a database
	pushes   *push.Pushes       // nil without a database
	files    *files.Files       // nil if no channel is kept
	bucket   *bucket.Bucket     // nil if files are in the database
	webhooks *webhooks.Webhooks // nil if there are none
	checks   *checker.Checker   // nil if there are none
	meshKeys *keyring.Keyring   // nil if there are none
	cluster  Cluster            // nil for a standalone gateway
	ready    readiness

	dependencies dependency.Monitor
	probing      sync.Once
	duties       []*duty.Duty
	// secrets return why a Secret cannot be reloaded.
	secrets []func() (since time.Time, err error)
	// meshKeyFile is set by [Run], when other gateways can already ask for the status.
	meshKeyFile atomic.Pointer[keyring.Follower]

	// firstContact is that of a health check with the database.
	firstContact firstContact
	// givenUp is closed when the other gateways treat this one as stopped. mustRestart is set
	// after that, once its clients have moved.
	givenUp     chan struct{}
	mustRestart atomic.Bool

	drainer    *drain.Drainer
	rebalancer *drain.Rebalancer // nil if rebalancing is off
	// heldUntil is when the operator's word that it holds a rollout expires, or nil.
	heldUntil atomic.Pointer[time.Time]

	// ctx ends all waits when the gateway closes. tasks counts its goroutines.
	ctx    context.Context
	cancel context.CancelCauseFunc
	tasks  tasks
	once   sync.Once
}

// Options are what a program can pass to [New] besides the configuration. All fields are optional.
// The zero value makes a standalone gateway.
type Options struct {
	// Authenticator identifies clients. By default it follows the config.
	Authenticator auth.Authenticator
	// Check answers checks instead of Config.Checks.URL. Config.Checks still selects the channels
	// whose messages and data are checked.
	Check checks.Func
	// Logger receives the gateway's log. By default nothing is logged.
	Logger *slog.Logger
	// Registry receives the metrics, including those of the Go runtime. By default a new one is
	// created.
	Registry *prometheus.Registry
	// Boot identifies this run of the gateway. It is random by default.
	Boot hub.Boot
	// Keys authenticate other gateways and requests that change something on the admin port.
	// Without keys, such requests are refused.
	Keys *keyring.Keyring
	// NewCluster connects the gateway to others. Without it, or if it returns nil, the gateway is
	// standalone.
	NewCluster func(ClusterHost) (Cluster, error)
	// Transport is for tests. It replaces the network for webhooks, checks and pushes, so
	// allowPrivateNetworks and caSecretRef do not apply to them.
	Transport http.RoundTripper
	// Rebalance is for tests.
	Rebalance drain.RebalanceTuning
}

// Hub returns the gateway's hub. Programs may use it to publish and to read presence.
func (g *Gateway) Hub() *hub.Hub { return g.hub }

// clock returns the milliseconds since the gateway started. Changes of the system time do not
// affect it.
func (g *Gateway) clock() int64 { return time.Since(g.started).Milliseconds() }
