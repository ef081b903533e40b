package demo

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// stub records how it is called. As go, it also creates the files that it is asked for.
const stub = `#!/usr/bin/env bash
echo "$(basename "$0") $*" >>"$CALLS"
[ "${1:-}" != build ] || echo "CGO_ENABLED=${CGO_ENABLED:-} GOFLAGS=${GOFLAGS:-} $*" >>"$CALLS.builds"
case "$(basename "$0") $*" in
  "kind get clusters") [ ! -e "$CALLS.kind" ] || echo demo ;;
  "kind create cluster"*) cat >>"$CALLS"; touch "$CALLS.kind" ;;
  "kind delete cluster"*) rm "$CALLS.kind" ;;
  "kubectl --kubeconfig"*) [ ! -e "$CALLS.foreign" ] ;;
  "go env GOHOSTARCH") echo amd64 ;;
  go*)
    while [ $# -gt 1 ]; do
      case $1 in -o | -out) touch "$2" ;; esac
      shift
    done ;;
esac
`

// A sandbox has a copy of the scripts. Its PATH contains only a few system
// programs and the given stubs.
type sandbox struct {
	t   *testing.T
	dir string
	env []string
}

func newSandbox(t *testing.T, stubs ...string) *sandbox {
	t.Helper()
	p := &sandbox{t: t, dir: t.TempDir()}
	for _, folder := range []string{"hack", "config"} {
		require.NoError(t, os.CopyFS(filepath.Join(p.dir, folder), os.DirFS(filepath.Join("..", "..", folder))))
	}
	require.NoError(t, os.Mkdir(filepath.Join(p.dir, "path"), 0o755))
	const system = "awk basename bash cat cksum cut dirname env flock grep head id mkdir mv rm sleep touch uname wc"
	for name := range strings.FieldsSeq(system) {
		if found, err := exec.LookPath(name); err == nil { // macOS has no flock and does not need it
			require.NoError(t, os.Symlink(found, filepath.Join(p.dir, "path", name)))
		}
	}
	for _, name := range stubs {
		require.NoError(t, os.WriteFile(filepath.Join(p.dir, "path", name), []byte(stub), 0o755))
	}
	p.env = []string{
		"PATH=" + filepath.Join(p.dir, "path"), "HOME=" + p.dir,
		"CALLS=" + filepath.Join(p.dir, "calls"), "TMPDIR=" + p.dir,
	}
	return p
}

// demo runs hack/demo.sh and returns its output and the calls of stubs.
func (p *sandbox) demo(command string, env ...string) (output, calls string, err error) {
	p.t.Helper()
	cmd := exec.CommandContext(p.t.Context(), filepath.Join(p.dir, "hack", "demo.sh"), command)
	cmd.Env = append(p.env, env...)
	printed, err := cmd.CombinedOutput()
	called, _ := os.ReadFile(filepath.Join(p.dir, "calls"))
	return string(printed), string(called), err
}

func TestDemoOnExistingClusterDoesNotCompile(t *testing.T) {
	p := newSandbox(t, "go", "kubectl", "kind", "docker")
	output, calls, err := p.demo("up", "KUBECONFIG=/some/config", "IMAGE=example.com/starling:v1")
	require.NoError(t, err, output)
	require.Contains(t, output, "kubectl port-forward service/chat-gateway 8080:80")
	require.NotContains(t, calls, "go ")
	require.NotContains(t, calls, "kind ")
	require.Contains(t, calls, "kubectl apply --server-side -k bin/demo\n")
	require.Contains(t, calls, "kubectl wait --for=condition=RolledOut realtimecluster/chat")
	settings, err := os.ReadFile(filepath.Join(p.dir, "bin", "demo", "kustomization.yaml"))
	require.NoError(t, err)
	require.Contains(t, string(settings), "newName: example.com/starling, newTag: v1")
}

func TestDemoOnKindDoesNotCompileKubernetes(t *testing.T) {
	p := newSandbox(t, "go", "kubectl", "kind", "docker")
	printed := "KUBECONFIG=" + p.dir + "/bin/demo/kubeconfig"
	for _, config := range []string{"KUBECONFIG=", printed} {
		output, calls, err := p.demo("up", "KUBE_NODES=3", config)
		require.NoError(t, err, output)
		require.Contains(t, output, "export "+printed)
		require.Contains(t, output, "with image ghcr.io/starling-realtime/starling:demo-")
		require.NotContains(t, calls, "kube ", "hack/kube was used")
		require.Equal(t, 1, strings.Count(calls, "kind create cluster"), "the second run must reuse the cluster")
		require.Equal(t, 2, strings.Count(calls, "role: worker"))
		require.Contains(t, calls, "kind load image-archive bin/image-amd64.tar --name demo")
	}
	output, calls, err := p.demo("down", printed)
	require.NoError(t, err, output)
	require.Contains(t, calls, "kind delete cluster --name demo")
}

// Go only reuses packages that were compiled with the same flags.
func TestImageReusesThePackagesOfMakeRun(t *testing.T) {
	p := newSandbox(t, "go")
	makefile, err := filepath.Abs("../../Makefile")
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(filepath.Join(p.dir, "bin"), 0o755))
	cmd := exec.CommandContext(t.Context(), "make", "-f", makefile, "build-starling", "image")
	cmd.Dir, cmd.Env = p.dir, p.env
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", output)
	builds, err := os.ReadFile(filepath.Join(p.dir, "calls.builds"))
	require.NoError(t, err)
	forTheLinker := regexp.MustCompile(` (-buildvcs=\S+|-ldflags -s -w|-o .*)`)
	flags := strings.Split(strings.TrimSpace(forTheLinker.ReplaceAllString(string(builds), "")), "\n")
	require.Len(t, flags, 2)
	require.Equal(t, flags[0], flags[1])
}

func TestDemoLeavesAnotherKindClusterAlone(t *testing.T) {
	p := newSandbox(t, "go", "kubectl", "kind", "docker")
	for _, file := range []string{"calls.kind", "calls.foreign"} {
		require.NoError(t, os.WriteFile(filepath.Join(p.dir, file), nil, 0o600))
	}
	output, _, err := p.demo("up")
	require.Error(t, err)
	require.Contains(t, output, "set KUBE_NAME to another name")
	output, calls, err := p.demo("down")
	require.NoError(t, err, output)
	require.NotContains(t, calls, "delete")
}

// Missing programs must be reported before anything else is compiled.
func TestDemoChecksPrerequisitesFirst(t *testing.T) {
	p := newSandbox(t)
	goProgram, err := exec.LookPath("go")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(goProgram, filepath.Join(p.dir, "path", "go")))
	cache, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE").Output()
	require.NoError(t, err)
	flags := "GOFLAGS=-mod=mod " + os.Getenv("GOFLAGS") // with other flags, the cache is of no use
	output, _, err := p.demo("up", "GOCACHE="+strings.TrimSpace(string(cache)), flags)
	require.Error(t, err)
	if runtime.GOOS == "linux" && os.Geteuid() == 0 {
		require.Contains(t, output, "on Debian: apt-get install")
	} else {
		require.Contains(t, output, "Install docker, kind and kubectl, or set KUBECONFIG")
	}
	require.NotContains(t, strings.ToLower(output), "building")
}

func TestDemoOnExistingClusterNeedsKubectl(t *testing.T) {
	output, _, err := newSandbox(t).demo("up", "KUBECONFIG=/some/config")
	require.Error(t, err)
	require.Contains(t, output, "kubectl is not installed")
}
