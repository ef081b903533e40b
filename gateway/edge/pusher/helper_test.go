package pusher_test

import (
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

const (
	key       = "app-key"
	appSecret = "app-secret"
	apiKey    = "dGVzdCBrZXkgb2YgdGhlIHRlc3RzIDAwMDAwMDAw"
)

// A server is a gateway with one app, whose channels start with "shop:" for native clients.
type server struct {
	*gatewaytest.Server
	t *testing.T
	// secret is the file with the app's secret.
	secret string
	// log is a file with the log at level INFO.
	log *os.File
}

// serve starts a gateway with these settings, until the test ends.
func serve(t *testing.T, assignments ...string) *server {
	t.Helper()
	log, err := os.CreateTemp(t.TempDir(), "log")
	require.NoError(t, err)
	t.Cleanup(func() { _ = log.Close() })
	s := &server{t: t, log: log}
	s.Server = gatewaytest.Start(t, func(cfg *gateway.Config, opts *gateway.Options) {
		opts.Logger = slog.New(slog.NewMultiHandler(opts.Logger.Handler(), slog.NewTextHandler(log, nil)))
		ref := gatewaytest.Secret(t, cfg, appSecret)
		s.secret = filepath.Join(cfg.Secrets, ref.Name, ref.Key)
		require.NoError(t, os.WriteFile(filepath.Join(cfg.Secrets, ref.Name, "api"), []byte("test "+apiKey+"\n"), 0o600))
		text, err := json.Marshal(cfg.Settings)
		require.NoError(t, err)
		cfg.Settings, err = manifest.Settings(text, append([]string{
			"presence.disconnectGrace=0s", "auth.apiKeysSecretRef={name: test, key: api}",
			`pusher.apps=[{id: "1", key: app-key, channelPrefix: "shop:", secretRef: {name: test, key: key}}]`,
		}, assignments...)...)
		require.NoError(t, err)
	})
	return s
}

// counts returns the counters of a metric that are not 0, as label=value.
func (s *server) counts(metric string) string {
	w := httptest.NewRecorder()
	s.AdminHandler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	var list []string
	for _, m := range regexp.MustCompile(metric+`{\w+="(\w+)"} ([1-9]\d*)`).FindAllStringSubmatch(w.Body.String(), -1) {
		list = append(list, m[1]+"="+m[2])
	}
	return strings.Join(list, " ")
}

// counted makes the app send subscription counts.
const counted = `pusher.apps=[{id: "1", key: app-key, channelPrefix: "shop:", secretRef: {name: test, key: key}, ` +
	`subscriptionCounts: true}]`

func sign(format string, args ...any) string {
	app := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte(appSecret)} })
	return app.Sign([]byte(fmt.Sprintf(format, args...)))
}

// A peer is a connection of a test client.
type peer struct {
	*raw.Client
	t *testing.T
	// id is the socket ID. Native clients have none.
	id string
}

// dial connects without reading anything.
func (s *server) dial(path string) *peer {
	s.t.Helper()
	return &peer{Client: raw.Connect(s.t, "ws://"+s.Address()+path, nil), t: s.t}
}

// connect connects a Pusher client.
func (s *server) connect() *peer {
	s.t.Helper()
	p := s.dial("/app/" + key + "?protocol=7")
	data := strings.TrimPrefix(p.read(), "pusher:connection_established  ")
	var established struct {
		SocketID        string `json:"socket_id"`
		ActivityTimeout int    `json:"activity_timeout"`
	}
	require.NoError(s.t, json.Unmarshal([]byte(data), &established), data)
	require.Regexp(s.t, `^\d+\.\d+$`, established.SocketID)
	require.Equal(s.t, 30, established.ActivityTimeout, "two heartbeats")
	p.id = established.SocketID
	return p
}

// native connects a native client and joins a channel.
func (s *server) native(member, channel string) *peer {
	s.t.Helper()
	p := s.dial("/ws?member=" + member)
	p.Say(`{"type":"join","id":1,"payload":{"channel":%q}}`, channel)
	p.expect(`"welcome"`)
	p.expect(`"presence:snapshot"`)
	p.expect(`"reply"`)
	return p
}

// flood sends a frame more often than any limit of the tests allows.
func (p *peer) flood(text string) {
	for range 100 {
		_ = p.WriteMessage(websocket.TextMessage, []byte(text)) // fails once the connection is closed
	}
}

// expect reads a frame, which must contain these texts.
func (p *peer) expect(texts ...string) {
	p.t.Helper()
	_, frame, err := p.ReadMessage()
	require.NoError(p.t, err)
	for _, text := range texts {
		require.Contains(p.t, string(frame), text)
	}
}

// read reads a frame of Pusher's protocol, and returns the fields that are set, separated by
// spaces.
func (p *peer) read() string {
	p.t.Helper()
	_, frame, err := p.ReadMessage()
	require.NoError(p.t, err)
	var m struct {
		Event   string          `json:"event"`
		Channel string          `json:"channel"`
		Data    json.RawMessage `json:"data"`
		UserID  string          `json:"user_id"`
	}
	require.NoError(p.t, json.Unmarshal(frame, &m), "%s", frame)
	data := string(m.Data)
	_ = json.Unmarshal(m.Data, &data)
	return strings.TrimSpace(strings.Join([]string{m.Event, m.Channel, data, m.UserID}, " "))
}

// settle checks that no message has arrived.
func (p *peer) settle() {
	p.t.Helper()
	p.Say(`{"event":"pusher:ping","data":{}}`)
	require.Equal(p.t, "pusher:pong  {}", p.read())
}

// request sends a signed request to subscribe. data is the channel_data, or empty.
func (p *peer) request(channel, data string) {
	p.t.Helper()
	signed := p.id + ":" + channel
	if data != "" {
		signed += ":" + data
	}
	p.Say(`{"event":"pusher:subscribe","data":{"channel":%q,"auth":%q,"channel_data":%q}}`,
		channel, key+":"+sign("%s", signed), data)
}

// subscribe subscribes to a channel and returns the data of the confirmation.
func (p *peer) subscribe(channel, data string) string {
	p.t.Helper()
	p.request(channel, data)
	frame, begin := p.read(), "pusher_internal:subscription_succeeded "+channel+" "
	require.True(p.t, strings.HasPrefix(frame, begin), frame)
	return strings.TrimPrefix(frame, begin)
}

// signIn signs in a user.
func (p *peer) signIn(user string) {
	p.t.Helper()
	p.Say(`{"event":"pusher:signin","data":{"user_data":%q,"auth":%q}}`, user, key+":"+sign("%s::user::%s", p.id, user))
	require.Equal(p.t, fmt.Sprintf(`pusher:signin_success  {"user_data":%q}`, user), p.read())
}

// An answer is a response of the HTTP API.
type answer struct {
	Status int
	Header http.Header
	Body   string
}

// signed returns a signed request without a host. change has parameters that differ.
func signed(t *testing.T, method, path, body string, change ...string) *http.Request {
	t.Helper()
	query := map[string]string{
		"auth_key": key, "auth_timestamp": strconv.FormatInt(time.Now().Unix(), 10), "auth_version": "1.0",
	}
	if body != "" {
		sum := md5.Sum([]byte(body))
		query["body_md5"] = hex.EncodeToString(sum[:])
	}
	path, parameters, _ := strings.Cut(path, "?")
	for _, pair := range append(strings.Split(parameters, "&"), change...) {
		if name, value, ok := strings.Cut(pair, "="); ok {
			query[name] = value
		}
	}
	var pairs []string
	values := url.Values{}
	for name, value := range query {
		pairs = append(pairs, strings.ToLower(name)+"="+value)
		values.Set(name, value)
	}
	slices.Sort(pairs)
	if values.Get("auth_signature") == "" {
		values.Set("auth_signature", sign("%s\n%s\n%s", method, path, strings.Join(pairs, "&")))
	}
	request, err := http.NewRequest(method, path+"?"+values.Encode(), strings.NewReader(body))
	require.NoError(t, err)
	return request
}

// api sends a signed request.
func (s *server) api(method, path, body string, change ...string) answer {
	s.t.Helper()
	request := signed(s.t, method, path, body, change...)
	request.URL.Scheme, request.URL.Host = "http", s.Address()
	response, err := http.DefaultClient.Do(request)
	require.NoError(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return answer{response.StatusCode, response.Header, strings.TrimSpace(string(text))}
}

// post sends a request that must succeed, and returns the response.
func (s *server) post(path, body string) string {
	s.t.Helper()
	got := s.api(http.MethodPost, path, body)
	require.Equal(s.t, http.StatusOK, got.Status, got.Body)
	return got.Body
}

// moderate sends a request of Starling's own HTTP API, and returns the response.
func (s *server) moderate(path string) string {
	s.t.Helper()
	request, err := http.NewRequest(http.MethodPost, "http://"+s.Address()+path, http.NoBody)
	require.NoError(s.t, err)
	request.Header.Set("Authorization", "Bearer "+apiKey)
	response, err := http.DefaultClient.Do(request)
	require.NoError(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return strings.TrimSpace(string(text))
}

// get is like post for requests without a body.
func (s *server) get(path string) string {
	s.t.Helper()
	got := s.api(http.MethodGet, path, "")
	require.Equal(s.t, http.StatusOK, got.Status, got.Body)
	return got.Body
}
