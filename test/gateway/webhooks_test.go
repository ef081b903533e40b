package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/hub"
)

const webhookSecret = "whsec_c3VwZXJjYWxpZnJhZ2lsaXN0aWNleHBpYWxpZG9jaW91cw=="

// An endpoint receives webhooks.
type endpoint struct {
	*httptest.Server
	t *testing.T

	mu     sync.Mutex
	events []webhooks.Event
	// respond returns the status of the next response.
	respond func() int
}

func newEndpoint(t *testing.T) *endpoint {
	t.Helper()
	e := &endpoint{t: t, respond: func() int { return http.StatusOK }}
	e.Server = httptest.NewServer(http.HandlerFunc(e.serve))
	t.Cleanup(e.Close)
	return e
}

func (e *endpoint) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	var request struct{ Events []webhooks.Event }
	if err != nil || json.Unmarshal(body, &request) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	status := e.respond()
	if status == http.StatusOK {
		e.events = append(e.events, request.Events...)
	}
	w.WriteHeader(status)
}

// hold forgets the events, and makes requests wait until release is called or the test ends.
// awaitRequest returns once one is waiting.
func (e *endpoint) hold(status int) (awaitRequest, release func()) {
	called, markCalled := context.WithCancel(context.Background())
	released, release := context.WithCancel(e.t.Context())
	e.mu.Lock()
	defer e.mu.Unlock()
	e.events = nil
	e.respond = func() int {
		markCalled()
		<-released.Done()
		return status
	}
	return func() { awaitSignal(e.t, called.Done(), "a request") }, release
}

// received returns the events as text, in order.
func (e *endpoint) received() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	var list []string
	for _, event := range e.events {
		text := string(event.Type) + " " + event.Channel
		if event.Member != "" {
			text += " " + event.Member
		}
		list = append(list, text)
	}
	return list
}

// expect waits until the endpoint has received these events and no others.
func (e *endpoint) expect(want ...string) {
	e.t.Helper()
	eventually(e.t, func() bool { return len(e.received()) >= len(want) }, fmt.Sprintf("%d events", len(want)))
	require.Equal(e.t, want, e.received())
}

// use makes a gateway report to the endpoint.
func (e *endpoint) use(c *gateway.Config) {
	path := filepath.Join(e.t.TempDir(), "key")
	require.NoError(e.t, os.WriteFile(path, []byte(webhookSecret), 0o600))
	configure(c, fmt.Sprintf("webhooks=[{url: %q, secretRef: %s, allowPrivateNetworks: true, "+
		"events: [member_added, member_removed, channel_occupied, channel_vacated, client_event, "+
		"message_edited, message_deleted]}]", e.URL, secret(c, path)))
}

func TestWebhooksOfOneGateway(t *testing.T) {
	e := newEndpoint(t)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		e.use(c)
		c.Presence.DisconnectGrace = "1h"
	})
	ann := s.member("ann")
	ann.join("r")
	e.expect("channel_occupied r", "member_added r ann")
	tab := s.member("ann")
	tab.join("r")
	require.NoError(t, ann.Close())
	require.NoError(t, tab.Close())
	eventually(t, func() bool { return s.Status().Connections == 0 }, "the page is reloaded")
	ann = s.member("ann")
	ann.join("r")

	_, err := s.Hub().Publish("r", "m", "from a backend", hub.PublishOptions{})
	require.NoError(t, err)
	ann.expect("m")
	ann.say(`{"type":"publish","payload":{"channel":"r","type":"m","payload":{"n":1}}}`)
	ann.say(`{"type":"leave","payload":{"channel":"r"}}`)
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann", "member_removed r ann", "channel_vacated r")
	require.Equal(t, &webhooks.Message{
		Type: "m", Payload: json.RawMessage(`{"n":1}`), Connection: ann.welcome.get(t, "connId").(string),
	}, e.events[2].Message)
}

// A webhook only gets its own events, and no messages that were deleted in the meantime.
func TestWebhooksOnlyReportTheirEvents(t *testing.T) {
	e := newEndpoint(t)
	awaitRequest, release := e.hold(http.StatusOK)
	s := serveCluster(t, 1, func(c *gateway.Config, o *gateway.Options) {
		e.use(c)
		keepHistory(c, o)
		c.Webhooks[0].Events = []settings.WebhookEvent{"member_added", "client_event", "member_removed"}
	})[0]
	ann := s.member("ann")
	ann.join("chat")
	awaitRequest()
	deleted, edited := ann.publish("chat", "secret"), ann.publish("chat", "hello")
	s.api("DELETE", "/v1/channels/chat/messages/"+deleted, "").ok(new(any))
	s.api("PUT", "/v1/channels/chat/messages/"+edited, `{"payload":1}`).ok(new(any))
	release()
	ann.say(`{"type":"leave","payload":{"channel":"chat"}}`)
	e.expect("member_added chat ann", "client_event chat ann", "member_removed chat ann")
}

// An endpoint that never responds does not affect clients, and is shown in the status without its
// URL.
func TestSlowWebhook(t *testing.T) {
	e := newEndpoint(t)
	awaitRequest, release := e.hold(http.StatusTeapot)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) { e.use(c) })
	ann := s.member("ann")
	ann.join("r")
	awaitRequest()
	for i := range 1000 {
		ann.say(`{"type":"publish","id":%d,"payload":{"channel":"r","type":"m","payload":1}}`, i)
	}
	for range 1000 {
		ann.expect("reply")
	}
	release()
	eventually(t, func() bool { return len(s.Status().Webhooks) == 1 }, "the failure is shown")
	failure := s.Status().Webhooks[0]
	require.Equal(t, e.Listener.Addr().String(), failure.Name)
	require.Equal(t, "endpoint returned 418 I'm a teapot", failure.Error)
}

func TestWaitingWebhookEventsSurviveARestart(t *testing.T) {
	t.Parallel()
	e, db := newEndpoint(t), databases.Database(t)
	start := func() *server {
		return serve(t, func(c *gateway.Config, o *gateway.Options) {
			e.use(c)
			keepIn(t, db.URL())(c, o)
			c.Webhooks[0].Events = []settings.WebhookEvent{settings.ClientEvent}
		})
	}
	_, release := e.hold(http.StatusBadGateway)
	release()
	for _, member := range []string{"ann", "bob"} {
		s := start()
		c := s.member(member)
		c.join("chat")
		c.publish("chat", "hi")
		s.Stop()
	}
	_, release = e.hold(http.StatusOK)
	release()
	start()
	e.expect("client_event chat ann", "client_event chat bob")
	require.Empty(t, db.SQL("SELECT n FROM starling.webhook_events"))
}

func TestWithoutADatabaseADrainWaitsForTheWebhook(t *testing.T) {
	for status, want := range map[int]string{http.StatusOK: "", http.StatusBadGateway: "webhooks had the last events: 1 are lost"} {
		e := newEndpoint(t)
		awaitRequest, release := e.hold(status)
		s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
			e.use(c)
			c.Webhooks[0].Events = []settings.WebhookEvent{settings.ClientEvent}
			c.Drain.Deregister, c.Drain.Window = "0s", "1h"
		})
		ann := s.member("ann")
		ann.join("r")
		ann.publish("r", "hi")
		require.NoError(t, ann.Close())
		awaitRequest()
		ctx, giveUp := context.WithCancel(t.Context())
		time.AfterFunc(100*time.Millisecond, release)
		if want != "" {
			time.AfterFunc(time.Second, giveUp)
		}
		_ = s.Drain(ctx, "test")
		giveUp()
		if want == "" {
			require.Equal(t, []string{"client_event r ann"}, e.received())
		} else {
			require.ErrorContains(t, s.Close(t.Context()), want)
		}
	}
}

func TestWebhooksAvoidPrivateNetworksByDefault(t *testing.T) {
	e := newEndpoint(t)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		e.use(c)
		c.Webhooks[0].AllowPrivateNetworks = false
	})
	s.member("ann").join("r")
	eventually(t, func() bool { return len(s.Status().Webhooks)+len(e.received()) > 0 }, "the first attempt")
	require.Empty(t, e.received())
	require.Contains(t, s.Status().Webhooks[0].Error, "allow it with allowPrivateNetworks")
}

// Names in the status differ, although they leave out the path.
func TestWebhooksOnOneHost(t *testing.T) {
	e := newEndpoint(t)
	e.respond = func() int { return http.StatusTeapot }
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		e.use(c)
		other := c.Webhooks[0]
		other.URL += "/secret"
		c.Webhooks = append(c.Webhooks, other)
	})
	s.member("ann").join("r")
	eventually(t, func() bool { return len(s.Status().Webhooks) == 2 }, "both fail")
	host := e.Listener.Addr().String()
	require.ElementsMatch(t, []string{host, host + "#1"}, []string{s.Status().Webhooks[0].Name, s.Status().Webhooks[1].Name})
}

func TestWebhooksAcrossGateways(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	a, b := meshedWith(t, func(c *gateway.Config) { e.use(c) })
	ann := a.member("ann")
	ann.join("r")
	moved := b.member("ann")
	moved.join("r")
	require.NoError(t, ann.Close())
	moved.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":{"n":1}}}`)
	moved.expect("reply")
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann")

	// The other gateway continues when one shuts down.
	require.NoError(t, a.Close(t.Context()))
	moved.say(`{"type":"leave","payload":{"channel":"r"}}`)
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann", "member_removed r ann", "channel_vacated r")
}

// The gateway that accepts a change reports it, whoever makes it.
func TestWebhooksReportChanges(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	gws := serveCluster(t, 2, func(c *gateway.Config, _ *gateway.Options) {
		e.use(c)
		configure(c, `history.rules=[{channels: ["r"]}]`,
			`auth.rules=[{channels: ["r"], allow: [join, publish, presence, history, edit]}]`)
	})
	ann := gws[1].member("ann")
	ann.join("r")
	ann.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"chat","payload":"one","about":"m"}}`)
	mid := ann.reply().get(t, "mid").(string)
	ann.say(`{"type":"edit","id":2,"payload":{"channel":"r","mid":%q,"payload":"two"}}`, mid)
	ann.reply()
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann", "message_edited r ann")
	for range 2 { // the second time changes nothing
		gws[0].api("DELETE", "/v1/channels/r/messages/"+mid, "").ok(new(any))
	}
	gws[0].api("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann", "message_edited r ann", "message_deleted r")
	ann.say(`{"type":"leave","payload":{"channel":"r"}}`)
	e.expect("channel_occupied r", "member_added r ann", "client_event r ann", "message_edited r ann", "message_deleted r",
		"member_removed r ann", "channel_vacated r")
	edited, deleted := e.events[3], e.events[4]
	require.Equal(t, []string{mid, "m"}, []string{e.events[2].ID, e.events[2].Message.About})
	require.Equal(t, webhooks.Event{
		ID: edited.ID, Type: "message_edited", Channel: "r", Member: "ann", MID: mid, Rev: 1, About: "m", TS: edited.TS,
		Message: &webhooks.Message{Type: "chat", Payload: json.RawMessage(`"two"`)},
	}, edited)
	require.Equal(t, webhooks.Event{
		ID: deleted.ID, Type: "message_deleted", Channel: "r", MID: mid, Rev: 1, About: "m", TS: deleted.TS,
	}, deleted)
	require.NotContains(t, []string{mid, "", edited.ID}, deleted.ID)

	// A message that is deleted before it was delivered is not delivered.
	awaitRequest, release := e.hold(http.StatusOK)
	ann.say(`{"type":"join","payload":{"channel":"r"}}`)
	awaitRequest()
	mid = ann.publish("r", "secret")
	gws[0].api("DELETE", "/v1/channels/r/messages/"+mid, "").ok(new(any))
	release()
	e.expect("channel_occupied r", "member_added r ann", "message_deleted r")
}

func TestInvalidWebhookSecret(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, []byte("s3cret"), 0o600))
	cfg := gateway.DefaultConfig()
	configure(&cfg, "auth.type=Anonymous",
		fmt.Sprintf("webhooks=[{url: 'https://a', events: [member_added], secretRef: %s}]", secret(&cfg, path)))
	err := cfg.CheckSecrets()
	require.ErrorContains(t, err, "spec.webhooks[0].secretRef: ")
	require.ErrorContains(t, err, path+" must be whsec_ followed by 24 to 64 bytes in base64")
	require.NotContains(t, err.Error(), "s3cret")
}
