#!/usr/bin/env bash
# Builds the wheel and the source archive. The same sources always result in the same files.
#
#   client/python/build.sh 1.2.3 /absolute/folder
set -euo pipefail
. "$(dirname "$0")/../../hack/lib.sh"

[ $# -eq 2 ] || die "usage: client/python/build.sh VERSION FOLDER"
version=$1
# Python knows only some names for prereleases.
[[ $version =~ ^[0-9.]+(-(alpha|beta|rc)\.?[0-9]*)?$ ]] || version=${version%%-*}.dev0+${version#*-}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R client/python/{LICENSE,README.md,src,versioned.py} "$work"
sed "s/^version = .*/version = \"$version\"/" client/python/pyproject.toml >"$work/pyproject.toml"
SOURCE_DATE_EPOCH=946684800 "$(python_tools)/python" -m build --no-isolation --outdir "$2" "$work"
