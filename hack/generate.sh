#!/usr/bin/env bash
# Generates deepcopy methods, the CustomResourceDefinition, the operator's ClusterRole, parts of the
# Helm charts, and the JavaScript that gateways serve.
set -euo pipefail
. "$(dirname "$0")/lib.sh"

say "deepcopy methods"
tool controller-gen object paths=./api/...

say "CustomResourceDefinition"
tool controller-gen crd:generateEmbeddedObjectMeta=true paths=./api/... output:crd:dir=config/crd/bases
go run ./hack/chart shorten config/crd/bases/realtime.starling.dev_realtimeclusters.yaml

say "ClusterRole of the operator"
tool controller-gen rbac:roleName=starling-operator paths=./controllers/... output:rbac:dir=config/rbac
mark_generated config/crd/bases/*.yaml config/rbac/role.yaml

# Without node, the script skips this, or fails in CI.
say "JavaScript client of the demo page, and the custom elements"
client/js/run.sh build

# Last, because the charts depend on the previous steps.
hack/chart.sh
