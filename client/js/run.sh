#!/usr/bin/env bash
# Builds or tests the JavaScript client.
#
#   run.sh build              build dist/, the components, and the copies that gateways serve
#   run.sh test [FILES]       run all tests, or only these files
#   SHORT=1                   only the tests with scripted gateways, and the main paths with real ones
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
if [ $# -eq 0 ] && [ -n "${SHORT:-}" ]; then
  # shellcheck disable=SC2046 # the names are plain
  set -- test/{gateways,chat}.test.mjs $(grep -LE 'lib/(gateways|rooms|release)\.mjs' test/*.test.mjs | grep -v package)
elif [ $# -eq 0 ]; then
  set -- test/*.test.mjs
fi
if [[ " $* " == *" test/answers.test.mjs "* ]]; then
  what="the tests of open messages"
  find_nginx
fi
# Many tests mostly wait.
node_test --test-concurrency=$((4 * $(getconf _NPROCESSORS_ONLN))) "$@"
