package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite testdata/krew.yaml")

// packed packs four programs and returns the output folder.
func packed(t *testing.T) string {
	t.Helper()
	in, out := t.TempDir(), filepath.Join(t.TempDir(), "new")
	args := []string{"-version", "v1.2.3", "-out", out, "-license", filepath.Join(in, "license")}
	require.NoError(t, os.WriteFile(filepath.Join(in, "license"), []byte("license"), 0o600))
	for _, program := range []string{
		"darwin-arm64/kubectl-starling", "linux-amd64/kubectl-starling", "linux-amd64/starling",
		"windows-arm64/kubectl-starling.exe",
	} {
		path := filepath.Join(in, program)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte("content of "+program), 0o600))
		args = append(args, path)
	}
	require.NoError(t, run(args, io.Discard))
	return out
}

func read(t *testing.T, elements ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(elements...))
	require.NoError(t, err)
	return content
}

func TestArchives(t *testing.T) {
	out := packed(t)
	unzipped, err := gzip.NewReader(bytes.NewReader(read(t, out, "kubectl-starling-linux-amd64.tar.gz")))
	require.NoError(t, err)
	got := map[string]string{}
	for r := tar.NewReader(unzipped); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		content, err := io.ReadAll(r)
		require.NoError(t, err)
		got[header.FileInfo().Mode().String()+" "+header.Name] = string(content)
	}
	require.Equal(t, map[string]string{
		"-rwxr-xr-x kubectl-starling": "content of linux-amd64/kubectl-starling", "-rw-r--r-- LICENSE": "license",
	}, got)

	z, err := zip.OpenReader(filepath.Join(out, "kubectl-starling-windows-arm64.zip"))
	require.NoError(t, err)
	defer func() { require.NoError(t, z.Close()) }()
	content, err := fs.ReadFile(z, "kubectl-starling.exe")
	require.NoError(t, err)
	require.Equal(t, "content of windows-arm64/kubectl-starling.exe", string(content))
	require.Len(t, z.File, 2)
}

func TestKrewManifest(t *testing.T) {
	out := packed(t)
	manifest := string(read(t, out, "krew.yaml"))
	for _, file := range []string{
		"kubectl-starling-darwin-arm64.tar.gz", "kubectl-starling-linux-amd64.tar.gz", "kubectl-starling-windows-arm64.zip",
	} {
		sum := sha256.Sum256(read(t, out, file))
		manifest = strings.ReplaceAll(manifest, hex.EncodeToString(sum[:]), "SUM OF "+file)
	}
	const golden = "testdata/krew.yaml"
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(manifest), 0o600))
	}
	require.Equal(t, string(read(t, golden)), manifest, "if the change is intended, run with -update")
}

func TestInvalidArguments(t *testing.T) {
	valid := []string{"-version", "v1.2.3", "-out", t.TempDir()}
	for want, args := range map[string][]string{
		`-version is "1.2", must look like v1.2.3`: {"-version", "1.2", "-out", "x", "linux-amd64/x"},
		"-out must be set":                         {"-version", "v1.2.3", "linux-amd64/x"},
		"no programs":                              valid,
		`"linux/x" must end in OS-ARCH/PROGRAM`:    append(slices.Clip(valid), "-license", "main.go", "linux/x"),
		"reading a program: open linux-amd64/x":    append(slices.Clip(valid), "-license", "main.go", "linux-amd64/x"),
		"reading the license: open none":           append(slices.Clip(valid), "-license", "none", "linux-amd64/x"),
	} {
		require.ErrorContains(t, run(args, io.Discard), want)
	}
}
