package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/gateways"
	"github.com/starling-realtime/starling/internal/freeport"
)

// start starts the nodes of a system on 127.0.0.1.
func (o *options) start(ctx context.Context, name string, s *bench.Scenario) (bench.Server, func() error, error) {
	if s.App {
		return o.startApp(ctx, name, s)
	}
	if name == "starling" || name == baselineName {
		return o.startStarling(ctx, name, s)
	}
	dir, err := os.MkdirTemp("", "starling-compare-")
	if err != nil {
		return bench.Server{}, nil, err
	}
	group := &processes{dir: dir}
	server := bench.Server{Name: name, Dialect: name, Version: o.version(ctx, name)}
	redis := ""
	if o.nodes > 1 || name == redisName {
		if redis, err = group.redis(ctx); err != nil {
			return server, nil, errors.Join(err, group.close())
		}
		server.PIDs = append(server.PIDs, group.pid())
	}
	for range o.nodes {
		address, err := o.startNode(ctx, name, group, redis, s)
		if err != nil {
			return server, nil, errors.Join(err, group.close())
		}
		server.Addresses = append(server.Addresses, "ws://"+address)
		server.PIDs = append(server.PIDs, group.pid())
	}
	return server, group.close, nil
}

// version returns the version of another system, or "" if it is unknown.
func (o *options) version(ctx context.Context, name string) string {
	switch name {
	case "socketio":
		return "4.8.4" // installed by hack/bench/compare.sh
	case "centrifugo", redisName:
		text, _ := exec.CommandContext(ctx, o.centrifugo, "version").Output()
		return string(bytes.TrimSpace(text))
	}
	return ""
}

const (
	// redisName is Centrifugo with Redis, even on one node.
	redisName = "centrifugo+redis"
	// baselineName is another build of Starling.
	baselineName = "baseline"
	// filledName is Starling with large tables: see [database.fill].
	filledName = "filled"
	// librariesName is Starling with the requests of its client libraries, and tinodeLibrariesName
	// Tinode with the same ones.
	librariesName, tinodeLibrariesName = "libraries", "tinode+libraries"
	// initName is like librariesName, with the manifest from `starling init`.
	initName = "init"
	// repliesName is Starling's dialect with replies to publishes.
	repliesName = "starling-replies"
	// appName is Starling's dialect for a whole chat.
	appName = "starling-app"
)

func (o *options) startStarling(
	ctx context.Context, name string, s *bench.Scenario, extra ...string,
) (bench.Server, func() error, error) {
	flags := []string{
		fmt.Sprintf("--set=capacity={connections: %d, joinsPerSecond: 1000000, acceptPerSecond: 1000000, "+
			"acceptQueue: 100000}", s.Connections()+1000),
	}
	if name != initName {
		flags = append(flags, "--anonymous")
	}
	if s.Missed() > 0 {
		flags = append(flags, gateways.KeepHistory)
	}
	if s.History {
		flags = append(flags, gateways.DefaultHistory)
	}
	program := o.starling
	if name == baselineName {
		program = o.baseline
	}
	set, err := gateways.Start(ctx, o.nodes, []string{program, "gateway"}, append(flags, extra...))
	if err != nil {
		return bench.Server{}, nil, err
	}
	server := bench.Server{Name: name, Dialect: name}
	if s.Replies {
		server.Dialect = repliesName
	}
	for _, g := range set.All {
		server.Addresses = append(server.Addresses, g.Address)
		server.PIDs = append(server.PIDs, g.PID)
	}
	return server, set.Close, nil
}

func (o *options) startNode(
	ctx context.Context, name string, group *processes, redis string, s *bench.Scenario,
) (string, error) {
	port, err := freePort()
	if err != nil {
		return "", err
	}
	address := net.JoinHostPort("127.0.0.1", port)
	if name == bareName {
		return startBare(ctx, group, port)
	}
	if name == "socketio" {
		env := []string{"PORT=" + port, "REDIS=" + redis, "NODE_ENV=production"}
		return address, group.start(ctx, address, env, "node", filepath.Join(o.socketio, "server.mjs"))
	}
	channels, engine := map[string]any{}, map[string]any{}
	if o.work == "idle" {
		channels["presence"], channels["join_leave"], channels["force_push_join_leave"] = true, true, true
	}
	if s.Missed() > 0 || s.History {
		channels["history_size"], channels["history_ttl"], channels["force_recovery"] = max(100, s.Missed()), "5m", true
	}
	if redis != "" {
		engine["type"], engine["redis"] = "redis", map[string]any{"address": []string{redis}}
	}
	config := map[string]any{
		"client": map[string]any{
			"insecure": true, "channel_limit": 1000, "user_connection_limit": 0, "connection_limit": s.Connections() + 1000,
		},
		"http_server": map[string]any{"address": "127.0.0.1", "port": port}, "log": map[string]any{"level": "error"},
		"channel": map[string]any{"without_namespace": channels}, "engine": engine,
		"websocket":   map[string]any{"use_write_buffer_pool": true, "read_buffer_size": 1024},
		"usage_stats": map[string]any{"disabled": true},
	}
	text, err := json.Marshal(config)
	if err != nil {
		return "", err
	}
	file := filepath.Join(group.dir, "centrifugo-"+port+".json")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", err
	}
	return address, group.start(ctx, address, nil, o.centrifugo, "--config="+file)
}

// processes are started and stopped together.
type processes struct {
	dir string
	all []*process
}

// A process is a running program. Its output may be read once done is closed.
type process struct {
	cmd    *exec.Cmd
	output bytes.Buffer
	done   chan struct{}
}

func (p *processes) redis(ctx context.Context) (string, error) {
	port, err := freePort()
	if err != nil {
		return "", err
	}
	address := net.JoinHostPort("127.0.0.1", port)
	return address, p.start(ctx, address, nil,
		"redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", "--appendonly", "no")
}

// start starts a program and waits until it is listening.
func (p *processes) start(ctx context.Context, address string, env []string, argv ...string) error {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env = append(os.Environ(), env...)
	return p.startCommand(ctx, address, cmd)
}

// startCommand is like start, for a command with a context. Its Cancel must end the program.
func (p *processes) startCommand(ctx context.Context, address string, cmd *exec.Cmd) error {
	one := &process{cmd: cmd, done: make(chan struct{})}
	one.cmd.Dir = p.dir
	one.cmd.Stdout, one.cmd.Stderr = &one.output, &one.output
	if err := one.cmd.Start(); err != nil {
		return fmt.Errorf("starting %s: %w", cmd.Args[0], err)
	}
	p.all = append(p.all, one)
	go func() {
		defer close(one.done)
		_ = one.cmd.Wait()
	}()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return one.listens(ctx, address)
}

// listens waits until the program is listening.
func (p *process) listens(ctx context.Context, address string) error {
	dialer := net.Dialer{}
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for {
		if conn, err := dialer.DialContext(ctx, "tcp", address); err == nil {
			return conn.Close()
		}
		select {
		case <-ticker.C:
		case <-p.done:
			return fmt.Errorf("starting %s: exited: %s", p.cmd.Args[0], p.output.String())
		case <-ctx.Done():
			return fmt.Errorf("starting %s: not listening on %s: %w", p.cmd.Args[0], address, ctx.Err())
		}
	}
}

func (p *processes) pid() int { return p.all[len(p.all)-1].cmd.Process.Pid }

func (p *processes) close() error {
	for _, one := range slices.Backward(p.all) {
		_ = one.cmd.Cancel()
		<-one.done
	}
	return os.RemoveAll(p.dir)
}

// freePort returns a free port on 127.0.0.1.
func freePort() (string, error) {
	addresses, err := freeport.Pick(1)
	if err != nil {
		return "", err
	}
	_, port, err := net.SplitHostPort(addresses[0])
	return port, err
}
