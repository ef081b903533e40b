// Package buildinfo returns the version of the running binary.
package buildinfo

import (
	"runtime/debug"
	"strings"
)

// version is set by the linker in release builds.
var version string

// Version returns a version like "v1.2.3". Builds from a Git checkout return "devel+1a2b3c4d5e6f",
// with "-dirty" appended if there are uncommitted changes, and other builds "devel".
func Version() string {
	if version != "" {
		return version
	}
	return fromBuildInfo(debug.ReadBuildInfo())
}

const devel = "devel"

func fromBuildInfo(info *debug.BuildInfo, ok bool) string {
	if !ok {
		return devel
	}
	if v := info.Main.Version; v != "" && v != "(devel)" && !strings.HasPrefix(v, "v0.0.0-") {
		return v
	}
	var revision, dirty string
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			revision = "+" + s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	if revision == "" {
		return devel
	}
	return devel + revision + dirty
}
