//go:build envtest

package alerts

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// busyCluster has a bit of everything that the dashboard shows.
func busyCluster(t *testing.T, w *world) {
	checks, key := checksSpec(t, http.StatusOK)
	c := w.cluster(t, "busy", "{auth: {type: Anonymous}, capacity: {acceptPerSecond: 20, connectionsPerMember: 5}, "+
		archiveSpec+", "+checks+"}")
	c.start(2, secretFile(t, "db", unusableURL, "hook", key))
	c.awaitReady(2)
	c.patch(`{"spec":{"replicas":3}}`)
	ann := connect(t, c.gateways[0], "ann")
	channel := join(t, ann)
	for _, expression := range dashboardExpressions(t) {
		eventually(t, func() error {
			c.visit()
			if other, err := ann.Join(t.Context(), "other", client.JoinOptions{}); err == nil { // rates need recent joins
				_ = other.Leave(t.Context())
			}
			if _, err := channel.Publish(t.Context(), "text", "hello", client.PublishOptions{}); err != nil {
				return err
			}
			return w.hasData(t, expression)
		})
	}
}

// visit opens and closes more connections of one member than are allowed.
func (c *cluster) visit() {
	var all sync.WaitGroup
	for range 10 {
		all.Go(func() {
			conn, err := raw.Dial(c.t.Context(), "ws://"+c.gateways[0].Address()+"/ws?member=visitor", nil)
			if err == nil {
				_ = conn.Close()
			}
		})
	}
	all.Wait()
}

// hasData returns an error unless an expression returns a number.
func (w *world) hasData(t *testing.T, expression string) error {
	t.Helper()
	all, err := w.query(t.Context(), expression)
	if err != nil {
		return err
	}
	for _, s := range all {
		if s.value != "NaN" {
			return nil
		}
	}
	return fmt.Errorf("%s returns %v", expression, all)
}

var labelValues = regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)

// dashboardExpressions returns the queries of all panels and variables, for the cluster busy.
func dashboardExpressions(t *testing.T) (all []string) {
	t.Helper()
	text, err := os.ReadFile(monitoring + "dashboard.json")
	require.NoError(t, err)
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Definition string }
		}
		Panels []struct {
			Targets []struct{ Expr string }
		}
	}
	require.NoError(t, json.Unmarshal(text, &dashboard))
	fill := strings.NewReplacer("$namespace", "busy", "$cluster", "chat", "$__rate_interval", "20s")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			all = append(all, fill.Replace(target.Expr))
		}
	}
	for _, variable := range dashboard.Templating.List {
		if variable.Type == "query" {
			match := labelValues.FindStringSubmatch(variable.Definition)
			require.NotNil(t, match, variable.Definition)
			all = append(all, fill.Replace(fmt.Sprintf(`count by (%s) (%s)`, match[2], match[1])))
		}
	}
	require.NotEmpty(t, all)
	return all
}
