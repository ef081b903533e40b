package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

const protocolVersion = "starling.v1"

// writeBuffers are shared by all connections, which need one only while writing a frame.
var writeBuffers = sync.Pool{}

// address returns the URL to connect to.
func address(raw string, opts Options) (string, error) {
	u, err := url.Parse(raw)
	if err != nil {
		return "", errors.New("not a URL") // do not repeat it, since it may contain a secret
	}
	switch u.Scheme {
	case "ws", "wss":
	case "http":
		u.Scheme = "ws"
	case "https":
		u.Scheme = "wss"
	default:
		return "", fmt.Errorf("scheme must be ws, wss, http or https, not %q", u.Scheme)
	}
	if u.Host == "" {
		return "", errors.New("host is empty")
	}
	if u.User != nil || u.Fragment != "" {
		return "", errors.New("must not contain a user or a fragment")
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = "/ws"
	}
	query := u.Query()
	if opts.Member != "" {
		query.Set("member", opts.Member)
	}
	query.Set("session", opts.Session)
	u.RawQuery = query.Encode()
	return u.String(), nil
}

// publicURL returns the URL without its query, which may contain a secret.
func (c *Client) publicURL() string {
	u, err := url.Parse(c.url)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host + u.Path
}

// maxTokenBytes is the limit of gateways.
const maxTokenBytes = 8 << 10

// dial opens a connection and waits for the gateway's welcome.
func (c *Client) dial(ctx context.Context) (*conn, error) {
	token, err := c.currentToken(ctx)
	if err != nil {
		return nil, err
	}
	if len(token) > maxTokenBytes { // a gateway or a proxy would only say that the header is too large
		return nil, &HandshakeError{
			Status:  http.StatusBadRequest,
			Message: fmt.Sprintf("token of %d bytes is over the limit of %d", len(token), maxTokenBytes),
		}
	}
	header := c.opts.Header.Clone()
	if header == nil {
		header = http.Header{}
	}
	header.Set("Starling-Offsets", "short")
	header.Set("Starling-Answers", "unordered")
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	ctx, cancel := context.WithTimeout(ctx, c.opts.DialTimeout+c.opts.HandshakeTimeout)
	defer cancel()
	// During the handshake, the dialer follows the context's deadline, but not its cancellation.
	stop := func() bool { return false }
	defer func() { stop() }() //nolint:gocritic // dialNetwork replaces stop
	dialNetwork := func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := c.dialNetwork(ctx, network, addr)
		if err == nil {
			stop = context.AfterFunc(c.ctx, func() { _ = conn.Close() })
		}
		return conn, err
	}
	const readBuffer = 4 << 10
	dialer := websocket.Dialer{
		NetDialContext: dialNetwork, Proxy: c.opts.Proxy, TLSClientConfig: c.opts.TLSConfig.Clone(),
		Subprotocols: []string{protocolVersion}, ReadBufferSize: readBuffer, WriteBufferPool: &writeBuffers,
	}
	ws, response, err := dialer.DialContext(ctx, c.url, header)
	if err != nil {
		return nil, c.handshakeError(response, err)
	}
	_ = response.Body.Close()
	cn, err := c.awaitWelcome(ctx, ws)
	if err != nil {
		_ = ws.Close()
		return nil, err
	}
	if c.opts.TokenFunc != nil {
		cn.expires = cn.expiry(token)
	}
	return cn, nil
}

func (c *Client) dialNetwork(ctx context.Context, network, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.opts.DialTimeout)
	defer cancel()
	conn, err := c.opts.DialContext(ctx, network, addr)
	if err == nil {
		breakOnSilence(conn)
	}
	return conn, err
}

func (c *Client) handshakeError(response *http.Response, err error) error {
	if response == nil || !errors.Is(err, websocket.ErrBadHandshake) {
		return fmt.Errorf("connecting to %s: %w", c.publicURL(), err)
	}
	defer func() { _ = response.Body.Close() }()
	const maxMessage = 200
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxMessage))
	return &HandshakeError{
		Status: response.StatusCode, Message: strings.TrimSpace(strings.ToValidUTF8(string(text), "")),
		RetryAfter: retryAfter(response.Header, time.Now()),
	}
}

// maxRetryAfter limits how long a gateway can make the client wait.
const maxRetryAfter = 5 * time.Minute

// retryAfter reads the Retry-After header, which has seconds or a date.
func retryAfter(h http.Header, now time.Time) time.Duration {
	value := h.Get("Retry-After")
	if seconds, err := strconv.ParseInt(value, 10, 64); err == nil {
		return time.Duration(min(max(seconds, 0), int64(maxRetryAfter/time.Second))) * time.Second
	}
	if at, err := http.ParseTime(value); err == nil {
		return min(max(at.Sub(now), 0), maxRetryAfter)
	}
	return 0
}

func (c *Client) awaitWelcome(ctx context.Context, ws *websocket.Conn) (*conn, error) {
	ws.SetReadLimit(int64(c.opts.MaxFrameBytes))
	if deadline, ok := ctx.Deadline(); ok {
		_ = ws.SetReadDeadline(deadline)
	}
	var after time.Duration
	for {
		_, data, err := ws.ReadMessage()
		if err != nil {
			return nil, c.welcomeError(err, after)
		}
		f, err := parseFrame(data)
		switch {
		case err != nil:
			return nil, err
		case f.Type == "error":
			after = f.body.err().RetryAfter
		case f.Type == "welcome":
			cn := newConn(c, ws, &f)
			cn.extendDeadline()
			return cn, nil
		}
	}
}

func (c *Client) welcomeError(err error, after time.Duration) error {
	var closed *websocket.CloseError
	if errors.As(err, &closed) && closed.Code != websocket.CloseAbnormalClosure {
		return &CloseError{Code: closed.Code, Reason: strings.ToValidUTF8(closed.Text, "?"), RetryAfter: after}
	}
	return fmt.Errorf("waiting for the welcome of %s: %w", c.publicURL(), err)
}
