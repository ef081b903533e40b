package crowd

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/measure"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/proc"
)

var (
	people   = flag.Int("people", 18_000, "how many people chat, in rooms of two")
	duration = flag.Duration("duration", 10*time.Minute, "how long they chat before the restart")
	patience = flag.Duration("patience", 5*time.Minute, "how long they may take to arrive")
	distance = flag.Duration("distance", 0, "how long a round trip to the database takes")
	program  = flag.String("program", "", "path of starling (default: build it)")
)

// earlier is how many messages each room has at the start. Ten minutes later, they fill a page.
const earlier = 30

// A crowd is a gateway with the manifest of `starling init`, its database, and its users.
type crowd struct {
	t       *testing.T
	db      *postgrestest.Server
	gateway *gatewaytest.Node
	secret  string
	words   measure.Vocabulary
	begin   time.Time
	people  []*person

	// mu also protects the messages of all people.
	mu      sync.Mutex
	phase   *phase
	doubled int
}

// A phase has what people have experienced in a part of the test.
type phase struct {
	begin                 time.Time
	deliveries, responses measure.Times
	// inboxes and rooms have the time until each person has loaded theirs.
	inboxes, rooms map[*person]time.Duration
	errors         map[string]int
}

func TestMeasureCrowd(t *testing.T) {
	c := newCrowd(t)
	defer debug.SetGCPercent(debug.SetGCPercent(300)) // the people share the machine with the gateway
	var running, writing sync.WaitGroup
	defer running.Wait()
	defer writing.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	quiet := make(chan struct{})

	measure.Row(t, measure.Count(*people)+" people", "figure", "result")
	c.nextPhase()
	for _, p := range c.people {
		running.Go(func() { p.run(ctx) })
		writing.Go(func() { p.write(ctx, quiet) })
	}
	c.measureArrival("all open the chat at once")
	c.measureChat()

	stopped := time.Now()
	c.with(func(ph *phase) { ph.begin = stopped })
	require.NoError(t, c.gateway.Process().Signal(syscall.SIGTERM))
	require.NoError(t, c.gateway.Process().Wait())
	t.Log("the gateway stopped in", measure.Time(time.Since(stopped)))
	c.logWarnings()
	gatewaytest.Launch(c.gateway)
	gatewaytest.AwaitConnected(t, c.gateway)
	t.Log("it was ready again after", measure.Time(time.Since(stopped)))
	c.measureArrival("the gateway restarts")

	close(quiet)
	defer time.AfterFunc(*patience, cancel).Stop()
	writing.Wait()
	c.checkMessages()
}

func newCrowd(t *testing.T) *crowd {
	t.Helper()
	c := &crowd{t: t, db: measure.Database(t), words: measure.NewVocabulary(), begin: time.Now()}
	require.Zero(t, *people%2, "-people must be even")
	run := func(name string, args ...string) {
		out, err := exec.Command(name, args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	dir, starling := t.TempDir(), *program
	if starling == "" {
		starling = filepath.Join(dir, "starling")
		run("go", "build", "-o", starling, "../../cmd/starling")
	}
	manifest, secrets := filepath.Join(dir, "cluster.yaml"), filepath.Join(dir, ".env")
	url := c.db.URL()
	if *distance > 0 {
		url = strings.Replace(url, c.db.Address, measure.Distant(t, c.db.Address, *distance), 1)
	}
	run(starling, "init", manifest, "--database", url)
	c.secret = c.find(secrets, `TOKEN_SECRET=(.+)`)
	c.gateway = gatewaytest.NewNode(t, "chat", starling, "-f", manifest, "--secrets", secrets, "--mesh-listen=")
	c.gateway.Log = filepath.Join(dir, "log")
	t.Cleanup(c.logWarnings)
	gatewaytest.Launch(c.gateway)
	c.fill()
	for n := range *people {
		c.people = append(c.people, newPerson(c, n))
	}
	return c
}

// fill stores the rooms, and messages that their members have read. It waits until the search has
// finished with the empty table, so that only new messages are indexed.
func (c *crowd) fill() {
	for _, query := range []string{
		"to_regclass('starling.search_state') IS NOT NULL", "count(*) > 0 FROM starling.search_state WHERE channel IS NULL",
	} {
		gatewaytest.Eventually(c.t, func() bool { return c.db.SQL("SELECT " + query)[0] == "t" }, query)
	}
	require.NoError(c.t, c.gateway.Process().Signal(syscall.SIGTERM))
	require.NoError(c.t, c.gateway.Process().Wait())
	c.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships (channel, member, since)
			SELECT 'chat:' || n / 2, 'person-' || n, now() - interval '1 day' FROM generate_series(0, %[1]d - 1) n;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
			SELECT '1-' || n, 'chat:' || n %% %[1]d / 2, now() - interval '25 minutes' + n * interval '1 ms', 1, n,
				'message', 'person-' || n %% %[1]d, '{"text":%[3]q}', 0 FROM generate_series(0, %[2]d - 1) n;
		INSERT INTO starling.reads SELECT member, channel, mid, at, boot, number FROM starling.memberships s, LATERAL (
			SELECT mid, at, boot, number FROM starling.messages WHERE channel = s.channel ORDER BY at DESC LIMIT 1) m`,
		*people, *people/2*earlier, c.words.Text(0)))
	c.db.SQL("VACUUM ANALYZE")
	c.db.SQL("CHECKPOINT")
	gatewaytest.Launch(c.gateway)
	gatewaytest.AwaitConnected(c.t, c.gateway)
}

// find returns the first group of a pattern in a file.
func (c *crowd) find(path, pattern string) string {
	text, err := os.ReadFile(path)
	require.NoError(c.t, err)
	match := regexp.MustCompile(pattern).FindSubmatch(text)
	require.NotNil(c.t, match, pattern)
	return string(match[1])
}

// nextPhase begins a phase, and returns the one that has ended.
func (c *crowd) nextPhase() (ended *phase) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ended, c.phase = c.phase, &phase{
		begin: time.Now(), errors: map[string]int{},
		inboxes: map[*person]time.Duration{}, rooms: map[*person]time.Duration{},
	}
	return ended
}

// with calls a function with the current phase, while it holds the lock.
func (c *crowd) with(use func(*phase)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	use(c.phase)
}

// await waits until nothing is missing, and returns how much still is when its patience ends.
func (c *crowd) await(count func(*phase) int) (missing int) {
	for begin := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		c.with(func(ph *phase) { missing = count(ph) })
		if missing == 0 || time.Since(begin) > *patience {
			return missing
		}
	}
}

// watchCPU returns a function that reports the CPU usage since this call.
func (c *crowd) watchCPU() (report func()) {
	if *distance > 0 { // the relay would count as a client
		return func() {}
	}
	read := func() []time.Duration {
		gateway, err := proc.Read(c.gateway.Process().PID)
		require.NoError(c.t, err)
		own, err := proc.Read(os.Getpid())
		require.NoError(c.t, err)
		return []time.Duration{gateway.CPU, measure.DatabaseCPU(c.t, c.db), own.CPU}
	}
	begin, before := time.Now(), read()
	return func() {
		var cores []string
		for i, used := range read() {
			cores = append(cores, measure.Number((used-before[i]).Seconds()/time.Since(begin).Seconds()))
		}
		measure.Row(c.t, "", "CPU of the gateway / database / clients", strings.Join(cores, " / ")+" cores")
	}
}

func (c *crowd) measureArrival(title string) {
	reportCPU := c.watchCPU()
	missing := c.await(func(ph *phase) int { return 2*len(c.people) - len(ph.inboxes) - len(ph.rooms) })
	ph := c.nextPhase()
	var times measure.Times
	for _, p := range c.people {
		times = append(times, max(ph.inboxes[p], ph.rooms[p]))
	}
	measure.Row(c.t, title, "time until half / all have their inbox and room", times.Percentile(50)+" / "+times.Percentile(100))
	reportCPU()
	c.reportMemoryAndErrors(ph)
	require.Zero(c.t, missing, "only %d inboxes and %d rooms have loaded", len(ph.inboxes), len(ph.rooms))
}

func (c *crowd) measureChat() {
	// Collecting the garbage of all people stalls them, which would count as the gateway's latency.
	runtime.GC()
	defer runtime.GC()
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(8 << 30))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	time.Sleep(time.Second)
	c.with(func(ph *phase) { ph.deliveries, ph.responses = nil, nil })
	reportCPU := c.watchCPU()
	time.Sleep(*duration)
	ph := c.nextPhase()
	require.NotEmpty(c.t, ph.deliveries)
	title := fmt.Sprintf("they chat for %s minutes", measure.Number(duration.Minutes()))
	measure.Row(c.t, title, "messages per second", measure.Number(float64(len(ph.responses))/duration.Seconds()))
	measure.Row(c.t, "", "delivery, p50 / p99", ph.deliveries.Percentile(50)+" / "+ph.deliveries.Percentile(99))
	measure.Row(c.t, "", "response to a publish, p50 / p99", ph.responses.Percentile(50)+" / "+ph.responses.Percentile(99))
	reportCPU()
	c.reportMemoryAndErrors(ph)
}

func (c *crowd) reportMemoryAndErrors(ph *phase) {
	dir := fmt.Sprint("/proc/", c.gateway.Process().PID)
	peak, err := strconv.ParseFloat(c.find(dir+"/status", `VmHWM:\s*(\d+) kB`), 64)
	require.NoError(c.t, err)
	measure.Row(c.t, "", "the gateway's peak memory since its start", measure.Number(peak/1024)+" MiB")
	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(ph.errors)) {
		kinds = append(kinds, measure.Count(ph.errors[kind])+" × "+kind)
	}
	if kinds == nil {
		kinds = []string{"none"}
	}
	c.t.Log("errors that the clients handled:", strings.Join(kinds, ", "))
}

// checkMessages checks that each message has reached the other person and the table, once.
func (c *crowd) checkMessages() {
	rows := map[string]int{}
	for _, row := range c.db.SQL("SELECT concat(sender, ' ', payload->>'sent') FROM starling.messages WHERE boot <> 1") {
		rows[row]++
	}
	var sent, doubled int
	lost := c.await(func(*phase) (lost int) {
		sent, doubled = 0, c.doubled
		for n, p := range c.people {
			for _, at := range p.sent {
				stored := rows[fmt.Sprintf("%s %d", p.member, at)]
				sent, doubled = sent+1, doubled+max(0, stored-1)
				if _, isShown := c.people[n^1].shown[at]; !isShown || stored == 0 {
					lost++
				}
			}
		}
		return lost
	})
	measure.Row(c.t, "the whole run", "messages sent / lost / doubled",
		measure.Count(sent)+" / "+measure.Count(lost)+" / "+measure.Count(doubled))
	assert.Zero(c.t, lost, "lost messages")
	assert.Zero(c.t, doubled, "doubled messages")
}

// logWarnings shows the gateway's first warning of each kind.
func (c *crowd) logWarnings() {
	seen, warning := map[string]bool{}, regexp.MustCompile(`level=(?:WARN|ERROR) msg="([^"]*)".*`)
	for _, match := range warning.FindAllStringSubmatch(c.gateway.Process().Output(), -1) {
		if !seen[match[1]] {
			c.t.Log(match[0])
		}
		seen[match[1]] = true
	}
}
