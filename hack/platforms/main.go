// Command platforms checks the types of all packages and tests for macOS, and of the kubectl plugin
// for Windows. Compiling them would take many minutes. No code depends on the
// processor, and lint and the tests cover Linux.
package main

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	err := errors.Join(check("darwin", "./...", true), check("windows", "./cmd/kubectl-starling", false))
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

// check prints the errors that some packages and their dependencies have on an operating system.
func check(system, pattern string, withTests bool) error {
	env := append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0")
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax, Env: env, Tests: withTests}, pattern)
	if err != nil {
		return fmt.Errorf("loading %s for %s: %w", pattern, system, err)
	}
	if packages.PrintErrors(loaded) > 0 {
		return fmt.Errorf("%s does not build for %s", pattern, system)
	}
	return nil
}
