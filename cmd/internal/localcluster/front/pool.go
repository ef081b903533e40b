package front

import "sync"

// A backend is a gateway and its number of connections through this proxy.
type backend struct {
	address string
	ready   bool
	active  int
}

// A pool selects backends. It is safe for concurrent use.
type pool struct {
	mu       sync.Mutex
	backends []*backend
	next     int
}

// set adds a backend or changes whether it is ready.
func (p *pool) set(address string, ready bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range p.backends {
		if b.address == address {
			b.ready = ready
			return
		}
	}
	p.backends = append(p.backends, &backend{address: address, ready: ready})
}

// acquire returns the ready backend with the fewest connections that is not in tried, or nil. Call
// release when the connection ends.
func (p *pool) acquire(tried map[*backend]bool) *backend {
	p.mu.Lock()
	defer p.mu.Unlock()
	var best *backend
	bestIndex := 0
	for i := range p.backends {
		index := (p.next + i) % len(p.backends)
		b := p.backends[index]
		if b.ready && !tried[b] && (best == nil || b.active < best.active) {
			best, bestIndex = b, index
		}
	}
	if best != nil {
		best.active++
		p.next = bestIndex + 1
	}
	return best
}

func (p *pool) release(b *backend) {
	p.mu.Lock()
	defer p.mu.Unlock()
	b.active--
}
