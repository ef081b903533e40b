package chaos

import (
	"slices"
	"sync"
	"syscall"
	"time"
)

// A half is one of two faults that overlap. begin returns what ends it. g is the same for both.
type half struct {
	name  string
	part  part
	harm  harm
	begin func(e *episode, g *gateway) (end func())
}

// A part is what a fault takes hold of. Two faults can only overlap if their parts differ.
type part int

const (
	theNetwork part = 1 << iota
	theServer       // of the database
	theGateway      // g
)

var (
	databaseCrash = half{"the database is down", theServer, 0, func(e *episode, _ *gateway) func() {
		e.db.Kill()
		return e.db.Start
	}}
	failover = half{"the database fails over", theServer, lostCommits, (*episode).failOver}
	lock     = half{"the table is locked", theServer, 0, func(e *episode, _ *gateway) func() {
		return e.lockTable("SHARE")
	}}
	// These two wait until new gateways are ready, so the network must work.
	rollout = half{"a rollout replaces all gateways", theGateway | theNetwork, 0, (*episode).rollOut}
	scaling = half{"the cluster scales down to one gateway and up again", theGateway | theNetwork, 0, (*episode).scale}
)

// conditions begin first, and end last.
var conditions = []half{
	{"a gateway is paused", theGateway, split | stuck, func(_ *episode, g *gateway) func() {
		g.pause()
		return g.resume
	}},
	{"a gateway hears the others late", theNetwork, split, disturbs(600*time.Millisecond, towards)},
	{"a gateway is cut off from the others", theNetwork, split, disturbs(never, meshOf)},
	{"a gateway is cut off from the database", theNetwork, 0, disturbs(never, databaseOf)},
	{"a gateway is far from the database", theNetwork, 0, disturbs(300*time.Millisecond, databaseOf)},
	{"the database hangs", theServer, 0, func(e *episode, _ *gateway) func() {
		e.db.Pause()
		return e.db.Resume
	}},
	databaseCrash, failover, lock,
}

// incidents happen during a condition.
var incidents = []half{
	{"that gateway is killed", theGateway, 0, replaces(syscall.SIGKILL, false)},
	{"that gateway is replaced", theGateway, 0, replaces(syscall.SIGTERM, false)},
	{"another gateway is killed", 0, 0, replaces(syscall.SIGKILL, true)},
	{"another gateway is replaced", 0, 0, replaces(syscall.SIGTERM, true)},
	{"the memory overflows", 0, 0, (*episode).flood},
	databaseCrash, failover, lock, rollout, scaling,
}

// overlaps returns a fault for each incident during each condition.
func overlaps() (list []fault) {
	for _, c := range conditions {
		for _, x := range incidents {
			if c.part&x.part != 0 {
				continue
			}
			list = append(list, fault{"while " + c.name + ", " + x.name, c.harm | x.harm, func(e *episode, g *gateway) {
				defer c.begin(e, g)()
				e.linger()
				e.linger()
				end := x.begin(e, g)
				e.linger()
				end()
				e.linger()
			}})
		}
	}
	return list
}

func disturbs(lag time.Duration, links func(g *gateway, from, to string) bool) func(*episode, *gateway) func() {
	return func(e *episode, g *gateway) func() { return e.disturb(lag, links, g) }
}

// replaces returns the beginning of an incident. The condition may keep the new process from
// becoming ready.
func replaces(signal syscall.Signal, isAnother bool) func(*episode, *gateway) func() {
	return func(e *episode, g *gateway) func() {
		if isAnother {
			g = e.other(g)
		}
		begin := e.now()
		e.stop(signal, g)
		if !isAnother || len(e.gateways) == 2 {
			e.trouble(trouble{span{begin, e.now()}, g.Name + " stops", stopped, g.Name})
			e.hadStranger.Store(true)
		}
		e.launch(g)
		return func() { eventually(2*time.Second, g.serves) }
	}
}

// rollOut replaces the gateways one at a time, with no calm in between.
func (e *episode) rollOut(*gateway) (end func()) {
	for _, i := range e.rand.Perm(len(e.gateways)) {
		e.restart(syscall.SIGTERM, e.gateways[i])
	}
	return func() {}
}

// scale stops all other gateways together. up starts them together.
func (e *episode) scale(g *gateway) (up func()) {
	others := slices.DeleteFunc(slices.Clone(e.gateways), func(other *gateway) bool { return other == g })
	var stopping sync.WaitGroup
	for _, other := range others { // one call for all would excuse a slow stop, as if no gateway were left
		stopping.Go(func() { e.stop(syscall.SIGTERM, other) })
	}
	stopping.Wait()
	e.linger()
	return func() {
		e.launch(others...)
		for _, other := range others {
			e.await(other.Name+" is ready", other.serves)
		}
	}
}

// flood publishes as much as the memory holds, on another gateway.
func (e *episode) flood(g *gateway) (end func()) {
	other := e.other(g)
	fill := func() { e.fill(other, 100) }
	together(slices.Repeat([]func(){fill}, historyBytes/100_000)...)
	return func() {}
}
