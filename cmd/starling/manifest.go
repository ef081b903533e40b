package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/reload"
)

// specVariable is the environment variable with the settings of a RealtimeCluster's gateways, as
// JSON. The operator and `starling up` set it.
const specVariable = "STARLING_SPEC"

// manifestFlags select the cluster's settings and override some of them.
type manifestFlags struct {
	file           string
	set            []string
	allowedOrigins []string
	// fallback is the manifest to use without a file. Optional.
	fallback []byte
}

func (f *manifestFlags) bind(fs *pflag.FlagSet) {
	fs.StringVarP(&f.file, "file", "f", f.file, "RealtimeCluster manifest, in YAML or JSON; - reads standard input")
	fs.StringArrayVar(&f.set, "set", f.set,
		"set a field of the spec to a YAML value, such as capacity.connections=5000; repeatable")
	fs.StringSliceVar(&f.allowedOrigins, "allowed-origins", f.allowedOrigins,
		"additional web origins that may connect, scheme://host[:port], comma-separated")
}

// read returns the cluster from the file. Without a file or a fallback, only its settings are set,
// from [specVariable]. The --set flags override set.
func (f *manifestFlags) read(std streams, set ...string) (*manifest.Cluster, error) {
	set = append(set, f.set...)
	var (
		cluster *manifest.Cluster
		err     error
	)
	switch {
	case f.file != "":
		cluster, err = manifest.ReadFile(f.file, std.in, set...)
	case f.fallback != nil:
		cluster, err = manifest.Parse(f.fallback, set...)
	default:
		spec := string(reload.Text([]byte(os.Getenv(specVariable))))
		if spec == "" && len(set) == 0 {
			return nil, errors.New("auth.type must be set: use -f FILE, or --anonymous to try it out")
		}
		if cluster, err = manifest.ParseSpec([]byte(spec), set...); err != nil && spec != "" {
			err = fmt.Errorf("%s: %w", specVariable, err)
		}
	}
	if err != nil {
		return nil, err
	}
	if len(cluster.Ignored) > 0 {
		fmt.Fprintf(std.err, "note: only the operator uses these fields: %s\n", strings.Join(cluster.Ignored, ", "))
	}
	auth := &cluster.Settings.Auth
	for _, origin := range f.allowedOrigins {
		if !slices.Contains(auth.AllowedOrigins, origin) {
			auth.AllowedOrigins = append(auth.AllowedOrigins, origin)
		}
	}
	return cluster, nil
}
