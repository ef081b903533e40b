package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/internal/nearest"
)

// Exit codes.
const (
	exitOK    = 0
	exitError = 1
	exitUsage = 2
)

// streams are the standard streams. Tests replace them.
type streams struct {
	in       *os.File
	out, err io.Writer
}

// A usageError is an invalid command line.
type usageError struct{ error }

// Unwrap returns the underlying error.
func (e usageError) Unwrap() error { return e.error }

// run executes a command line and returns the exit code. It prints errors to stderr.
func run(args []string, std streams) int {
	root := newRoot(std)
	root.SetArgs(args)
	err := root.Execute()
	if err == nil {
		return exitOK
	}
	_, _ = fmt.Fprintf(std.err, "starling: %v\n", err)
	if _, isUsage := errors.AsType[usageError](err); isUsage {
		return exitUsage
	}
	return exitError
}

func newRoot(std streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "starling",
		Short: "Realtime channels: presence, typing and publish over WebSocket",
		Long: "Starling serves chat, presence and live updates over WebSocket, and can keep messages in PostgreSQL.\n" +
			"To try it, run: starling up",
		Version:       currentVersion().String(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          usage(cobra.NoArgs),
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetIn(std.in)
	root.SetOut(std.out)
	root.SetErr(std.err)
	root.SetFlagErrorFunc(explainFlag)
	root.CompletionOptions.HiddenDefaultCmd = true
	root.AddCommand(newInit(std), newGateway(std), newUp(std), newStatus(std), newHealth(), newToken(std),
		newAdminToken(), newImport(std), newExport(std), newPush(std), newBench(std), newSchema(), newVersion())
	return root
}

// usage replaces the errors of one of cobra's argument validators with usage errors.
func usage(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) == nil {
			return nil
		}
		return withHelp(cmd, explainArguments(cmd, args))
	}
}

// withHelp returns a usage error that points to a command's help.
func withHelp(cmd *cobra.Command, err error) error {
	return usageError{fmt.Errorf("%w (try: %s --help)", err, cmd.CommandPath())}
}

// explainArguments names the missing or extra argument, which cobra's own errors only count.
func explainArguments(cmd *cobra.Command, args []string) error {
	_, wanted, _ := strings.Cut(cmd.Use, " ") // no command takes more than one
	switch {
	case len(args) == 0:
		return fmt.Errorf("missing argument: use %s %s", cmd.CommandPath(), wanted)
	case cmd.HasSubCommands():
		return unknownCommand(cmd, args[0])
	case wanted == "":
		return fmt.Errorf("unexpected argument %q: this command only takes flags", args[0])
	default:
		return fmt.Errorf("unexpected argument %q: use %s %s", args[1], cmd.CommandPath(), wanted)
	}
}

func unknownCommand(cmd *cobra.Command, name string) error {
	var known []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	if near, ok := nearest.Name(name, known); ok {
		return fmt.Errorf("unknown command %q, did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown command %q", name)
}

// explainFlag adds a suggestion to errors about unknown flags.
func explainFlag(cmd *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		var known []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				known = append(known, f.Name)
			}
		})
		if near, ok := nearest.Name(unknown.GetSpecifiedName(), known); ok {
			err = fmt.Errorf("%w, did you mean --%s?", err, near)
		}
	}
	return withHelp(cmd, err)
}
