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

func TestCommands(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	var found []string
	for _, name := range []string{"starling", "starling-operator", "kubectl-starling"} {
		found = append(found, commandBreaks(t, build(t, latest.source(t), name), build(t, root, name))...)
	}
	check(t, "commands", found)
	require.Contains(t, commandBreaks(t, build(t, root, "starling"), build(t, root, "starling-operator")),
		"starling-operator up: removed")
}

// commandBreaks returns the commands and flags of a program that the manual shows and a newer one
// does not accept, and their changed defaults.
func commandBreaks(t *testing.T, before, now string) []string {
	t.Helper()
	var found []string
	inManual := shown(t)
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
			if !inManual[flag] {
				continue
			}
			if _, err := try(t, "", now, append(command, flag+"="+example(help, flag), "--help")...); err != nil {
				found = append(found, name+" "+flag+": removed")
			} else if newer, ok := defaults[flag]; ok && newer != value {
				found = append(found, fmt.Sprintf("%s %s: changed from %s to %s", name, flag, value, newer))
			}
		}
		_, list, _ := strings.Cut(help, "Available Commands:\n")
		list, _, _ = strings.Cut(list, "\n\n")
		for line := range strings.Lines(list) {
			if next := strings.Fields(line)[0]; inManual[next] {
				visit(append(slices.Clone(command), next)...)
			}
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
