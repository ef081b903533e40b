#!/usr/bin/env bash
# Tests the files of a release. It builds them in two folders and compares the results, then
# publishes them to a local registry and tests them from there.
#
#   PLATFORMS  build for these platforms (default: this machine's)
set -euo pipefail
. "$(dirname "$0")/lib.sh"

[ "$(id -u)" = 0 ] || die "starting containers needs root"
for program in cosign curl docker dockerd ip jq npm openssl; do
  has "$program" || die "$program is missing"
done
has docker-compose || docker compose version >/dev/null 2>&1 || die "Docker Compose is missing"
export VERSION=v0.0.0
export PLATFORMS=${PLATFORMS:-linux/$(go env GOHOSTARCH)}

temp=$(mktemp -d)
trap 'rm -rf "$temp"' EXIT

hack/release.sh
if [ -z "$(git status --porcelain)" ]; then
  say "the same release from another folder, which has the remains of a build"
  git clone --quiet . "$temp/clone"
  mkdir "$temp/clone/client/cli/dist"
  touch "$temp/clone/client/cli/dist/stale.js"
  "$temp/clone/hack/release.sh" >"$temp/log" 2>&1 || die "$(cat "$temp/log")"
  diff bin/release/checksums.txt "$temp/clone/bin/release/checksums.txt" || die "the files are not reproducible"
else
  skip "comparing two releases: there are uncommitted changes"
fi

say "building the tests"
tool_path crane
tool_path helm
KREW=$(tool_path krew)
go test -tags release -run '^$' ./test/release
mkdir "$temp/home"
GOCACHE=$(go env GOCACHE)
GOPATH=$(go env GOPATH)
export GOCACHE GOPATH KREW XDG_CACHE_HOME=${XDG_CACHE_HOME:-$HOME/.cache}
HOME=$temp/home unshare --net --pid --fork --kill-child --mount-proc test/release/run.sh
say "release tests passed$skipped"
