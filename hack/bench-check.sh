#!/usr/bin/env bash
# Counts the allocations of the hot paths and fails if there are more than in hack/bench/allocs.txt.
# UPDATE=1 rewrites that file. The number of iterations is fixed, so the counts are the same on
# every machine. Times are only printed.
set -euo pipefail
. "$(dirname "$0")/lib.sh"

out=$(mktemp)
trap 'rm -f "$out"' EXIT

# count PACKAGE PATTERN ITERATIONS runs benchmarks.
count() {
  go test -run '^$' -bench "$2" -benchtime "$3" -benchmem -count 3 "$1" >>"$out" || {
    cat "$out"
    die "$1: a benchmark failed"
  }
}

count ./hub '^Benchmark(Publish|Join|Leave|Snapshot|ApplyRemote|Digest|ReplaceRemote)$' 1000x
count ./gateway/protocol '^Benchmark(Parse.*|EncodeSnapshot|EncodeWelcome)$' 1000x
count ./gateway/protocol '^BenchmarkEncodeEvent$/^append$' 1000x
count ./gateway/edge/fanout '^Benchmark(Enqueue|Flush|Uncork)$' 16000x
count ./gateway/mesh/link '^Benchmark(Write|Read)Frame$' 1000x
count ./gateway/message '^BenchmarkPublish$' 1000x
count ./gateway/base/telemetry '^BenchmarkStart$' 1000x
cat "$out"

# The lowest count of each benchmark is used, because the runtime sometimes allocates as well.
counts=$(awk '
  $1 == "pkg:" { sub(".*/", "", $2); pkg = $2 }
  $NF == "allocs/op" { sub("^Benchmark", "", $1); sub("-[0-9]+$", "", $1); print pkg "." $1, $(NF - 1) }
' "$out" | LC_ALL=C sort -k 1,1 -k 2,2n | awk '!seen[$1]++')
[ -z "${UPDATE:-}" ] || printf '%s\n' "$counts" >hack/bench/allocs.txt

awk '
  NR == FNR { before[$1] = $2; next }
  !($1 in before) { print $1 " is not in the baseline"; failed = 1; next }
  $2 != before[$1] { print $1 ": " $2 " allocs/op, was " before[$1]; failed += ($2 > before[$1]) }
  { delete before[$1] }
  END { for (name in before) { print name " is in the baseline, but did not run"; failed = 1 }; exit (failed > 0) }
' hack/bench/allocs.txt - <<<"$counts" ||
  die "allocations have changed: if this is intended, run make bench-check UPDATE=1"
say "the benchmarks are within the baseline"
