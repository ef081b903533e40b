#!/usr/bin/env bash
# Tests @starling/cli.
#
#   run.sh [FILES]            run all tests, or only these files
#   SHORT=1                   only the quick tests
#   STARLING=/path/starling   test with this binary instead of building one
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the tests of @starling/cli"
for program in git ps; do command -v "$program" >/dev/null || missing "$program"; done
build_starling
build_client ../js
build_client .
if [ $# -eq 0 ]; then set -- test/*.test.mjs; fi
node_test --test-concurrency=2 "$@"
