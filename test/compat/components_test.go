package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestComponents compares the types of @starling/ui, and the CSS variables that its styles read.
func TestComponents(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	needsPackage(t, "ui")
	eachSince(t, firstWithRoles, func(t *testing.T, r release) {
		folder := r.extract(t)
		buildJavaScript(t, folder+"/client/js")
		run(t, folder, "bash", "-ec", ". hack/node.sh; build_client client/ui")
		before, now := folder+"/client/ui/dist", root+"/client/ui/dist"
		r.check(t, "components", slices.Concat(
			componentBreaks(t, before, now), missing(cssVariables(t, before), cssVariables(t, now))))

		broken := t.TempDir()
		require.NoError(t, os.CopyFS(broken, os.DirFS(before)))
		amend(t, broken+"/options.d.ts", "threads?: boolean;", "")
		amend(t, broken+"/check.d.ts", "isEmoji(text: string)", "isEmoji(text: number)")
		require.Subset(t, componentBreaks(t, before, broken),
			[]string{"index: ChatOptions: lost a field", "index: Chat: lost a prop", "check: isEmoji: has another type"})
	})
}

func cssVariables(t *testing.T, dist string) map[string]string {
	t.Helper()
	styles, err := os.ReadFile(dist + "/styles.css")
	require.NoError(t, err)
	names := regexp.MustCompile(`--starling-[a-z-]+`).FindAllString(string(styles), -1)
	require.Contains(t, names, "--starling-accent")
	return set(names)
}

// typeChecks begins a program in which each further line is a check of one exported name.
const typeChecks = `import type { ComponentProps, JSXElementConstructor as Component } from "react";
type Props<C> = C extends Component<any> ? ComponentProps<C> : {};
// A component is only used in JSX, where any component with the same props will do.
type AsUsed<T, Name extends string> =
  Name extends Capitalize<Name> ? T extends Component<infer P> ? Component<P> : T : T;
type Fits<Now extends Before, Before> = Now;
`

// componentBreaks lets the compiler compare two builds of @starling/ui. Their texts would differ
// with each new prop, and lack the props whose types are not exported.
func componentBreaks(t *testing.T, before, now string) []string {
	t.Helper()
	declared := regexp.MustCompile(`^export (?:declare )?(const|function|interface|type) (\w+)`)
	program, lines := typeChecks, map[int]string{}
	check := func(what, format string, args ...any) {
		program += fmt.Sprintf("type T%d = ", len(lines)) + fmt.Sprintf(format, args...) + ";\n"
		lines[strings.Count(program, "\n")] = what
	}
	for declaration := range published(t, before, "index.d.ts", "check.d.ts", "text/index.d.ts", "options.d.ts") {
		match := declared.FindStringSubmatch(declaration)
		if match == nil {
			continue
		}
		for _, entry := range []string{"index", "check", "text/index"} {
			name := entry + ": " + match[2]
			old := fmt.Sprintf(`import("./before/%s.js").%s`, entry, match[2])
			today := strings.Replace(old, "before", "now", 1)
			if match[1] == "interface" || match[1] == "type" {
				check(name+": lost a field", "Fits<keyof %s, keyof %s>", old, today)
			} else {
				check(name+": has another type", "Fits<typeof %s, AsUsed<typeof %s, %q>>", today, old, match[2])
				check(name+": lost a prop", "Fits<keyof Props<typeof %s>, keyof Props<typeof %s>>", old, today)
			}
		}
	}
	// A name is only exported by some entry points, so the checks of the others always fail.
	always := failingLines(t, program, before, before)
	var found []string
	for _, line := range failingLines(t, program, before, now) {
		if !slices.Contains(always, line) {
			found = append(found, lines[line])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// failingLines compiles a program beside two builds, which both use today's client.
func failingLines(t *testing.T, program, before, now string) (lines []int) {
	t.Helper()
	folder := t.TempDir()
	modules, err := filepath.Abs(root + "/client/ui/node_modules")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(modules, folder+"/node_modules"))
	require.NoError(t, os.CopyFS(folder+"/before", os.DirFS(before)))
	require.NoError(t, os.CopyFS(folder+"/now", os.DirFS(now)))
	write(t, folder+"/checks.ts", program)
	out, _ := try(t, folder, "node_modules/.bin/tsc",
		"--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "checks.ts")
	for _, match := range regexp.MustCompile(`(?m)^checks\.ts\((\d+),`).FindAllStringSubmatch(out, -1) {
		line, err := strconv.Atoi(match[1])
		require.NoError(t, err)
		lines = append(lines, line)
	}
	return lines
}
