#!/usr/bin/env bash
# Runs Starling on Kubernetes: installs the operator, applies the sample and prints how to open the
# chat page. Its messages are kept in PostgreSQL. Run it again after changes. "down" removes what
# "up" has created, and nothing else.
#
#   KUBECONFIG    use this cluster and its operator. If it has none, IMAGE must be available on it
#                 (see docs/kubernetes.md)
#   IMAGE         name and tag (default: ghcr.io/starling-realtime/starling:devel)
#   DEMO_CLUSTER  without KUBECONFIG: "kind", the default if docker, kind and kubectl are installed,
#                 or "own", which runs hack/kube and needs root on Linux
#   DEMO_PORT     port of the page on 127.0.0.1 (default: 8080)
#   KUBE_NODES    number of nodes (default: 1)
#   KUBE_NAME     name of the cluster (default: demo)
set -euo pipefail
. "$(dirname "$0")/lib.sh"

export KUBE_NAME=${KUBE_NAME:-demo}
port=${DEMO_PORT:-8080}
nodes=${KUBE_NODES:-1}
kube=hack/kube/kube.sh
kubectl=kubectl
namespace=starling-system
repository=ghcr.io/starling-realtime/starling
sample=config/samples/realtimecluster-postgres.yaml
database=config/samples/postgres.yaml
settings=bin/demo
# Every object that the demo creates has this label. Helm leaves it on objects that it takes over.
label=realtime.starling.dev/demo
ours="$label,app.kubernetes.io/managed-by!=Helm"
kind_config=$PWD/$settings/kubeconfig
# The folder of the cluster that hack/kube runs. It has the file "demo" if the demo has started it.
own_folder=${XDG_STATE_HOME:-$HOME/.local/state}/starling/kube/$KUBE_NAME

# choose prints the kind of cluster to use: given, kind or own. KUBECONFIG may be the one that "up"
# has printed.
choose() {
  if [ "${KUBECONFIG:-}" = "$kind_config" ]; then
    echo kind
  elif [ "${KUBECONFIG:-}" = "$own_folder/kubeconfig" ]; then
    echo own
  elif [ -n "${KUBECONFIG:-}" ]; then
    echo given
  elif [ -n "${DEMO_CLUSTER:-}" ]; then
    echo "$DEMO_CLUSTER"
  elif has kind && has kubectl && docker info >/dev/null 2>&1; then
    echo kind
  else
    echo own
  fi
}

# need COMMAND HINT fails if a command is missing.
need() { has "$1" || die "$1 is not installed: $2"; }

check_given() {
  need kubectl "it is required to use the cluster in KUBECONFIG"
  kubectl version >/dev/null || die "the cluster in KUBECONFIG does not respond"
}

check_kind() {
  need kind "see https://kind.sigs.k8s.io"
  need kubectl "see https://kubernetes.io/docs/tasks/tools"
  docker info >/dev/null || die "kind needs docker, which does not respond"
  if has_kind_cluster && ! made_kind_cluster; then
    die "kind already has a cluster $KUBE_NAME, which is stopped or not the demo's: set KUBE_NAME to another name"
  fi
}

# in_use checks whether something is listening on the port.
in_use() { (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; }

check_own() {
  if [ "$(uname -s)" != Linux ] || [ "$(id -u)" != 0 ]; then
    die "no Kubernetes found. Install docker, kind and kubectl, or set KUBECONFIG, or run this as root on Linux.
\`make run\` needs none of these"
  fi
  $kube check
  hack/kube/programs.sh >/dev/null
  if ! $kube status >/dev/null 2>&1 && in_use; then
    die "port $port is in use on 127.0.0.1: set DEMO_PORT to another one"
  fi
}

start_given() { image=${IMAGE:-$repository:devel}; }

has_kind_cluster() { has kind && kind get clusters 2>/dev/null | grep -qx "$KUBE_NAME"; }

# made_kind_cluster checks whether the demo's credentials are those of the cluster.
made_kind_cluster() { kubectl --kubeconfig "$kind_config" --context "kind-$KUBE_NAME" version >/dev/null 2>&1; }

start_kind() {
  build_image
  export KUBECONFIG=$kind_config
  if ! has_kind_cluster; then
    say "starting Kubernetes with kind"
    {
      printf 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes:\n  - role: control-plane\n'
      for ((i = 1; i < nodes; i++)); do echo "  - role: worker"; done
    } | kind create cluster --name "$KUBE_NAME" --config - --wait 5m
  fi
  kind load image-archive "$archive" --name "$KUBE_NAME"
}

start_own() {
  build_image
  say "starting Kubernetes"
  local existed=""
  [ ! -e "$own_folder/kubeconfig" ] || [ -e "$own_folder/demo" ] || existed=1
  $kube up >/dev/null
  [ -n "$existed" ] || touch "$own_folder/demo"
  export KUBECONFIG=$own_folder/kubeconfig
  kubectl=$(hack/kube/programs.sh)/kubectl
  # Its nodes can't pull the image.
  hack/kube/postgres.sh "$settings/postgres.tar" "$(sed -n 's/ *image: //p' "$database")"
  $kube load "$archive" "$settings/postgres.tar"
}

# build_image builds the image with a tag that depends on its content, so
# that changes are rolled out.
build_image() {
  local arch
  arch=$(go env GOHOSTARCH)
  archive=bin/image-$arch.tar
  IMAGE=$repository:devel hack/image.sh
  image=$repository:demo-$(cksum <"$archive" | cut -d ' ' -f 1)
  IMAGE=$image hack/image.sh >/dev/null
}

up() {
  local cluster image archive
  cluster=$(choose)
  case $cluster in given | kind | own) ;; *) die "DEMO_CLUSTER=$cluster: must be kind or own" ;; esac
  "check_$cluster"
  mkdir -p "$settings"
  "start_$cluster"
  check_names
  install_operator
  say "starting PostgreSQL, and creating a RealtimeCluster from $sample"
  create_password
  mkdir -p "$settings/chat"
  cat "$database" >"$settings/chat/database.yaml"
  cat "$sample" >"$settings/chat/cluster.yaml"
  cat >"$settings/chat/kustomization.yaml" <<END
resources: [database.yaml, cluster.yaml]
labels: [{pairs: {$label: "true"}}]
END
  "$kubectl" apply -k "$settings/chat"
  "$kubectl" wait --for=condition=RolledOut realtimecluster/chat --timeout=10m
  "$kubectl" get realtimecluster/chat
  if [ "$cluster" = own ]; then
    expose
  else
    say "Ready. Open the chat at http://127.0.0.1:$port while this runs:

    export KUBECONFIG=$KUBECONFIG
    kubectl port-forward service/chat-gateway $port:80

To remove everything, run make demo-down."
  fi
}

has_definition() {
  [ -n "$("$kubectl" get crd realtimeclusters.realtime.starling.dev --ignore-not-found -o name)" ]
}

# check_names fails if the demo would overwrite or use an object that it has not created.
check_names() {
  local object objects="deployment/postgres service/postgres secret/chat-db" found
  if has_definition; then objects="$objects realtimecluster/chat"; fi
  for object in $objects; do
    found=$("$kubectl" get "${object%/*}" --field-selector "metadata.name=${object#*/}" --selector "!$label" -o name)
    [ -z "$found" ] || die "$object already exists, and is not the demo's. Use another namespace:
    kubectl create namespace demo && kubectl config set-context --current --namespace demo"
  done
}

# install_operator leaves an operator alone that the demo has not installed.
install_operator() {
  local other
  other=$("$kubectl" get deployments,clusterroles --all-namespaces -o name \
    --selector "app.kubernetes.io/part-of=starling,app.kubernetes.io/name!=starling-gateway,!$label")
  if [ -n "$other" ]; then
    say "using the operator that is already installed, with its own image"
    return
  fi
  say "installing the operator with image $image"
  cat >"$settings/kustomization.yaml" <<END
resources: [../../config/default]
images: [{name: starling, newName: ${image%:*}, newTag: ${image##*:}}]
labels: [{pairs: {$label: "true"}}]
END
  "$kubectl" apply --server-side -k "$settings"
  "$kubectl" --namespace "$namespace" rollout status deployment/starling-operator --timeout=5m
}

# create_password creates the Secret with the database's password and URL, unless it exists.
create_password() {
  local password
  "$kubectl" get secret chat-db >/dev/null 2>&1 && return
  password=$(head -c 24 /dev/urandom | base64 | tr '+/' '-_')
  "$kubectl" create -f - <<END
apiVersion: v1
kind: Secret
metadata: {name: chat-db, labels: {$label: "true"}}
stringData: {password: "$password", uri: "postgres://postgres:$password@postgres:5432/postgres"}
END
}

# expose makes the page available on this machine and prints its address.
expose() {
  local service
  service=$("$kubectl" get service chat-gateway -o 'jsonpath={.spec.clusterIP}')
  $kube expose "127.0.0.1:$port" "$service:80"
  curl --silent --fail --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors --output /dev/null \
    "http://127.0.0.1:$port" || die "the page on 127.0.0.1:$port does not respond"
  say "Ready: http://127.0.0.1:$port

Open it in two windows and chat. Then try these commands. Nobody will see you leave:

    export KUBECONFIG=$KUBECONFIG PATH=\$PATH:$(dirname "$kubectl")
    kubectl get realtimecluster,pods
    kubectl scale realtimecluster/chat --replicas=4
    kubectl delete pod --wait=false \"\$(kubectl get pods -o name | head -n 1)\"

To remove everything, run make demo-down."
}

# remove_objects deletes the demo's objects from a cluster that it has not started. Its operator stays
# while other RealtimeClusters need it.
remove_objects() {
  local others=""
  say "removing the demo's objects, but not the CustomResourceDefinition and the namespace $namespace"
  if has_definition; then
    "$kubectl" delete realtimeclusters --selector "$ours" --timeout=2m
    others=$("$kubectl" get realtimeclusters --all-namespaces -o name)
  fi
  "$kubectl" delete deployments,services,secrets --selector "$ours,!app.kubernetes.io/part-of" --timeout=2m
  if [ -n "$others" ]; then
    say "keeping the operator, because there are other RealtimeClusters"
    return
  fi
  "$kubectl" --namespace "$namespace" delete --selector "$ours" \
    deployments,services,serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings
}

down() {
  if [ "$(choose)" = given ]; then
    check_given
    remove_objects
  elif [ "${KUBECONFIG:-}" != "$own_folder/kubeconfig" ] && has_kind_cluster && made_kind_cluster; then
    KUBECONFIG=$kind_config kind delete cluster --name "$KUBE_NAME"
  elif [ -e "$own_folder/demo" ]; then
    $kube down
  elif [ -e "$own_folder/kubeconfig" ]; then
    export KUBECONFIG=$own_folder/kubeconfig
    kubectl=$(hack/kube/programs.sh)/kubectl
    remove_objects
    say "the demo has not started the cluster $KUBE_NAME. To stop it, run: KUBE_NAME=$KUBE_NAME $kube down"
  else
    say "the demo has no running cluster. To remove it from another one, set KUBECONFIG"
  fi
}

case ${1:-} in
  up | down) "$1" ;;
  *) die "usage: hack/demo.sh up|down" ;;
esac
