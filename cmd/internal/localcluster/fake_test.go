package localcluster

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/internal/lifeline"
)

// TestMain lets the test binary act as a gateway or as a `starling up` that tests can kill.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 {
		switch os.Args[1] {
		case "fake-gateway":
			os.Exit(fakeGateway(os.Args[2:]))
		case "fake-up":
			os.Exit(fakeUp())
		}
	}
	os.Exit(m.Run())
}

// behaviorDir names the directory whose files control fake gateways: <node>.crash,
// <node>.fail-once, <node>.late, <node>.unready, <node>.silent, <node>.draining and <node>.deaf.
const behaviorDir = "FAKE_GATEWAY_BEHAVIOR"

func behaves(node, how string) bool {
	_, err := os.Stat(filepath.Join(os.Getenv(behaviorDir), node+"."+how))
	return err == nil
}

func fakeGateway(args []string) int {
	flags := pflag.NewFlagSet("fake-gateway", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	node := flags.String("node-name", "", "")
	listen := flags.String("listen", "", "")
	admin := flags.String("admin-listen", "", "")
	dir := flags.String("supervisor-dir", "", "")
	if err := flags.Parse(args); err != nil || os.Getenv("STARLING_SPEC") == "" {
		return 2
	}
	fmt.Println(*node, "starting")
	if behaves(*node, "crash") {
		fmt.Print("fatal error in ", *node) // without a newline
		return 3
	}
	if behaves(*node, "fail-once") {
		_ = os.Remove(filepath.Join(os.Getenv(behaviorDir), *node+".fail-once"))
		return 4
	}
	if behaves(*node, "late") {
		fmt.Println("admin", *admin)
		waitFor(func() bool { return !behaves(*node, "late") })
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	lifeline.Follow(os.Stdin, *dir, stop)
	go serveFake(*listen, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, *node) })
	var polls atomic.Int32
	go serveFake(*admin, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(overview.PIDHeader, fmt.Sprint(os.Getpid()))
		switch {
		case behaves(*node, "silent"):
			panic(http.ErrAbortHandler)
		case r.URL.Path == "/status":
			_, _ = fmt.Fprintf(w, `{"connections":%d,"members":2,"draining":%t,"peers":[`+
				`{"linkedIn":true,"linkedOut":true},{"linkedIn":true,"linkedOut":true},{"linkedIn":true}]}`,
				polls.Add(1), behaves(*node, "draining"))
		case behaves(*node, "unready"), behaves(*node, "draining"):
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	<-ctx.Done()
	waitFor(func() bool { return !behaves(*node, "deaf") })
	return 0
}

func serveFake(address string, handler http.HandlerFunc) {
	server := &http.Server{Addr: address, Handler: handler, ReadHeaderTimeout: time.Minute}
	fmt.Println(server.ListenAndServe())
	os.Exit(5)
}

// fakeUp runs three fake gateways until it is killed, and prints their events.
func fakeUp() int {
	program, err := os.Executable()
	if err != nil {
		return 1
	}
	err = Run(context.Background(), Options{
		Cluster: testCluster(3), Command: []string{program, "fake-gateway"}, Listen: "127.0.0.1:0", View: printer{},
	})
	fmt.Println(err)
	return 1
}

type printer struct{}

func (printer) Listening(address string) { fmt.Println("listening", address) }
func (printer) Page(string)              {}
func (printer) Event(text string)        { fmt.Println("event", text) }
func (printer) Log(string, string)       {}

func (printer) Update(gateways []Gateway) {
	pids := make([]string, len(gateways))
	for i, g := range gateways {
		if g.State != StateReady {
			return
		}
		pids[i] = fmt.Sprint(g.PID)
	}
	fmt.Println("ready", strings.Join(pids, " "))
}

func testCluster(replicas int) *manifest.Cluster {
	return &manifest.Cluster{
		Name: "chat", Replicas: replicas,
		Settings: settings.Settings{Auth: settings.Auth{Type: settings.Anonymous}, Demo: true},
	}
}
