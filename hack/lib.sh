# shellcheck shell=bash
# Shared by all scripts. They can be started from any folder and run in the repository's root. They
# must work with bash 3.2, which macOS has.

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1

# say prints a heading.
say() { printf '\n==> %s\n' "$*"; }

# die prints an error and exits.
die() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null 2>&1; }

in_ci() { [ "${CI:-}" = true ]; }

# skip records a check that cannot run here. In CI, it is an error.
skipped=""
skip() {
  if in_ci; then die "$*"; fi
  printf '\n!!! SKIPPED: %s\n' "$*"
  skipped="$skipped
  skipped:  $*"
}

# tool_path NAME prints the path of a development tool at the version pinned in hack/tools. It first
# installs or builds the tool if necessary.
tool_path() {
  local package folder
  package=$(awk -v name="$1" '$1 == name { print $2 }' hack/tools/conda.txt)
  if [ -n "$package" ]; then
    folder=$(conda "$1" "$package") || return
    printf '%s\n' "$folder/$1"
  elif [ -f "hack/tools/$1.mod" ]; then
    build_tool "$1"
  else
    die "unknown tool $1: add it to hack/tools"
  fi
}

# build_tool NAME builds a tool and prints its path. `go tool` would ignore build flags in GOFLAGS,
# and compile everything again.
build_tool() {
  local path=$PWD/bin/tools-$UID/$1 # some scripts run as root
  mkdir -p "${path%/*}"
  (
    # Another script may be building it.
    if has flock; then flock 9; fi
    GOOS="" GOARCH="" go build -modfile="hack/tools/$1.mod" -ldflags=-s -o "$path" tool
  ) 9>"$path.lock" || return
  printf '%s\n' "$path"
}

# tool NAME ARGUMENT... runs it.
tool() {
  local path
  path=$(tool_path "$1") || return
  # The linter caches its findings with absolute paths, and cannot apply its exclusions to those of a
  # checkout that was removed. So each checkout has its own cache.
  GOLANGCI_LINT_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/starling/lint-$(pwd -P | cksum | cut -d' ' -f1) "$path" "${@:2}"
}

# conda NAME PACKAGE... prints the folder of programs from conda-forge, and installs them first if
# necessary.
conda() {
  local folder=${XDG_CACHE_HOME:-$HOME/.cache}/starling/$1
  shift
  mkdir -p "${folder%/*}"
  (
    # Another script may be installing them.
    if has flock; then flock 9; fi
    [ "$(cat "$folder/installed" 2>/dev/null)" != "$*" ] || exit 0
    has micromamba || die "micromamba is missing: see \"Development tools\" in CONTRIBUTING.md"
    printf 'Installing %s ...\n' "$*" >&2
    micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2 &&
      printf '%s\n' "$*" >"$folder/installed"
  ) 9>"$folder.lock" || die "cannot install $*"
  printf '%s\n' "$folder/bin"
}

# python_tools prints the folder of the oldest Python that client/python supports, with the libraries
# and tools that check, test and build it.
python_tools() {
  conda python python=3.11 httpx2=2.13.1 pyjwt=2.15.1 flit-core=4.0.2 python-build=1.6.1 pip \
    mypy=2.3.0 ruff=0.16.9 pytest=9.1.1 websockets fastapi uvicorn flask django
}

# compile FOLDER OS/ARCH PROGRAM... builds static programs in FOLDER/OS-ARCH. With VERSION, they
# only depend on the source code. Without it, they share compiled packages with `make run`.
compile() {
  local folder=$1/${2%/*}-${2#*/} platform=$2 flags=-buildvcs=auto ldflags="-s -w"
  shift 2
  if [ -n "${VERSION:-}" ]; then
    flags="-buildvcs=false -trimpath"
    ldflags="$ldflags -X github.com/starling-realtime/starling/gateway/base/buildinfo.version=$VERSION"
  fi
  # shellcheck disable=SC2086 # the flags are meant to be split
  CGO_ENABLED=0 GOOS=${platform%/*} GOARCH=${platform#*/} \
    go build $flags -ldflags "$ldflags" -o "$folder/" "${@/#/./cmd/}"
}

# previous_release prints the commit of the latest release, or $PREVIOUS. Before the first tag, it
# is the newest commit that test/compat counts as released.
previous_release() {
  local commit=${PREVIOUS:-$(git describe --tags --abbrev=0 --match 'v*' HEAD^ 2>/dev/null)}
  echo "${commit:-95f8e31eec361f6bfacc92bd290270944bd250c8}"
}
