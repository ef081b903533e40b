#!/usr/bin/env bash
# Tests the operator and its gateways on a real Kubernetes cluster: builds the images and charts of
# this release and of the previous one, starts a cluster, runs test/e2e in its network, and removes
# everything.
#
#   KUBECONFIG   use this cluster. It must have both images (see below), and the addresses of
#                Services and pods must be reachable. A failed run leaves the Helm release, the
#                CustomResourceDefinition and the namespaces starling-e2e and starling-e2e-system
#   E2E_KIND=1   use the newest Kubernetes that kind supports, which needs docker
#   E2E_REPOSITORY   repository of the images
#   E2E_FULL=1   run the operations under load four times, with the operator restarted at different
#                times: about half an hour
#   E2E_REPORT   file for the results as JSON (default: bin/e2e-report.json)
#   RUN          run matching steps, like go test -run; E2E_SKIP skips steps, like go test -skip
#   KUBE_NAME    name of the new cluster (default: e2e)
#   KUBE_NODES   its number of nodes (default: 3)
set -euo pipefail
. "$(dirname "$0")/lib.sh"

export E2E_REPOSITORY=${E2E_REPOSITORY:-ghcr.io/starling-realtime/starling}
version=0.0.0-e2e
export KUBE_NAME=${KUBE_NAME:-e2e}
RUN=${RUN:-}
export KUBE_NODES=${KUBE_NODES:-3}
export E2E_REPORT=${E2E_REPORT:-$PWD/bin/e2e-report.json}
kube=hack/kube/kube.sh

# test_in COMMAND... runs the tests through a command.
test_in() (
  cd test/e2e
  "$@" ../../bin/e2e/e2e.test -test.v -test.failfast -test.timeout "${E2E_FULL:+1}90m" \
    ${RUN:+-test.run "$RUN"} ${E2E_SKIP:+-test.skip "$E2E_SKIP"}
)

if [ -n "${KUBECONFIG:-}" ]; then
  say "using the cluster in KUBECONFIG with $E2E_REPOSITORY:v$version and :v0.0.0-previous"
elif [ "$(uname -s)" != Linux ] || [ "$(id -u)" != 0 ]; then
  die "starting a cluster needs root on Linux; set KUBECONFIG to use another one (see docs/kubernetes.md)"
fi

say "building the image and the chart of two releases, and the tests (takes minutes the first time)"
arch=$(go env GOHOSTARCH)
rm -rf bin/e2e
mkdir -p bin/e2e
VERSION=v$version IMAGE=$E2E_REPOSITORY:v$version hack/image.sh
mv "bin/image-$arch.tar" bin/e2e/image.tar
tool helm package charts/* --version "$version" --app-version "v$version" --destination bin/e2e
VERSION=v$version compile bin/e2e "$(go env GOHOSTOS)/$arch" kubectl-starling
hack/previous.sh
images=(bin/e2e/image.tar "bin/previous/bin/image-$arch.tar")
export E2E_CHART=$PWD/bin/e2e/starling-$version.tgz
export E2E_PREVIOUS_CHART=$PWD/bin/previous/starling-0.0.0-previous.tgz
E2E_PLUGIN=$PWD/bin/e2e/$(go env GOHOSTOS)-$arch
HELM=$(tool_path helm)
export E2E_PLUGIN HELM
go test -vet=off -tags e2e -c -o bin/e2e/ ./test/e2e ./test/demo

if [ -n "${KUBECONFIG:-}" ]; then
  test_in env
  exit
fi

if [ -n "${E2E_KIND:-}" ]; then
  say "starting Kubernetes with kind"
  kind() { go run sigs.k8s.io/kind@latest "$@" --name "$KUBE_NAME"; }
  trap 'kind delete cluster' EXIT
  kind create cluster --wait 5m --config - <<END
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes: [{role: control-plane}, {role: worker}, {role: worker}, {role: worker}]
END
  for image in "${images[@]}"; do kind load image-archive "$image"; done
  export KUBECONFIG=$PWD/bin/e2e/kubeconfig
  kind get kubeconfig --internal | sed 's|https://[^:]*|https://127.0.0.1|' >"$KUBECONFIG"
  # Only the nodes can reach pods and Services.
  node=$(docker inspect --format '{{.State.Pid}}' "$KUBE_NAME-control-plane")
  test_in nsenter --net="/proc/$node/ns/net" --
  exit
fi

say "starting Kubernetes"
trap '$kube down' EXIT
$kube up
$kube load "${images[@]}"
say "running the end-to-end tests"
export E2E_KUBE=$PWD/bin/kube
test_in "$E2E_KUBE" exec --
if [ -z "$RUN" ]; then
  say "testing make demo and make demo-down on the same cluster"
  touch "$(dirname "$($kube up)")/demo" # allows the demo to stop it
  (cd test/demo && ../../bin/e2e/demo.test -test.v -test.timeout 20m)
fi
