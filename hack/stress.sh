#!/usr/bin/env bash
# Looks for tests that fail by chance: repeats `make test` until it fails. Each run has another date,
# time zone, seed and order of the Go tests, and a lower priority than processes that keep all cores
# busy. It needs Linux and libfaketime.
#
#   RUNS   number of runs (default: 10)
#   SEED   seed of the first run, to repeat one that failed (default: random)
#   BUSY   number of busy processes (default: one per core)
#   PKG, RUN, RACE   see hack/test.sh
set -euo pipefail
. "$(dirname "$0")/lib.sh"

RUNS=${RUNS:-10} SEED=${SEED:-$((RANDOM + 1))} BUSY=${BUSY:-$(getconf _NPROCESSORS_ONLN)}
for name in RUNS SEED BUSY; do
  [[ ${!name} =~ ^(0|[1-9][0-9]*)$ ]] || die "$name=${!name}: must be a whole number"
done
faketime=$(find /usr/lib* -maxdepth 3 -name libfaketimeMT.so.1 -print -quit 2>/dev/null || true)
[ -n "$faketime" ] || die "libfaketime is missing: apt-get install libfaketime"

work=$(mktemp -d)
trap 'rm -rf "$work"; wait' EXIT

# libfaketime shifts the clock of Node and PostgreSQL. Go programs don't use the C library, so their
# time.Now gets the same shift. Simulated time stays as it is.
time=$(go env GOROOT)/src/time
sed 's/^\tmono -= startNano$/&; sec += shift/' "$time/time.go" >"$work/time.go"
grep -q 'sec += shift' "$work/time.go" || die "cannot shift the clock of $(go version): update $0"
cat >"$work/shift.go" <<'END'
package time

import "syscall"

var shift = func() int64 {
	text, _ := syscall.Getenv("FAKETIME")
	seconds, _ := atoi(text)
	return int64(seconds)
}()
END
cat >"$work/overlay" <<END
{"Replace": {"$time/time.go": "$work/time.go", "$time/shift.go": "$work/shift.go"}}
END
GOFLAGS="$(go env GOFLAGS) -overlay=$work/overlay"
export GOFLAGS

# Python cannot sleep with libfaketime, so it keeps the real clock.
printf '#!/bin/sh\nLD_PRELOAD= exec "%s" "$@"\n' "$(python3 -c 'import sys; print(sys.executable)')" >"$work/python3"
chmod +x "$work/python3"
PATH=$work:$PATH

say "compiling (takes minutes the first time)"
RUN='^$' RACE=${RACE:-off} hack/test.sh go >"$work/log" 2>&1 || die "$(cat "$work/log")"

for ((i = 0; i < BUSY; i++)); do
  while [ -d "$work" ] && kill -0 $$ 2>/dev/null; do :; done &
done

# PostgreSQL may run as another user, who needs the memory that libfaketime creates for this shell.
run='chmod -f a+rw /dev/shm/*faketime_*_$$; nice -n 3 hack/test.sh quick; exit'

# Each run passes one of these: a leap day, a new year, the end of 32-bit time, and the start and
# end of daylight saving time.
zones=(UTC Pacific/Kiritimati Asia/Kathmandu America/New_York Europe/Berlin)
moments=(2032-02-29T00:00Z 2035-01-01T00:00+14 2038-01-19T03:14:08Z 2033-03-13T07:00Z 2033-10-30T01:00Z)
for ((seed = SEED; seed < SEED + RUNS; seed++)); do
  i=$((seed % ${#moments[@]})) begin=$SECONDS
  start=$(($(date -d "${moments[i]}" +%s) - 10 - seed * 7 % 60))
  if ! TZ=${zones[i]} RAPID_SEED=$seed GOFLAGS="$GOFLAGS -count=1 -shuffle=$seed" \
    LD_PRELOAD=$faketime FAKETIME=$(printf %+d $((start - $(date +%s)))) \
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 \
    bash -c "$run" >"$work/log" 2>&1; then
    cat "$work/log"
    die "run $((seed - SEED + 1)) failed; repeat it with: make stress SEED=$seed RUNS=1"
  fi
  printf 'passed: SEED=%s, %s, %s s\n' "$seed" "$(TZ=${zones[i]} date -d "@$start")" $((SECONDS - begin))
  grep '^  skipped:' "$work/log" | sort -u || true
done
say "$RUNS runs in a row passed"
