#!/usr/bin/env bash
# Tests the logic of the components that needs no DOM. test/browser/ui*.test.mjs test the rest.
#
#   run.sh [FILES]   run all tests, or only these files
#   SHORT=1          leave out long tests
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the tests of the components"
build_client ../js
build_client .
if [ $# -eq 0 ]; then set -- test/*.test.mjs; fi
node_test "$@"
