package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/need"
)

// needsProgram skips a test if a program is missing, except in CI.
func needsProgram(t *testing.T, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		need.Missing(t, "needs "+name)
	}
}

// locate runs a script that may install a program, and returns the path that it prints last.
func locate(t *testing.T, script string) string {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(run(t, root, "bash", "-ec", script)), "\n")
	path := lines[len(lines)-1]
	require.FileExists(t, path)
	return path
}

func buildAPIDiff(t *testing.T) string {
	t.Helper()
	return once(t, "apidiff", func(string) string { return locate(t, ". hack/lib.sh && tool_path apidiff") })
}

// TestPrograms compares what the compilers see, and the commands.
func TestPrograms(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	apidiff := buildAPIDiff(t)
	small := t.TempDir()
	for version, source := range map[string]string{"1": "type T struct{ A, B int }", "2": "type T struct{ A, C int }"} {
		write(t, filepath.Join(small, version, "go.mod"), "module example.com/small\n")
		write(t, filepath.Join(small, version, "p", "p.go"), "package p\n"+source)
	}
	require.Equal(t, []string{"p: T.B: removed"}, goBreaks(t, apidiff, small+"/1", small+"/2", "p"))

	starling := build(t, root, "starling")
	eachBuilt(t, func(t *testing.T, r release) {
		before := r.source(t)
		t.Run("Go API", func(t *testing.T) {
			paths := []string{"client", "hub", "gateway", "gateway/mesh/keyring", "api/settings"}
			if r != "63557ec" { // which did not offer it
				paths = append(paths, "gateway/auth")
			}
			var found []string
			for _, path := range paths {
				found = append(found, goBreaks(t, apidiff, before, root, path)...)
			}
			r.check(t, "Go API", found)
		})
		t.Run("commands", func(t *testing.T) {
			r.check(t, "commands", commandBreaks(t, build(t, before, "starling"), starling))
		})
	})
}

// TestKubernetes does the same for the code that needs the libraries of Kubernetes, which take
// minutes to compile.
func TestKubernetes(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	apidiff := buildAPIDiff(t)
	operator, plugin := build(t, root, "starling-operator"), build(t, root, "kubectl-starling")
	require.Contains(t, commandBreaks(t, build(t, root, "starling"), operator), "starling-operator up: removed")

	eachBuilt(t, func(t *testing.T, r release) {
		before := r.source(t)
		r.check(t, "Kubernetes", slices.Concat(
			goBreaks(t, apidiff, before, root, "api/v1alpha1"),
			commandBreaks(t, build(t, before, "starling-operator"), operator),
			commandBreaks(t, build(t, before, "kubectl-starling"), plugin),
		))
	})
}

func TestVariables(t *testing.T) { //nolint:tparallel // they are quick
	needsCompat(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, r release) {
		r.check(t, "variables", missing(variables(t, r.source(t)), variables(t, root)))
	})
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o750))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

// run runs a program in a folder and returns its output.
func run(t *testing.T, folder, program string, args ...string) string {
	t.Helper()
	out, err := try(t, folder, program, args...)
	require.NoError(t, err, "%s %s\n%s", program, strings.Join(args, " "), out)
	return out
}

// runJSON decodes the standard output of a program, without its warnings.
func runJSON(t *testing.T, into any, folder, program string, args ...string) {
	t.Helper()
	var errs strings.Builder
	cmd := newCommand(t, folder, program, args...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	require.NoError(t, err, "%s %s\n%s%s", program, strings.Join(args, " "), out, &errs)
	require.NoError(t, json.Unmarshal(out, into), "%s", out)
}

func TestWarningsAreNotPartOfAResult(t *testing.T) {
	var found []int
	runJSON(t, &found, "", "sh", "-c", "echo context canceled >&2; echo '[1]'")
	require.Equal(t, []int{1}, found)
}

func try(t *testing.T, folder, program string, args ...string) (string, error) {
	t.Helper()
	out, err := newCommand(t, folder, program, args...).CombinedOutput()
	return string(out), err
}

func newCommand(t *testing.T, folder, program string, args ...string) *exec.Cmd {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -buildvcs=false", "CGO_ENABLED=0")
	return cmd
}

// mayChange matches the changes of the types that only Starling implements.
var mayChange = regexp.MustCompile(`^(gateway: Cluster|gateway: ClusterHost|hub: Replicator)[.:]`)

// goBreaks returns the incompatible changes of a package's exported API between two folders.
func goBreaks(t *testing.T, apidiff, before, now, path string) []string {
	t.Helper()
	data := filepath.Join(t.TempDir(), "api")
	run(t, before, apidiff, "-w", data, "./"+path)
	var found []string
	for line := range strings.Lines(run(t, now, apidiff, "-incompatible", data, "./"+path)) {
		change, ok := strings.CutPrefix(strings.TrimSpace(line), "- ")
		if ok && !mayChange.MatchString(path+": "+change) {
			found = append(found, path+": "+strings.ReplaceAll(change, "github.com/starling-realtime/starling/", ""))
		}
	}
	return found
}

// commandBreaks returns the commands and flags of a program that a newer one does not accept, and
// changed defaults.
func commandBreaks(t *testing.T, before, now string) []string {
	t.Helper()
	var found []string
	var visit func(command ...string)
	visit = func(command ...string) {
		name := strings.Join(append([]string{filepath.Base(now)}, command...), " ")
		help := run(t, "", before, append(command, "--help")...)
		newer, err := try(t, "", now, append(command, "--help")...)
		if err != nil || len(command) > 0 && !strings.Contains(newer, " "+strings.Join(command, " ")) {
			found = append(found, name+": removed")
			return
		}
		defaults := flagDefaults(newer)
		for flag, value := range flagDefaults(help) {
			if _, err := try(t, "", now, append(command, flag+"="+example(help, flag), "--help")...); err != nil {
				found = append(found, name+" "+flag+": removed")
			} else if newer, ok := defaults[flag]; ok && newer != value {
				found = append(found, fmt.Sprintf("%s %s: changed from %s to %s", name, flag, value, newer))
			}
		}
		_, list, _ := strings.Cut(help, "Available Commands:\n")
		list, _, _ = strings.Cut(list, "\n\n")
		for line := range strings.Lines(list) {
			visit(append(slices.Clone(command), strings.Fields(line)[0])...)
		}
	}
	visit()
	slices.Sort(found)
	return found
}

// flagDefaults returns the flags in a help text, with their short forms.
func flagDefaults(help string) map[string]string {
	found := map[string]string{}
	for _, line := range regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[a-z-]+).*?(?:\(default (.*)\))?$`).FindAllStringSubmatch(help, -1) {
		for _, flag := range line[1:3] {
			if flag != "" && line[2] != "--help" {
				found[flag] = line[3]
			}
		}
	}
	return found
}

// example returns a valid value for a flag.
func example(help, flag string) string {
	kind := regexp.MustCompile(regexp.QuoteMeta(flag) + `(?:, --[a-z-]+)? (\w+)  `).FindStringSubmatch(help)
	if kind == nil {
		return "true"
	}
	return map[string]string{"int": "1", "ints": "1", "duration": "1s", "float": "0.5", "stringToString": "a=b"}[kind[1]]
}

// variables returns the environment variables that a version reads, besides those of flags.
func variables(t *testing.T, folder string) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, file := range slices.Concat(goFiles(t, folder+"/cmd"), goFiles(t, folder+"/gateway"), goFiles(t, folder+"/internal")) {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, name := range regexp.MustCompile(`"((?:STARLING|OTEL|POD)_[A-Z_]*[A-Z])"`).FindAllSubmatch(text, -1) {
			if !strings.HasSuffix(file, "_test.go") {
				found[string(name[1])] = ""
			}
		}
	}
	require.Contains(t, slices.Collect(maps.Keys(found)), "STARLING_SPEC")
	return found
}

func goFiles(t *testing.T, folder string) []string {
	t.Helper()
	var files []string
	require.NoError(t, filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(path, ".go") && !entry.IsDir() {
			files = append(files, path)
		}
		return err
	}))
	return files
}
