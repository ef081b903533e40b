#!/usr/bin/env bash
# Builds or tests the JavaScript client.
#
#   run.sh build              build dist/, the components, and the copies that gateways serve
#   run.sh test [FILES]       run all tests, or only these files
#   SHORT=1                   leave out long tests, and those of the npm package
#   STARLING=/path/starling   test with this binary instead of building one
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the JavaScript client and its tests"

case ${1:-} in
  build)
    npm_install .
    npm_install ../ui
    node scripts/build.mjs --demo
    exec node ../ui/scripts/build.mjs --gateway
    ;;
  test) shift ;;
  *)
    printf 'usage: run.sh build | test [FILES]\n' >&2
    exit 2
    ;;
esac

build_starling
build_client .
if [ -n "${SHORT:-}" ]; then GLOBIGNORE=test/package.test.mjs:test/renewal.test.mjs:test/sse.test.mjs; fi
if [ $# -eq 0 ]; then set -- test/*.test.mjs; fi
if [ -z "${SHORT:-}" ] && [[ " $* " == *" test/answers.test.mjs "* ]]; then
  what="the tests of open messages"
  find_nginx
fi
# Many tests mostly wait.
node_test --test-concurrency=$((4 * $(getconf _NPROCESSORS_ONLN))) "$@"
