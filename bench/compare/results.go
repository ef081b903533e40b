package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// results are the measurements for the manual. Each is saved in a folder, and is only made if that
// lacks it. So an interrupted run continues, and two tables can show the same measurement.
type results struct {
	ctx    context.Context //nolint:containedctx // templates cannot pass one
	folder string
	// args are the flags with the programs' paths.
	args []string
}

func (r *results) fileOf(name string) string {
	words := regexp.MustCompile(`\w+`).FindAllString(name, -1)
	return filepath.Join(r.folder, strings.Join(words, "-"))
}

// saved returns a result. If it is missing, measure must write it to o.jsonFile.
func (r *results) saved(name string, flags []string, measure func(o *options) error) ([]byte, error) {
	file := r.fileOf(name)
	if text, err := os.ReadFile(file); !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	var o options
	set := flag.NewFlagSet(name, flag.ContinueOnError)
	o.define(set)
	if err := errors.Join(set.Parse(slices.Concat(r.args, flags)), os.MkdirAll(r.folder, 0o750)); err != nil {
		return nil, err
	}
	o.jsonFile = file
	fmt.Fprintln(os.Stderr, "measuring:", name)
	if err := measure(&o); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// Compare returns the result of this command with some flags.
func (r *results) Compare(flags string) (rounds, error) {
	text, err := r.saved(flags, strings.Fields(flags), func(o *options) error { return compare(r.ctx, o) })
	if err != nil {
		return nil, err
	}
	var all rounds
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, err
	}
	for _, report := range all {
		if len(report.Faults) > 0 && slices.Contains([]string{"starling", librariesName, initName}, report.System) {
			return nil, fmt.Errorf("%s has broken a guarantee: %s; to measure again, delete %s",
				report.System, report.Faults, r.fileOf(flags))
		}
	}
	return all, nil
}

// Run returns the output of a shell command.
func (r *results) Run(command string) (string, error) {
	text, err := r.saved(command, nil, func(o *options) error {
		if err := o.findPostgres(); err != nil {
			return err
		}
		var out bytes.Buffer
		cmd := exec.CommandContext(r.ctx, "sh", "-c", command)
		cmd.Env = append(os.Environ(), "MEASURE=1", "POSTGRES_BIN="+o.postgres)
		cmd.Stdout, cmd.Stderr = io.MultiWriter(&out, os.Stderr), os.Stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		return os.WriteFile(o.jsonFile, out.Bytes(), 0o600)
	})
	return string(bytes.TrimSpace(text)), err
}

// Test returns the table of a Go test or subtest, which reports each row as an attribute "figure".
func (r *results) Test(pkg, name string, flags ...string) (string, error) {
	parent, _, _ := strings.Cut(name, "/")
	command := fmt.Sprintf("go test %s -run '^%s$' -v -count 1 -timeout 2h", pkg, parent)
	out, err := r.Run(strings.Join(append([]string{command}, flags...), " "))
	if err != nil {
		return "", err
	}
	var rows []string
	for line := range strings.Lines(out) {
		if cells, ok := strings.CutPrefix(line, "=== ATTR  "+name+" figure "); ok {
			rows = append(rows, "| "+strings.TrimSpace(cells)+" |")
		}
	}
	if len(rows) < 2 {
		return "", fmt.Errorf("%s has reported no figures", name)
	}
	rule := strings.Repeat("|---", strings.Count(rows[0], "|")-1) + "|"
	return strings.Join(slices.Insert(rows, 1, rule), "\n"), nil
}
