// Command archive packs programs for a release: each with the license, and for the kubectl plugin,
// the manifest for krew. hack/release.sh runs it.
//
//	go run ./hack/archive -version v1.2.3 -out FOLDER linux-amd64/starling windows-arm64/kubectl-starling.exe ...
//
// The same programs always result in the same files.
package main

import (
	"bytes"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"text/template"
)

func main() {
	if err := run(os.Args[1:], os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

// krew is the template of the manifest. Its shortDescription may have 50 characters.
//
//go:embed krew.yaml
var krew string

// plugin is the file name of the kubectl plugin.
const plugin = "kubectl-starling"

// versionPattern matches the versions that krew accepts.
var versionPattern = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$`)

func run(args []string, usage io.Writer) error {
	flags := flag.NewFlagSet("archive", flag.ContinueOnError)
	flags.SetOutput(usage)
	version := flags.String("version", "", "release, for example v1.2.3")
	out := flags.String("out", "", "output folder")
	license := flags.String("license", "LICENSE", "path of the license")
	if err := flags.Parse(args); err != nil {
		return err
	}
	switch {
	case !versionPattern.MatchString(*version):
		return fmt.Errorf("-version is %q, must look like v1.2.3", *version)
	case *out == "":
		return errors.New("-out must be set")
	case flags.NArg() == 0:
		return errors.New("no programs: pass their paths")
	}
	licenseText, err := os.ReadFile(*license)
	if err != nil {
		return fmt.Errorf("reading the license: %w", err)
	}
	if err := os.MkdirAll(*out, 0o755); err != nil { //nolint:gosec // release files are public
		return fmt.Errorf("creating the folder: %w", err)
	}
	var plugins []archive
	for _, path := range flags.Args() {
		a, err := pack(path, licenseText, *out)
		if err != nil {
			return err
		}
		if strings.HasPrefix(a.File, plugin) {
			plugins = append(plugins, a)
		}
	}
	var manifest bytes.Buffer
	values := map[string]any{"Version": *version, "Archives": plugins}
	if err := template.Must(template.New("krew").Parse(krew)).Execute(&manifest, values); err != nil {
		return fmt.Errorf("writing the krew manifest: %w", err)
	}
	return write(*out, "krew.yaml", manifest.Bytes())
}

func write(folder, name string, content []byte) error {
	if err := os.WriteFile(filepath.Join(folder, name), content, 0o644); err != nil { //nolint:gosec // as above
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
}
