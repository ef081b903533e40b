#!/usr/bin/env bash
# Builds the image and the operator's chart of the previous release in bin/previous, for tests that
# upgrade from it.
#
#   PREVIOUS   the previous release, a commit (default: the latest tag)
set -euo pipefail
. "$(dirname "$0")/lib.sh"

commit=$(previous_release)
version=0.0.0-previous
out=$PWD/bin/previous
rm -rf "$out"
mkdir -p "$out"
git archive "$commit" | tar -x -C "$out"
# With the flags of this release, most packages are in the build cache.
GOFLAGS="${GOFLAGS:-} -trimpath -buildvcs=false" VERSION=v$version IMAGE=ghcr.io/starling-realtime/starling:v$version \
  "$out/hack/image.sh"
tool helm package "$out/charts/starling" --version "$version" --app-version "v$version" --destination "$out"
