#!/usr/bin/env bash
# Tests the official clients and server SDK of Pusher Channels with real gateways.
#
#   STARLING=/path/to/starling    test this program instead of building one
#   test/pusher/run.sh FILES      run only these files
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the Pusher tests"
npm_install ../../examples/laravel-echo
build_starling

if [ $# -eq 0 ]; then set -- *.test.mjs; fi
# pusher-js leaves timers of 30 seconds behind.
node_test --test-force-exit --test-concurrency=2 "$@"
