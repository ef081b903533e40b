package localcluster

import (
	"net"
	"slices"
	"sync"

	"github.com/starling-realtime/starling/internal/freeport"
)

// statusAddress is the address that `starling status` uses by default. The first gateway gets it if
// it is free.
const statusAddress = "127.0.0.1:9090"

// reserve reports whether a TCP address is free, and keeps other clusters from reserving it until
// release is called. Otherwise they could take it while this cluster's gateway starts or restarts.
// The UDP port with the same number is the lock.
func reserve(address string) (release func(), ok bool) {
	lock, err := net.ListenPacket("udp", address)
	if err != nil {
		return func() {}, false
	}
	listener, err := net.Listen("tcp", address)
	return func() { _ = lock.Close() }, err == nil && listener.Close() == nil
}

// addresses are a gateway's listen addresses.
type addresses struct{ client, admin, mesh string }

// A portPicker hands out free ports, each only once, because the port of a gateway is free while it
// restarts. It is safe for concurrent use.
type portPicker struct {
	mu   sync.Mutex
	used map[string]bool
}

func newPortPicker() *portPicker { return &portPicker{used: map[string]bool{}} }

// pick returns the addresses for one gateway.
func (p *portPicker) pick() (addresses, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		found, err := freeport.Pick(3)
		if err != nil {
			return addresses{}, err
		}
		if slices.ContainsFunc(found, func(address string) bool { return p.used[address] }) {
			continue
		}
		for _, address := range found {
			p.used[address] = true
		}
		return addresses{client: found[0], admin: found[1], mesh: found[2]}, nil
	}
}
