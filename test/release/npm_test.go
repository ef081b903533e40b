//go:build release && linux

package release

import (
	"debug/buildinfo"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type npmPackage struct {
	Name                 string            `json:"name"`
	Version              string            `json:"version"`
	OS                   []string          `json:"os"`
	CPU                  []string          `json:"cpu"`
	Scripts              map[string]string `json:"scripts"`
	OptionalDependencies map[string]string `json:"optionalDependencies"`
}

// unpack returns the folder and package.json of @starling/NAME.
func unpack(t *testing.T, name string) (dir string, p npmPackage) {
	t.Helper()
	dir = t.TempDir()
	version := strings.TrimPrefix(os.Getenv("VERSION"), "v")
	run(t, dir, "tar", "--strip-components=1", "-xzf", file(t, "starling-"+name+"-"+version+".tgz"))
	require.NoError(t, json.Unmarshal([]byte(run(t, dir, "cat", "package.json")), &p))
	require.Equal(t, "@starling/"+name+"@"+version, p.Name+"@"+p.Version)
	require.Empty(t, p.Scripts)
	return dir, p
}

// Only the program for this machine is run. test/browser/tutorial.test.mjs installs and uses
// packages from the same scripts.
func TestNpmHasTheProgramForEachPlatform(t *testing.T) {
	ui, _ := unpack(t, "ui")
	require.FileExists(t, filepath.Join(ui, "dist", "styles.css"))

	wanted := map[string]string{}
	for platform := range strings.FieldsSeq(os.Getenv("PLATFORMS")) {
		goos, goarch, _ := strings.Cut(platform, "/")
		if goos == "windows" {
			continue
		}
		cpu := strings.Replace(goarch, "amd64", "x64", 1)
		dir, p := unpack(t, "cli-"+goos+"-"+cpu)
		wanted[p.Name] = p.Version
		require.Equal(t, [][]string{{goos}, {cpu}}, [][]string{p.OS, p.CPU})

		run(t, dir, "test", "-x", "starling")
		info, err := buildinfo.ReadFile(filepath.Join(dir, "starling"))
		require.NoError(t, err)
		require.Subset(t, info.Settings, []debug.BuildSetting{
			{Key: "GOOS", Value: goos}, {Key: "GOARCH", Value: goarch}, {Key: "CGO_ENABLED", Value: "0"},
		})
		if goos == runtime.GOOS && goarch == runtime.GOARCH {
			require.Contains(t, run(t, dir, "./starling", "version"), os.Getenv("VERSION"))
		}
	}
	_, cli := unpack(t, "cli")
	require.NotEmpty(t, wanted)
	require.Equal(t, wanted, cli.OptionalDependencies)
}
