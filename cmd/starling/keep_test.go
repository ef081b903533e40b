package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// startKeeping starts two gateways that keep the channel "chat" in the database.
func startKeeping(t *testing.T, db *postgrestest.Server) []*gatewaytest.Node {
	t.Helper()
	secrets := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(secrets, "db"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(secrets, "db", "uri"), []byte(db.URL()), 0o600))
	flags := []string{
		"--anonymous", "--secrets=" + secrets, "--set=storage.postgres.urlSecretRef={name: db, key: uri}",
		`--set=history.rules=[{channels: ["chat"], messages: 5, keep: 24h}]`,
		`--set=auth.rules=[{channels: ["chat"], allow: [join, publish, history, edit]}]`,
	}
	first := gatewaytest.NewNode(t, "first", program(t), flags...)
	gatewaytest.Launch(first)
	second := gatewaytest.NewNode(t, "second", program(t), append(flags, "--join="+first.Mesh())...)
	gatewaytest.Launch(second)
	gatewaytest.AwaitConnected(t, first, second)
	return []*gatewaytest.Node{first, second}
}

// stored returns the IDs of all messages in the channel "chat", page by page.
func stored(t *testing.T, nodes []*gatewaytest.Node) (mids []string) {
	t.Helper()
	c, err := client.New("ws://"+nodes[0].Address(), client.Options{Member: "bob"})
	require.NoError(t, err)
	defer c.Close()
	chat, err := c.Join(t.Context(), "chat", client.JoinOptions{Presence: client.PresenceNone})
	require.NoError(t, err)
	for before, more := "", true; more; before = mids[0] {
		var page []client.Message
		page, more, err = chat.History(t.Context(), before, 20)
		require.NoError(t, err)
		require.NotEmpty(t, page)
		for _, m := range slices.Backward(page) {
			mids = slices.Insert(mids, 0, m.MID)
		}
	}
	return mids
}

// killDuring kills the gateways once act has called done 50 times. It returns the message IDs.
func killDuring(t *testing.T, nodes []*gatewaytest.Node, act func(c *raw.Conn, done func(mid string))) []string {
	t.Helper()
	c := raw.Connect(t, "ws://"+nodes[1].Address()+"/ws?member=ann", nil)
	require.Equal(t, "reply", c.Ask("join", map[string]any{"channel": "chat", "presence": "none"}).Type)
	var mids []string
	enough, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		act(c.Conn, func(mid string) {
			if mids = append(mids, mid); len(mids) == 50 {
				close(enough)
			}
		})
	}()
	select {
	case <-enough:
	case <-ended:
	}
	for _, n := range nodes { // at the same time, so that neither can write for the other
		require.NoError(t, n.Process().Signal(os.Kill))
	}
	for _, n := range nodes {
		<-n.Process().Done
	}
	<-ended
	require.GreaterOrEqual(t, len(mids), 50)
	return mids
}

// After all gateways were killed, the database has every message that was answered, once, and none
// whose deletion was answered.
func TestKeptMessagesSurviveKills(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	var kept, deleted []string
	for range 2 {
		deleted = append(deleted, killDuring(t, startKeeping(t, db), func(c *raw.Conn, done func(string)) {
			for {
				var mids [2]string
				for i := range mids {
					mid, ok := confirmed(c, "publish", `{"channel":"chat","type":"m","payload":"secret"}`)
					if !ok {
						return
					}
					mids[i] = mid
				}
				if slices.Contains(mids[:], "") {
					continue
				}
				kept = append(kept, mids[0])
				mid, ok := confirmed(c, "delete", `{"channel":"chat","mid":"`+mids[1]+`"}`)
				if !ok {
					return
				}
				if mid != "" {
					done(mid)
				}
			}
		})...)
	}
	mids := stored(t, startKeeping(t, db))
	require.Subset(t, mids, kept)
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(mids))), len(mids))
	for _, mid := range deleted {
		require.NotContains(t, mids, mid)
	}
	with := "SELECT count(*) FROM starling.messages WHERE payload IS NOT NULL AND mid IN ('" + strings.Join(deleted, "','") + "')"
	require.Equal(t, []string{"0"}, db.SQL(with))
}

// confirmed sends a request. It returns the message ID in the reply, or an empty one if the request
// may not have succeeded in the database. It returns false if the connection has ended.
func confirmed(c *raw.Conn, typ, payload string) (mid string, ok bool) {
	id, err := c.Send(typ, json.RawMessage(payload))
	var answer raw.Frame
	for err == nil && !answer.Answers(id) {
		answer, err = c.Read()
	}
	if err != nil || answer.Type == "error" || answer.Body().Partial {
		return "", err == nil
	}
	return answer.Body().MID, true
}

// A copy, such as a restored backup, has the original's name, database and schema.
func TestACopyInAnotherNamespaceCannotUseTheOriginalsTables(t *testing.T) {
	t.Parallel()
	db, secrets := postgrestest.Start(t), filepath.Join(t.TempDir(), ".env")
	require.NoError(t, os.WriteFile(secrets, []byte("URL="+db.URL()), 0o600))
	rendered := contentOf(t, "../../controllers/resources/testdata/minimal.golden.yaml")
	for source, flagsIn := range map[string]func(namespace string) []string{
		"operator": func(namespace string) []string {
			flags := regexp.MustCompile(`--(cluster|namespace|join|mesh-key-file)=.*`)
			return flags.FindAllString(strings.ReplaceAll(rendered, "$(POD_NAMESPACE)", namespace), -1)
		},
		"manifest": func(namespace string) []string {
			path := filepath.Join(t.TempDir(), "cluster.yaml")
			require.NoError(t, os.WriteFile(path, []byte("apiVersion: realtime.starling.dev/v1alpha1\n"+
				"kind: RealtimeCluster\nmetadata: {name: chat, namespace: "+namespace+"}\nspec: {}"), 0o600))
			return []string{"--file=" + path}
		},
	} {
		// The gateways have no mesh, so they don't resolve the Service's name.
		start := func(namespace string) *gateway.Gateway {
			cfg, _, err := configure(t, nil, append(flagsIn(namespace), "--anonymous", "--secrets="+secrets,
				"--set=storage.postgres={urlSecretRef: {name: db, key: URL}, schema: "+source+"}")...)
			require.NoError(t, err)
			g, err := gateway.New(cfg, gateway.Options{})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, g.Close(context.Background())) })
			return g
		}
		await := func(handler http.Handler, path, want string) {
			eventually(t, source, func() error {
				w := httptest.NewRecorder()
				handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost"+path, nil))
				if !strings.Contains(w.Body.String(), want) {
					return fmt.Errorf("%s does not contain %q: %s", path, want, w.Body)
				}
				return nil
			})
		}
		await(start("production").Handler(), "/readyz", "ok")
		copied := start("staging")
		await(copied.AdminHandler(), "/status", `belongs to cluster \"chat\" in namespace \"production\"`)
		await(copied.Handler(), "/readyz", "unavailable")
		await(start("production").Handler(), "/readyz", "ok") // the original's next gateway
	}
}
