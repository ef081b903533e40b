#!/usr/bin/env bash
# Fails if `make generate` changes a file, or if go.mod and go.sum are not tidy.
set -euo pipefail
. "$(dirname "$0")/lib.sh"

# fingerprint lists every file that git does not ignore, with the checksum of its content.
fingerprint() {
  git ls-files --cached --others --exclude-standard | while read -r file; do
    if [ -f "$file" ]; then printf '%s\0' "$file"; fi
  done | xargs -0 cksum
}

say "make generate"
before=$(fingerprint)
make --no-print-directory generate
if ! changed=$(diff <(printf '%s\n' "$before") <(fingerprint)); then
  printf '%s\n' "$changed"
  die "generated files are out of date: run make generate and commit the changes"
fi

say "go.mod and go.sum"
go mod tidy -diff || die "go.mod or go.sum is out of date: run go mod tidy and commit the changes"
go mod verify

say "generated files, go.mod and go.sum are up to date"
