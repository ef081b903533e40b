#!/usr/bin/env bash
# Runs a real Kubernetes cluster on this machine: see README.md in this folder.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
bin=${here%/hack/kube}/bin

if [ "$(uname -s)" != Linux ]; then
  echo "error: starting a cluster needs Linux; set KUBECONFIG to use another one, for example from kind" >&2
  exit 1
fi

# Replaced by renaming, so that concurrent runs do not disturb each other.
mkdir -p "$bin"
(cd "$here" && CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} -buildvcs=false" GOWORK=off go build -o "$bin/.kube.$$" ./cmd/kube) || exit 1
mv -f "$bin/.kube.$$" "$bin/kube"

export KUBE_PROGRAMS=$here/programs.sh # "up" and "run" call it
exec "$bin/kube" "$@"
