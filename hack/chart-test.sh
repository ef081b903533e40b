#!/usr/bin/env bash
# Tests the Helm charts and the program that builds the image. If etcd and kube-apiserver have been
# built, or in CI, the charts are also installed on a real API server.
#
#   UPDATE=1  rewrite the rendered objects in test/charts/testdata
set -euo pipefail
. "$(dirname "$0")/lib.sh"

HELM=$(tool_path helm)
KUSTOMIZE=$(tool_path kustomize)
export HELM KUSTOMIZE

KUBEBUILDER_ASSETS=$(hack/envtest.sh)
export KUBEBUILDER_ASSETS
say "building the operator"
platform=$(go env GOHOSTOS)/$(go env GOHOSTARCH)
compile bin/test "$platform" starling-operator # `make e2e` may be building its own in bin
export OPERATOR=$PWD/bin/test/${platform/\//-}/starling-operator

# Installing Debian's package would start a server, so it is only unpacked.
if ! has promtool && has apt-get; then
  say "unpacking promtool, to test the alerts"
  mkdir -p bin/prometheus
  (cd bin/prometheus && apt-get download -q prometheus && dpkg -x prometheus_*.deb .) || true
  PATH=$PATH:$PWD/bin/prometheus/usr/bin
fi
has promtool || skip "testing the alerts: needs promtool"

say "charts"
go test -vet=off -count=1 ./hack/chart
go test -vet=off -count=1 -timeout 30m -tags charts,envtest ./test/charts ${UPDATE:+-update}

say "image"
(cd hack/image && go vet . && go test -count=1 .)

say "chart tests passed$skipped"
