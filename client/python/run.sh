#!/usr/bin/env bash
# Tests the Python package with real gateways. Arguments go to pytest.
#
#   STARLING=/path/starling   test with this binary instead of building one
set -euo pipefail
. "$(dirname "$0")/../../hack/lib.sh"
. hack/node.sh

what="the tests of the Python package"
has micromamba || missing micromamba
programs=$(python_tools)
build_starling
cd client/python
exec "$programs/python" -B -m pytest -p no:cacheprovider "$@"
