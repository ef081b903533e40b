package transport

import (
	"bytes"
	"net"
	"time"

	"github.com/hashicorp/memberlist"
)

// readPackets passes packets to memberlist until the shutdown. [memberlist.NetTransport] allocates
// 64 KiB for each, which keeps an idle gateway collecting garbage.
func (t *Transport) readPackets() {
	buf := make([]byte, 64<<10)
	for t.ctx.Err() == nil {
		n, from, err := t.udp.ReadFrom(buf)
		if err != nil {
			t.pauseAfter(err)
			continue
		}
		if n == 0 { // memberlist expects a first byte
			continue
		}
		select {
		case t.packets <- &memberlist.Packet{Buf: bytes.Clone(buf[:n]), From: from, Timestamp: time.Now()}:
		case <-t.ctx.Done():
		}
	}
}

// PacketCh implements [memberlist.Transport].
func (t *Transport) PacketCh() <-chan *memberlist.Packet { return t.packets }

// WriteTo implements [memberlist.Transport].
func (t *Transport) WriteTo(packet []byte, address string) (time.Time, error) {
	to, err := net.ResolveUDPAddr("udp", address)
	if err == nil {
		_, err = t.udp.WriteTo(packet, to)
	}
	return time.Now(), err
}

// WriteToAddress implements [memberlist.NodeAwareTransport].
func (t *Transport) WriteToAddress(packet []byte, to memberlist.Address) (time.Time, error) {
	return t.WriteTo(packet, to.Addr)
}
