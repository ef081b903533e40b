package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/starling-realtime/starling/cmd/internal/statusview"
	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// maxKeyFile is the maximum size of an API key file in bytes.
const maxKeyFile = 4 << 10

// statusFlags are the flags of `starling status`.
type statusFlags struct {
	address string
	keyFile string
	// meshKeyFile contains the cluster's keys. The admin token derived from them replaces an API key.
	meshKeyFile string
	output      string
	watch       bool
	every       time.Duration
}

func newStatus(std streams) *cobra.Command {
	flags := statusFlags{address: "http://127.0.0.1:9090", every: 2 * time.Second}
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show a running cluster's gateways and their load",
		Long: "Show the gateways of a cluster, as reported by one of them.\n\n" +
			"  IN/S      publishes accepted per second\n" +
			"  OUT/S     frames written to clients per second\n" +
			"  P99       99th percentile of the time from queueing a frame to writing it\n" +
			"  MEMBERS   members of the whole cluster, as seen by each gateway\n" +
			"  CHANNELS  channels of the whole cluster, as seen by each gateway\n\n" +
			"If the gateway requires authentication, pass an API key or the cluster's key file.",
		Example: "  starling status\n" +
			"  starling status --address http://10.0.0.7:9090 --api-key-file key.txt -o wide\n" +
			"  starling status --watch",
		Args: usage(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, stop := untilSignal(cmd.Context())
			defer stop()
			return flags.run(ctx, std)
		},
	}
	cmd.Flags().SortFlags = false
	flags.bind(cmd.Flags())
	return cmd
}

func (f *statusFlags) bind(fs *pflag.FlagSet) {
	fs.StringVar(&f.address, "address", f.address, "admin address of a gateway, http://host:port or host:port")
	fs.StringVar(&f.keyFile, "api-key-file", f.keyFile,
		"file with an API key (default: the environment variable "+statusview.KeyVariable+")")
	fs.StringVar(&f.meshKeyFile, "mesh-key-file", f.meshKeyFile, "file with the cluster's keys, instead of an API key")
	fs.StringVarP(&f.output, "output", "o", string(statusview.FormatTable), "output format: table, wide, json or yaml")
	fs.BoolVarP(&f.watch, "watch", "w", f.watch, "refresh the output until Ctrl-C")
	fs.DurationVar(&f.every, "every", f.every, "refresh interval for --watch")
}

func (f *statusFlags) run(ctx context.Context, std streams) error {
	format, err := statusview.ParseFormat(f.output)
	if err != nil {
		return usageError{err}
	}
	if f.every < 100*time.Millisecond {
		return usageError{fmt.Errorf("--every is %s, must be at least 100ms", f.every)}
	}
	key, err := f.key()
	if err != nil {
		return err
	}
	source, err := statusview.NewSource(f.address, key)
	if err != nil {
		return usageError{err}
	}
	defer source.Close()
	show := func(out io.Writer) error {
		o, err := source.Overview(ctx)
		if err != nil {
			return err
		}
		return statusview.Write(out, format, o)
	}
	if f.watch {
		return f.refresh(ctx, std, show)
	}
	return show(std.out)
}

// key returns the key to authenticate with, or an empty string if none is set.
func (f *statusFlags) key() (string, error) {
	switch {
	case f.meshKeyFile == "":
		return readAPIKey(f.keyFile, os.Getenv)
	case f.keyFile != "":
		return "", usageError{errors.New("--api-key-file and --mesh-key-file are mutually exclusive")}
	default:
		return adminToken(f.meshKeyFile)
	}
}

// refresh displays the output of show at regular intervals until ctx ends, in place on a terminal.
// It displays errors and continues, because the gateway may be restarting.
func (f *statusFlags) refresh(ctx context.Context, std streams, show func(io.Writer) error) error {
	before, after := "", "\n"
	if out, ok := std.out.(*os.File); ok && term.IsTerminal(int(out.Fd())) {
		before, after = "\x1b[H\x1b[J", ""
	}
	for pause := time.Duration(0); sleep.For(ctx, pause); pause = f.every {
		var text bytes.Buffer
		if err := show(&text); err != nil && ctx.Err() == nil {
			fmt.Fprintf(&text, "starling: %v\n", err)
		}
		if ctx.Err() != nil {
			break
		}
		if _, err := fmt.Fprint(std.out, before, text.String(), after); err != nil {
			return err
		}
	}
	return nil //nolint:nilerr // Ctrl-C is no error
}

// readAPIKey returns the key from the file or, without a path, from the environment.
func readAPIKey(path string, getenv func(string) string) (string, error) {
	if path == "" {
		return strings.TrimSpace(getenv(statusview.KeyVariable)), nil
	}
	text, err := reload.Read(path)
	if err != nil {
		return "", fmt.Errorf("--api-key-file: %w", err)
	}
	key := strings.TrimSpace(string(reload.Text(text)))
	if key == "" || len(text) > maxKeyFile || strings.ContainsAny(key, "\r\n") {
		return "", errors.New("--api-key-file: must contain a single line with one API key")
	}
	return key, nil
}
