#!/usr/bin/env bash
# Checks the code, its formatting, and the scripts.
#
#   hack/lint.sh go   only run golangci-lint
#   SINCE=COMMIT      only check the Go packages that have changed, and those that import them directly.
#                     Skip TypeScript and Python if only Go, SQL and Markdown have changed
set -euo pipefail
. "$(dirname "$0")/lib.sh"

shell_scripts() {
  git ls-files --cached --others --exclude-standard -- '*.sh' .ci/run | while read -r file; do
    if [ -f "$file" ]; then printf '%s\n' "$file"; fi
  done
}

# changed_packages prints the folders of the packages that $SINCE selects.
changed_packages() {
  local folders imports
  folders=$(git diff --name-only --no-renames "$SINCE" -- '*.go' && git ls-files --others --exclude-standard -- '*.go') || return
  [ -n "$folders" ] || return 0
  # Each line has a package and its imports, such as "./client fmt ./hub ".
  imports=$(go list -f '{{.ImportPath}} {{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}} ' ./... |
    sed "s|$(go list -m)|.|g") || return
  grep -F "$(sed -E 's|(.*)/.*|./\1 |' <<<"$folders")" <<<"$imports" | cut -d ' ' -f 1 || true
}

# has_other_changes reports whether the checks of TypeScript and Python may have a new result.
has_other_changes() {
  local others=(':!*.go' ':!*.sql' ':!*.md')
  [ -z "${SINCE:-}" ] || ! git diff --quiet "$SINCE" -- "${others[@]}" ||
    [ -n "$(git ls-files --others --exclude-standard -- "${others[@]}")" ]
}

packages=./...
[ -z "${SINCE:-}" ] || packages=$(changed_packages)
say "golangci-lint: $(xargs <<<"${packages:-no package has changed}")"
# shellcheck disable=SC2086 # the list is meant to be split
[ -z "$packages" ] || GOGC=200 tool golangci-lint run $packages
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

if has_other_changes; then
  hack/lint-code.sh js
  hack/lint-code.sh python
fi

say "GitHub workflows"
tool actionlint

say "lint passed$skipped"
