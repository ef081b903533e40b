// Mutate measures how many bugs the tests of a package catch, and prints those that they miss. It
// needs root on Linux.
//
//	go run ./hack/mutate [flags] FOLDER...
//
// A bug leaves out a statement, fixes the value of a condition, or moves a limit by one. With
// -values, it replaces a value with a similar variable or field, or with zero. The package is
// compiled once with all bugs, and each is tried with the short tests that reach it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

type options struct {
	count, parallel int
	seed            uint64
	tests           string
	values          bool
	// only is earlier output. If it is set, other bugs are left out.
	only []byte
}

func main() {
	var o options
	flag.IntVar(&o.count, "n", 100, "maximum number of bugs in each package")
	flag.IntVar(&o.parallel, "p", 8, "number of bugs that are tried at a time")
	flag.Uint64Var(&o.seed, "seed", 1, "seed for choosing the bugs")
	flag.StringVar(&o.tests, "run", ".", "run only the tests that match this `pattern`")
	flag.BoolVar(&o.values, "values", false, "insert wrong values instead of wrong statements and conditions")
	flag.Func("only", "try only the bugs in this `file` of earlier output", func(name string) (err error) {
		o.only, err = os.ReadFile(name)
		return err
	})
	flag.Parse()
	if err := run(o, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(o options, folders []string) error {
	switch {
	case len(folders) == 0:
		return errors.New("missing argument: must be the folder of a package, such as hub")
	case o.count < 1 || o.parallel < 1:
		return errors.New("-n and -p: must be at least 1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if out, err := confined(ctx, time.Second, "true").CombinedOutput(); err != nil {
		return fmt.Errorf("isolating the tests needs root on Linux, unshare and ip: %w\n%s", err, out)
	}
	for _, folder := range folders {
		if err := measure(ctx, os.Stdout, o, folder); err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
	}
	return nil
}

// measure prints the bugs that the tests of a package miss, and the share that they catch.
func measure(ctx context.Context, out io.Writer, o options, folder string) error {
	work, err := os.MkdirTemp("", "mutate")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	s, err := compile(ctx, folder, work, o.values)
	if err != nil {
		return err
	}
	tests, err := s.tests(ctx, o.tests)
	if err != nil {
		return fmt.Errorf("listing the tests: %w", err)
	}
	var group errgroup.Group
	group.SetLimit(o.parallel)
	for _, name := range tests {
		group.Go(func() error {
			if err := s.trace(ctx, name); err != nil && ctx.Err() == nil {
				fmt.Fprintf(os.Stderr, "%s: skipping %s, which fails without a bug: %v\n", folder, name, err)
			}
			return ctx.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	bugs := o.choose(s.bugs)
	caught := make([]bool, len(bugs))
	for i, b := range bugs {
		group.Go(func() (err error) {
			caught[i], err = s.catches(ctx, b)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	total := 0
	for i, b := range bugs {
		if caught[i] {
			total++
		} else {
			fmt.Fprintf(out, "%s (reached by %d)\n", b.text, len(s.reaching[b.id]))
		}
	}
	_, err = fmt.Fprintf(out, "%s: caught %d of %d bugs (%d %%), out of %d possible\n",
		folder, total, len(bugs), 100*total/max(len(bugs), 1), len(s.bugs))
	return err
}

// choose returns the bugs to try, in their original order.
func (o options) choose(all []bug) []bug {
	var bugs []bug
	for _, i := range rand.New(rand.NewPCG(o.seed, 0)).Perm(len(all)) {
		if len(bugs) < o.count && (o.only == nil || strings.Contains(string(o.only), all[i].text+" (reached")) {
			bugs = append(bugs, all[i])
		}
	}
	slices.SortFunc(bugs, func(a, b bug) int { return a.id - b.id })
	return bugs
}
