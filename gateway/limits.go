package gateway

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

// Limits that suit every gateway.
const (
	// clusterShares is how many times more channels and presence entries the whole cluster may have
	// than one gateway. Every gateway holds those of all.
	clusterShares = 8
	// dataPerEntry is the limit for members' data in the cluster, in bytes per allowed presence entry.
	dataPerEntry = 128
)

// memberShare returns how many of a gateway's channels a single member may use: a tenth, but at
// least 10, so that no member can keep the others out.
func memberShare(limit int) int { return max(10, limit/10) }

// orZero returns 0 for a limit that is not set, which means unlimited.
func orZero(limit *int) int {
	if limit == nil {
		return 0
	}
	return *limit
}

// configuredLimits returns all limits by the paths of their settings, such as capacity.connections.
func configuredLimits(s settings.Settings) map[string]float64 {
	paths := make(map[string]float64)
	var add func(path string, value any)
	add = func(path string, value any) {
		switch value := value.(type) {
		case float64:
			paths[path] = value
		case map[string]any:
			for name, field := range value {
				add(path+"."+name, field)
			}
		}
	}
	for name, part := range map[string]any{"capacity": s.Capacity, "rateLimits": s.RateLimits} {
		text, err := json.Marshal(part)
		if err != nil {
			panic(fmt.Sprintf("encode %s: %v", name, err)) // structs of numbers always encode
		}
		var values map[string]any
		_ = json.Unmarshal(text, &values)
		add(name, values)
	}
	return paths
}

// largestFrame returns the size of the largest frame that a client may receive: a snapshot with the
// longest names, or an event with the largest payload.
func largestFrame(c settings.Capacity) int {
	const (
		envelope = 4 << 10
		name     = 2*hub.MaxNameBytes + len(`"",`) // if every character is escaped
	)
	return envelope + max(*c.MessageBytes, 2**c.SnapshotMembers*name+hub.MaxSnapshotData)
}

// rates are the rate limiters that several members share. Those without a limit are nil.
type rates struct {
	channels  *limits.Keyed[string]
	addresses *limits.Keyed[netip.Addr]
}

func newRates(l settings.RateLimits, maxKeys int, hit func(limit string)) rates {
	options := func(perSecond, burst *int) limits.KeyedOptions {
		return limits.KeyedOptions{
			PerSecond: orZero(perSecond), Burst: orZero(burst), MaxKeys: maxKeys,
			OnEvict: func() { hit("rateLimiters") },
		}
	}
	return rates{
		channels:  limits.NewKeyed[string](options(l.PerChannel.MessagesPerSecond, l.PerChannel.MessageBurst)),
		addresses: limits.NewKeyed[netip.Addr](options(l.PerAddress.ConnectionsPerSecond, l.PerAddress.ConnectionBurst)),
	}
}

// messageRate converts a setting. Its burst defaults to one second's messages.
func messageRate(perSecond, burst *int) limits.Rate {
	return limits.Rate{PerSecond: orZero(perSecond), Burst: cmp.Or(orZero(burst), orZero(perSecond))}
}

// scrapeRates reads how many keys the limiters track.
func (b *builder) scrapeRates(s meter.Scrape) {
	add := s.Gauges("starling_rate_limiters", "Members, channels and addresses whose rates are tracked.", "of")
	add(float64(b.actions.Allowances().Len()), "member")
	add(float64(b.rates.channels.Len()), "channel")
	add(float64(b.rates.addresses.Len()), "address")
}
