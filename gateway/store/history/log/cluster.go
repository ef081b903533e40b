package log

import (
	"cmp"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A cluster is what this gateway knows of all gateways and their logs. It says whose entries may be
// missing, whether an entry is safe, and which side of a partition this is. It sends nothing.
// [Log.mu] protects it.
type cluster struct {
	now     func() time.Time
	without safeguard

	// self is this gateway. others has all other gateways that it has heard of, also stopped ones.
	// list has the same ones, sorted by boot, so that simulations can be repeated.
	self   *gateway
	others map[hub.Boot]*gateway
	list   []*gateway
	// began is set once discovery has named the other gateways.
	began bool
	// replica is set once this gateway has finished its start: see start.go.
	replica bool
	// givenUp is set when the others treat this gateway as stopped. closed is set by [Log.Leave].
	givenUp, closed bool
}

func newCluster(self hub.Boot, now func() time.Time) *cluster {
	return &cluster{now: now, self: &gateway{boot: self}, others: make(map[hub.Boot]*gateway)}
}

// connectTime is how long a new gateway may need to connect to all others.
const connectTime = 3 * time.Second

// logs returns all logs that this gateway knows, in a new slice.
func (c *cluster) logs() []*gateway { return append(slices.Clip(c.list), c.self) }

// known returns a gateway that this one has heard of, or nil.
func (c *cluster) known(boot hub.Boot) *gateway {
	if boot == c.self.boot {
		return c.self
	}
	return c.others[boot]
}

// gateway is like known, but adds a gateway that is new.
func (c *cluster) gateway(boot hub.Boot) *gateway {
	o := c.known(boot)
	if o == nil {
		o = &gateway{boot: boot, isBehind: true}
		c.others[boot] = o
		at, _ := slices.BinarySearchFunc(c.list, boot, func(o *gateway, b hub.Boot) int { return cmp.Compare(o.boot, b) })
		c.list = slices.Insert(c.list, at, o)
	}
	return o
}

// inState returns the gateways with a state.
func (c *cluster) inState(state State) (list []*gateway) {
	for _, o := range c.list {
		if o.state == state {
			list = append(list, o)
		}
	}
	return list
}

// at returns the entry at a position, or nil.
func (c *cluster) at(p message.Position) *entry {
	o := c.known(p.Boot)
	if o == nil || p.Number == 0 {
		return nil
	}
	if i := o.after(p.Number - 1); i < len(o.log) && o.log[i].number == p.Number {
		return o.log[i].entry
	}
	return nil
}

// oldest returns the oldest entry in any channel, or nil.
func (c *cluster) oldest() (e *entry) {
	if len(c.self.log) > 0 {
		e = c.self.log[0].entry
	}
	for _, o := range c.list {
		if len(o.log) > 0 && (e == nil || o.log[0].compare(e) < 0) {
			e = o.log[0].entry
		}
	}
	return e
}

func (c *cluster) neverArrives(boot hub.Boot, number uint64) bool {
	o := c.known(boot)
	if o == nil {
		return number > 0
	}
	return o.state >= complete && number > o.has
}

// hasAllLogs reports whether this gateway has everything that any gateway has accepted.
func (c *cluster) hasAllLogs() bool {
	return c.began && !slices.ContainsFunc(c.list, (*gateway).isMissing)
}

// hasAnsweredPublishes is like hasAllLogs, but only for the publishes that were answered. So it
// does not wait for gateways that are starting.
func (c *cluster) hasAnsweredPublishes() bool {
	return c.began && !slices.ContainsFunc(c.list, func(o *gateway) bool { return o.isMissing() && !c.isStarting(o) })
}

// isStarting reports whether this gateway, as a replica, need not wait for o, because o is still
// starting and has answered no publish. Before o answers one, it announces that it is a replica. If
// o is not connected, that could go unheard. So it then only counts as starting if it still needs
// this gateway's answer to become a replica.
func (c *cluster) isStarting(o *gateway) bool {
	hasNoEntries := o.has == 0 && o.reported == 0
	wouldBeHeard := o.state == live || !o.isInformed
	return c.replica && !o.replica && hasNoEntries && o.isMissing() && wouldBeHeard
}

func (c *cluster) awaits(o *gateway) bool { return o.state == silent && !c.isStarting(o) }

// awaitsOurCopy reports whether a gateway is certainly still starting, even if its frames are late:
// it cannot become a replica without this gateway's answer.
func (c *cluster) awaitsOurCopy(o *gateway) bool { return c.isStarting(o) && !o.isInformed }

// awaitsAnAnswer reports whether a connected gateway has yet to send its log. Its answer may say
// that this gateway was given up, so this one must not decide for the cluster until then.
func (c *cluster) awaitsAnAnswer() bool {
	return slices.ContainsFunc(c.list, func(p *gateway) bool { return p.state == live && !p.synced })
}

// sides returns how many gateways this one can reach, including itself, and how many it cannot.
// Undecided ones count for neither.
func (c *cluster) sides() (reached, unreached int) {
	reached = 1
	for _, o := range c.list {
		switch {
		case o.state == live && !c.isUndecided(o):
			reached++
		case o.state == silent:
			unreached++
		}
	}
	return reached, unreached
}

// isUndecided reports whether o is new, and should first hear whether the others have given this
// gateway up: see [Log.compare]. For up to connectTime, o then counts for neither side. It also
// gets no copy, because the messages here may have edits that the others never get.
func (c *cluster) isUndecided(o *gateway) bool {
	if o.replica || o.isInformed || o.state >= incomplete {
		return false
	}
	hadTime := o.met && c.now().Sub(o.stateSince) >= connectTime
	return !hadTime && c.mayBeLeftBehind()
}

// mayBeLeftBehind reports whether at least half the gateways may be continuing without this one.
func (c *cluster) mayBeLeftBehind() bool {
	with, without := 1, 0
	for _, p := range c.list {
		switch {
		case c.awaits(p):
			without++
		case p.state != live || !p.replica: // it counts for neither side
		case c.givenUp || p.isOverdue:
			without++
		default:
			with++
		}
	}
	return without >= with
}

// isStored reports whether one of this gateway's entries survives its crash: another replica has
// it, or there is no other gateway. That only counts on the larger side of a partition, because the
// other side is given up.
func (c *cluster) isStored(number uint64) bool {
	reached, unreached := c.sides()
	stored := reached+unreached == 1 || c.without == guardAck
	for _, p := range c.list {
		switch {
		case p.state != live || c.isUndecided(p): // it was not counted as reached
		case c.isStarting(p):
			reached-- // it does not count for either side yet
		case !p.synced:
			return false // it may be about to say that this gateway must restart
		default:
			stored = stored || p.replica && p.acked >= number
		}
	}
	isReplica := c.replica || c.without == guardReplica
	isOnLargerSide := reached > unreached || c.without == guardMajority
	return stored && isReplica && isOnLargerSide && !c.givenUp
}

// isEverywhere reports whether all gateways have a message that this one has accepted.
func (c *cluster) isEverywhere(number uint64) bool {
	return !slices.ContainsFunc(c.list, func(p *gateway) bool {
		willCopy := c.awaitsOurCopy(p) // it gets the entry with its first answer
		return !willCopy && (p.state == silent || p.state == live && p.acked < number)
	})
}

// confirmed returns the number of a log's last entry that may be written: two gateways have it, so
// no [Log.truncate] will discard it. A gateway that is alone needs no second one.
func (c *cluster) confirmed(o *gateway) (n uint64) {
	switch {
	case o.state == live || o.state >= complete:
		return o.has
	case o != c.self:
		return 0
	}
	reached, unreached := c.sides()
	if reached+unreached == 1 {
		return o.has
	}
	for _, p := range c.list {
		if p.state == live && p.replica {
			n = max(n, p.acked)
		}
	}
	return min(n, o.has)
}

// mayBeUnsent reports whether this gateway may still have to send entries of a log to another one.
func (c *cluster) mayBeUnsent(origin *gateway) bool {
	if origin.state == live || origin.state == silent { // that gateway sends its log itself
		return false
	}
	return slices.ContainsFunc(c.list, func(p *gateway) bool {
		isUpToDate := p.replica && p.synced && !p.isBehind
		return p.state == silent || p.state == live && !isUpToDate
	})
}

// writer returns the other gateway that probably writes to the archive, or nil.
func (c *cluster) writer() *gateway {
	for _, p := range c.list {
		if c.self.reachesArchive && c.self.boot < p.boot {
			break
		}
		if p.state == live && p.replica && p.reachesArchive {
			return p
		}
	}
	return nil
}
