package localcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/cmd/internal/localcluster/front"
)

// latestAnnouncement is how long to wait for all gateways before announcing the address with only
// some of them ready.
const latestAnnouncement = 10 * time.Second

// A cluster is a running cluster.
type cluster struct {
	opts    Options
	dir     workDir
	ports   *portPicker
	front   *front.Front
	admin   adminClient
	slots   []*slot
	started time.Time
	address string // where clients connect

	// showing is held while updating the view, so that updates arrive in order.
	showing   sync.Mutex
	announced bool
}

// Run runs the cluster until ctx ends or an error occurs that a restart cannot fix. When it
// returns, all processes have exited and all files are deleted, except logs in [Options].LogDir.
// Call [Options.Validate] first.
func Run(ctx context.Context, opts Options) (err error) {
	opts.KillMargin = cmp.Or(opts.KillMargin, defaultKillMargin)
	listener, err := listen(opts.Listen)
	if err != nil {
		return err
	}
	address := Reachable(listener.Addr().String())
	opts.View.Listening(address)
	c := &cluster{
		opts:    opts,
		ports:   newPortPicker(),
		front:   front.New(listener, front.Options{Logger: eventLogger(opts.View)}),
		admin:   newAdminClient(),
		started: time.Now(),
		address: address,
	}
	defer c.admin.close()
	defer func() { err = errors.Join(err, c.front.Close()) }()

	if c.dir, err = newWorkDir(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.dir.remove()) }()

	defer func() { err = errors.Join(err, c.closeLogs()) }()
	release, hasStatusAddress := reserve(statusAddress)
	defer release()
	if err := c.makeSlots(hasStatusAddress); err != nil {
		return err
	}
	return c.serve(ctx)
}

// listen returns a helpful error if the address is in use.
func listen(address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("%s is already in use: stop the other program or choose another address with --listen "+
			"(port 0 picks a free port)", address)
	}
	if err != nil {
		return nil, fmt.Errorf("--listen: %w", err)
	}
	return listener, nil
}

func (c *cluster) makeSlots(hasStatusAddress bool) error {
	logs := cmp.Or(c.opts.LogDir, filepath.Join(c.dir.path, "logs"))
	if err := os.MkdirAll(logs, 0o700); err != nil {
		return fmt.Errorf("creating the log directory: %w", err)
	}
	for i := range c.opts.Cluster.Replicas {
		name := fmt.Sprintf("gateway-%d", i+1)
		at, err := c.ports.pick()
		if err != nil {
			return err
		}
		if i == 0 && hasStatusAddress {
			at.admin = statusAddress
		}
		sink, err := newLogSink(name, filepath.Join(logs, name+".log"), c.opts.View)
		if err != nil {
			return err
		}
		look := Gateway{Name: name, Address: at.client, State: StateStarting}
		c.slots = append(c.slots, &slot{name: name, cluster: c, logs: sink, at: at, view: look})
	}
	c.event("logs are in %s", logs)
	return nil
}

// serve runs the proxy and the gateways until ctx ends or one of them fails, then stops them all.
func (c *cluster) serve(ctx context.Context) error {
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return c.front.Serve(groupCtx) })
	for _, s := range c.slots {
		group.Go(func() error { return s.run(groupCtx) })
	}
	group.Go(func() error {
		<-groupCtx.Done()
		c.event("stopping %d gateways", len(c.slots))
		return nil
	})
	if err := group.Wait(); err != nil {
		return err
	}
	c.event("stopped")
	return nil
}

// start starts a gateway's process.
func (c *cluster) start(ctx context.Context, name string, at addresses, output *logSink) (*process, error) {
	env, err := c.environment()
	if err != nil {
		return nil, err
	}
	return startProcess(ctx, slices.Concat(c.opts.Command, c.args(name, at)), env, output)
}

// meshAddresses returns the mesh addresses of all gateways.
func (c *cluster) meshAddresses() []string {
	var all []string
	for _, s := range c.slots {
		all = append(all, s.addresses().mesh)
	}
	return all
}

func (c *cluster) closeLogs() error {
	var errs []error
	for _, s := range c.slots {
		errs = append(errs, s.logs.close())
	}
	return errors.Join(errs...)
}
