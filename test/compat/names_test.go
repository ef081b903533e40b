package compat

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	// code matches a page's blocks, and the code in its text.
	code = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	// word matches an identifier, a flag, or a name of HTML or CSS.
	word    = regexp.MustCompile(`-{0,2}[A-Za-z]\w*(?:-\w+)*`)
	comment = regexp.MustCompile(`(?s:/\*.*?\*/|""".*?""")|(?m:(?:^|\s)(?://|# ).*)`)
)

// shown returns the words in the code of the release's manual. Other names can change.
func shown(t *testing.T) map[string]bool {
	t.Helper()
	found := map[string]bool{}
	for _, page := range pages(t) {
		text, err := os.ReadFile(filepath.Join(latest.source(t), page))
		require.NoError(t, err)
		for _, name := range word.FindAllString(strings.Join(code.FindAllString(string(text), -1), " "), -1) {
			found[name] = true
		}
	}
	return found
}

// TestNames covers what the manual only names in its text and tables, so that no block uses it.
// It notices if such a word is gone from a package, but not if it has changed its meaning.
func TestNames(t *testing.T) { //nolint:tparallel // its subtests are quick
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "ui")
	before, inManual := latest.source(t), shown(t)
	latest.client(t)
	link(t, root+"/client/ui/node_modules", before+"/client/ui/node_modules")
	run(t, before+"/client/ui", "node_modules/.bin/tsc", "--emitDeclarationOnly", "--noCheck")

	const exported = `^[A-Z][a-z]`
	for _, area := range []struct{ name, files, names, example string }{
		{"@starling/client", `^client/js/dist/esm/.*\.d\.ts$`, ``, "publishTimeoutMs"},
		{"@starling/ui", `^client/ui/dist/.*\.d\.ts$`, ``, "fileUrl"},
		{"flags of @starling/cli", `^client/cli/src/`, `^--`, "--port"},
		{"CSS variables", `^client/ui/src/.*\.css$`, `^--starling-`, "--starling-accent"},
		{"Python", `^client/python/src/.*\.py$`, `_|` + exported, "sign_token"},
		{"Go client", `^client/[^/]*\.go$`, exported, "PublishQueueBytes"},
		{"Go hub", `^hub/[^/]*\.go$`, exported, "Join"},
		{"Go gateway", `^(gateway|gateway/(auth|checks|mesh/keyring)|api/settings)/[^/]*\.go$`, exported, "Config"},
		{"variables", `^(cmd|gateway|internal|client/cli/src)/.*\.(go|ts)$`, `^(STARLING|OTEL|POD)_`, "STARLING_SPEC"},
	} {
		t.Run(area.name, func(t *testing.T) {
			released, names := wordsIn(t, before, area.files), regexp.MustCompile(area.names)
			maps.DeleteFunc(released, func(name, _ string) bool { return !inManual[name] || !names.MatchString(name) })
			require.Contains(t, released, area.example)
			check(t, area.name, missing(released, wordsIn(t, root, area.files)))
		})
	}
}

// wordsIn returns the words of the files whose paths match an expression, without comments and
// tests.
func wordsIn(t *testing.T, folder, files string) map[string]string {
	t.Helper()
	tree, paths := os.DirFS(folder), regexp.MustCompile(files)
	var found []string
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || !paths.MatchString(path) || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(tree, path)
		found = append(found, word.FindAllString(comment.ReplaceAllString(string(text), " "), -1)...)
		return err
	}))
	return set(found)
}

// commands has the flags of each command, such as "starling up".
type commands = map[string]map[string]flagInfo

type flagInfo struct {
	Default string `json:"default,omitempty"`
	// Example is a valid value.
	Example string `json:"example,omitempty"`
}

// TestCommands compares the commands and flags that the release's manual shows, and their defaults.
func TestCommands(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	released := recorded(t, "commands", func() commands {
		all := commands{}
		for _, name := range []string{"starling", "starling-operator", "kubectl-starling"} {
			listCommands(t, all, shown(t), build(t, latest.source(t), name))
		}
		return all
	})
	require.Contains(t, released["starling gateway"], "--secrets")
	var found []string
	for name, flags := range released {
		words := strings.Fields(name)
		found = append(found, commandBreaks(t, build(t, root, words[0]), words[1:], flags)...)
	}
	slices.Sort(found)
	check(t, "commands", found)

	now := build(t, root, "starling")
	require.Equal(t, []string{"starling down: removed"}, commandBreaks(t, now, []string{"down"}, nil))
	require.ElementsMatch(t,
		[]string{"starling gateway --gone: removed", "starling gateway --secrets: changed from a to "},
		commandBreaks(t, now, []string{"gateway"}, map[string]flagInfo{"--gone": {}, "--secrets": {Default: "a"}}))
}

// listCommands adds a command of a program and those below it, as far as the manual shows them.
func listCommands(t *testing.T, all commands, inManual map[string]bool, program string, command ...string) {
	t.Helper()
	help, flags := run(t, "", program, append(command, "--help")...), map[string]flagInfo{}
	for flag, value := range flagDefaults(help) {
		if inManual[flag] {
			flags[flag] = flagInfo{Default: value, Example: example(help, flag)}
		}
	}
	all[commandName(program, command)] = flags
	_, list, _ := strings.Cut(help, "Available Commands:\n")
	list, _, _ = strings.Cut(list, "\n\n")
	for line := range strings.Lines(list) {
		if next := strings.Fields(line)[0]; inManual[next] {
			listCommands(t, all, inManual, program, append(slices.Clone(command), next)...)
		}
	}
}

func commandName(program string, command []string) string {
	return strings.Join(append([]string{filepath.Base(program)}, command...), " ")
}

// commandBreaks returns the flags of a released command that a program does not accept, and their
// changed defaults.
func commandBreaks(t *testing.T, program string, command []string, flags map[string]flagInfo) (found []string) {
	t.Helper()
	name := commandName(program, command)
	helpWith := func(flags ...string) (string, error) {
		return try(t, "", program, slices.Concat(command, flags, []string{"--help"})...)
	}
	help, err := helpWith()
	if err != nil || len(command) > 0 && !strings.Contains(help, " "+strings.Join(command, " ")) {
		return []string{name + ": removed"}
	}
	accepts := func(names ...string) bool {
		var args []string
		for _, flag := range names {
			args = append(args, flag+"="+flags[flag].Example)
		}
		_, err := helpWith(args...)
		return err == nil
	}
	defaults, acceptsAll := flagDefaults(help), accepts(slices.Collect(maps.Keys(flags))...)
	for flag, released := range flags {
		if !acceptsAll && !accepts(flag) {
			found = append(found, name+" "+flag+": removed")
		} else if newer, ok := defaults[flag]; ok && newer != released.Default {
			found = append(found, fmt.Sprintf("%s %s: changed from %s to %s", name, flag, released.Default, newer))
		}
	}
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
