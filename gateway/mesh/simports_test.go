package mesh

import (
	"bytes"
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/starling-realtime/starling/gateway/mesh/transport"
)

// withCluster runs a parallel test on a [cluster] in simulated time. Only the sockets are replaced,
// so timeouts take no real time, and a busy machine does not cause any.
func withCluster(t *testing.T, names string, fn func(t *testing.T, c *cluster)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // offsets begin in 2026
		t.Cleanup(func() { time.Sleep(time.Minute) })                       // memberlist does not wait for its goroutines
		c := newCluster(t, strings.Fields(names)...)
		c.net.inner = &simPorts{net: newSimNet(), ports: make(map[string]*simPort)}
		fn(t, c)
	})
}

// simPorts is a [Network] in memory that also carries memberlist's traffic.
type simPorts struct {
	net *simNet
	// ports are protected by the network's lock.
	ports map[string]*simPort
}

// A simPort replaces the sockets of a transport.
type simPort struct {
	*transport.Transport
	all     *simPorts
	serve   func(net.Conn)
	packets chan *memberlist.Packet
	streams chan net.Conn
}

// replace closes the sockets of a mesh that has not started, because they would stop the clock.
func (s *simPorts) replace(m *Mesh) error {
	m.serve = m.accept
	s.net.mu.Lock()
	s.ports[m.transport.Addr().String()] = &simPort{
		Transport: m.transport, all: s, serve: m.accept,
		packets: make(chan *memberlist.Packet, 100), streams: make(chan net.Conn, 100),
	}
	s.net.mu.Unlock()
	return m.transport.Shutdown()
}

func (s *simPorts) at(address string) *simPort {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	return s.ports[address]
}

func (s *simPorts) connect(address string, accept func(*simPort, net.Conn)) (net.Conn, error) {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	port := s.ports[address]
	if port == nil {
		return nil, errRefused
	}
	near, far := s.net.pipe("", address)
	go accept(port, far)
	return near, nil
}

func (s *simPorts) Dial(_ context.Context, address string) (net.Conn, error) {
	return s.connect(address, func(p *simPort, conn net.Conn) { p.serve(conn) })
}

func (s *simPorts) Wrap(t memberlist.NodeAwareTransport) memberlist.NodeAwareTransport {
	return s.at(t.(*transport.Transport).Addr().String())
}

func (p *simPort) DialAddressTimeout(to memberlist.Address, _ time.Duration) (net.Conn, error) {
	return p.all.connect(to.Addr, func(p *simPort, conn net.Conn) { p.streams <- conn })
}

func (p *simPort) WriteToAddress(b []byte, to memberlist.Address) (time.Time, error) {
	if port := p.all.at(to.Addr); port != nil {
		port.packets <- &memberlist.Packet{Buf: bytes.Clone(b), From: &net.UDPAddr{}, Timestamp: time.Now()}
	}
	return time.Now(), nil
}

func (p *simPort) PacketCh() <-chan *memberlist.Packet { return p.packets }
func (p *simPort) StreamCh() <-chan net.Conn           { return p.streams }

func (p *simPort) Shutdown() error {
	p.all.net.mu.Lock()
	defer p.all.net.mu.Unlock()
	delete(p.all.ports, p.Addr().String())
	return nil
}
