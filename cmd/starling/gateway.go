package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/lifeline"
)

// supervisorDirFlag is only set by `starling up`: see package lifeline.
const supervisorDirFlag = "supervisor-dir"

// prepareFlag is only set by `starling dev`: see [prepare].
const prepareFlag = "prepare"

// ignoreVariablesFlag is only set by `starling dev`, whose environment is the app's: variables such
// as STARLING_JOIN then set no flags.
const ignoreVariablesFlag = "ignore-variables"

// gatewayFlags are the flags of `starling gateway`.
type gatewayFlags struct {
	manifestFlags
	cfg             gateway.Config
	anonymous, demo bool
	supervisorDir   string
	prepare         bool
	ignoreVariables bool
}

func (f *gatewayFlags) bind(fs *pflag.FlagSet) {
	f.manifestFlags.bind(fs)
	fs.BoolVar(&f.anonymous, "anonymous", f.anonymous,
		"let clients choose their own member ID with ?member=; only for testing and trusted networks")
	fs.BoolVar(&f.demo, "demo", f.demo, "serve the demo page at /")
	f.cfg.BindFlags(fs)
	fs.StringVar(&f.supervisorDir, supervisorDirFlag, "", "")
	fs.BoolVar(&f.prepare, prepareFlag, false, "")
	fs.BoolVar(&f.ignoreVariables, ignoreVariablesFlag, false, "")
	for _, name := range []string{supervisorDirFlag, prepareFlag, ignoreVariablesFlag} {
		fs.Lookup(name).Hidden = true
	}
}

// config returns the configuration from the flags, the environment and the manifest.
func (f *gatewayFlags) config(
	fs *pflag.FlagSet, getenv func(string) (string, bool), std streams,
) (gateway.Config, error) {
	cfg := &f.cfg
	if !f.ignoreVariables {
		if err := gateway.ReadEnvironment(publicFlags(fs), getenv); err != nil {
			return *cfg, usageError{err}
		}
	}
	var set []string
	if f.anonymous {
		set = append(set, "auth.type=Anonymous", "auth.jwt=")
	}
	if fs.Changed("demo") {
		set = append(set, fmt.Sprint("demo=", f.demo))
	}
	cluster, err := f.read(std, set...)
	if err != nil {
		return *cfg, err
	}
	if cfg.Settings = cluster.Settings; cluster.Name != "" && !fs.Changed("cluster") {
		cfg.Cluster = cluster.Name
	}
	cfg.Namespace = cmp.Or(cfg.Namespace, cluster.Namespace)
	if !fs.Changed("mesh-listen") && cfg.MeshKeyFile == "" && cfg.MeshAdvertise == "" && len(cfg.Join) == 0 {
		cfg.MeshListen = ""
	}
	if err := cfg.Validate(); err != nil {
		return *cfg, usageError{err}
	}
	return *cfg, nil
}

func newGateway(std streams) *cobra.Command {
	flags := gatewayFlags{cfg: gateway.DefaultConfig()}
	cmd := &cobra.Command{
		Use:   "gateway",
		Short: "Run a gateway",
		Long: "Run a gateway, which serves clients over WebSocket and shares channels and presence with the\n" +
			"cluster's other gateways. Without --join and the --mesh flags, it runs alone, and needs no mesh key.\n\n" +
			"Settings come from a RealtimeCluster manifest and --set: see docs/configuration.md. All flags except\n" +
			"--set have an environment variable, such as STARLING_NODE_NAME for --node-name.\n\n" +
			"On SIGTERM, the gateway moves its clients to other gateways and exits. On a second SIGTERM, it exits\n" +
			"immediately.",
		Example: "  starling gateway --anonymous --demo --admin-listen 127.0.0.1:9090\n" +
			"  starling gateway -f cluster.yaml --secrets .env\n" +
			"  starling gateway -f cluster.yaml --secrets-from-env --listen env:PORT\n" +
			"  starling gateway -f cluster.yaml --secrets secrets --set capacity.connections=5000 --mesh-key-file keys",
		Args: usage(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if flags.prepare {
				return prepare(cmd.Context(), &flags, cmd.Flags(), std)
			}
			cfg, err := flags.config(cmd.Flags(), os.LookupEnv, std)
			if err != nil {
				return err
			}
			ctx, stop := untilSignal(cmd.Context())
			defer stop()
			if os.Getenv("GOGC") == "" {
				paceGC(ctx)
			}
			if flags.supervisorDir != "" {
				// Not with stop, after which a first SIGTERM would kill the gateway.
				var cancel context.CancelFunc
				ctx, cancel = context.WithCancel(ctx)
				defer cancel()
				lifeline.Follow(std.in, flags.supervisorDir, cancel)
			}
			return gateway.Run(ctx, cfg, newLogger(std, cfg))
		},
	}
	cmd.Flags().SortFlags = false
	flags.bind(cmd.Flags())
	return cmd
}

// prepare creates or updates the tables, and returns an error if a gateway could not use them or
// its secrets. A gateway would never give up, and allows each attempt only seconds.
func prepare(ctx context.Context, flags *gatewayFlags, fs *pflag.FlagSet, std streams) error {
	// limit is for a slow machine, and patience for a database that is starting.
	const limit, patience, pause = 5 * time.Minute, 30 * time.Second, 500 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	quiet := streams{in: std.in, out: std.out, err: io.Discard} // the gateway prints the warnings
	cfg, err := flags.config(fs, os.LookupEnv, quiet)
	if err != nil {
		return err
	}
	err = cfg.CheckSecretsContext(ctx)
	deadline := time.Now().Add(patience)
	mayPass := func() bool { return errors.Is(err, postgres.ErrUnavailable) && ctx.Err() == nil }
	if mayPass() {
		fmt.Fprintf(std.err, "Trying again for up to %v: %v\n", patience, err)
	}
	for mayPass() && time.Now().Before(deadline) {
		time.Sleep(pause)
		err = cfg.CheckSecretsContext(ctx)
	}
	return err
}

// publicFlags returns the flags that environment variables can set.
func publicFlags(fs *pflag.FlagSet) *pflag.FlagSet {
	public := pflag.NewFlagSet("public", pflag.ContinueOnError)
	fs.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" && f.Name != "set" {
			public.AddFlag(f)
		}
	})
	return public
}

// newLogger returns the logger for a valid config.
func newLogger(std streams, cfg gateway.Config) *slog.Logger {
	name := cmp.Or(cfg.Observability.LogLevel, settings.Default().Observability.LogLevel)
	var level slog.Level
	if err := level.UnmarshalText([]byte(name)); err != nil {
		panic(fmt.Sprintf("log level %q passed validation", name))
	}
	options := &slog.HandlerOptions{Level: level}
	if cfg.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(std.err, options))
	}
	return slog.New(slog.NewTextHandler(std.err, options))
}
