// Command starling runs a gateway (`starling gateway`) or a local cluster (`starling up`), and
// contains tools to inspect and measure them. It has no Kubernetes client: the operator is a
// separate program.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	os.Exit(run(os.Args[1:], streams{in: os.Stdin, out: os.Stdout, err: os.Stderr}))
}

// untilSignal returns a context that ends on the first SIGINT, SIGTERM or SIGHUP. SIGHUP stays
// ignored under nohup. A second SIGINT or SIGTERM kills the process.
//
// SIGHUP is not counted, because @starling/cli stops gateways with it. It cannot know whether a
// gateway has got a signal of its own, as it does under systemd.
func untilSignal(parent context.Context) (context.Context, context.CancelFunc) {
	counted, stopCounting := signal.NotifyContext(parent, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(counted, stopCounting)
	if signal.Ignored(syscall.SIGHUP) {
		return counted, stopCounting
	}
	ctx, stop := signal.NotifyContext(counted, syscall.SIGHUP)
	return ctx, func() {
		stop()
		stopCounting()
	}
}
