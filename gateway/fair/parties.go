package fair

import (
	"maps"
	"slices"
	"time"
)

// slowFor is how long a party counts as slow after its last call.
const slowFor = time.Minute

// A Party can make a call slow. Parties of different kinds can have the same name.
type Party struct{ Kind, Name string }

// parties keep a slow party from taking all calls, and from slowing down those of others.
type parties struct {
	share int
	// open counts the open calls of each party. slow has the end of its last call, if that was slow.
	open map[Party]int
	slow map[Party]time.Time
	// sweepAt is the size of slow at which its old entries are removed.
	sweepAt int
}

func (all *parties) haveRoom(list []Party) bool {
	return !slices.ContainsFunc(list, func(p Party) bool { return all.open[p] >= all.share })
}

func (all *parties) areSlow(list []Party, now time.Time) bool {
	return slices.ContainsFunc(list, func(p Party) bool { return now.Sub(all.slow[p]) < slowFor })
}

func (all *parties) begin(call map[Party]bool) {
	if all.open == nil {
		all.open, all.slow = make(map[Party]int), make(map[Party]time.Time)
	}
	for p := range call {
		all.open[p]++
	}
}

func (all *parties) end(call map[Party]bool, wasSlow bool) {
	now := time.Now()
	for p := range call {
		all.open[p]--
		if all.open[p] == 0 {
			delete(all.open, p)
		}
		if wasSlow {
			all.slow[p] = now
		} else {
			delete(all.slow, p)
		}
	}
	if len(all.slow) > all.sweepAt {
		maps.DeleteFunc(all.slow, func(_ Party, at time.Time) bool { return now.Sub(at) >= slowFor })
		all.sweepAt = 2 * len(all.slow)
	}
}
