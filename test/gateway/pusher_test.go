package gateway_test

import (
	"crypto/md5"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Package pusher tests the protocol. This is about what a gateway does with an app's settings.
func TestPusherApp(t *testing.T) {
	reports := make(chan string, 10)
	endpoint := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		reports <- r.Header.Get("X-Pusher-Key") + " " + string(body)
	}))
	t.Cleanup(endpoint.Close)
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, []byte("app-secret"), 0o600))
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, "pusher.apps=[{id: '1', key: k, secretRef: "+secret(c, path)+"}]",
			"webhooks=[{url: '"+endpoint.URL+"', app: '1', allowPrivateNetworks: true, channels: ['cache-*'], "+
				"events: [channel_occupied, channel_vacated, member_added]}]")
	})
	for path, want := range map[string]int{"/apps/1/channels": http.StatusUnauthorized, "/app/k": http.StatusUpgradeRequired} {
		response, err := http.Get(s.client.URL + path)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode, path)
	}

	s.member("ann").join("other") // which is not reported
	for _, event := range []string{"pusher:cache_miss", "news"} {
		p := &peer{Client: raw.Connect(t, "ws"+s.client.URL[len("http"):]+"/app/k?protocol=7", nil), t: t}
		p.say(`{"event":"pusher:subscribe","data":{"channel":"cache-a"}}`)
		for _, want := range []string{"pusher:connection_established", "pusher_internal:subscription_succeeded", event} {
			_, frame, err := p.ReadMessage()
			require.NoError(t, err)
			require.Contains(t, string(frame), `"`+want+`"`)
		}
		_, err := s.Hub().Publish("cache-a", "news", 1, hub.PublishOptions{})
		require.NoError(t, err)
	}
	require.Regexp(t, `^k .*"events":\[\{"name":"channel_occupied","channel":"cache-a"\}\]`, <-reports)
}

func TestPusherRequestsHaveTheLimitsOfTheAPI(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, "pusher.apps=[{id: '1', key: k, secretRef: "+secretWith(t, c, "secret")+"}]",
			"capacity.apiRequestBytes=100000", "capacity.messageBytes=2000")
	})
	app := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte("secret")} })
	post := func(body string) string {
		const path = "/apps/1/events"
		query := fmt.Sprintf("auth_key=k&auth_timestamp=%d&auth_version=1.0&body_md5=%x",
			time.Now().Unix(), md5.Sum([]byte(body)))
		query += "&auth_signature=" + app.Sign([]byte("POST\n"+path+"\n"+query))
		response, err := http.Post(s.client.URL+path+"?"+query, "application/json", strings.NewReader(body))
		require.NoError(t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		return string(text)
	}
	require.Equal(t, "body is over the limit of 100000 bytes\n", post(strings.Repeat(" ", 100_001)))
	require.Contains(t, post(`{"name":"m","channel":"r","data":"`+strings.Repeat("x", 2001)+`"}`), "limit of 2000 ")
}

func TestCacheChannelsKeepOneEventForHalfAnHour(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		g := embedded(t, func(c *gateway.Config, _ *gateway.Options) {
			configure(c, "pusher.apps=[{id: '1', key: k, secretRef: "+secretWith(t, c, "secret")+"}]")
		})
		for _, size := range []int{1, 1, 64 << 10} {
			_, err := g.Hub().Publish("cache-a", "m", strings.Repeat("x", size), hub.PublishOptions{})
			require.NoError(t, err)
			require.Equal(t, 1, g.Status().Stored.Messages)
		}
		time.Sleep(29 * time.Minute)
		require.Equal(t, 1, g.Status().Stored.Messages)
		time.Sleep(2 * time.Minute)
		require.Zero(t, g.Status().Stored.Messages)
	})
}

// Users of an app see each other come online, and can be renewed although they have no tokens.
func TestPusherUsers(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, "pusher.apps=[{id: '1', key: k, secretRef: "+secretWith(t, c, "secret")+"}]")
	})[0]
	app := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte("secret")} })
	read := func(p *peer) string {
		var f struct{ Data string }
		require.NoError(t, p.ReadJSON(&f))
		return f.Data
	}
	signIn := func(user string) *peer {
		p := &peer{Client: raw.Connect(t, "ws://"+s.Address()+"/app/k?protocol=7", nil), t: t}
		established := read(p)
		require.Contains(t, established, `"activity_timeout":30}`, "two heartbeats")
		id := regexp.MustCompile(`\d+\.\d+`).FindString(established)
		p.say(`{"event":"pusher:signin","data":{"user_data":%q,"auth":"k:%s"}}`, user, app.Sign([]byte(id+"::user::"+user)))
		require.Contains(t, read(p), "user_data")
		return p
	}
	ann := signIn(`{"id":"ann","watchlist":["bob"]}`)
	require.Contains(t, read(ann), "offline")
	signIn(`{"id":"bob"}`).say(`{"event":"pusher:subscribe","data":{"channel":"#server-to-user-bob"}}`)
	require.Contains(t, read(ann), "online")

	eve := s.member("eve")
	eve.say(`{"type":"join","payload":{"channel":"private-a"}}`)
	eve.expectError(protocol.CodeForbidden) // the channel belongs to the app
	require.JSONEq(t, `{"connections":1}`, string(s.api("POST", "/v1/members/ann/renew", "").Body))
}
