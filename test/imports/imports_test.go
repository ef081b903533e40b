package imports

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDependencies(t *testing.T) {
	pkgs := listPackages(t)
	var known []string
	for _, p := range pkgs {
		known = append(append(append(append(known, p.ImportPath), p.Deps...), p.TestImports...), p.XTestImports...)
	}
	for _, r := range rules() {
		require.Empty(t, strings.Join(r.broken(pkgs), "\n"))
		for _, path := range paths(r.from + " " + r.never + " " + r.except) {
			require.True(t, slices.ContainsFunc(known, func(k string) bool { return within(k, path) }),
				"no package in %s: has it moved?", path)
		}
	}
}

func TestImportsBetweenTopLevelFoldersPointOneWay(t *testing.T) {
	order := paths(topLevel)
	level := func(path string) int {
		return slices.IndexFunc(order, func(folder string) bool { return within(path, folder) })
	}
	for _, p := range listPackages(t) {
		require.NotEqual(t, -1, level(p.ImportPath), "add the folder of %s to topLevel", p.ImportPath)
		for _, path := range slices.Concat(p.Deps, p.TestImports, p.XTestImports) {
			if within(path, module) && level(path) < level(p.ImportPath) {
				t.Errorf("%s imports %s, but the order of folders is: %s", p.ImportPath, path, topLevel)
			}
		}
	}
}

func TestBrokenRules(t *testing.T) {
	pkgs := []pkg{
		{ImportPath: module + "/hub", Deps: []string{"fmt", module + "/hub/shard", "k8s.io/api/core/v1"}},
		{ImportPath: module + "/hub/shard", Deps: []string{"fmt", module + "/hubs"}},
		{ImportPath: module + "/hubs", Deps: []string{module + "/gateway"}},
	}
	tests := map[string]struct {
		rule rule
		want []string
	}{
		"this module":    {rule{"hub", ".", "hub", "why"}, []string{module + "/hub/shard depends on " + module + "/hubs: why"}},
		"another module": {rule{"hub", "k8s.io", "", "why"}, []string{module + "/hub depends on k8s.io/api/core/v1: why"}},
		"only below":     {rule{"hub/ hubs", "k8s.io", "", "why"}, nil},
		"exception":      {rule{"hub hubs", ". k8s.io", "hubs gateway hub k8s.io/api", "why"}, nil},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, tt.want, tt.rule.broken(pkgs)) })
	}
}

// A pkg is a package in the output of go list. Deps includes indirect dependencies, but not those
// of tests.
type pkg struct {
	ImportPath                      string
	Deps, TestImports, XTestImports []string
}

// broken returns one line for each dependency that breaks the rule.
func (r rule) broken(pkgs []pkg) []string {
	var lines []string
	for _, p := range pkgs {
		if !within(p.ImportPath, paths(r.from)...) {
			continue
		}
		for _, dep := range p.Deps {
			if within(dep, paths(r.never)...) && !within(dep, paths(r.except)...) {
				lines = append(lines, fmt.Sprintf("%s depends on %s: %s", p.ImportPath, dep, r.why))
			}
		}
	}
	return lines
}

// paths returns the import paths of a rule's list.
func paths(list string) []string {
	all := strings.Fields(list)
	for i, path := range all {
		switch first, _, _ := strings.Cut(path, "/"); {
		case path == ".":
			all[i] = module
		case !strings.Contains(first, "."):
			all[i] = module + "/" + path
		}
	}
	return all
}

// within reports whether an import path is one of the roots or below it.
func within(path string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool {
		return path == root || strings.HasPrefix(path, strings.TrimSuffix(root, "/")+"/")
	})
}

// listPackages lists every package of the module.
func listPackages(t *testing.T) []pkg {
	t.Helper()
	root := filepath.Join("..", "..")
	readInputs(t, root)
	cmd := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Deps,TestImports,XTestImports", "./...")
	cmd.Dir = root
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, stderr.String())

	var pkgs []pkg
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p pkg
		err := dec.Decode(&p)
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		pkgs = append(pkgs, p)
	}
	require.NotEmpty(t, pkgs)
	return pkgs
}

// readInputs stats every Go file of the module. go test caches results based on the files that the
// test itself opens, and does not know which ones the go command reads.
func readInputs(t *testing.T, root string) {
	t.Helper()
	_, err := os.Stat(filepath.Join(root, "go.mod"))
	require.NoError(t, err)
	require.NoError(t, filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules" || d.Name() == "bin"):
			return filepath.SkipDir
		case filepath.Ext(path) == ".go":
			_, err = os.Stat(path)
		}
		return err
	}))
}
