#!/usr/bin/env bash
# Runs tests: "quick" proves the product in minutes, with the Go packages, the operator on a real API
# server and the JavaScript client. "go", "envtest", "examples", "js" and "browser" run one part. It
# continues after a failure and ends with a summary.
#
#   RACE=on|off       use the race detector, and run all tests (default: off in "quick", which leaves out
#                     long ones, load tests, and those of development tools)
#   ALL=1             run all tests, also with RACE=off
#   PKG, RUN          packages and test names for the Go tests
#   CHECKS            number of random specs that the operator is tested with
#   RAPID_SEED        seed of the property tests; 0 is a random one (default: 1)
#   CI=true           fail instead of skipping tests
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. hack/node.sh

# The slowest packages come first, so that none of them runs alone at the end.
PKG=${PKG:-./test/gateway ./cmd/starling ./controllers ./gateway/store/postgres ./gateway/chat/webhooks ./gateway/store/history/... ./gateway/mesh ./...}
results=""
status=0

export CGO_ENABLED=0 # as in `make run`, whose compiled packages are used again

# By default, every program with the race detector sleeps for a second before it exits.
export GORACE="atexit_sleep_ms=50 ${GORACE:-}"

# Property tests try the same cases each time. The nightly tests try others.
export RAPID_SEED=${RAPID_SEED:-1}

# record NAME COMMAND... runs a part of the tests and records the result.
record() {
  local what=$1 begin=$SECONDS result=passed
  shift
  if ! "$@"; then status=1 result=FAILED; fi
  results="$results
  $result:   $what, $((SECONDS - begin)) s"
}

# race_works checks that the race detector works, which needs a C compiler on most platforms.
race_works() { CGO_ENABLED=1 go test -race -run '^$' errors >/dev/null 2>&1; }

# These are tested with the race detector, except for packages without goroutines. The nightly
# workflow uses it for all.
raced='/starling/(client|gateway|hub|cmd/internal/localcluster|internal/lifeline)(/|$)'
raceless='gateway/(store/history/log|edge/drain/rebalance|words|message|portable|base/(buildinfo|clip|codec))$'

# These run gateways in real time. They come last, one at a time and with all cores:
# on a busy machine, gateways rightly report lost connections and expired leases.
alone='/starling/(gateway|test/drain)$'

# The race detector only repeats the smoke tests of this package, or the tests that RUN selects.
whole_gateways='/starling/test/gateway$'

# "quick" leaves these out without the race detector.
left_out='^$'

# go_tests runs the Go tests.
go_tests() {
  local packages with_race cores
  # PKG may name several packages.
  # shellcheck disable=SC2086
  packages=$(go list $PKG)
  if [ "${RACE:-on}" = on ] || [ -n "${ALL:-}" ]; then find_seaweed "$packages"; fi
  # Many tests mostly wait, so more run at a time than there are cores.
  cores=$(getconf _NPROCESSORS_ONLN)
  case ${RACE:-on} in
    on)
      if race_works; then
        with_race=$(grep -E "$raced" <<<"$packages" | grep -Ev "$raceless|$alone" || true)
        # On several threads, the race detector itself can crash when timers of testing/synctest are due:
        # https://github.com/golang/go/issues/78156. It finds races by the missing order, so one is enough.
        some_tests "$with_race" -race -cpu 1 -p $((cores + 1))
        some_tests "$(grep -vxF "$with_race" <<<"$packages" | grep -Ev "$alone" || true)" -p $((2 * cores))
        some_tests "$(grep -E "$alone" <<<"$packages" || true)" -race -p 1
        some_tests "$(grep -E "$whole_gateways" <<<"$packages" || true)" -race -short -parallel $((3 * cores))
        return
      fi
      [ -z "${RACE:-}" ] || die "RACE=on, but the race detector needs a C compiler ($(go env CC))"
      skip "race detector: needs a C compiler ($(go env CC))"
      some_tests "$packages"
      ;;
    off)
      if [ -n "${ALL:-}" ]; then
        some_tests "$(grep -Ev "$alone" <<<"$packages" || true)" -p $((cores + 1))
        some_tests "$(grep -E "$alone" <<<"$packages" || true)" -p 1
        return
      fi
      some_tests "$(grep -Ev "$left_out" <<<"$packages" || true)" -short -p $((3 * cores)) -parallel $((4 * cores))
      ;;
    *) die "RACE=$RACE: must be on or off" ;;
  esac
}

# find_seaweed PACKAGES installs an S3 server, if the tests of some packages need one.
find_seaweed() {
  if has weed || ! grep -q '/test/gateway$' <<<"$1"; then return; fi
  if has micromamba; then
    PATH=$PATH:$(conda seaweedfs seaweedfs=4.18)
  else
    skip "files in a bucket: needs micromamba, or SeaweedFS"
  fi
}

# some_tests PACKAGES FLAG... runs the tests of some packages, if there are any.
some_tests() {
  local packages=$1
  shift
  [ -n "$packages" ] || return 0
  say "go test${*:+ $*}"
  # The list is meant to be split.
  # shellcheck disable=SC2086
  record "go test${*:+ $*}" go_test "$@" ${RUN:+-run "$RUN"} $packages
}

# go_test keeps a copy of the output for the summary.
# shellcheck disable=SC2317 # record calls it
go_test() {
  local cgo=0
  if [ "${1:-}" = -race ]; then cgo=1; fi
  # `make lint` runs vet. The tools and the tests are faster if they collect less garbage.
  CGO_ENABLED=$cgo GOGC=400 go test -vet=off -timeout 20m "$@" 2>&1 | tee -a "$log"
}

# The operator creates a cluster, reports its state, changes it, scales it and deletes it.
main_path='TestObjectsAreCreated|TestStatusHasTheGatewaysReadings|TestKubectlWaitsForTheRollout'
main_path+='|TestRolloutIsHeldWhileTheMeshIsSplit|TestScaleDownRemovesOneGatewayAtATime|TestDeletionWorksWithoutTheOperator'

# envtest [FLAG...] tests the operator on the kube-apiserver and etcd in KUBEBUILDER_ASSETS.
envtest() {
  say "operator on a real kube-apiserver"
  record "operator on a real kube-apiserver" go_test -tags envtest ./controllers/envtest -rapid.checks "${CHECKS:-25}" "$@"
}

find_api_server() {
  KUBEBUILDER_ASSETS=$(hack/envtest.sh) || return
  export KUBEBUILDER_ASSETS
}

operator() {
  if find_api_server; then
    envtest ${short:+-run "^($main_path)\$"}
  else
    skip "operator on a real kube-apiserver: needs micromamba on Linux, a download of Kubernetes, or KUBEBUILDER_ASSETS"
  fi
}

# The operator's tests mostly wait, so they run beside the others. CI has a step for them.
# shellcheck disable=SC2317 # beside calls it
servers() {
  if in_ci; then
    go_tests
    return
  fi
  # Otherwise, both would compile the Kubernetes libraries. The tests report any errors.
  GOGC=400 go build ./controllers/... >/dev/null 2>&1 || true
  beside operator go_tests
}

# Examples that serve a page until Ctrl-C exit after a test with -check.
examples() {
  local main example check
  for main in examples/*/main.go; do
    example=${main%/main.go}
    check=""
    case $example in
      # They run until Ctrl-C. Their Go tests start them.
      */embedded | */hub) continue ;;
      */cursors)
        check=-check
        if ! has_node; then
          skip "$example: needs node 26 or later"
          continue
        fi
        ;;
    esac
    say "go run ./$example${check:+ $check}"
    record "$example" go run "./$example" $check
  done
  if has micromamba && has_node; then
    say "examples/outbox in all languages"
    record "examples/outbox in all languages" outbox_example
  else
    skip "examples/outbox in all languages: needs micromamba, and node 26 or later"
  fi
}

# shellcheck disable=SC2317 # record calls it
outbox_example() {
  local programs
  programs=$(conda outbox-example psycopg=3.3.2 php=8) || return 1
  (cd examples/outbox && npm ci --ignore-scripts --no-audit --no-fund) || return 1
  PATH=$programs:$PATH ALL_LANGUAGES=1 go_test -count=1 ./examples/outbox
}

has_postgres() { [ -n "${POSTGRES_BIN:-}" ] || has initdb || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; }

# with_node runs a part with a script that skips itself if a program is missing, and
# adds that to the summary.
with_node() {
  local what=$1
  shift
  say "$what"
  record "$what" logged "$@"
  local missing
  if missing=$(grep -E '^!!! SKIPPED: ' "$node_log"); then
    results=${results%$'\n'*}
    skipped="$skipped
  skipped:  ${missing#*: }"
  fi
}

# shellcheck disable=SC2317 # record calls it
logged() { "$@" 2>&1 | tee "$node_log"; }

client_js() { with_node "JavaScript client" client/js/run.sh test; }
component_logic() { with_node "@starling/ui without a browser" client/ui/run.sh; }
pusher() { with_node "Pusher's clients" test/pusher/run.sh; }
browser() { with_node "browser test" test/browser/run.sh; }

# beside PART COMMAND... runs a part at the same time as a command, because it mostly waits.
beside() {
  local part=$1 other_log=$work/$1 running
  shift
  hack/test.sh "$part" >"$other_log" 2>&1 &
  running=$!
  "$@"
  wait "$running" || status=1
  cat "$other_log"
  results="$results
$(sed '1,/^==> Tests:/d' "$other_log")"
}

# Only "quick" and its part "web" use this.
short=""
if [ "${RACE:-off}" = off ] && [ -z "${ALL:-}" ]; then short=1; fi

work=$(mktemp -d)
log=$work/go
node_log=$work/node
trap 'rm -rf "$work"' EXIT

case ${1:-} in
  quick)
    RACE=${RACE:-off}
    # Development tools, examples, helpers of tests, and load tests.
    left_out='/(hack|examples|starling/bench|internal/(freeport|postgrestest|proc)|test/(charts|demo|drain|e2e))(/|$)'
    # Go tests skip themselves without a word.
    git cat-file -e "$(previous_release)^{commit}" 2>/dev/null ||
      skip "comparison with the releases: needs a Git clone with its history"
    has_postgres || skip "tests with a database: need PostgreSQL, or POSTGRES_BIN"
    beside web servers
    ;;
  web)
    export SHORT=$short
    client_js
    component_logic
    ;;
  js)
    client_js
    component_logic
    pusher
    ;;
  operator) operator ;;
  go) go_tests ;;
  envtest)
    find_api_server
    envtest ${RUN:+-run "$RUN"}
    ;;
  examples) examples ;;
  browser) browser ;;
  *) die "usage: hack/test.sh quick|go|envtest|examples|js|browser" ;;
esac

if [ -s "$log" ]; then
  say "Go packages"
  grep -E '^((ok|FAIL)[[:space:]]|--- FAIL|panic:)' "$log" || true
fi
say "Tests:$results$skipped"
exit "$status"
