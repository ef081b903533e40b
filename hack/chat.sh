#!/usr/bin/env bash
# Starts the chat in examples/chat with bin/starling and this repository's JavaScript packages.
set -euo pipefail
cd "$(dirname "$0")/.."

. hack/node.sh

CI=true need_node "the chat's page and backend"
build_client client/js
build_client client/cli
build_client client/ui
npm_install examples/chat
cd examples/chat
export SAMPLES=${SAMPLES:-on}
serve node start.mjs
