#!/usr/bin/env bash
# Tests the built JavaScript package in the frameworks that the docs name. Their packages are large,
# so `make test` leaves this out.
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the tests of frameworks"
need_chromium
build_starling
build_client ../../client/js
build_client ../../client/cli
npm_install ../browser
npm_install .
# A copy, as in an app: through a link, it would find the Vue of its own tests.
package=node_modules/@starling/client
rm -rf "$package"
mkdir -p "$package"
cp -R ../../client/js/{package.json,dist} "$package"

if command -v micromamba >/dev/null; then
  PYTHON=$(bash -c '. ../../hack/lib.sh && python_tools')/python
  export PYTHON
fi

node_test ./*.test.mjs
