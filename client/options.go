package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"time"
)

// Options configure a [Client]. Zero fields have defaults, and negative numbers are errors. Set at
// most one of Member, Token and TokenFunc. Without any, the gateway must recognize the client by
// its Header.
type Options struct {
	// Member is the member id, for gateways that allow anonymous clients.
	Member string
	// Token authenticates the client. The client ends when the token expires: use TokenFunc to stay
	// connected.
	Token string
	// TokenFunc returns a token. The client calls it to connect, after a gateway has refused the
	// last token or a join, and before the expiry of a JWT. It then renews the token on the same
	// connection, if there is one. After an error it tries again later. It calls the function at
	// most once every 3 s on average. The function must not call Close.
	TokenFunc func(ctx context.Context) (string, error)

	// Session links this client's overlapping connections. Default: a random string.
	Session string
	// Header is sent with every handshake, upload and download.
	Header http.Header
	// TLSConfig applies to wss URLs.
	TLSConfig *tls.Config
	// Proxy selects the proxy. Default: http.ProxyFromEnvironment.
	Proxy func(*http.Request) (*url.URL, error)
	// DialContext opens network connections. Default: that of net.Dialer.
	DialContext func(ctx context.Context, network, address string) (net.Conn, error)
	// DialTimeout limits the time to open a network connection. It is short because a dead machine
	// may not respond at all, and the next attempt may reach another one. Default: 2 s.
	DialTimeout time.Duration
	// HandshakeTimeout limits the time from then until the gateway's welcome. Default: 10 s.
	HandshakeTimeout time.Duration
	// Backoff is the wait between attempts to connect, or to transfer a file.
	Backoff Backoff

	// PublishQueueBytes limits the publishes without an answer, in all channels. Those of a channel
	// that has to wait don't count for other channels, and those of one that waits for answers count
	// half. Default: 1 MiB.
	PublishQueueBytes int
	// EventQueueBytes limits the events that wait for the program, for each channel and for
	// OnDirect: see [JoinOptions]. After a reconnect, a channel's whole history may arrive at once.
	// Default: 1 MiB.
	EventQueueBytes int
	// MaxFrameBytes limits frames from the gateway. A larger one breaks the connection. Default: 8
	// MiB.
	MaxFrameBytes int

	// TypingRefresh is how often a typing flag is repeated. It must be shorter than the gateway's
	// typing TTL. Default: 2 s.
	TypingRefresh time.Duration
	// TypingIdle is when a typing flag ends after the last [Channel.StartTyping]. Default: 5 s.
	TypingIdle time.Duration

	// OnDirect receives what a backend sends to this member on all devices: a [Message] without a
	// Channel, or a [Gap]. Calls come one at a time and in order, even if no channel is joined. The
	// function must not call Close.
	OnDirect func(Event)
	// OnStatus receives changes of the connection, one at a time. A slow function may miss some,
	// but not the last one. It must not call Close.
	OnStatus func(Status)
	// Logger receives connection events, and at the debug level also joins and refused requests.
	// Default: no logging.
	Logger *slog.Logger
}

// Backoff is a backoff with full jitter: each wait is random, up to a limit that starts at First
// and doubles with each failure up to Max. A gateway's Retry-After is added to it; with one of 5 s
// or more, the limit is First. If neither field is set, the limit stays at 3 s or less for 15 s
// after a gateway has announced its stop.
type Backoff struct {
	First time.Duration // default: 1 s
	Max   time.Duration // default: 30 s
}

const (
	defaultDialTimeout      = 2 * time.Second
	defaultHandshakeTimeout = 10 * time.Second
	defaultBackoffFirst     = time.Second
	defaultBackoffMax       = 30 * time.Second
	defaultQueueBytes       = 1 << 20
	defaultFrameBytes       = 8 << 20
	defaultTypingRefresh    = 2 * time.Second
	defaultTypingIdle       = 5 * time.Second
)

// complete checks the options and fills in defaults.
func (o Options) complete() (Options, error) {
	given := 0
	for _, set := range []bool{o.Member != "", o.Token != "", o.TokenFunc != nil} {
		if set {
			given++
		}
	}
	if given > 1 {
		return o, errors.New("only one of Member, Token and TokenFunc may be set")
	}
	if err := errors.Join(o.checkNames(), o.checkNumbers()); err != nil {
		return o, err
	}
	o.Session = cmp.Or(o.Session, rand.Text())
	if o.Proxy == nil {
		o.Proxy = http.ProxyFromEnvironment
	}
	if o.DialContext == nil {
		o.DialContext = new(net.Dialer).DialContext
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	o.DialTimeout = cmp.Or(o.DialTimeout, defaultDialTimeout)
	o.HandshakeTimeout = cmp.Or(o.HandshakeTimeout, defaultHandshakeTimeout)
	o.PublishQueueBytes = cmp.Or(o.PublishQueueBytes, defaultQueueBytes)
	o.EventQueueBytes = cmp.Or(o.EventQueueBytes, defaultQueueBytes)
	o.MaxFrameBytes = cmp.Or(o.MaxFrameBytes, defaultFrameBytes)
	o.TypingRefresh = cmp.Or(o.TypingRefresh, defaultTypingRefresh)
	o.TypingIdle = cmp.Or(o.TypingIdle, defaultTypingIdle)
	return o, nil
}

func (o Options) checkNames() error {
	var errs []error
	if o.Member != "" {
		errs = append(errs, checkName("Member", o.Member))
	}
	if o.Session != "" {
		errs = append(errs, checkName("Session", o.Session))
	}
	return errors.Join(errs...)
}

func (o Options) checkNumbers() error {
	for name, value := range map[string]int64{
		"DialTimeout": int64(o.DialTimeout), "HandshakeTimeout": int64(o.HandshakeTimeout),
		"Backoff.First": int64(o.Backoff.First), "Backoff.Max": int64(o.Backoff.Max),
		"PublishQueueBytes": int64(o.PublishQueueBytes), "EventQueueBytes": int64(o.EventQueueBytes),
		"MaxFrameBytes": int64(o.MaxFrameBytes),
		"TypingRefresh": int64(o.TypingRefresh), "TypingIdle": int64(o.TypingIdle),
	} {
		if value < 0 {
			return fmt.Errorf("%s must not be negative", name)
		}
	}
	return nil
}
