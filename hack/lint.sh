#!/usr/bin/env bash
# Checks the code, its formatting, and the scripts.
#
#   hack/lint.sh go   only run golangci-lint
set -euo pipefail
. "$(dirname "$0")/lib.sh"

shell_scripts() {
  git ls-files --cached --others --exclude-standard -- '*.sh' .ci/run | while read -r file; do
    if [ -f "$file" ]; then printf '%s\n' "$file"; fi
  done
}

say "golangci-lint"
GOGC=200 tool golangci-lint run ./...
[ "${1:-}" != go ] || exit 0

say "comments of at most 100 columns"
long=$(git ls-files --cached --others --exclude-standard -- '*.go' ':!:*zz_generated*' | while read -r file; do
  if [ -f "$file" ]; then
    awk 'length($0) > 100 && /^[ \t]*\/\/ / && !/^[ \t]*\/\/ (\+kubebuilder|Code generated)/ { print FILENAME ":" FNR }' "$file"
  fi
done)
[ -z "$long" ] || die "comments over 100 columns:
$long"

if has shellcheck; then
  say "shellcheck"
  shell_scripts | xargs shellcheck
else
  skip "shellcheck is not installed"
fi

hack/lint-code.sh js
hack/lint-code.sh python
hack/lint-packages.sh

say "GitHub workflows"
tool actionlint

say "lint passed$skipped"
