package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/starling-realtime/starling/cmd/internal/localcluster"
	"github.com/starling-realtime/starling/cmd/internal/localcluster/view"
	"github.com/starling-realtime/starling/config/samples"
	"github.com/starling-realtime/starling/gateway"
)

// upFlags are the flags of `starling up`.
type upFlags struct {
	manifestFlags
	cfg             gateway.Config // only says where the secrets are
	listen          string
	replicas        int
	logDir          string
	plain           bool
	shutdownTimeout time.Duration
}

func (f *upFlags) bind(fs *pflag.FlagSet) {
	f.manifestFlags.bind(fs)
	f.cfg.BindSecretFlags(fs)
	fs.Var(gateway.ListenAddress{Address: &f.listen, Host: "127.0.0.1"}, "listen",
		"address for clients, host:port or port; port 0 picks a free port")
	fs.IntVar(&f.replicas, "replicas", f.replicas, "number of gateways (default: spec.replicas)")
	fs.StringVar(&f.logDir, "log-dir", f.logDir,
		"folder for the gateways' logs (default: a temporary folder that is deleted on exit)")
	fs.BoolVar(&f.plain, "plain", f.plain, "print events and logs instead of a live table")
	fs.DurationVar(&f.shutdownTimeout, "shutdown-timeout", f.shutdownTimeout,
		"time for a stopping gateway to close its connections, instead of spec.drain")
}

// maxShutdownTimeout is the longest drain that gateways support.
const maxShutdownTimeout = time.Hour

func defaultUpFlags() upFlags {
	return upFlags{cfg: gateway.DefaultConfig(), listen: "127.0.0.1:8080", shutdownTimeout: 3 * time.Second}
}

func newUp(std streams) *cobra.Command {
	flags := defaultUpFlags()
	cmd := &cobra.Command{
		Use:   "up [FILE]",
		Short: "Run a RealtimeCluster on this machine",
		Long: "Run the gateways of a RealtimeCluster as local processes behind one address, until Ctrl-C.\n" +
			"The same manifest works with the operator on Kubernetes. Without one, it runs three gateways\n" +
			"with a chat page, to which anybody may connect.",
		Example: "  starling up --replicas 5\n  starling up cluster.yaml --secrets .env",
		Args:    usage(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && flags.file != "" {
				return usageError{fmt.Errorf("there must be one manifest: got %s and -f %s", args[0], flags.file)}
			}
			flags.file = cmp.Or(flags.file, strings.Join(args, ""))
			opts, err := flags.options(cmd.Flags(), std)
			if err != nil {
				return err
			}
			ctx, stop := untilSignal(cmd.Context())
			defer stop()
			return localcluster.Run(ctx, opts)
		},
	}
	cmd.Flags().SortFlags = false
	flags.bind(cmd.Flags())
	return cmd
}

// options reads the manifest and validates everything before any process is started.
func (f *upFlags) options(set *pflag.FlagSet, std streams) (opts localcluster.Options, err error) {
	source := cmp.Or(f.file, "demo cluster")
	if f.file == "" {
		fmt.Fprintln(std.err, "note: without a FILE, this is a demo cluster in which everybody may do everything")
		f.fallback = samples.Demo
	}
	cluster, err := f.read(std)
	if err != nil {
		return opts, err
	}
	for _, warning := range cluster.Warnings() { // the table does not show the gateways' logs
		fmt.Fprintf(std.err, "warning: %s\n", warning)
	}
	if set.Changed("replicas") {
		cluster.Replicas = f.replicas
	}
	program, err := os.Executable()
	if err != nil {
		return opts, fmt.Errorf("finding the executable: %w", err)
	}
	if f.shutdownTimeout < 0 || f.shutdownTimeout > maxShutdownTimeout {
		return opts, usageError{
			fmt.Errorf("--shutdown-timeout is %s, must be 0s to %s", f.shutdownTimeout, maxShutdownTimeout),
		}
	}
	cfg := f.cfg
	cfg.Settings, cfg.Cluster, cfg.Namespace = cluster.Settings, cluster.Name, cluster.Namespace
	if cfg.Secrets != "" {
		if cfg.Secrets, err = filepath.Abs(cfg.Secrets); err != nil {
			return opts, fmt.Errorf("--secrets: %w", err)
		}
	}
	if err := cfg.CheckSecrets(); err != nil {
		return opts, fmt.Errorf("%s: %w", source, err)
	}
	opts = localcluster.Options{
		Cluster:         cluster,
		Secrets:         cfg.Secrets,
		SecretsFromEnv:  cfg.SecretsFromEnv,
		Command:         []string{program, "gateway"},
		Listen:          f.listen,
		LogDir:          f.logDir,
		ShutdownTimeout: f.shutdownTimeout,
		View:            f.newView(cluster.Name, std),
	}
	if err := opts.Validate(); err != nil {
		return opts, fmt.Errorf("%s: %w", source, err)
	}
	return opts, nil
}

// newView returns a live table if the output is a capable terminal, otherwise plain lines. Logs
// that the user keeps in files are only printed with --plain.
func (f *upFlags) newView(name string, std streams) localcluster.View {
	out, ok := std.out.(*os.File)
	if !ok || f.plain || !term.IsTerminal(int(out.Fd())) || os.Getenv("TERM") == "dumb" {
		return view.NewLines(std.out, f.plain || f.logDir == "")
	}
	return view.NewTable(out, view.TableOptions{
		Title: fmt.Sprintf("Starling: %s (Ctrl-C to stop)", name),
		Color: os.Getenv("NO_COLOR") == "",
		Size: func() (int, int) {
			width, height, err := term.GetSize(int(out.Fd()))
			if err != nil || width <= 0 || height <= 0 { // script(1) reports no size
				return 80, 24
			}
			return width, height
		},
	})
}
