package chaos

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// A gateway keeps its name when its process is replaced.
type gateway struct {
	*gatewaytest.Node
	advertised string // the address of its proxy; empty outside the mesh

	isWanted bool // from launch until stop
	running  sync.WaitGroup
	born     atomic.Int64 // a moment
	// ready is set once its process has been ready, and paused while a fault has stopped it.
	ready, paused atomic.Bool
}

// launch starts the processes of gateways, and their proxies for as long as these run.
func (c *cluster) launch(gateways ...*gateway) {
	var nodes []*gatewaytest.Node
	stopProxy := map[*gateway]func(){}
	for _, g := range gateways {
		log, err := os.OpenFile(g.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		require.NoError(c.t, err)
		fmt.Fprintf(log, "--- started at %s\n", seconds(c.now()))
		require.NoError(c.t, log.Close())
		stopProxy[g] = func() {}
		if g.advertised != "" {
			stopProxy[g], err = c.net.proxy(g.advertised, g.Name, g.Mesh)
			require.NoError(c.t, err)
		}
		g.born.Store(int64(c.now()))
		g.ready.Store(false)
		nodes = append(nodes, g.Node)
	}
	gatewaytest.Launch(nodes...)
	for _, g := range gateways {
		g.isWanted = true
		g.running.Go(func() {
			<-g.Process().Done
			stopProxy[g]()
		})
		g.running.Go(func() { c.watch(g) })
	}
}

func (g *gateway) hasExited() bool { return g.Process().HasExited() }

// watch notices when a gateway is ready, and when the machine keeps it or the proxies from running.
func (c *cluster) watch(g *gateway) {
	begin := c.now()
	for !g.hasExited() && c.get(g, "/readyz") == "" {
		time.Sleep(50 * time.Millisecond)
	}
	c.trouble(trouble{span{begin, c.now()}, g.Name + " starts", started, g.Name})
	g.ready.Store(true)
	stall := stuck
	if len(c.gateways) > 1 {
		stall |= split
	}
	for !g.hasExited() {
		since := c.now()
		time.Sleep(100 * time.Millisecond)
		c.get(g, "/healthz")
		c.slow(g.Name+" does not answer", stall, since, time.Second)
	}
}

func (g *gateway) serves() bool { return g.ready.Load() && !g.hasExited() }

// run starts gateways, and waits until they are ready.
func (c *cluster) run(gateways ...*gateway) {
	c.launch(gateways...)
	for _, g := range gateways {
		c.await(g.Name+" is ready", g.serves)
		isBlind := strings.Contains(g.Process().Output(), "starting without the archive's latest messages")
		if isBlind && !c.report.isSeveral.Swap(true) {
			c.t.Logf("%s the database was too slow for the start of %s, which is a second failure", seconds(c.now()), g.Name)
		}
	}
}

// stop signals gateways, and waits until they have exited.
func (c *cluster) stop(signal syscall.Signal, gateways ...*gateway) {
	begin := c.now()
	for _, g := range gateways {
		g.ready.Store(false)
		if g.isWanted {
			_ = g.Process().Signal(signal)
		}
	}
	for _, g := range gateways {
		if g.isWanted && !eventually(patience, g.hasExited) {
			c.judge(healing).that(false, nil, "%s does not stop", g.Name)
			g.Process().Kill()
		}
		g.running.Wait()
		g.isWanted = false
		if signal == syscall.SIGKILL {
			c.trouble(trouble{span{begin, c.now()}, g.Name + " is killed", crashed, g.Name})
		}
	}
	if len(gateways) == len(c.gateways) {
		c.slow("gateways stop without waiting for the database or each other", crashed|broken, begin, 5*time.Second)
	}
}

// revive starts the processes that have exited without being told to, as Kubernetes does.
func (c *cluster) revive() {
	if crash := c.pooler.Crash(); crash != "" { // before 1.21, canceling a statement can cause that
		c.t.Logf("%s PgBouncer has crashed: %s", seconds(c.now()), crash)
		c.pooler.Start()
	}
	for _, g := range c.gateways {
		if !g.isWanted || !g.hasExited() {
			continue
		}
		g.running.Wait()
		if !strings.Contains(g.Process().Output(), "restarting: the other gateways did not hear from this one") {
			c.t.Fatalf("%s has crashed:\n%s", g.Name, g.Process().Tail())
		}
		var since moment
		if calms := c.snapshot().calms; len(calms) > 0 {
			since = calms[len(calms)-1].answered
		}
		c.t.Logf("%s %s was given up", seconds(c.now()), g.Name)
		c.trouble(trouble{span{since, c.now()}, g.Name + " is given up", split | givenUp, ""})
		c.hadExternalWriter.Store(true)
		c.launch(g)
	}
}

// slow records that the machine has caused a fault, if something has taken longer than the docs
// allow.
func (c *cluster) slow(name string, h harm, since moment, limit time.Duration) {
	if now := c.now(); now-since > limit {
		c.trouble(trouble{span{since, now}, name, h, ""})
	}
}

// get returns a page of the admin port, or nothing if it fails.
func (c *cluster) get(g *gateway, path string) string {
	response, err := c.http.Get("http://" + g.Admin() + path)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return ""
	}
	return string(body) + "\n"
}

// metric returns the highest value of a metric, or -1.
func metric(page, name string) float64 {
	highest := -1.0
	for _, match := range regexp.MustCompile(`\nstarling_`+name+`(?:\{.*\})? (.*)`).FindAllStringSubmatch(page, -1) {
		value, _ := strconv.ParseFloat(match[1], 64)
		highest = max(highest, value)
	}
	return highest
}
