#!/usr/bin/env bash
# Starts the chat in examples/ai-chat with bin/starling and this repository's JavaScript client.
set -euo pipefail
cd "$(dirname "$0")/.."

. hack/node.sh

CI=true need_node "the AI chat's page and backend"
build_client client/js
build_client client/cli
npm_install examples/ai-chat
cd examples/ai-chat
serve node start.mjs
