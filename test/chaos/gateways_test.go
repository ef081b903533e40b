package chaos

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
)

// A gateway keeps its name and addresses when its process is replaced.
type gateway struct {
	name, address, admin, mesh string
	advertised                 string // the address of its proxy; empty outside the mesh

	process   *os.Process // nil after stop
	running   sync.WaitGroup
	pid, born atomic.Int64 // born is a moment
	// ready is set once its process has been ready, and paused while a fault has stopped it.
	ready, paused, exited atomic.Bool
}

func (c *cluster) logOf(g *gateway) string { return filepath.Join(c.logs, g.name+".log") }

// launch starts a gateway's process, and its proxy for as long as that runs.
func (c *cluster) launch(g *gateway) {
	log, err := os.OpenFile(c.logOf(g), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	require.NoError(c.t, err)
	fmt.Fprintf(log, "--- started at %s\n", seconds(c.now()))
	cmd := exec.Command(c.program, "gateway", "-f", filepath.Join(c.dir, "cluster.yaml"), "--secrets", c.dir,
		"--node-name", g.name, "--listen", g.address, "--admin-listen", g.admin, "--mesh-listen", g.mesh)
	cmd.Stdout, cmd.Stderr = log, log
	stopProxy := func() {}
	if g.advertised != "" {
		var peers []string
		for _, peer := range c.gateways {
			peers = append(peers, peer.advertised)
		}
		cmd.Args = append(cmd.Args, "--mesh-advertise", g.advertised, "--join", strings.Join(peers, ","))
		stopProxy, err = c.net.proxy(g.advertised, g.name, g.mesh)
		require.NoError(c.t, err)
	}
	g.born.Store(int64(c.now()))
	g.ready.Store(false)
	g.exited.Store(false)
	require.NoError(c.t, cmd.Start())
	g.process = cmd.Process
	g.pid.Store(int64(cmd.Process.Pid))
	g.running.Go(func() {
		_ = cmd.Wait()
		_ = log.Close()
		g.exited.Store(true)
		stopProxy()
	})
	g.running.Go(func() { c.watch(g) })
}

// watch notices when a gateway is ready, and when the machine keeps it or the proxies from running.
func (c *cluster) watch(g *gateway) {
	for !g.exited.Load() && c.get(g, "/readyz") == "" {
		time.Sleep(50 * time.Millisecond)
	}
	g.ready.Store(true)
	for !g.exited.Load() {
		since := c.now()
		time.Sleep(100 * time.Millisecond)
		c.get(g, "/healthz")
		c.slow(g.name+" does not answer", split, since, time.Second)
	}
}

func (g *gateway) serves() bool { return g.ready.Load() && !g.exited.Load() }

// run starts gateways, and waits until they are ready.
func (c *cluster) run(gateways ...*gateway) {
	begin := c.now()
	for _, g := range gateways {
		c.launch(g)
	}
	for _, g := range gateways {
		c.await(g.name+" is ready", g.serves)
	}
	if len(gateways) > 1 {
		c.slow("gateways start without waiting for the database or each other", broken, begin, 4*time.Second)
	}
}

// stop signals gateways, and waits until they have exited.
func (c *cluster) stop(signal syscall.Signal, gateways ...*gateway) {
	begin := c.now()
	for _, g := range gateways {
		g.ready.Store(false)
		if g.process != nil {
			_ = g.process.Signal(signal)
		}
	}
	for _, g := range gateways {
		if g.process != nil && !eventually(patience, g.exited.Load) {
			c.judge(healing).that(false, nil, "%s does not stop", g.name)
			_ = g.process.Kill()
		}
		g.running.Wait()
		g.process = nil
		if signal == syscall.SIGKILL {
			c.trouble(trouble{span{begin, c.now()}, g.name + " is killed", crashed, g.name})
		}
	}
	if len(gateways) > 1 {
		c.slow("gateways stop without waiting for the database or each other", crashed|broken, begin, 5*time.Second)
	}
}

// revive starts the gateways that have exited without being told to, as Kubernetes does.
func (c *cluster) revive() {
	for _, g := range c.gateways {
		if g.process == nil || !g.exited.Load() {
			continue
		}
		g.running.Wait()
		log, _ := os.ReadFile(c.logOf(g))
		log = log[bytes.LastIndex(log, []byte("--- started")):]
		if !bytes.Contains(log, []byte("restarting: the other gateways did not hear from this one")) {
			c.t.Fatalf("%s has crashed:\n%s", g.name, log[max(0, len(log)-8000):])
		}
		var since moment
		if calms := c.snapshot().calms; len(calms) > 0 {
			since = calms[len(calms)-1].answered
		}
		c.t.Logf("%s %s was given up", seconds(c.now()), g.name)
		c.trouble(trouble{span{since, c.now()}, g.name + " is given up", split | givenUp, ""})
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
	response, err := c.http.Get("http://" + g.admin + path)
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
