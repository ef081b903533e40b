package compat

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/internal/need"
)

// A release is a commit that counts as released.
type release string

const (
	// latest is the only release whose gateways must work together with today's. hack/lib.sh names
	// it, too.
	latest = firstWithFiles
	// firstWithFiles has tables of format 14, mentions, search and the custom elements.
	firstWithFiles release = "86969ebb"
	// firstWithRoles has tables of format 10, the components and `starling dev`.
	firstWithRoles release = "95f8e31e"
	// firstWithNotices has tables of format 7, and the gateway's packages in groups.
	firstWithNotices release = "570d626c"
	// firstWithRooms is the first release with tables of format 4, AI chats and the Python package.
	firstWithRooms release = "ba286212"
	// firstWithStorage has tables of format 1, and offsets of version 1.
	firstWithStorage release = "49e675d"
	// oldest is a commit before the releases whose clients still work.
	oldest release = "8129dfc"
)

// releases returns the releases to compare with, newest first.
func releases() []release {
	return []release{firstWithFiles, firstWithRoles, firstWithNotices, firstWithRooms, firstWithStorage, "63557ec"}
}

// eachRelease runs a test for each release.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	for _, r := range releases() {
		t.Run(string(r), func(t *testing.T) { test(t, r) })
	}
}

// eachBuilt is like eachRelease, for tests that build the release's programs or clients.
func eachBuilt(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	eachRelease(t, func(t *testing.T, r release) {
		if r != latest {
			needsAll(t)
		}
		test(t, r)
	})
}

// eachSince is like eachBuilt, but leaves out the releases before the given one.
func eachSince(t *testing.T, first release, test func(*testing.T, release)) {
	t.Helper()
	eachBuilt(t, func(t *testing.T, r release) {
		if r.isBefore(first) {
			t.Skipf("needs %s or later", first)
		}
		test(t, r)
	})
}

func (r release) isBefore(other release) bool {
	return slices.Index(releases(), r) > slices.Index(releases(), other)
}

func needsCompat(t *testing.T) {
	t.Helper()
	if os.Getenv("CHECK_COMPAT") == "" {
		t.Skip("run `make check-compat`")
	}
}

func needsAll(t *testing.T) {
	t.Helper()
	if os.Getenv("CHECK_COMPAT") != "all" {
		t.Skip("run `make check-compat RELEASES=all`")
	}
}

// root is the folder of the repository.
const root = "../.."

// git runs a git command that needs the release in the repository.
func (r release) git(t *testing.T, args ...string) []byte {
	t.Helper()
	need.History(t, string(r))
	var errs bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "git", append([]string{"-C", root}, args...)...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	require.NoError(t, err, "git %s: %s", strings.Join(args, " "), errs.String())
	return out
}

// both returns a file of the release and of the working tree.
func (r release) both(t *testing.T, path string) (before, after []byte) {
	t.Helper()
	releasePath := path
	if r.isBefore(firstWithNotices) {
		releasePath = strings.Replace(path, "gateway/edge/", "gateway/", 1)
	}
	before = r.git(t, "show", string(r)+":"+releasePath)
	after, err := os.ReadFile(filepath.Join(root, path))
	require.NoError(t, err, "it existed in %s", r)
	return before, after
}

// check fails if there are differences in an area that accepted.yaml lists neither for the release
// nor for a later one, or if it lists others for the release.
func (r release) check(t *testing.T, area string, found []string) {
	t.Helper()
	text, err := os.ReadFile("accepted.yaml")
	require.NoError(t, err)
	accepted := map[release]map[string]map[string][]string{}
	require.NoError(t, yaml.UnmarshalStrict(text, &accepted))
	left := slices.Clone(found)
	for _, since := range releases()[:slices.Index(releases(), r)+1] {
		for _, difference := range slices.Concat(slices.Collect(maps.Values(accepted[since][area]))...) {
			if since == r && !slices.Contains(found, difference) {
				t.Errorf("accepted.yaml lists a difference that does not exist, remove it: %s: %s: %s", r, area, difference)
			}
			left = slices.DeleteFunc(left, func(other string) bool { return other == difference })
		}
	}
	if len(left) > 0 {
		t.Errorf("users of %s rely on this:\n  %s\nKeep it working, for example under its old name. "+
			"If the difference does not affect them, add it to test/compat/accepted.yaml, under %q and the reason.",
			r, strings.Join(left, "\n  "), area)
	}
}

func TestSchemas(t *testing.T) { eachRelease(t, testSchemas) }

func testSchemas(t *testing.T, r release) {
	for area, path := range map[string]string{
		"CustomResourceDefinition": "config/crd/bases/realtime.starling.dev_realtimeclusters.yaml",
		"OpenAPI":                  "gateway/edge/httpapi/openapi.json",
		"Helm values":              "charts/starling/values.schema.json",
		"Helm values of a cluster": "charts/starling-cluster/values.schema.json",
	} {
		t.Run(area, func(t *testing.T) {
			before, after := r.both(t, path)
			found := breaks(parse(t, before), parse(t, after))
			for i := range found {
				found[i] = strings.TrimPrefix(found[i], "spec.versions[v1alpha1].schema.openAPIV3Schema.")
			}
			r.check(t, area, found)
		})
	}
}
