#!/usr/bin/env bash
# Tests the client, the demo page, the dashboard, the pages of examples/ and the getting started guide in
# headless Chromium, with fake and real gateways. Screenshots go to out/.
#
#   CHROMIUM=/path/to/chromium   use this browser
#   STARLING=/path/to/starling   test this program instead of building one
#   SHORT=1                      only follow the guides, try the pages briefly with real gateways, and skip long tests
#   CHATS=1                      test examples/chat and examples/ai-chat, which are left out otherwise
#   PREACT=1                     run ui*.test.mjs on preact/compat instead of React
#   ENGINES=webkit,firefox       run engines/*.test.mjs in these (default: chromium,webkit)
#   test/browser/run.sh chat.test.mjs looks.test.mjs   run only these files
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the browser tests"
for name in curl openssl python3; do command -v "$name" >/dev/null || missing "$name"; done
need_chromium

# choose_engines leaves those in ENGINES that are installed. In CI, none may be missing.
choose_engines() {
  local engine wanted=${ENGINES:-chromium,webkit} found="" what
  for engine in ${wanted//,/ }; do
    what="the tests in $engine"
    if [ "$engine" = webkit ] && ! { command -v WebKitWebDriver && command -v Xvfb; } >/dev/null; then
      (missing "Linux with WebKitGTK (apt-get install webkit2gtk-driver xvfb)")
    elif [ "$engine" = firefox ] && ! { command -v firefox && command -v Xvfb; } >/dev/null; then
      (missing "Linux with Firefox (apt-get install firefox-esr xvfb)")
    else
      found="$found $engine"
    fi
  done
  [ -n "$found" ] || exit 0
  export ENGINES=${found# }
  if [[ $ENGINES == *firefox* && -z ${GECKODRIVER:-} ]]; then
    GECKODRIVER=$(bash -c '. ../../hack/lib.sh && tool_path geckodriver')
    export GECKODRIVER
  fi
}

npm_install .
build_starling

chosen=$#
if [ "$chosen" -eq 0 ] && [ -n "${SHORT:-}" ]; then
  set -- {cluster,echo,outbox,quickstart,tutorial}.test.mjs
elif [ "$chosen" -eq 0 ]; then
  chats=() others=()
  for file in *.test.mjs; do
    case $file in
      react-chat* | ai-chat*) chats+=("$file") ;;
      *) others+=("$file") ;;
    esac
  done
  if [ -n "${CHATS:-}" ]; then set -- "${chats[@]}"; else set -- "${others[@]}"; fi
fi
case " $* " in
  *examples*) (cd ../.. && CGO_ENABLED=0 go build -o test/browser/out/ ./examples/cursors) ;;
esac
case " $* " in
  *client-*) build_client ../../client/js ;;
esac
case " $* " in
  *" ui"*)
    build_client ../../client/js
    build_client ../../client/ui
    npm_install ui
    ;;
esac
case " $* " in
  *" elements"*)
    for package in js ui; do build_client "../../client/$package"; done
    for folder in ui elements; do npm_install "$folder"; done
    ;;
esac
case " $* " in
  *" engines/"*)
    choose_engines
    for package in js ui; do build_client "../../client/$package"; done
    ;;
esac
case " $* " in
  *nginx* | *tutorial* | *guides*) find_nginx ;;
esac
case " $* " in
  *echo*) npm_install ../../examples/laravel-echo ;;
esac
case " $* " in
  *react-chat* | *quickstart*)
    build_client ../../client/js
    build_client ../../client/cli
    build_client ../../client/ui
    npm_install ../../examples/chat
    ;;
esac
case " $* " in
  *react-chat*)
    # Each file of tests has gateways at another address, and tells its browser.
    (cd ../../examples/chat && VITE_STARLING_URL=ws://gateway.localhost:8080/ws \
      node_modules/.bin/vite build --logLevel error --emptyOutDir --outDir ../../test/browser/out/chat)
    ;;
esac
case " $* " in
  *tutorial* | *marketplace* | *guides* | *push*) for package in js ui cli; do build_client "../../client/$package"; done ;;
esac
case " $* " in
  *push*)
    WHOLE_CHROMIUM=$(command -v chromium || command -v chromium-browser || command -v google-chrome || true)
    export WHOLE_CHROMIUM
    ;;
esac
case " $* " in
  *marketplace*) npm_install ../../examples/next ;;
esac
case " $* " in
  *tutorial*)
    # Without it, the tutorial for Python is skipped.
    if command -v micromamba >/dev/null; then
      PYTHON=$(bash -c '. ../../hack/lib.sh && python_tools')/python
      export PYTHON
    fi
    ;;
esac
case " $* " in
  *ai-chat*)
    for package in js cli; do build_client "../../client/$package"; done
    npm_install ../../examples/ai-chat
    ;;
esac
if [ "$chosen" -gt 0 ]; then node_test --test-concurrency=2 "$@"; fi

# test_file prints the results of a file in one piece.
test_file() {
  local output status=0
  output=$(node_test "$1" 2>&1) || status=1
  printf '\n=== %s\n%s\n' "$1" "$output"
  return "$status"
}

# Node would sort the files by name. The largest must start first, or it runs alone at the end.
export -f node_test test_file
# shellcheck disable=SC2011,SC2016 # the names are plain, and the other shell expands $0
ls -S -- "$@" | xargs -n 1 -P 3 bash -c 'test_file "$0"'
