package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
)

// A script is a gateway whose frames the test writes. It runs with a fake clock and over in-memory
// pipes.
type script struct {
	t     *testing.T
	dials chan net.Conn
	peers chan *peer
	http  *http.Server
	done  sync.WaitGroup

	mu       sync.Mutex
	refusals []refusal
	silent   bool // writes of the client fail
	requests []*http.Request
	at       []time.Time // times of the requests
}

// A refusal is the response to a refused handshake.
type refusal struct {
	status     int
	retryAfter string
}

// scriptPatience limits a script's waits for the client.
const scriptPatience = 10 * time.Minute

// play runs a test with a script and a fake clock.
func play(t *testing.T, test func(t *testing.T, s *script)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		// A client never stops reconnecting, so synctest can't detect that a test is stuck.
		limit := time.AfterFunc(2*scriptPatience, func() { panic(t.Name() + " is stuck") })
		t.Cleanup(func() { limit.Stop() })
		s := &script{t: t, dials: make(chan net.Conn), peers: make(chan *peer, 100)}
		s.http = &http.Server{Handler: s}
		s.done.Go(func() { _ = s.http.Serve(s) })
		t.Cleanup(func() {
			_ = s.http.Close()
			s.done.Wait()
		})
		test(t, s)
	})
}

// Accept implements [net.Listener].
func (s *script) Accept() (net.Conn, error) {
	c, ok := <-s.dials
	if !ok {
		return nil, net.ErrClosed
	}
	return c, nil
}

// Close implements [net.Listener].
func (s *script) Close() error { close(s.dials); return nil }

// Addr implements [net.Listener].
func (s *script) Addr() net.Addr { return &net.UnixAddr{Name: "script"} }

func (s *script) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	here, there := net.Pipe()
	select {
	case s.dials <- there:
		return scriptConn{here, s}, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// A scriptConn is the client's side of a connection.
type scriptConn struct {
	net.Conn
	s *script
}

func (c scriptConn) Write(b []byte) (int, error) {
	c.s.mu.Lock()
	silent := c.s.silent
	c.s.mu.Unlock()
	if silent {
		return 0, errors.New("no route to host")
	}
	return c.Conn.Write(b)
}

func (s *script) silence(silent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.silent = silent
}

// refuse refuses the next handshakes.
func (s *script) refuse(list ...refusal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals = append(s.refusals, list...)
}

// times returns the times of all handshakes.
func (s *script) times() []time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]time.Time(nil), s.at...)
}

func (s *script) request(i int) *http.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests[i]
}

func (s *script) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.requests, s.at = append(s.requests, r), append(s.at, time.Now())
	if len(s.refusals) > 0 {
		no := s.refusals[0]
		s.refusals = s.refusals[1:]
		s.mu.Unlock()
		if no.retryAfter != "" {
			w.Header().Set("Retry-After", no.retryAfter)
		}
		http.Error(w, "not now", no.status)
		return
	}
	s.mu.Unlock()
	ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		s.t.Errorf("upgrading: %v", err)
		return
	}
	p := &peer{t: s.t, ws: ws, in: make(chan request, 1000), gone: make(chan struct{})}
	ws.SetPongHandler(func(data string) error { p.pong.Store(data); return nil })
	s.done.Go(p.read)
	s.peers <- p
}

// A peer is the gateway's side of one connection.
type peer struct {
	t    *testing.T
	ws   *websocket.Conn
	in   chan request
	gone chan struct{} // closed when the client has closed the connection
	code int           // of the client's close frame
	pong atomic.Value  // the data of the last one
}

// A request is a frame from the client.
type request struct {
	Type    string          `json:"type"`
	ID      json.RawMessage `json:"id"`
	Payload struct {
		Channel  string          `json:"channel"`
		Presence string          `json:"presence"`
		Data     json.RawMessage `json:"data"`
		Type     string          `json:"type"`
		Payload  json.RawMessage `json:"payload"`
		Except   string          `json:"except"`
		Key      string          `json:"key"`
		Follows  string          `json:"follows"`
		AgeMs    *int            `json:"ageMs"`
		Typing   *bool           `json:"typing"`
		After    string          `json:"after"`
		Before   string          `json:"before"`
		Limit    int             `json:"limit"`
		Token    string          `json:"token"`
		MID      string          `json:"mid"`
		Store    *bool           `json:"store"`
		Latest   string          `json:"latest"`
		Channels []string        `json:"channels"`
	} `json:"payload"`

	text string // the whole frame
}

func (p *peer) read() {
	defer close(p.gone)
	for {
		_, data, err := p.ws.ReadMessage()
		if closed, ok := errors.AsType[*websocket.CloseError](err); ok {
			p.code = closed.Code
		}
		if err != nil {
			_ = p.ws.Close()
			return
		}
		r := request{text: string(data)}
		if err := json.Unmarshal(data, &r); err != nil {
			p.t.Errorf("the client sent %s: %v", data, err)
		}
		if _, err := apitest.CheckFrame(apitest.Client, data); err != nil {
			p.t.Error(err)
		}
		p.in <- r
	}
}

// accept waits for a connection.
func (s *script) accept() *peer {
	s.t.Helper()
	select {
	case p := <-s.peers:
		return p
	case <-time.After(scriptPatience):
		require.FailNow(s.t, "no connection from the client")
		return nil
	}
}

// welcome waits for a connection and sends the welcome.
func (s *script) welcome(gateway string) *peer {
	s.t.Helper()
	p := s.accept()
	p.say(`{"type":"welcome","payload":{"connId":"%s-1","memberId":"ann","gateway":"%s","heartbeatMs":15000,`+
		`"maxMessageBytes":65536},"ts":1}`, gateway, gateway)
	return p
}

func (p *peer) say(format string, args ...any) {
	p.t.Helper()
	text := format
	if len(args) > 0 {
		text = fmt.Sprintf(format, args...)
	}
	_ = p.ws.SetWriteDeadline(time.Now().Add(time.Minute))
	require.NoError(p.t, p.ws.WriteMessage(websocket.TextMessage, []byte(text)))
}

// expect returns the next request and checks its type.
func (p *peer) expect(typ string) request {
	p.t.Helper()
	select {
	case r := <-p.in:
		require.Equal(p.t, typ, r.Type)
		return r
	case <-time.After(scriptPatience):
		require.FailNow(p.t, "no request from the client", "wanted %s", typ)
		return request{}
	}
}

// quiet checks that there are no more requests.
func (p *peer) quiet() {
	p.t.Helper()
	synctest.Wait()
	require.Empty(p.t, p.in)
}

func (p *peer) reply(r request, payload string) {
	p.t.Helper()
	p.say(`{"type":"reply","id":%s,"payload":%s,"ts":1}`, r.ID, payload)
}

// refuse answers a request with an error.
func (p *peer) refuse(r request, code client.Code, retryAfterMs int) {
	p.t.Helper()
	const format = `{"type":"error","id":%s,"payload":{"code":%q,"message":"test","retryAfterMs":%d},"ts":1}`
	p.say(format, r.ID, code, retryAfterMs)
}

// delay refuses a request for now.
func (p *peer) delay(r request, ms int) {
	p.t.Helper()
	p.refuse(r, client.CodeRateLimited, ms)
}

func (p *peer) snapshot(channel string, members ...string) {
	p.t.Helper()
	list, err := json.Marshal(append([]string{}, members...))
	require.NoError(p.t, err)
	const format = `{"type":"presence:snapshot","payload":{"channel":%q,"members":%s,"memberCount":%d,"typing":[]},"ts":1}`
	p.say(format, channel, list, len(members))
}

// joined waits for a join and confirms it.
func (p *peer) joined(members ...string) {
	p.t.Helper()
	r := p.expect("join")
	p.snapshot(r.Payload.Channel, members...)
	p.reply(r, `{"channel":"r","newlyPresent":true}`)
}

func (p *peer) message(mid, text string) {
	p.t.Helper()
	p.say(`{"type":"m","channel":"r","from":"bob","mid":%q,"payload":%q,"ts":1}`, mid, text)
}

// tell sends a frame with more fields about the channel r, and waits until it is handled.
func (p *peer) tell(typ, fields string) {
	p.t.Helper()
	p.say(`{"type":%q,"payload":{"channel":"r",%s},"ts":1}`, typ, fields)
	synctest.Wait()
}

// keepAlive sends a ping every 5 seconds for the given time.
func (p *peer) keepAlive(d time.Duration) {
	p.t.Helper()
	for range d / (5 * time.Second) {
		time.Sleep(5 * time.Second)
		require.NoError(p.t, p.ws.WriteControl(websocket.PingMessage, []byte("x"), time.Now().Add(time.Minute)))
	}
	synctest.Wait()
}

// stored sends a message of a channel with history.
func (p *peer) stored(mid, offset string) {
	p.t.Helper()
	p.say(`{"type":"m","channel":"r","from":"bob","mid":%q,"offset":%q,"payload":1,"ts":1}`, mid, offset)
}

// close sends a close frame with a code.
func (p *peer) close(code int) {
	p.t.Helper()
	frame := websocket.FormatCloseMessage(code, "test")
	_ = p.ws.WriteControl(websocket.CloseMessage, frame, time.Now().Add(time.Minute))
	_ = p.ws.Close()
}

// cut breaks the connection without a close frame.
func (p *peer) cut() { _ = p.ws.Close() }

// client returns a connecting client and closes it after the test.
func (s *script) client(opts client.Options) *client.Client {
	s.t.Helper()
	opts.DialContext, opts.Proxy = s.dial, http.ProxyURL(nil)
	if opts.Token == "" && opts.TokenFunc == nil {
		opts.Member = "ann"
	}
	c, err := client.New("ws://gateway", opts)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { require.NoError(s.t, c.Close()) })
	return c
}

// start returns a client that has joined the channel r, and the gateway's side of its connection.
func (s *script) start(members ...string) (*client.Client, *peer, *client.Channel, *record) {
	s.t.Helper()
	c := s.client(client.Options{})
	p := s.welcome("a")
	ch, r := s.room(c, p, members...)
	return c, p, ch, r
}

// room joins the channel r on p.
func (s *script) room(c *client.Client, p *peer, members ...string) (*client.Channel, *record) {
	s.t.Helper()
	r := &record{}
	return s.roomWith(c, p, client.JoinOptions{OnEvent: r.add}, members...), r
}

func (s *script) roomWith(c *client.Client, p *peer, opts client.JoinOptions, members ...string) *client.Channel {
	s.t.Helper()
	wait := async(func() (*client.Channel, error) { return c.Join(context.Background(), "r", opts) })
	p.joined(members...)
	ch, err := wait()
	require.NoError(s.t, err)
	return ch
}
