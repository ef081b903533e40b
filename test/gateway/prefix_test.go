package gateway_test

import (
	"net/http"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

func TestAGatewayIsAlsoReachedBelowItsPathPrefix(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{"/realtime", "/a/b", "/v1", "/v1/chat", "/ws", "/starling", "/starling-ui"} {
		t.Run(prefix, func(t *testing.T) {
			t.Parallel()
			s := serve(t, func(c *gateway.Config, _ *gateway.Options) { c.PathPrefix, c.Demo = prefix, true })
			status := func(path string) int {
				response, err := s.client.Client().Get(s.client.URL + path)
				require.NoError(t, err)
				require.NoError(t, response.Body.Close())
				return response.StatusCode
			}
			for _, base := range []string{"", prefix} {
				for _, path := range []string{"/", "/demo/app.js", "/healthz", "/starling-ui.js", "/starling-ui/chat.js"} {
					require.Equal(t, http.StatusOK, status(base+path), base+path)
				}
				const history = "/v1/channels/a%2Fb/history"
				require.Equal(t, status(history), status(base+history))
				conn, response, err := websocket.DefaultDialer.Dial("ws"+s.client.URL[len("http"):]+base+"/ws?member=ann", nil)
				require.NoError(t, err, base)
				require.NoError(t, response.Body.Close())
				require.NoError(t, conn.Close())
			}
			require.Equal(t, http.StatusNotFound, status(prefix+"x/healthz"))
			if prefix == "/realtime" {
				require.Equal(t, http.StatusOK, status(prefix), "the demo page")
			}
		})
	}
}

func TestTheElementsNeedNeitherTheDemoNorTheHTTPAPI(t *testing.T) {
	t.Parallel()
	handler := embedded(t).Handler().ServeHTTP
	for path, status := range map[string]int{
		"/starling-ui.js": 200, "/starling-ui/chat.js": 200, "/": 404, "/v1/channels": 403,
	} {
		require.HTTPStatusCode(t, handler, http.MethodGet, path, nil, status)
	}
}

func TestAPathPrefixMustBeAPath(t *testing.T) {
	for _, prefix := range []string{"realtime", "//example.com", "/a/../b", "/a/(.*)", "https://example.com/a"} {
		c := gateway.DefaultConfig()
		c.PathPrefix = prefix
		require.ErrorContains(t, c.Validate(), "must be a path such as /realtime")
	}
}
