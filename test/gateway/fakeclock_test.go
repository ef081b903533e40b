package gateway_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/pushtest"
)

// A roomsStarter starts one gateway, whose webhooks go to an endpoint. The endpoint may be nil.
type roomsStarter func(e *endpoint, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest

// withFakeRooms runs a test with a fake clock and a database. Such a test may be parallel, unless
// it is one of the [smokeTests]: see [withFakeClock].
func withFakeRooms(t *testing.T, test func(t *testing.T, start roomsStarter)) {
	t.Helper()
	db := databases.Database(t)
	gatewaytest.WithFakeClock(t, func(t *testing.T) {
		test(t, func(e *endpoint, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest {
			var backend http.Handler
			if e != nil {
				backend = e.Config.Handler
			}
			r := newRooms(t, database{db, postgrestest.Connect(t, db.URL()).SQL}, edits...)
			r.serve = func(t *testing.T, gateways int, edit func(*gateway.Config, *gateway.Options)) []*server {
				require.Equal(t, 1, gateways, "the mesh needs a real network")
				s := serveInMemory(t, backend, withAPI(t), edit)
				time.Sleep(time.Millisecond) // notices only cover messages that are later than the start
				return []*server{s}
			}
			r.start(1)
			return r
		})
	})
}

// serveInMemory is like [serve] for a fake clock.
func serveInMemory(t *testing.T, backend http.Handler, edits ...func(*gateway.Config, *gateway.Options)) *server {
	t.Helper()
	return newServer(t, gatewaytest.StartInMemory(t, backend, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Presence.DisconnectGrace = "0s"
		for _, edit := range edits {
			edit(cfg, opts)
		}
	}))
}

// newEndpointInMemory is like [newEndpoint] for a fake clock.
func newEndpointInMemory(t *testing.T) *endpoint {
	t.Helper()
	e := &endpoint{t: t, respond: func() int { return http.StatusOK }}
	e.Server = httptest.NewTestServer(t, http.HandlerFunc(e.serve))
	e.Client() // sets the URL
	return e
}

// gatewayNow returns the gateway's time as SQL. Unlike now(), it follows a fake clock.
func gatewayNow() string {
	return fmt.Sprintf("timestamptz '%s'", time.Now().Format(time.RFC3339Nano))
}

func TestAGatewayInMemorySendsChecksAndPushesToItsBackend(t *testing.T) {
	t.Parallel()
	private, public := pushtest.WebKey(t)
	subscription := pushtest.StartWeb(t, public).Subscription("https://push.example.com/ann")
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		var isChecked, isPushed atomic.Bool
		backend := http.NewServeMux()
		backend.HandleFunc("POST app.example.com/check", func(http.ResponseWriter, *http.Request) { isChecked.Store(true) })
		backend.HandleFunc("POST push.example.com/ann", func(http.ResponseWriter, *http.Request) { isPushed.Store(true) })
		e := &endpoint{Server: httptest.NewTestServer(t, backend)}
		p := &pushTest{roomsTest: start(e, func(c *gateway.Config, _ *gateway.Options) {
			configure(c, `history.rules=[{channels: ["chat:*", "quiet:*"], keep: 720h, notify: true}]`,
				`checks={url: "https://app.example.com/check", messages: ["quiet:*"], secretRef: `+
					secretWith(t, c, signingKey())+`}`,
				`push.web={contact: "mailto:ops@example.com", extraOrigins: ["https://push.example.com"], keySecretRef: `+
					secretWith(t, c, private)+`}`)
		})}
		p.add("chat:1", "ann")
		p.register("ann", "web", subscription)
		p.say("chat:1", `{"text":"hi"}`)
		eventually(t, isPushed.Load, "the push")
		p.gws[0].get("/status?probe")
		eventually(t, isChecked.Load, "the probe of the checks' endpoint")
	})
}
