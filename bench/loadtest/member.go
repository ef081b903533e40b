package loadtest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/client"
)

// errVanished keeps a client that has vanished from reconnecting.
var errVanished = errors.New("this client must not reconnect")

// member is one client and its records.
type member struct {
	name, channel string
	publishes     bool
	outbox        *outbox // of the channel
	inbox         *inbox
	connections   *connections
	open          func(ctx context.Context) (net.Conn, error) // nil to connect to the URL

	client *client.Client
	room   *client.Channel

	mu    sync.Mutex
	gone  bool
	conns map[net.Conn]struct{}
}

func newMember(name, channel string, b *outbox, publishes bool) *member {
	t := &connections{}
	return &member{
		name: name, channel: channel, publishes: publishes,
		outbox: b, inbox: newInbox(t.moving), connections: t, conns: map[net.Conn]struct{}{},
	}
}

func (p *member) connect(ctx context.Context, cfg Config) error {
	var err error
	p.client, err = client.Connect(ctx, cfg.URL, client.Options{
		Member: p.name, DialContext: p.dial, Backoff: cfg.Backoff, OnStatus: p.connections.note,
		Logger: slog.New(logHandler{p.connections}),
	})
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	p.room, err = p.client.Join(ctx, p.channel, client.JoinOptions{OnEvent: p.inbox.receive})
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	return nil
}

func (p *member) close() {
	if p.client != nil {
		_ = p.client.Close()
	}
}

func (p *member) hasHistory() bool { return strings.HasPrefix(p.channel, historyPrefix) }

func (p *member) gateway() string {
	if p.client == nil {
		return ""
	}
	return p.client.Gateway()
}

// publish sends one number after the other until ctx ends, and waits for each reply. The last
// publish may finish after ctx has ended, so that its result is known.
func (p *member) publish(ctx context.Context, every time.Duration) {
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		number, ok := p.outbox.begin()
		if !ok {
			continue
		}
		one, cancel := context.WithTimeout(context.Background(), time.Minute)
		mid, err := p.room.Publish(one, messageType, payload{Number: number}, client.PublishOptions{})
		cancel()
		p.outbox.finish(number, mid, err)
	}
}

// dial opens a connection that cut can break.
func (p *member) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if p.vanished() {
		return nil, errVanished
	}
	open := p.open
	if open == nil {
		open = func(ctx context.Context) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, network, address) }
	}
	conn, err := open(ctx)
	if err != nil {
		return nil, err
	}
	c := &trackedConn{TCPConn: conn.(*net.TCPConn), member: p}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[c] = struct{}{}
	return c, nil
}

type trackedConn struct {
	*net.TCPConn
	member  *member
	answers answers
}

// Read implements [net.Conn].
func (c *trackedConn) Read(b []byte) (int, error) {
	n, err := c.TCPConn.Read(b)
	if recovered, unrecovered := c.answers.count(b[:n]); recovered+unrecovered > 0 {
		c.member.connections.noteAnswers(recovered, unrecovered)
	}
	return n, err
}

func (c *trackedConn) Close() error {
	c.member.mu.Lock()
	delete(c.member.conns, c)
	c.member.mu.Unlock()
	return c.TCPConn.Close()
}

func (p *member) cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for conn := range p.conns {
		_ = conn.(*trackedConn).TCPConn.Close()
	}
}

func (p *member) vanish() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.gone = true
}

func (p *member) vanished() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.gone
}
