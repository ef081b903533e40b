package gateway_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// awaitDependency polls a gateway as the operator does, until a dependency fails or works.
func (s *server) awaitDependency(name string, fails bool) (found overview.Dependency) {
	s.t.Helper()
	eventually(s.t, func() bool {
		response, err := s.Admin.Client().Get(s.Admin.URL + "/status?probe")
		require.NoError(s.t, err)
		defer response.Body.Close()
		var status overview.Gateway
		require.NoError(s.t, json.NewDecoder(response.Body).Decode(&status))
		return slices.ContainsFunc(status.Dependencies, func(d overview.Dependency) bool {
			found = d
			return d.Name == name && !d.Pending && (d.Error != "") == fails
		})
	}, fmt.Sprintf("%s fails: %t", name, fails))
	return found
}

func signingKey() string { return "whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 32)) }

func TestGatewaysTryTheirEndpointsWithoutTraffic(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		path, want        string
		isPublic, isVague bool
	}{
		"working":           {path: "/starling"},
		"a typo":            {path: "/starlign", want: "404"},
		"a private address": {path: "/starling", isPublic: true, want: "allowPrivateNetworks"},
		"needs an item":     {path: "/strict", want: "500", isVague: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int32
			backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				body, _ := io.ReadAll(r.Body)
				assert.Regexp(t, `^\{("kind":"message","checks"|"events"):\[\]\}\s*$`, string(body))
				switch r.URL.Path {
				case "/starling":
					_, _ = w.Write([]byte(`{"results":[]}`))
				case "/strict":
					w.WriteHeader(http.StatusInternalServerError)
				default:
					http.NotFound(w, r)
				}
			}))
			t.Cleanup(backend.Close)
			s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
				to := fmt.Sprintf("url: %q, secretRef: %s, allowPrivateNetworks: %t",
					backend.URL+test.path, secretWith(t, c, signingKey()), !test.isPublic)
				configure(c, `checks={messages: ["*"], `+to+`}`, `webhooks=[{events: [member_added], `+to+`}]`)
			})
			s.member("ann").settle()
			require.Zero(t, requests.Load(), "nobody has asked")
			for _, name := range []string{"checks.url", "webhooks/" + backend.Listener.Addr().String()} {
				got := s.awaitDependency(name, test.want != "")
				require.Contains(t, got.Error, test.want)
				require.Equal(t, test.isVague, got.Unsure)
				require.Equal(t, test.want != "", got.Evidence == overview.Tested)
			}
		})
	}
}

// The operator would otherwise take it for a mistake in a new gateway's settings.
func TestABackendThatIsOnlyLateIsNotTheGatewaysFault(t *testing.T) {
	t.Parallel()
	var isDown, isLate atomic.Bool
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch {
		case isDown.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		case isLate.Load() && !strings.Contains(string(body), `"checks":[]`):
			<-r.Context().Done()
		default:
			_, _ = w.Write([]byte(`{"results":[]}`))
		}
	}))
	t.Cleanup(backend.Close)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, fmt.Sprintf(`checks={messages: ["*"], url: %q, secretRef: %s, allowPrivateNetworks: true}`,
			backend.URL, secretWith(t, c, signingKey())))
	})
	ann := s.member("ann")
	ann.say(`{"type":"join","id":1,"payload":{"channel":"room"}}`)
	ann.reply()
	publish := func() {
		ann.say(`{"type":"publish","id":2,"payload":{"channel":"room","type":"chat","payload":1}}`)
		require.Equal(t, "error", ann.reply().Type)
	}
	s.awaitDependency("checks.url", false)
	isLate.Store(true)
	publish()
	require.Equal(t, overview.Unsettled, s.awaitDependency("checks.url", true).Evidence)

	isDown.Store(true)
	eventually(t, func() bool {
		publish()
		return s.awaitDependency("checks.url", true).Use == "failing"
	}, "it is down")
}

func TestAGatewayWithoutItsJWKSetSaysSo(t *testing.T) {
	t.Parallel()
	provider := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(provider.Close)
	s := serve(t, set("auth.type=JWT", "auth.jwt.jwksURL="+provider.URL))
	got := s.awaitDependency("auth.jwt.jwksURL", true)
	require.Equal(t, "JWKSFailing", got.Reason)
	require.Contains(t, got.Error, "404")
	require.False(t, got.Optional)
}

// After "failing", the operator waits for accepted tokens, which a quiet cluster may never get.
func TestOnlyTokensThatQuestionTheKeysHoldARolloutForGood(t *testing.T) {
	t.Parallel()
	forge := func(token string) string { return token[:strings.LastIndexByte(token, '.')] + ".AAAA" }
	s, sign := jwtServer(t, nil)
	refuse := func(token string) {
		require.Equal(t, http.StatusUnauthorized, s.refused("", header("Authorization", "Bearer "+token)).StatusCode)
	}
	stale := forge(sign("ann", time.Now().Add(time.Hour)))
	for range 5 {
		refuse(stale)
	}
	require.Equal(t, "unknown", s.awaitDependency("auth.jwt", false).Use, "one client keeps trying")

	for range 10 {
		refuse(sign("ann", time.Now().Add(-time.Hour)))
		refuse("junk")
	}
	require.Equal(t, "unknown", s.awaitDependency("auth.jwt", true).Use, "expired and malformed tokens")

	for _, member := range []string{"bob", "eve"} {
		refuse(forge(sign(member, time.Now().Add(time.Hour))))
	}
	require.Equal(t, "failing", s.awaitDependency("auth.jwt", true).Use, "three clients have another key")
}

func TestASecretThatBecomesInvalidIsReported(t *testing.T) {
	t.Parallel()
	gatewaytest.WithFakeClock(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "key")
		require.NoError(t, os.WriteFile(file, []byte(signingKey()), 0o600))
		s := serveInMemory(t, nil, func(c *gateway.Config, _ *gateway.Options) {
			configure(c, `checks={url: "http://127.0.0.1:1", secretRef: `+secret(c, file)+`}`)
		})
		s.awaitDependency("keyFiles", false)
		require.NoError(t, os.WriteFile(file, []byte("hunter2"), 0o600))
		got := s.awaitDependency("keyFiles", true)
		require.Contains(t, got.Error, "must be whsec_")
		require.NotContains(t, got.Error, "hunter2")
	})
}

func TestGatewaysTryTheirDatabaseWithoutTraffic(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	for i, test := range []struct{ change, dependency, want string }{
		{"REVOKE INSERT ON %[1]s.messages FROM %[1]s", "storage.postgres", "permission denied for messages"},
		{"REVOKE ALL ON %[1]s.memberships FROM %[1]s", "storage.postgres/memberships", "permission denied"},
		{"ALTER ROLE %[1]s PASSWORD 'another'", "storage.postgres/login", "password authentication failed"},
	} {
		role := fmt.Sprintf("chat%d", i)
		db.SQL(fmt.Sprintf("CREATE ROLE %[1]s LOGIN PASSWORD 'first'; CREATE SCHEMA %[1]s AUTHORIZATION %[1]s", role))
		address, err := url.Parse(db.URL())
		require.NoError(t, err)
		address.User = url.UserPassword(role, "first")
		keep := keepIn(t, address.String())
		s := serveCluster(t, 1, func(c *gateway.Config, o *gateway.Options) {
			keep(c, o)
			c.Storage.Postgres.Schema = role
		})[0]
		eventually(t, func() bool { return !s.store("chat", 1) }, "the database works")
		db.SQL(fmt.Sprintf(test.change, role))
		require.Contains(t, s.awaitDependency(test.dependency, true).Error, test.want)
		s.Stop()
	}
}

// The role admin owns the tables, which are of an earlier release.
func TestAGatewayIsNotReadyUntilItMayReadMemberships(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	dump, err := os.ReadFile("../../gateway/store/postgres/testdata/format-7.sql")
	require.NoError(t, err)
	db.SQL("CREATE ROLE admin SUPERUSER; SET LOCAL ROLE admin;" + string(dump) + `RESET ROLE;
		CREATE ROLE chat LOGIN PASSWORD 'chat'; GRANT USAGE ON SCHEMA starling TO chat;
		GRANT ALL ON ALL TABLES IN SCHEMA starling TO chat; REVOKE ALL ON starling.memberships FROM chat`)
	keep := keepIn(t, "postgres://chat:chat@"+db.Address+"/postgres")
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		keep(c, o)
		c.Cluster = "chat"
		useTokens, _ := tokens(t)
		useTokens(c)
		configure(c, `auth.rules=[{channels: ["chat:*"], allow: [join], to: {type: Membership}}]`)
	})
	for _, step := range []struct{ reason, remedy string }{
		{"run the SQL of `starling schema`", postgres.Script("starling")},
		{"permission denied for table memberships", "GRANT ALL ON starling.memberships TO chat"},
	} {
		eventually(t, func() bool {
			status, body := s.get("/readyz")
			return status == http.StatusServiceUnavailable && strings.Contains(body, step.reason)
		}, step.reason)
		db.SQL(step.remedy)
	}
	eventually(t, func() bool { ready, _ := s.Ready(); return ready }, "the gateway is ready")
}

func TestAGatewayWorksWithTwoConnections(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	keep, api := keepIn(t, db.URL()), withAPI(t)
	s := serveCluster(t, 1, func(c *gateway.Config, o *gateway.Options) {
		api(c, o)
		keep(c, o)
		configure(c, "storage.postgres.maxConnections=2")
	})[0]
	eventually(t, func() bool { return !s.store("chat", 1) }, "the database works")
	db.SQL("SELECT starling.add_member('chat', 'ann'), starling.publish('chat', 'm', '2')")
	eventually(t, func() bool { return slices.Contains(s.all("chat"), 2) }, "the outbox is published")
	require.Equal(t, http.StatusOK, s.api("GET", "/v1/channels/chat/memberships", "").Status)
	require.LessOrEqual(t, len(db.SQL("SELECT pid FROM pg_stat_activity WHERE application_name = 'starling'")), 2)
}

// A new gateway whose schema has a typo must neither store messages there nor look up memberships.
// Once the old gateways are gone, the move counts as intended.
func TestAnEmptySchemaIsRefusedWhileOtherGatewaysHaveData(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	for name, hasMessages := range map[string]bool{"messages": true, "memberships": false} {
		keep, api, schema := keepIn(t, db.URL()), withAPI(t), name
		mesh := gatewaytest.StartMesh(t, 1, func(c *gateway.Config, o *gateway.Options) {
			api(c, o)
			keep(c, o)
			c.Storage.Postgres.Schema = schema
			if !hasMessages {
				c.History.Rules = nil
			}
		})
		old := newServer(t, mesh.Servers[0])
		old.awaitDependency("storage.postgres/memberships", false)
		if hasMessages {
			eventually(t, func() bool { return !old.store("chat", 1) }, "the database works")
		} else {
			db.SQL("SELECT memberships.add_member('chat', 'ann')")
		}
		schema += "_typo"
		mesh.Add(1)
		fresh := newServer(t, mesh.Servers[1])
		require.Contains(t, fresh.awaitDependency("storage.postgres", true).Error, `_typo" is empty`)
		fresh.api("GET", "/v1/channels/chat/memberships", "").problem(http.StatusServiceUnavailable, "unavailable")
		if hasMessages {
			eventually(t, func() bool { return !fresh.store("chat", 2) }, "the old gateway stores it")
			require.Contains(t, db.SQL("SELECT payload::text FROM messages.messages"), "2")
		}

		old.Stop()
		eventually(t, func() bool {
			return fresh.api("GET", "/v1/channels/chat/memberships", "").Status == http.StatusOK
		}, "the empty schema is used")
		fresh.Stop()
	}
}

func TestAGatewayThatRefusesMostPagesSaysSo(t *testing.T) {
	t.Parallel()
	s := serve(t, nil).ready()
	s.refused("", http.Header{"Origin": {"https://no-credentials.test"}})
	for _, member := range []string{"ann", "ben", "cem"} {
		response := s.refused("member="+member, http.Header{"Origin": {"https://app.test"}})
		require.Equal(t, http.StatusForbidden, response.StatusCode)
		require.NotEmpty(t, response.Header.Get("Retry-After"))
	}
	require.Contains(t, s.awaitDependency("auth.allowedOrigins", true).Error, "https://app.test")
	require.Equal(t, []string{"https://app.test"}, s.Status().Origins)
}
