package loadtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/starling-realtime/starling/client"
)

// A Config describes a group of clients. Each channel has one publisher, and all
// of its clients are present.
type Config struct {
	URL      string
	Clients  int
	Channels int
	// Every is the interval between two messages of a publisher.
	Every time.Duration
	// Arrivals limits how many clients connect at the same time initially.
	Arrivals int
	// Backoff is passed to the clients.
	Backoff client.Backoff
	// Dial opens the clients' TCP connections. By default, they connect to URL.
	Dial func(ctx context.Context) (net.Conn, error)
}

// HistoryPattern matches every second channel.
const HistoryPattern = historyPrefix + "*"

const historyPrefix = "history:"

func channelName(i int) string {
	if i%2 == 0 {
		return fmt.Sprintf("%s%03d", historyPrefix, i)
	}
	return fmt.Sprintf("room:%03d", i)
}

// A Group is a group of clients that are connected from [Start] until [Group.Close].
type Group struct {
	cfg     Config
	members []*member
	ctx     context.Context
	end     context.CancelFunc
	tasks   sync.WaitGroup
}

// Start connects all clients, waits until they have joined their channels, and starts publishing.
func Start(ctx context.Context, cfg Config) (*Group, error) {
	c := &Group{cfg: cfg}
	c.ctx, c.end = context.WithCancel(context.Background())
	outboxes := make([]*outbox, cfg.Channels)
	for i := range cfg.Clients {
		channel := i % cfg.Channels
		if outboxes[channel] == nil {
			outboxes[channel] = &outbox{}
		}
		name := fmt.Sprintf("m-%04d", i)
		p := newMember(name, channelName(channel), outboxes[channel], i < cfg.Channels)
		p.open = cfg.Dial
		c.members = append(c.members, p)
	}
	limit := make(chan struct{}, max(cfg.Arrivals, 1))
	errs := make([]error, len(c.members))
	var arrivals sync.WaitGroup
	for i, p := range c.members {
		arrivals.Go(func() {
			limit <- struct{}{}
			defer func() { <-limit }()
			errs[i] = p.connect(ctx, cfg)
		})
	}
	arrivals.Wait()
	if err := errors.Join(errs...); err != nil {
		c.Close()
		return nil, err
	}
	if err := await(ctx, c.Complete); err != nil {
		c.Close()
		return nil, err
	}
	for _, p := range c.members {
		if p.publishes {
			c.tasks.Go(func() { p.publish(c.ctx, cfg.Every) })
		}
	}
	return c, nil
}

// Close closes all clients and waits until nothing is running.
func (c *Group) Close() {
	c.end()
	c.tasks.Wait()
	var all sync.WaitGroup
	for _, p := range c.members {
		all.Go(p.close)
	}
	all.Wait()
}

// Gateways returns the number of clients on each gateway. Those without a connection are under "".
func (c *Group) Gateways() map[string]int {
	found := map[string]int{}
	for _, p := range c.members {
		found[p.gateway()]++
	}
	return found
}

// Connected returns an error unless all clients are connected, except those that have vanished.
func (c *Group) Connected() error {
	missing, example := 0, ""
	for _, p := range c.members {
		if !p.vanished() && p.gateway() == "" {
			missing++
			example = p.name
		}
	}
	if missing == 0 {
		return nil
	}
	return fmt.Errorf("%d of %d clients are not connected, including %s", missing, len(c.members), example)
}

// Connects returns how often the clients have connected so far.
func (c *Group) Connects() (n int) {
	for _, p := range c.members {
		n += int(p.client.Stats().Connects)
	}
	return n
}

// Complete returns an error unless each client sees all others in its channel, except
// those that have vanished.
func (c *Group) Complete() error {
	present := map[string]int{}
	for _, p := range c.members {
		if !p.vanished() {
			present[p.channel]++
		}
	}
	for _, p := range c.members {
		if n := p.inbox.members(); !p.vanished() && n != present[p.channel] {
			return fmt.Errorf("%s sees %d of %d members in %s", p.name, n, present[p.channel], p.channel)
		}
	}
	return nil
}

// await repeats a check until it passes or ctx ends.
func await(ctx context.Context, check func() error) error {
	for {
		err := check()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Vanish keeps some of a gateway's clients from reconnecting once their connection ends.
// It chooses no publishers.
func (c *Group) Vanish(gateway string, most int) []string {
	var names []string
	for _, p := range c.members {
		if len(names) < most && !p.publishes && p.gateway() == gateway {
			p.vanish()
			names = append(names, p.name)
		}
	}
	return names
}

// Cut breaks the connections of all clients on a gateway, as a network failure does,
// and returns their number.
func (c *Group) Cut(gateway string) int {
	n := 0
	for _, p := range c.members {
		if p.gateway() == gateway {
			p.cut()
			n++
		}
	}
	return n
}
