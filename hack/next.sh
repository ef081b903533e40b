#!/usr/bin/env bash
# Starts the marketplace in examples/next with this repository's program and packages.
set -euo pipefail
cd "$(dirname "$0")/.."

. hack/node.sh

CI=true need_node "the marketplace's pages"
build_starling
for package in js ui cli; do build_client "client/$package"; done
npm_install examples/next
cd examples/next
export NEXT_TELEMETRY_DISABLED=1
serve npm run dev
