package main

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// Without rules, clients may do everything. With an empty list of rules, they may do nothing.
func TestEmptyRulesAllowNothing(t *testing.T) {
	for rules, want := range map[string]string{"": "reply", "rules: []": "error forbidden"} {
		t.Run(rules, func(t *testing.T) {
			cluster, err := manifest.Parse([]byte("apiVersion: realtime.starling.dev/v1alpha1\n" +
				"kind: RealtimeCluster\nmetadata: {name: chat}\nspec:\n  auth:\n    type: Anonymous\n    " + rules))
			require.NoError(t, err)
			// The operator passes the settings on as JSON.
			text, err := json.Marshal(cluster.Settings)
			require.NoError(t, err)
			cfg := gateway.DefaultConfig()
			cfg.Settings, err = manifest.Settings(text)
			require.NoError(t, err)
			g, err := gateway.New(cfg, gateway.Options{})
			require.NoError(t, err)
			server := httptest.NewServer(g.Handler())
			defer func() {
				server.Close()
				require.NoError(t, g.Close(context.Background()))
			}()
			address := "ws" + strings.TrimPrefix(server.URL, "http") + "/ws?member=ann"
			c := raw.Connect(t, address, nil)
			defer c.Close()
			answer := c.Ask("join", map[string]any{"channel": "salaries", "presence": "none"})
			require.Equal(t, want, strings.TrimSpace(answer.Type+" "+answer.Body().Code))
		})
	}
}
