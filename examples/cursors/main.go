// Cursors serves a page that shows the cursors of everyone who has it open.
//
//	go run ./examples/cursors
package main

import (
	"context"
	"embed"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/examples/internal/local"
)

// rules allow clients to publish their cursor and see who is present.
var rules = []settings.ChannelRule{{Channels: []string{"cursors"}, Allow: []string{"join", "publish", "presence"}}}

//go:embed page
var page embed.FS

//go:embed check.mjs
var script string

func main() {
	listen := flag.String("listen", "127.0.0.1:8080", "host:port of the page")
	check := flag.Bool("check", false, "test the page's script with two clients in Node 26 or later, and exit")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	visit := serveUntilDone
	if *check {
		*listen, visit = "127.0.0.1:0", testInNode
	}
	if err := run(ctx, os.Stdout, *listen, visit); err != nil {
		fmt.Fprintln(os.Stderr, "cursors:", err)
		os.Exit(1) //nolint:gocritic // the signal handler ends with the process
	}
}

// run serves the page and its gateways while visit runs.
func run(
	ctx context.Context, out io.Writer, listen string, visit func(ctx context.Context, out io.Writer, url string) error,
) (err error) {
	files, err := fs.Sub(page, "page")
	if err != nil {
		return err
	}
	cluster, err := local.Start(ctx, local.Options{Listen: listen, Rules: rules, Page: http.FileServerFS(files)})
	if err != nil {
		return err
	}
	defer func() { err = cluster.Stop(err) }()
	return visit(ctx, out, "http://"+cluster.Addrs[0])
}

// serveUntilDone waits for Ctrl-C.
func serveUntilDone(ctx context.Context, out io.Writer, url string) error {
	fmt.Fprintf(out, "open %s in two windows\n", url)
	<-ctx.Done()
	return nil
}

// testInNode runs check.mjs.
func testInNode(ctx context.Context, out io.Writer, url string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	node := exec.CommandContext(ctx, "node", "--input-type=module", "--eval", script, url)
	node.Stdout, node.Stderr = out, out
	if err := node.Run(); err != nil {
		return fmt.Errorf("testing the page's script in Node: %w", err)
	}
	return nil
}
