package httpapi_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// oneKey accepts a single key.
func oneKey(text string, key *auth.APIKey) func(string) *auth.APIKey {
	return func(given string) *auth.APIKey {
		if given != text {
			return nil
		}
		return key
	}
}

// logging returns an API with two logs at level INFO. Only the key "key" is valid.
func logging(b *backend, requestsPerSecond int) (api *httpapi.API, own, clients *bytes.Buffer) {
	own, clients = new(bytes.Buffer), new(bytes.Buffer)
	api = httpapi.New(httpapi.Options{
		Backend:      b,
		Logger:       slog.New(slog.NewTextHandler(own, nil)),
		ClientLogger: slog.New(slog.NewTextHandler(clients, nil)),
		CheckKey:     oneKey("key", &auth.APIKey{Name: "shop"}),
		Limits: httpapi.Limits{
			RequestBytes: 1 << 10, PayloadBytes: 1 << 10, BatchMessages: 1, RequestsPerSecond: requestsPerSecond,
		},
	})
	return api, own, clients
}

func get(api *httpapi.API, key string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, "/v1/channels", nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+key)
	api.ServeHTTP(w, r)
	return w
}

// Internal errors may contain secrets, so only the log has them.
func TestInternalErrorsAreOnlyLogged(t *testing.T) {
	api, own, clients := logging(&backend{err: errors.New("the password is hunter2")}, 10)
	w := get(api, "key")
	require.Equal(t, http.StatusInternalServerError, w.Code)
	require.Contains(t, w.Body.String(), `"code":"internal"`)
	require.NotContains(t, w.Body.String(), "hunter2")
	require.Contains(t, clients.String(), "level=ERROR")
	require.Contains(t, clients.String(), "operation=listChannels error=\"the password is hunter2\"")
	require.NotContains(t, own.String(), "hunter2")
}

// Operators see who lacks a key or sends too much, but no ordinary requests.
func TestRefusedCallersAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, _, clients := logging(&backend{}, 1)
		require.Equal(t, http.StatusOK, get(api, "key").Code)
		require.Empty(t, clients.String())
		limited := get(api, "key")
		require.Equal(t, http.StatusTooManyRequests, limited.Code)
		require.Equal(t, "1", limited.Header().Get("Retry-After"))
		require.Contains(t, clients.String(),
			"operation=listChannels key=shop status=429 code=rate_limited address=192.0.2.1:1234")
		clients.Reset()
		require.Equal(t, http.StatusUnauthorized, get(api, "wrong").Code)
		require.Contains(t, clients.String(), `key="" status=401 code=unauthorized`)
		clients.Reset()
		require.Equal(t, http.StatusNotFound, ask(api, http.MethodGet, "/v1/nothing", nil))
		require.Empty(t, clients.String())
	})
}

func TestAuditLog(t *testing.T) {
	api, own, _ := logging(&backend{}, 10)
	for range 2 {
		require.Equal(t, http.StatusOK, get(api, "key").Code)
		require.Equal(t, 1, strings.Count(own.String(), "\n"))
	}
	require.Contains(t, own.String(), `msg=audit action="first use of API key" by="API key shop" address=192.0.2.1:1234`)
	for request, want := range map[string]string{
		`POST /v1/members/ann/disconnect {"reason":"fraud"}`: `action="disconnect member" member=ann connections=3 reason=fraud missing=1`,
		"POST /v1/members/ann/recheck ":                      `action="recheck member" member=ann connections=1 missing=1`,
		"POST /v1/members/ann/renew ":                        `action="renew tokens" member=ann connections=1 missing=1`,
		"POST /v1/channels/r/members/ann/remove ":            `action="remove member" member=ann channel=r connections=1 missing=0`,
		"DELETE /v1/members/ann/messages ":                   `action="delete messages of member" deleted=3 more=false`,
	} {
		own.Reset()
		words := strings.SplitN(request, " ", 3)
		require.Equal(t, http.StatusOK, ask(api, words[0], words[1], strings.NewReader(words[2])), request)
		require.Contains(t, strings.Replace(own.String(), ` by="API key shop" address=192.0.2.1:1234`, "", 1), want)
	}
}

// everyRequest returns a request for each operation, with the action that it needs.
func everyRequest() map[string]string {
	const event = `{"type":"m","channel":"orders:1"}`
	return map[string]string{
		`POST /v1/channels/orders:1/publish {"type":"m"}`:                              "publish",
		`POST /v1/publish {"messages":[` + event + `]}`:                                "publish",
		`POST /v1/import {"lines":[{"kind":"room","channel":"orders:1"}]}`:             "import",
		`GET /v1/export?channel=orders:1 `:                                             "export",
		`POST /v1/memberships {"memberships":[{"channel":"orders:1","member":"ann"}]}`: "members",
		`GET /v1/channels `:                                                "presence",
		`GET /v1/channels/orders:1 `:                                       "presence",
		`GET /v1/channels/orders:1/members `:                               "presence",
		`GET /v1/channels/orders:1/history `:                               "history",
		`POST /v1/members/ann/unread {"channels":["orders:2","orders:1"]}`: "history",
		`PUT /v1/channels/orders:1/messages/m {"payload":1}`:               "edit",
		`POST /v1/channels/orders:1/open {"type":"m"}`:                     "publish",
		`POST /v1/channels/orders:1/messages/m/append {"at":0}`:            "publish",
		`DELETE /v1/channels/orders:1/messages/m `:                         "edit",
		`DELETE /v1/members/ann/messages `:                                 "edit",
		`DELETE /v1/channels/orders:1/messages `:                           "edit",
		`GET /v1/members/ann `:                                             "members",
		`POST /v1/members/ann/disconnect `:                                 "members",
		`POST /v1/members/ann/recheck `:                                    "members",
		`POST /v1/members/ann/read {"channel":"orders:1"}`:                 "members",
		`POST /v1/members/ann/renew `:                                      "members",
		`POST /v1/members/ann/send ` + event:                               "members",
		`POST /v1/channels/orders:1/members/ann/remove `:                   "members",
	}
}

// Invalid parameters and errors of the backend are reported for every operation, and such requests
// are not audited.
func TestFailedRequests(t *testing.T) {
	for request := range everyRequest() {
		words := strings.SplitN(request, " ", 3)
		b := &backend{err: httpapi.Problemf(httpapi.CodeUnavailable, "later")}
		api, own, _ := logging(b, 10)
		require.Equal(t, http.StatusBadRequest, ask(api, words[0], strings.Split(words[1], "?")[0]+"?x=1", strings.NewReader(words[2])), request)
		for _, name := range []string{"ann", "orders:1"} {
			if path := strings.Replace(words[1], "/"+name, "/%00", 1); path != words[1] {
				require.Equal(t, http.StatusBadRequest, ask(api, words[0], path, strings.NewReader(words[2])), path)
			}
		}
		require.Empty(t, b.called)
		own.Reset()
		status := ask(api, words[0], words[1], strings.NewReader(words[2]))
		require.Equal(t, http.StatusServiceUnavailable, status, request)
		require.NotEmpty(t, b.called)
		require.Empty(t, own.String())
	}
}

// Each request needs one action, and keys for some channels are only valid there.
func TestLimitedKeys(t *testing.T) {
	all := []string{"publish", "presence", "history", "edit", "members", "import", "export"}
	for request, needs := range everyRequest() {
		words := strings.SplitN(request, " ", 3)
		try := func(rights string) int {
			key, err := auth.ParseAPIKey("shop " + strings.Repeat("k", 32) + " " + rights)
			require.NoError(t, err)
			log := new(bytes.Buffer)
			api := httpapi.New(httpapi.Options{
				Backend: &backend{}, CheckKey: oneKey("key", key), ClientLogger: slog.New(slog.NewTextHandler(log, nil)),
				Limits: httpapi.Limits{RequestBytes: 1 << 10, PayloadBytes: 1 << 10, BatchMessages: 5, RequestsPerSecond: 100},
			})
			status := ask(api, words[0], words[1], strings.NewReader(words[2]))
			require.Equal(t, status == http.StatusForbidden, strings.Contains(log.String(), "status=403 code=forbidden"))
			return status
		}
		for _, action := range all {
			want := map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[action == needs]
			require.Equal(t, want, try(action), "%s with %s", request, action)
		}
		want := http.StatusOK
		if strings.Contains(request, "orders:1") || words[0] == http.MethodDelete {
			want = http.StatusForbidden
		}
		require.Equal(t, want, try(strings.Join(all, ",")+" stock,orders:2"), request)
		if !strings.Contains(request, "/ann/messages") {
			require.Equal(t, http.StatusOK, try(needs+" orders:*"), request)
		}
	}
}

func TestMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry, log := prometheus.NewRegistry(), new(bytes.Buffer)
		api := httpapi.New(httpapi.Options{
			Backend: &backend{takes: time.Second / 8}, CheckKey: oneKey("key", &auth.APIKey{Name: "shop"}),
			Registerer: registry, Limits: httpapi.Limits{RequestsPerSecond: 2},
			ClientLogger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
		})
		for _, key := range []string{"wrong", "key", "key", "key"} {
			get(api, key)
		}
		families, err := registry.Gather()
		require.NoError(t, err)
		got := make(map[string]float64)
		for _, family := range families {
			for _, m := range family.GetMetric() {
				name := strings.TrimPrefix(family.GetName(), "starling_api_")
				for _, label := range m.GetLabel() {
					name += " " + label.GetValue()
				}
				got[name] = m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
				if h := m.GetHistogram(); h != nil {
					got[name+" sum"] = h.GetSampleSum()
					require.NotContains(t, h.String(), "exemplar", "no request is traced")
				}
			}
		}
		require.Equal(t, map[string]float64{
			"requests_total listChannels 200": 2, "requests_total listChannels 401": 1, "requests_total listChannels 429": 1,
			"key_requests_total shop": 3, "request_seconds listChannels": 3, "rate_limited_total": 1,
			"request_seconds listChannels sum": 0.25,
		}, got)
		require.Contains(t, log.String(), "took=125ms")
	})
}

// A gateway that cannot serve says so to callers with a key, and their requests do not count.
func TestRefusingBackend(t *testing.T) {
	for after, want := range map[time.Duration]string{
		0: "", time.Millisecond: "1", time.Second: "1", time.Second + time.Millisecond: "2", 2500 * time.Millisecond: "3",
	} {
		b := &backend{refuses: httpapi.Problemf(httpapi.CodeUnavailable, "draining")}
		b.refuses.RetryAfter = after
		api, _, _ := logging(b, 1)
		for range 3 {
			w := get(api, "key")
			require.Equal(t, http.StatusServiceUnavailable, w.Code)
			require.Equal(t, want, w.Header().Get("Retry-After"))
			ms := after.Milliseconds()
			require.Equal(t, ms > 0, strings.Contains(w.Body.String(), fmt.Sprintf(`"retryAfterMs":%d}`, ms)))
			require.Equal(t, "close", w.Header().Get("Connection"), "so that a load balancer can choose another gateway")
		}
		require.Equal(t, http.StatusUnauthorized, get(api, "wrong").Code)
		b.refuses = nil
		require.Equal(t, http.StatusOK, get(api, "key").Code)
	}
}
