package crowd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// typingTime is how long a person types each message.
const typingTime = 5 * time.Second

// A person makes the requests of <Chat /> with an open room, through the Go client.
type person struct {
	crowd           *crowd
	member, channel string
	address         net.IP
	client          *client.Client
	// room is set before opened is closed.
	room   *client.Channel
	opened chan struct{}
	// joined signals each join, and isStale is set if the messages need loading.
	joined  chan struct{}
	isStale atomic.Bool

	// sent has the own messages. shown has the other person's, and whether each has arrived live.
	sent  []time.Duration
	shown map[time.Duration]bool
}

type payload struct {
	Text string `json:"text"`
	// Sent is the time since the test began, which also identifies a person's message.
	Sent time.Duration `json:"sent"`
}

func newPerson(c *crowd, n int) *person {
	return &person{
		crowd: c, member: fmt.Sprint("person-", n), channel: fmt.Sprint("chat:", n/2),
		address: net.IPv4(127, byte(1+n>>16), byte(n>>8), byte(n)),
		opened:  make(chan struct{}), joined: make(chan struct{}, 1), shown: map[time.Duration]bool{},
	}
}

// run keeps the inbox and the room up to date until ctx is done.
func (p *person) run(ctx context.Context) {
	var err error
	p.client, err = client.New("ws://"+p.crowd.gateway.Address(), client.Options{
		TokenFunc:   func(context.Context) (string, error) { return raw.Token(p.crowd.secret, p.member, nil), nil },
		DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: p.address}}).DialContext,
		Logger:      slog.New(observer{slog.DiscardHandler, p}),
	})
	if p.failed(ctx, err) {
		return
	}
	defer p.client.Close()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	tasks.Go(func() { p.followInbox(ctx) })
	events := make(chan client.Event)
	p.room, err = p.client.Join(ctx, p.channel, client.JoinOptions{Events: events})
	if p.failed(ctx, err) {
		return
	}
	for isFirst := true; ctx.Err() == nil; {
		var unread string
		select {
		case <-ctx.Done():
		case <-p.joined:
			unread = p.load(ctx, isFirst)
			if isFirst {
				close(p.opened)
			}
			isFirst = false
		case event := <-events:
			unread = p.receive(event)
		}
		if unread != "" {
			tasks.Go(func() { p.retry(ctx, func() error { return p.room.MarkRead(ctx, unread) }) })
		}
	}
}

// followInbox needs no request for the total: our libraries add up an inbox that fits in a page.
func (p *person) followInbox(ctx context.Context) {
	var loaded int64
	for entries, err := range p.client.Inbox(ctx, 50) {
		if connects := p.client.Stats().Connects; !p.failed(ctx, err) && len(entries) == 1 && connects > loaded {
			loaded = connects
			p.crowd.with(func(ph *phase) { ph.inboxes[p] = time.Since(ph.begin) })
		}
	}
}

// load requests the members. Unless the client has recovered, it also requests the read position,
// the notices and the messages, and returns the ID of the other person's last one.
func (p *person) load(ctx context.Context, isFirst bool) (unread string) {
	var (
		requests sync.WaitGroup
		page     client.Page
	)
	request := func(send func() error) { requests.Go(func() { p.retry(ctx, send) }) }
	request(func() error {
		_, _, err := p.room.Memberships(ctx, "", 500)
		return err
	})
	if p.isStale.Swap(false) {
		request(func() error {
			_, err := p.client.Unread(ctx, []string{p.channel})
			return err
		})
		request(func() error {
			_, err := p.room.Page(ctx, client.PageOptions{About: "notices", Limit: 50})
			return err
		})
		request(func() (err error) {
			opts := client.PageOptions{Related: new(100), Limit: 100} // all that the person sees
			if isFirst {
				opts.Limit = 50
			}
			page, err = p.room.Page(ctx, opts)
			if err == nil && page.More && len(page.Messages) < opts.Limit { // from the gateway's memory
				p.crowd.with(func(ph *phase) { ph.errors["incomplete page"]++ })
				return &client.Error{Code: client.CodeUnavailable}
			}
			if err == nil && len(page.Messages) < earlier {
				err = fmt.Errorf("the history has only %d messages", len(page.Messages))
			}
			return err
		})
	}
	requests.Wait()
	for _, item := range page.Messages {
		if item.From != p.member {
			unread = item.MID
			p.show(item.Message, false)
		}
	}
	p.crowd.with(func(ph *phase) { ph.rooms[p] = time.Since(ph.begin) })
	return unread
}

// receive returns the ID of a message to mark as read, if the event is one.
func (p *person) receive(event client.Event) (unread string) {
	switch e := event.(type) {
	case client.Message:
		if e.From != p.member {
			p.show(e, true)
			return e.MID
		}
	case client.Gap:
		p.crowd.with(func(ph *phase) { ph.errors["`gap`"]++ })
		if e.Cause != client.GapReconnect { // that one comes with a join
			p.reload(true)
		}
	}
	return ""
}

func (p *person) reload(withMessages bool) {
	p.isStale.CompareAndSwap(false, withMessages)
	select {
	case p.joined <- struct{}{}:
	default:
	}
}

func (p *person) show(m client.Message, isLive bool) {
	var content payload
	json.Unmarshal(m.Payload, &content) // or it counts as lost
	p.crowd.with(func(ph *phase) {
		if isLive {
			ph.deliveries = append(ph.deliveries, time.Since(p.crowd.begin)-content.Sent)
		}
		if isLive && p.shown[content.Sent] {
			p.crowd.doubled++
		}
		p.shown[content.Sent] = p.shown[content.Sent] || isLive
	})
}

// write types and sends a message each minute, also while the gateway is away, until quiet closes.
func (p *person) write(ctx context.Context, quiet <-chan struct{}) {
	reach := func(at time.Time) bool {
		select {
		case <-time.After(time.Until(at)):
			return true
		case <-quiet:
		case <-ctx.Done():
		}
		return false
	}
	select {
	case <-p.opened:
	case <-ctx.Done():
		return
	}
	for next := time.Now().Add(rand.N(time.Minute)); reach(next.Add(-typingTime)); next = next.Add(time.Minute) {
		if p.failed(ctx, p.room.StartTyping()) || !reach(next) {
			return
		}
		content := payload{p.crowd.words.Text(rand.Int()), time.Since(p.crowd.begin)}
		p.failed(ctx, p.room.StopTyping())
		_, err := p.room.Publish(ctx, "message", content, client.PublishOptions{})
		p.failed(ctx, err)
		p.crowd.with(func(ph *phase) {
			p.sent, ph.responses = append(p.sent, content.Sent), append(ph.responses, time.Since(p.crowd.begin)-content.Sent)
		})
	}
}

// retry repeats a request when the gateway allows it, as the JavaScript client does.
func (p *person) retry(ctx context.Context, send func() error) {
	for {
		err := send()
		refused, ok := errors.AsType[*client.Error](err)
		if !ok || refused.Code != client.CodeUnavailable && refused.Code != client.CodeRateLimited {
			p.failed(ctx, err)
			return
		}
		time.Sleep(cmp.Or(refused.RetryAfter, time.Second))
	}
}

// failed reports whether there is an error. The person would see it, so the test fails.
func (p *person) failed(ctx context.Context, err error) bool {
	if err != nil && ctx.Err() == nil && !p.crowd.t.Failed() {
		p.crowd.t.Errorf("%s: %v", p.member, err)
	}
	return err != nil
}

// An observer learns from a client's log what it hides from programs: later joins, and retries.
type observer struct {
	slog.Handler
	person *person
}

func (observer) Enabled(context.Context, slog.Level) bool { return true }

func (o observer) Handle(_ context.Context, r slog.Record) error {
	for attr := range r.Attrs {
		switch r.Message + ": " + attr.Key {
		case "channel joined: recovered":
			o.person.reload(!attr.Value.Bool())
		case "connection failed: error", "request refused: error", "gateway reported an error: error":
			kind := kindOf(attr.Value.Any().(error))
			o.person.crowd.with(func(ph *phase) { ph.errors[kind]++ })
		}
	}
	return nil
}

func kindOf(err error) string {
	if e, ok := errors.AsType[*client.Error](err); ok {
		return fmt.Sprintf("%#q for %#q", e.Code, cmp.Or(e.Request, "connect"))
	}
	if e, ok := errors.AsType[*client.HandshakeError](err); ok {
		return fmt.Sprint("HTTP ", e.Status)
	}
	if e, ok := errors.AsType[*client.CloseError](err); ok {
		return fmt.Sprint("close code ", e.Code)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return "connection timed out"
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		return "connection refused"
	}
	return "connection broken"
}
