package resources

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/yaml"
)

var release = flag.String("release", "", "write the pod templates of this release, such as v0.2.0, to testdata/releases")

// An upgrade of the operator must not restart the gateways of clusters that set their own image.
// The test compares their pod templates with those of the newest release in testdata/releases. If a
// change is worth a restart, document it in docs/kubernetes.md and run with -release=VERSION.
func TestAnUpgradeRollsNothing(t *testing.T) {
	if *release != "" {
		_, err := version.ParseSemantic(*release)
		require.NoError(t, err, "-release must be like v0.2.0")
		require.NoError(t, os.MkdirAll(filepath.Join("testdata", "releases", *release), 0o750))
	}
	newest := newestRelease(t)
	for _, name := range []string{"everything", "exposed", "held", "jwt", "minimal", "unguarded"} {
		t.Run(name, func(t *testing.T) {
			got := rolls(t, name)
			path := filepath.Join(newest, name+".yaml")
			if *release != "" {
				require.NoError(t, os.WriteFile(path, []byte(got), 0o600))
			}
			want, err := os.ReadFile(path)
			require.NoError(t, err)
			require.Empty(t, cmp.Diff(string(want), got),
				"an upgrade from %[1]s would restart all gateways; if %[1]s is not released yet, run with -release=%[1]s",
				filepath.Base(newest))
		})
	}
}

func newestRelease(t *testing.T) string {
	t.Helper()
	folders, err := filepath.Glob("testdata/releases/v*")
	require.NoError(t, err)
	require.NotEmpty(t, folders)
	return slices.MaxFunc(folders, func(a, b string) int {
		order, err := version.MustParseSemantic(filepath.Base(a)).Compare(filepath.Base(b))
		require.NoError(t, err)
		return order
	})
}

// rolls returns the parts of a Deployment whose changes restart pods.
func rolls(t *testing.T, name string) string {
	t.Helper()
	spec, err := os.ReadFile(filepath.Join("testdata", name+".yaml"))
	require.NoError(t, err)
	in := input(t, string(spec))
	in.Cluster.Spec.Pod.Image, in.DefaultImage = "registry.example.com/gateway:v1", "registry.example.com/starling:next"
	d := newBuilder(in).deployment()
	text, err := yaml.Marshal(map[string]any{"selector": d.Spec.Selector, "template": d.Spec.Template})
	require.NoError(t, err)
	require.NotContains(t, string(text), in.DefaultImage)
	return string(text)
}
