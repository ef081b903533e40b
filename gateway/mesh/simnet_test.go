package mesh

import (
	"context"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// A simNet connects simulated gateways in memory. It runs in the time of a synctest bubble.
type simNet struct {
	mu sync.Mutex
	// cuts counts the active cuts between two gateways. blocked holds which gateway cannot dial
	// which.
	cuts    map[pair]int
	blocked map[[2]string]bool
	conns   map[*simConn]struct{}
	nodes   map[string]*simNode
	serving sync.WaitGroup
	// writes counts the writes of all connections. Each stands for two system calls and a wake-up.
	writes atomic.Int64
}

func newSimNet() *simNet {
	return &simNet{
		cuts: make(map[pair]int), blocked: make(map[[2]string]bool),
		conns: make(map[*simConn]struct{}), nodes: make(map[string]*simNode),
	}
}

// cut separates two gateways for a time. Data sent in the meantime arrives afterwards, if the
// connections survive.
func (n *simNet) cut(a, b string, d time.Duration) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cuts[pairOf(a, b)]++
	time.AfterFunc(d, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.cuts[pairOf(a, b)]--
		for c := range n.conns {
			c.changed.Broadcast()
		}
	})
	return d
}

// block ends the connections that one gateway has dialed to another, and prevents new ones for a
// time.
func (n *simNet) block(from, to string, d time.Duration) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.blocked[[2]string{from, to}] = true
	for c := range n.conns {
		if c.dialed && c.from == from && c.to == to {
			c.closeLocked()
		}
	}
	time.AfterFunc(d, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.blocked, [2]string{from, to})
	})
	return d
}

// reset breaks the connections between two gateways.
func (n *simNet) reset(a, b string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		if pairOf(c.from, c.to) == pairOf(a, b) {
			c.closeLocked()
		}
	}
}

// latency has a median of half a millisecond and a 99th percentile of 8 ms.
func latency() time.Duration {
	return time.Duration(300+rand.ExpFloat64()*300)*time.Microsecond + time.Duration(rand.IntN(100)/98)*8*time.Millisecond
}

// simNetwork is the network as used by one gateway.
type simNetwork struct {
	*simNet
	name string
}

// Wrap implements [Network].
func (n simNetwork) Wrap(t memberlist.NodeAwareTransport) memberlist.NodeAwareTransport { return t }

// Dial implements [Network].
func (n simNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	time.Sleep(latency())
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	node := n.nodes[address]
	if node != nil && (n.cuts[pairOf(n.name, node.name)] > 0 || n.blocked[[2]string{n.name, node.name}]) {
		n.mu.Unlock()
		<-ctx.Done()
		n.mu.Lock()
		return nil, ctx.Err()
	}
	if node == nil || node.refuses {
		return nil, errRefused
	}
	near, far := n.pipe(n.name, node.name)
	n.serving.Go(func() { node.serve(far) })
	return near, nil
}

// pipe returns both ends of a new connection. The lock is held.
func (n *simNet) pipe(from, to string) (near, far *simConn) {
	near = &simConn{net: n, changed: sync.NewCond(&n.mu), from: from, to: to, dialed: true}
	far = &simConn{net: n, changed: sync.NewCond(&n.mu), from: to, to: from, peer: near}
	near.peer = far
	n.conns[near], n.conns[far] = struct{}{}, struct{}{}
	return near, far
}

// A simConn is one end of a connection. Its fields are protected by the network's lock.
type simConn struct {
	net      *simNet
	changed  *sync.Cond
	from, to string
	dialed   bool
	peer     *simConn
	arriving []segment
	last     time.Time
	deadline time.Time
	closed   bool
}

// A segment is data that arrives at a given time. A segment without data ends the stream.
type segment struct {
	at   time.Time
	data []byte
}

// Read implements [net.Conn].
func (c *simConn) Read(b []byte) (int, error) {
	n := c.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		now := time.Now()
		wait := c.deadline
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case !c.deadline.IsZero() && !now.Before(c.deadline):
			return 0, os.ErrDeadlineExceeded
		case len(c.arriving) > 0 && n.cuts[pairOf(c.from, c.to)] == 0:
			s := &c.arriving[0]
			if !now.Before(s.at) {
				if s.data == nil {
					return 0, io.EOF
				}
				size := copy(b, s.data)
				if s.data = s.data[size:]; len(s.data) == 0 {
					c.arriving = c.arriving[1:]
				}
				return size, nil
			}
			if wait.IsZero() || s.at.Before(wait) {
				wait = s.at
			}
		}
		if wait.IsZero() {
			c.changed.Wait()
			continue
		}
		timer := time.AfterFunc(wait.Sub(now), func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			c.changed.Broadcast()
		})
		c.changed.Wait()
		timer.Stop()
	}
}

// Write implements [net.Conn].
func (c *simConn) Write(b []byte) (int, error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.closed {
		return 0, net.ErrClosed
	}
	c.net.writes.Add(1)
	c.peer.arrive(append([]byte{}, b...))
	return len(b), nil
}

func (c *simConn) arrive(data []byte) {
	if c.last = c.last.Add(time.Nanosecond); c.last.Before(time.Now().Add(latency())) {
		c.last = time.Now().Add(latency())
	}
	c.arriving = append(c.arriving, segment{c.last, data})
	c.changed.Broadcast()
}

// Close implements [net.Conn].
func (c *simConn) Close() error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	c.closeLocked()
	return nil
}

func (c *simConn) closeLocked() {
	if !c.closed {
		c.closed = true
		c.changed.Broadcast()
		delete(c.net.conns, c)
		c.peer.arrive(nil)
	}
}

// SetDeadline implements [net.Conn]. Writes never block.
func (c *simConn) SetDeadline(t time.Time) error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	c.deadline = t
	c.changed.Broadcast()
	return nil
}

// SetReadDeadline implements [net.Conn].
func (c *simConn) SetReadDeadline(t time.Time) error { return c.SetDeadline(t) }

// SetWriteDeadline implements [net.Conn].
func (c *simConn) SetWriteDeadline(time.Time) error { return nil }

// LocalAddr implements [net.Conn].
func (c *simConn) LocalAddr() net.Addr { return &net.TCPAddr{} }

// RemoteAddr implements [net.Conn].
func (c *simConn) RemoteAddr() net.Addr { return &net.TCPAddr{} }
