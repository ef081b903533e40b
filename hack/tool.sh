#!/usr/bin/env bash
# Runs a development tool in the repository's root, at the version pinned in hack/tools.
#
#   hack/tool.sh golangci-lint run ./hub/...
set -euo pipefail
. "$(dirname "$0")/lib.sh"

[ $# -gt 0 ] || die "usage: hack/tool.sh NAME [ARGUMENT...]"
tool "$@"
