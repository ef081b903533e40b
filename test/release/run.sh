#!/usr/bin/env bash
# Publishes bin/release to a local registry and tests it from there. hack/test-release.sh runs this
# in new network and PID namespaces, so all ports are free, and background processes are killed when
# it exits. HOME is an empty folder.
set -euo pipefail
. "$(dirname "$0")/../../hack/lib.sh"

# await COMMAND... runs a command until it succeeds, for up to a minute.
await() {
  for _ in {1..600}; do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.1
  done
  die "$* still fails after a minute: $(cat "$HOME"/*.log)"
}

ip link set lo up
mount -t tmpfs tmpfs /run # for Docker

say "publishing to a registry"
address=127.0.0.1:5000
"$(tool_path crane)" registry serve --address "$address" >"$HOME/registry.log" 2>&1 &
await curl --fail "http://$address/v2/"
export REGISTRY=$address/starling-realtime COSIGN_PASSWORD=""
(cd "$HOME" && cosign generate-key-pair)
cosign signing-config create >"$HOME/signing.json" # without a public log
SIGN_WITH="--key=$HOME/cosign.key --signing-config=$HOME/signing.json" hack/publish.sh
tool helm template starling "oci://$REGISTRY/charts/starling" --plain-http --version "${VERSION#v}" >"$HOME/objects"
grep -q "image: .*:$VERSION" "$HOME/objects" || die "the published chart does not use the image $VERSION"

say "starting Docker"
export DOCKER_HOST=unix://$HOME/docker.sock
dockerd --host "$DOCKER_HOST" --data-root "$HOME/docker" >"$HOME/docker.log" 2>&1 &
await docker info
docker pull "$REGISTRY/starling"
docker tag "$REGISTRY/starling" ghcr.io/starling-realtime/starling
if has docker-compose; then
  mkdir -p "$HOME/.docker/cli-plugins"
  ln -s "$(command -v docker-compose)" "$HOME/.docker/cli-plugins/"
fi

say "programs, image, charts and JavaScript client"
go test -count=1 -timeout 5m -tags release ./test/release
