package localcluster

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

const patience = time.Minute

// A recorder is a view that records what it receives.
type recorder struct {
	mu       sync.Mutex
	address  string
	events   []string
	logs     []string
	gateways []Gateway
	states   []State // that any gateway has had
}

func (r *recorder) Listening(address string) { r.record(func() { r.address = address }) }
func (r *recorder) Page(url string)          { r.Event("page " + url) }
func (r *recorder) Event(text string)        { r.record(func() { r.events = append(r.events, text) }) }

func (r *recorder) Log(gateway, line string) {
	r.record(func() { r.logs = append(r.logs, gateway+": "+line) })
}

func (r *recorder) Update(gateways []Gateway) {
	r.record(func() {
		r.gateways = slices.Clone(gateways)
		for _, g := range gateways {
			r.states = append(r.states, g.State)
		}
	})
}

func (r *recorder) record(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

func (r *recorder) look() (gateways []Gateway, events string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.gateways), strings.Join(r.events, "\n")
}

func (r *recorder) saw(state State) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Contains(r.states, state)
}

func (r *recorder) allReady() bool {
	gateways, _ := r.look()
	return len(gateways) > 0 && !slices.ContainsFunc(gateways, func(g Gateway) bool { return g.State != StateReady })
}

// running is a cluster of fake gateways.
type running struct {
	*recorder
	t        *testing.T
	behavior string
	temp     string
	stop     func() error
}

// startFakes runs a cluster of fake gateways until the test ends. Each behavior is the name of a
// file in behaviorDir.
func startFakes(t *testing.T, replicas int, behavior ...string) running {
	t.Helper()
	run := running{recorder: &recorder{}, t: t, behavior: t.TempDir(), temp: t.TempDir()}
	var killMargin time.Duration // the default is long enough
	if slices.ContainsFunc(behavior, func(name string) bool { return strings.HasSuffix(name, ".deaf") }) {
		killMargin = 100 * time.Millisecond
	}
	t.Setenv(behaviorDir, run.behavior)
	t.Setenv("TMPDIR", run.temp)
	for _, name := range behavior {
		run.behave(name)
	}
	program, err := os.Executable()
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() {
		result <- Run(ctx, Options{
			Cluster: testCluster(replicas), Command: []string{program, "fake-gateway"}, Listen: "127.0.0.1:0",
			View: run.recorder, KillMargin: killMargin,
		})
	}()
	run.stop = sync.OnceValue(func() error {
		cancel()
		return <-result
	})
	t.Cleanup(func() { _ = run.stop() })
	return run
}

func (r running) behave(name string) {
	r.t.Helper()
	require.NoError(r.t, os.WriteFile(filepath.Join(r.behavior, name), nil, 0o600))
}

func (r running) eventually(what string, condition func() bool) {
	r.t.Helper()
	if !waitFor(condition) {
		gateways, events := r.look()
		require.Fail(r.t, what, "gateways: %+v\nevents:\n%s", gateways, events)
	}
}

func waitFor(condition func() bool) bool {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

// whoAnswers sends n requests through the proxy and returns the names of the gateways that
// answered, sorted.
func (r running) whoAnswers(n int) []string {
	seen := map[string]bool{}
	for range n {
		client := http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
		response, err := client.Get("http://" + r.address)
		require.NoError(r.t, err)
		body, err := io.ReadAll(response.Body)
		require.NoError(r.t, err)
		_ = response.Body.Close()
		seen[string(body)] = true
	}
	var names []string
	for name := range seen {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// alive reports whether a process is running. Zombies do not count.
func alive(pid int) bool {
	if syscall.Kill(pid, 0) != nil {
		return false
	}
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	return err != nil || !strings.Contains(string(stat), ") Z ")
}

// checkOpenFiles fails the test if it leaves files or sockets open. It only works on Linux.
func checkOpenFiles(t *testing.T) {
	t.Helper()
	open := func(except []string) (files []string) {
		paths, _ := filepath.Glob("/proc/self/fd/*")
		for _, path := range paths {
			file, err := os.Readlink(path)
			if err == nil && !strings.HasPrefix(file, "anon_inode:") && !slices.Contains(except, file) {
				files = append(files, file)
			}
		}
		return files
	}
	before, percent := open(nil), debug.SetGCPercent(-1) // the collector would close them
	t.Cleanup(func() {
		defer debug.SetGCPercent(percent)
		waitFor(func() bool { return len(open(before)) == 0 })
		require.Empty(t, open(before))
	})
}

func TestRunStartsNothingOnceItIsStopped(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.NoError(t, Run(ctx, Options{Cluster: testCluster(1), Listen: "127.0.0.1:0", View: &recorder{}}))
}

func TestRunServesAndCleansUp(t *testing.T) {
	run := startFakes(t, 3)
	run.eventually("all gateways become ready", run.allReady)
	require.Equal(t, []string{"gateway-1", "gateway-2", "gateway-3"}, run.whoAnswers(9))
	run.eventually("counters are updated", func() bool {
		gateways, events := run.look()
		return strings.Contains(events, "page ") &&
			gateways[0].Connections > 0 && gateways[0].Members == 2 && gateways[0].Peers == 2
	})
	gateways, events := run.look()
	require.Contains(t, events, "3 of 3 gateways are ready; clients connect to ws://"+run.address+"/ws\n")
	require.Contains(t, events, "page http://"+run.address+"/")
	require.Contains(t, events, "the dashboard is at http://127.0.0.1:")
	require.Contains(t, events, "gateway-1 is ready")
	keys, err := filepath.Glob(filepath.Join(run.temp, "starling-up-*", "mesh-key"))
	require.NoError(t, err)
	require.Len(t, keys, 1)
	require.Contains(t, events, "logs are in "+filepath.Join(filepath.Dir(keys[0]), "logs"))

	for _, g := range gateways {
		group, err := syscall.Getpgid(g.PID)
		require.NoError(t, err)
		require.Equal(t, g.PID, group, "Ctrl-C must not reach it")
	}
	require.NoError(t, run.stop())
	for _, g := range gateways {
		require.False(t, alive(g.PID), "%s is still running", g.Name)
	}
	left, err := os.ReadDir(run.temp)
	require.NoError(t, err)
	require.Empty(t, left)
	_, err = net.Dial("tcp", run.address)
	require.Error(t, err)
	after, events := run.look()
	require.Equal(t, StateStopped, after[0].State)
	require.Contains(t, events, "stopping 3 gateways")
	require.True(t, strings.HasSuffix(events, "\nstopped"), events)
	require.NotContains(t, events, "killed")
	require.True(t, run.saw(StateStopping))
}

func TestRunRestartsAKilledGateway(t *testing.T) {
	run := startFakes(t, 2)
	run.eventually("all gateways become ready", run.allReady)
	before, _ := run.look()
	require.NoError(t, syscall.Kill(before[0].PID, syscall.SIGKILL))
	run.eventually("gateway-1 restarts", func() bool {
		now, _ := run.look()
		return run.allReady() && now[0].PID != before[0].PID
	})
	now, events := run.look()
	require.Equal(t, before[0].Address, now[0].Address, "it must keep its ports, so that its peers find it")
	require.Equal(t, before[1].PID, now[1].PID, "the other gateway must keep running")
	require.Contains(t, events, "gateway-1 exited (signal: killed), restarting in ")
	require.True(t, run.saw(StateRestarting))
	require.Equal(t, []string{"gateway-1", "gateway-2"}, run.whoAnswers(8))

	require.NoError(t, syscall.Kill(now[0].PID, syscall.SIGTERM))
	run.eventually("it also restarts after a clean exit", func() bool {
		_, events := run.look()
		return strings.Contains(events, "gateway-1 exited (exit status 0), restarting in ")
	})
}

func TestRunStopsWhenAGatewayCannotStart(t *testing.T) {
	run := startFakes(t, 2, "gateway-2.crash")
	run.eventually("the cluster gives up", func() bool {
		_, events := run.look()
		return strings.Contains(events, "stopping 2 gateways")
	})
	err := run.stop()
	require.EqualError(t, err, "gateway-2 failed to start 5 times in a row (exit status 3); last log lines:\n"+
		"  gateway-2 starting\n  fatal error in gateway-2")
	gateways, _ := run.look()
	require.Zero(t, gateways[0].PID)
	left, err := os.ReadDir(run.temp)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestRunRetriesOnOtherPorts(t *testing.T) {
	checkOpenFiles(t)
	run := startFakes(t, 1, "gateway-1.fail-once")
	run.eventually("the second start succeeds", run.allReady)
	gateways, events := run.look()
	require.Contains(t, events, "gateway-1 exited (exit status 4)")
	started := slices.DeleteFunc(strings.Split(events, "\n"), func(e string) bool {
		return !strings.Contains(e, " started, pid")
	})
	require.Equal(t, lastWord(started[len(started)-1]), gateways[0].Address)
	require.NotEqual(t, lastWord(started[0]), lastWord(started[1]))
	require.False(t, run.saw(StateStopped))
}

func TestRunNeverTakesAnotherProcessForItsGateway(t *testing.T) {
	run := startFakes(t, 2, "gateway-2.late")
	var admin string
	run.eventually("the gateway has got its ports", func() bool {
		run.record(func() { _, admin, _ = strings.Cut(strings.Join(run.logs, "\n"), "gateway-2: admin ") })
		return admin != ""
	})
	admin = strings.Fields(admin)[0]
	var polls atomic.Int32
	other := &http.Server{Addr: admin, ReadHeaderTimeout: patience}
	other.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		polls.Add(1)
		w.Header().Set(overview.PIDHeader, strconv.Itoa(os.Getpid()))
		_, _ = io.WriteString(w, `{"connections":99}`)
	})
	var serving sync.WaitGroup
	defer serving.Wait()
	defer other.Close()
	serving.Go(func() { _ = other.ListenAndServe() })
	run.eventually("the other process responds", func() bool { return polls.Load() > statusEvery+1 })
	gateways, events := run.look()
	require.NotContains(t, events, "gateway-2 is ready")
	require.Equal(t, StateStarting, gateways[1].State)
	require.Zero(t, gateways[1].Connections)

	require.NoError(t, os.Remove(filepath.Join(run.behavior, "gateway-2.late")))
	run.eventually("the gateway starts again with other ports", run.allReady)
	require.Equal(t, []string{"gateway-1", "gateway-2"}, run.whoAnswers(6))
}

func lastWord(text string) string { return text[strings.LastIndexByte(text, ' ')+1:] }

func TestRunSendsClientsOnlyToReadyGateways(t *testing.T) {
	run := startFakes(t, 2)
	run.eventually("all gateways become ready", run.allReady)
	for _, test := range []struct {
		behavior, event string
		state           State
	}{
		{"gateway-1.unready", "gateway-1 is no longer ready", StateNotReady},
		{"gateway-1.draining", "gateway-1 is no longer ready", StateDraining},
		{"gateway-1.silent", "gateway-1 does not respond: ", StateNotReady},
	} {
		run.behave(test.behavior)
		run.eventually(test.behavior, func() bool {
			gateways, events := run.look()
			return gateways[0].State == test.state && strings.Contains(events, test.event)
		})
		require.Equal(t, []string{"gateway-2"}, run.whoAnswers(6))
		require.NoError(t, os.Remove(filepath.Join(run.behavior, test.behavior)))
		run.eventually("it is ready again", run.allReady)
		require.Equal(t, []string{"gateway-1", "gateway-2"}, run.whoAnswers(6))
	}
	_, events := run.look()
	require.Equal(t, 1, strings.Count(events, "clients connect to"), "it must be announced once")
}

func TestRunKillsAGatewayThatDoesNotStop(t *testing.T) {
	run := startFakes(t, 2, "gateway-2.deaf")
	run.eventually("all gateways become ready", run.allReady)
	gateways, _ := run.look()
	require.NoError(t, run.stop())
	require.False(t, alive(gateways[1].PID))
	_, events := run.look()
	require.Contains(t, events, "gateway-2 did not stop in time and was killed")
}

func TestRunReportsAnAddressInUse(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	err = Run(context.Background(), Options{Cluster: testCluster(1), Listen: taken.Addr().String(), View: &recorder{}})
	require.ErrorContains(t, err, taken.Addr().String()+
		" is already in use: stop the other program or choose another address with --listen")
}

func TestRunReportsUnusableOptions(t *testing.T) {
	checkOpenFiles(t)
	logs := t.TempDir()
	t.Chdir(logs)
	require.NoError(t, os.Mkdir(filepath.Join(logs, "gateway-1.log"), 0o700))
	run := func(listen, logs string) error {
		return Run(t.Context(), Options{Cluster: testCluster(1), Listen: listen, LogDir: logs, View: &recorder{}})
	}
	require.EqualError(t, run("127.0.0.1", ""), "--listen: listen tcp: address 127.0.0.1: missing port in address")
	require.ErrorContains(t, run("127.0.0.1:0", os.DevNull), "creating the log directory: ")
	require.ErrorContains(t, run("127.0.0.1:0", logs), "opening the log of gateway-1: open ")
	t.Setenv("TMPDIR", filepath.Join(logs, "missing"))
	require.ErrorContains(t, run("127.0.0.1:0", ""), "creating a private directory: ")
}

func TestRunReportsAMissingProgram(t *testing.T) {
	checkOpenFiles(t)
	t.Setenv("TMPDIR", t.TempDir())
	logs := filepath.Join(t.TempDir(), "logs")
	err := Run(context.Background(), Options{
		Cluster: testCluster(1), Listen: "127.0.0.1:0", View: &recorder{}, LogDir: logs,
		Command: []string{filepath.Join(t.TempDir(), "missing")},
	})
	require.ErrorContains(t, err, "starting gateway-1: ")
	require.ErrorIs(t, err, os.ErrNotExist)
	require.FileExists(t, filepath.Join(logs, "gateway-1.log"))
}

func TestGatewaysCleanUpWhenTheParentIsKilled(t *testing.T) {
	temp := t.TempDir()
	program, err := os.Executable()
	require.NoError(t, err)
	parent := exec.Command(program, "fake-up")
	parent.Env = append(os.Environ(), "TMPDIR="+temp, behaviorDir+"="+temp)
	out, err := parent.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, parent.Start())
	t.Cleanup(func() {
		_ = parent.Process.Kill()
		_ = parent.Wait()
	})
	var pids []int
	for lines := bufio.NewScanner(out); len(pids) == 0; {
		require.True(t, lines.Scan(), "the parent exited: %v", lines.Err())
		if list, ok := strings.CutPrefix(lines.Text(), "ready "); ok {
			for word := range strings.FieldsSeq(list) {
				pid, err := strconv.Atoi(word)
				require.NoError(t, err)
				pids = append(pids, pid)
			}
		}
	}
	require.Len(t, pids, 3)

	require.NoError(t, parent.Process.Kill())
	for _, pid := range pids {
		require.True(t, waitFor(func() bool { return !alive(pid) }), "process %d is still running", pid)
	}
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	require.Empty(t, left)
}
