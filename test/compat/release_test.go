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

// latest is the release whose programs, clients and gateways must work with today's. hack/lib.sh
// names it, too.
const latest = firstWithImports

// The data of all these releases must open.
const (
	// firstWithImports has tables of format 24, exports, IndexedDB and the package for phones.
	firstWithImports release = "0841959b"
	// lastWithTabStorage has tables of format 14, and keeps unsent messages in sessionStorage.
	lastWithTabStorage release = "ed88f1f2"
	// firstWithFiles has tables of format 14, mentions, search and the custom elements.
	firstWithFiles release = "86969ebb"
	// firstWithRoles has tables of format 10, the components and `starling dev`.
	firstWithRoles release = "95f8e31e"
	// firstWithNotices has tables of format 7.
	firstWithNotices release = "570d626c"
	// firstWithRooms has tables of format 4, and AI chats.
	firstWithRooms release = "ba286212"
	// firstWithStorage has tables of format 1, and offsets of version 1.
	firstWithStorage release = "49e675d"
	// first has only stored RealtimeClusters.
	first release = "63557ec"
)

// eachSince runs a test of stored data for a release and all later ones, newest first.
func eachSince(t *testing.T, oldest release, test func(*testing.T, release)) {
	t.Helper()
	all := []release{
		firstWithImports, lastWithTabStorage, firstWithFiles, firstWithRoles, firstWithNotices, firstWithRooms,
		firstWithStorage, first,
	}
	require.Equal(t, latest, all[0], "add the latest release to this list")
	for _, r := range all[:slices.Index(all, oldest)+1] {
		t.Run(string(r), func(t *testing.T) { test(t, r) })
	}
}

func needsCompat(t *testing.T) {
	t.Helper()
	if os.Getenv("CHECK_COMPAT") == "" {
		t.Skip("run `make check-compat`")
	}
}

// runsAll reports whether the release's own suites run completely.
func runsAll() bool { return os.Getenv("CHECK_COMPAT") == "all" }

func needsAll(t *testing.T) {
	t.Helper()
	if !runsAll() {
		t.Skip("run `make check-compat ALL=1`")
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
	before = r.git(t, "show", string(r)+":"+path)
	after, err := os.ReadFile(filepath.Join(root, path))
	require.NoError(t, err, "it existed in %s", r)
	return before, after
}

// check fails unless the differences in an area are those that accepted.yaml lists.
func check(t *testing.T, area string, found []string) {
	t.Helper()
	text, err := os.ReadFile("accepted.yaml")
	require.NoError(t, err)
	accepted := map[string]map[string][]string{}
	require.NoError(t, yaml.UnmarshalStrict(text, &accepted))
	left := slices.Clone(found)
	for _, difference := range slices.Concat(slices.Collect(maps.Values(accepted[area]))...) {
		if !slices.Contains(found, difference) {
			t.Errorf("accepted.yaml lists a difference that does not exist, remove it: %s: %s", area, difference)
		}
		left = slices.DeleteFunc(left, func(other string) bool { return other == difference })
	}
	if len(left) > 0 {
		t.Errorf("users of %s rely on this:\n  %s\nKeep it working, for example under its old name. "+
			"If the difference does not affect them, add it to test/compat/accepted.yaml, under %q and the reason.",
			latest, strings.Join(left, "\n  "), area)
	}
}

func TestSchemas(t *testing.T) {
	for area, path := range map[string]string{
		"CustomResourceDefinition": "config/crd/bases/realtime.starling.dev_realtimeclusters.yaml",
		"OpenAPI":                  "gateway/edge/httpapi/openapi.json",
		"Helm values":              "charts/starling/values.schema.json",
		"Helm values of a cluster": "charts/starling-cluster/values.schema.json",
	} {
		t.Run(area, func(t *testing.T) {
			before, after := latest.both(t, path)
			found := breaks(parse(t, before), parse(t, after))
			for i := range found {
				found[i] = strings.TrimPrefix(found[i], "spec.versions[v1alpha1].schema.openAPIV3Schema.")
			}
			check(t, area, found)
		})
	}
}
