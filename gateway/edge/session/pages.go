package session

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
)

const (
	// An origin counts as in use for usedFor. Members can make up origins, so they are limited.
	usedFor                    = 24 * time.Hour
	maxOrigins, maxOriginBytes = 64, 300
	// The latest visit of maxVisitors members counts for visitFor. That is long, because a client may
	// give up after one refusal.
	visitFor    = time.Hour
	maxVisitors = 16
	// minRefused members must be refused, so that a single one cannot raise an alarm.
	minRefused = 3
)

// Pages records the origins from which members with valid credentials connect, and notices when
// most are refused. The zero value is ready to use, and safe for concurrent use.
type Pages struct {
	mu sync.Mutex
	// used has when each origin was last seen.
	used map[string]time.Time
	// visits has one entry for each member, oldest first.
	visits []visit
}

type visit struct {
	member  string
	at      time.Time
	refusal error
}

// note records a handshake with valid credentials, and why its origin is refused, if it is.
func (p *Pages) note(r *http.Request, member string, refusal error) {
	origin := r.Header.Get("Origin")
	if origin == "" || len(origin) > maxOriginBytes {
		return
	}
	isForeign := new(auth.OriginPolicy).Check(r) != nil // the gateway's own origin needs no setting
	now := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.visits = slices.DeleteFunc(p.visits, func(v visit) bool { return v.member == member })
	p.visits = append(p.visits[max(0, len(p.visits)+1-maxVisitors):], visit{strings.Clone(member), now, refusal})
	if !isForeign {
		return
	}
	if p.used == nil {
		p.used = map[string]time.Time{}
	}
	p.used[origin] = now
	if len(p.used) > maxOrigins {
		byTime := func(a, b string) int { return p.used[a].Compare(p.used[b]) }
		delete(p.used, slices.MinFunc(slices.Collect(maps.Keys(p.used)), byTime))
	}
}

// Origins returns the origins of the last day in alphabetical order, including refused ones.
func (p *Pages) Origins() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.used, func(_ string, at time.Time) bool { return time.Since(at) > usedFor })
	return slices.Sorted(maps.Keys(p.used))
}

// Refusals returns nil unless most of the latest members were refused because of their origin.
func (p *Pages) Refusals() *auth.Refusals {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.visits = slices.DeleteFunc(p.visits, func(v visit) bool { return time.Since(v.at) > visitFor })
	var refused auth.Refusals
	for _, v := range p.visits {
		if v.refusal != nil {
			refused = auth.Refusals{Count: refused.Count + 1, Error: v.refusal.Error()}
		}
	}
	if refused.Count < minRefused || 2*refused.Count <= len(p.visits) {
		return nil
	}
	return &refused
}

// Pages returns what the server knows about the pages of its clients.
func (srv *Server) Pages() *Pages { return &srv.pages }
