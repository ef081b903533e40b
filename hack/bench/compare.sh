#!/usr/bin/env bash
# Compares Starling with Centrifugo, Socket.IO and Tinode: see bench/compare/doc.go. If needed,
# Socket.IO is installed at a pinned version from npm, into the user's cache. Arguments are passed
# on, for example:
#   --centrifugo ~/bin/centrifugo --work rooms --rounds 5
#   --work app --systems starling,tinode --tinode ~/bin/tinode --postgres /usr/lib/postgresql/18/bin --nodes 3
set -euo pipefail
. "$(dirname "$0")/../lib.sh"

cache=${XDG_CACHE_HOME:-$HOME/.cache}/starling/bench
ulimit -n "$(ulimit -Hn)"

if [[ $* == *socketio* || $* != *-systems* ]]; then
  say "Installing Socket.IO"
  mkdir -p "$cache/socketio"
  cp bench/compare/socketio/* "$cache/socketio/"
  npm --prefix "$cache/socketio" install --no-audit --no-fund --silent
fi

make -s build-starling
go build -o bin/compare ./bench/compare
say "compare $*"
exec bin/compare --socketio "$cache/socketio" "$@"
