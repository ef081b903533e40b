# shellcheck shell=bash
# Shared by the scripts that need Node. They stay in their own folder.

# missing PROGRAM skips the tests with a warning, or fails in CI.
missing() {
  if [ "${CI:-}" = true ]; then
    printf 'error: %s\n' "$what need $1" >&2
    exit 1
  fi
  printf '\n!!! SKIPPED: %s\n\n' "$what, which need $1"
  exit 0
}

has_node() { node -e 'process.exit(parseInt(process.versions.node, 10) < 26 ? 1 : 0)' 2>/dev/null; }

# need_node WHAT checks that node and npm are installed. WHAT is what needs them, in the plural.
need_node() {
  what=$1
  has_node || missing "node 26 or later"
  command -v npm >/dev/null || missing "npm"
}

# need_chromium sets CHROMIUM.
need_chromium() {
  local name
  # The first one has no user interface, and needs a third of the CPU time.
  for name in "${CHROMIUM:-}" chromium-headless-shell chromium chromium-browser google-chrome; do
    if [ -n "$name" ] && CHROMIUM=$(command -v "$name"); then
      export CHROMIUM
      return
    fi
  done
  missing "chromium (apt-get install chromium-headless-shell, or set CHROMIUM)"
}

# find_nginx sets NGINX_PROGRAM to the installed nginx, or that of conda-forge. Without one, it is empty.
find_nginx() {
  command -v micromamba >/dev/null || [ "${CI:-}" != true ] || missing micromamba
  # shellcheck disable=SC2016 # the other shell expands it
  NGINX_PROGRAM=$(command -v nginx ||
    bash -c '. "$1/lib.sh" && has micromamba && echo "$(conda nginx nginx)/nginx"' "$0" "$(dirname "${BASH_SOURCE[0]}")" ||
    true)
  export NGINX_PROGRAM
}

# npm_install FOLDER installs the packages in its package-lock.json, unless they are up to date.
npm_install() {
  if [ ! -e "$1/node_modules/.package-lock.json" ] ||
    [ "$1/package-lock.json" -nt "$1/node_modules/.package-lock.json" ]; then
    (cd "$1" && npm ci --ignore-scripts --no-audit --no-fund --loglevel error)
  fi
}

# build_client builds the package in FOLDER, client/js or then client/ui, unless it is up to date.
build_client() {
  npm_install "$1"
  if [ ! -e "$1/dist" ] || [ -n "$(find "$1"/src "$1"/scripts "$1"/package.json -newer "$1/dist")" ]; then
    node "$1/scripts/build.mjs"
  fi
}

# node_test ARGUMENT... runs tests. The time limit is for each file, and each test in it.
node_test() { exec node --test --test-timeout=1200000 --test-reporter=spec "$@"; }

# serve COMMAND... replaces the script with a server. Node undoes nohup, so under it, the server gets
# a process group of its own, which the terminal's hangup does not reach.
serve() {
  { sh -c 'kill -HUP $$'; } 2>/dev/null || exec "$@"
  set -m
  "$@" </dev/null &
  set +m
  trap 'kill "$!"; wait "$!"; exit' INT TERM
  wait "$!"
  exit
}

# build_starling sets STARLING, and builds it unless the caller has set it.
build_starling() {
  if [ -z "${STARLING:-}" ]; then
    STARLING=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/bin/starling
    (cd "${STARLING%/bin/*}" && CGO_ENABLED=0 go build -o bin/starling ./cmd/starling)
  fi
  export STARLING
}
