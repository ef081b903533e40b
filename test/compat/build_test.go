package compat

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	// shared is the folder for all that several tests use.
	shared string
	// results has a *result for each name that was passed to once.
	results sync.Map
)

type result struct {
	sync.Mutex
	path string
}

func TestMain(m *testing.M) {
	var err error
	if shared, err = os.MkdirTemp("", "starling-compat-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(shared)
	m.Run()
}

// once returns the path that create returns, which gets an empty folder. Tests that pass the same
// name share the result. If create ends its test, the next one tries again.
func once(t *testing.T, name string, create func(folder string) string) string {
	t.Helper()
	value, _ := results.LoadOrStore(name, &result{})
	r := value.(*result)
	r.Lock()
	defer r.Unlock()
	if r.path == "" {
		folder, err := os.MkdirTemp(shared, "") //nolint:usetesting // it outlives the test
		require.NoError(t, err)
		r.path = create(folder)
	}
	return r.path
}

// build compiles a program in a folder with Starling's code, and returns its path.
func build(t *testing.T, folder, program string) string {
	t.Helper()
	return once(t, folder+"/cmd/"+program, func(out string) string {
		path := filepath.Join(out, program)
		run(t, folder, "go", "build", "-ldflags=-s -w", "-o", path, "./cmd/"+program)
		return path
	})
}

// source returns a folder with the files of the release. Tests share it, and must not change them.
func (r release) source(t *testing.T) string {
	t.Helper()
	return once(t, string(r), func(folder string) string { return r.extractTo(t, folder) })
}

// extract writes the files of the release to a new folder.
func (r release) extract(t *testing.T) string {
	t.Helper()
	return r.extractTo(t, t.TempDir())
}

func (r release) extractTo(t *testing.T, folder string) string {
	t.Helper()
	archive := tar.NewReader(bytes.NewReader(r.git(t, "archive", string(r))))
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return folder
		}
		require.NoError(t, err)
		if header.Typeflag == tar.TypeReg {
			text, err := io.ReadAll(archive)
			require.NoError(t, err)
			path := filepath.Join(folder, header.Name)
			write(t, path, string(text))
			require.NoError(t, os.Chmod(path, header.FileInfo().Mode()))
			require.NoError(t, os.Chtimes(path, header.ModTime, header.ModTime))
		}
	}
}

// needsPython returns a Python with the package's libraries.
func needsPython(t *testing.T) string {
	t.Helper()
	needsProgram(t, "micromamba")
	return locate(t, `. hack/lib.sh; echo "$(python_tools)/python"`)
}

// needsPackage builds today's package in client/NAME, unless it is up to date.
func needsPackage(t *testing.T, name string) {
	t.Helper()
	needsProgram(t, "npm")
	if dependency, ok := map[string]string{"ui": "js", "native": "ui"}[name]; ok {
		needsPackage(t, dependency)
	}
	once(t, "client/"+name, func(string) string {
		run(t, root, "bash", "-ec", ". hack/node.sh; build_client client/"+name)
		return root
	})
}

// client returns the folder of the release's @starling/client, which is built.
func (r release) client(t *testing.T) string {
	t.Helper()
	return once(t, string(r)+"/client/js", func(string) string {
		needsPackage(t, "js") // its tools build the release's, too
		folder := r.source(t) + "/client/js"
		link(t, root+"/client/js/node_modules", folder+"/node_modules")
		run(t, folder, "node", "scripts/build.mjs")
		return folder
	})
}

// cli returns the folder of the release's @starling/cli, which is built with its own dependencies.
func (r release) cli(t *testing.T) string {
	t.Helper()
	needsPackage(t, "cli")
	return once(t, string(r)+"/client/cli", func(string) string {
		folder := r.source(t) + "/client/cli"
		// The empty database takes long to create. The script only reuses one with the same inputs.
		require.NoError(t, os.CopyFS(folder+"/build", os.DirFS(root+"/client/cli/build")))
		run(t, r.source(t), "bash", "-ec", ". hack/node.sh; build_client client/cli")
		return folder
	})
}

// link creates a symbolic link to a target.
func link(t *testing.T, target, path string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o750))
	require.NoError(t, os.Symlink(absolute(t, target), path))
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	require.NoError(t, err)
	return path
}
