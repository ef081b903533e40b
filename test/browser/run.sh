#!/usr/bin/env bash
# Tests the components, the custom elements, the demo page, the dashboard, the pages of examples/ and the
# tutorial, with fake and real gateways. Pages run in headless Chromium, or in Node.js if they need no layout.
#
#   test/browser/run.sh chat.test.mjs looks.test.mjs   run only these files
#   CHROMIUM=/path/to/chromium   use this browser
#   STARLING=/path/to/starling   test this program instead of building one
#   CHATS=1                      test examples/chat and examples/ai-chat, which are left out otherwise
#   GUIDES=1                     follow the guides and the tutorial's further pages, which are left out otherwise
#   PREACT=1                     run ui*.test.mjs on preact/compat instead of React
#   NO_DOM=1                     run all pages of ui*.test.mjs in Chromium
#   SCREENSHOTS=1                save pictures of the pages in out/
#   ENGINES=webkit,firefox       run engines/*.test.mjs in these, or in chromium (default: webkit)
#   ENGINES_APP=React            run them with the React components instead of the custom elements
set -euo pipefail
cd "$(dirname "$0")"

. ../../hack/node.sh

need_node "the browser tests"
for name in curl openssl python3; do command -v "$name" >/dev/null || missing "$name"; done
need_chromium

# choose_engines leaves those in ENGINES that are installed. In CI, none may be missing.
choose_engines() {
  local engine wanted=${ENGINES:-webkit} found="" what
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

if [ $# -eq 0 ] && [ -n "${CHATS:-}" ]; then
  set -- react-chat*.test.mjs ai-chat*.test.mjs
elif [ $# -eq 0 ] && [ -n "${GUIDES:-}" ]; then
  set -- guides.test.mjs tutorial.test.mjs
elif [ $# -eq 0 ]; then
  for file in *.test.mjs; do
    [[ $file =~ ^(react-chat|ai-chat|guides) ]] || set -- "$@" "$file"
  done
fi

# chosen REGEX reports whether the name of a chosen file begins with a match.
files=" $*"
chosen() { [[ $files =~ \ ($1) ]]; }

if chosen engines/; then choose_engines; fi
npm_install .
build_starling
for package in js ui; do build_client "../../client/$package"; done
if chosen 'tutorial|guides|push|quickstart|react-chat|ai-chat|next/'; then build_client ../../client/cli; fi
if chosen 'ui|elements'; then npm_install ui; fi
if chosen elements; then npm_install elements; fi
if chosen echo; then npm_install ../../examples/laravel-echo; fi
if chosen 'quickstart|react-chat'; then npm_install ../../examples/chat; fi
if chosen ai-chat; then npm_install ../../examples/ai-chat; fi
if chosen next/; then npm_install ../../examples/next; fi
if chosen 'client-nginx|tutorial|guides'; then find_nginx; fi
if chosen examples; then (cd ../.. && CGO_ENABLED=0 go build -o test/browser/out/ ./examples/cursors); fi
if chosen react-chat; then
  # Each file of tests has gateways at another address, and tells its browser.
  (cd ../../examples/chat && VITE_STARLING_URL=ws://gateway.localhost:8080/ws \
    node_modules/.bin/vite build --logLevel error --emptyOutDir --outDir ../../test/browser/out/chat)
fi
if chosen push; then
  WHOLE_CHROMIUM=$(command -v chromium || command -v chromium-browser || command -v google-chrome || true)
  export WHOLE_CHROMIUM
fi
# Without it, the tutorial for Python is skipped.
if chosen tutorial && [ -n "${GUIDES:-}" ] && command -v micromamba >/dev/null; then
  PYTHON=$(bash -c '. ../../hack/lib.sh && python_tools')/python
  export PYTHON
fi

export NODE_COMPILE_CACHE=$PWD/out/compile-cache

# The files of a group share a process. Files that install or start whole apps get their own.
ui_a_to_m="" ui="" elements="" engines="" pages="" alone=()
for file; do
  case $file in
    ui-[a-m]*.test.mjs) ui_a_to_m="$ui_a_to_m $file" ;; # Two groups keep two cores busy.
    ui*.test.mjs) ui="$ui $file" ;;
    elements*.test.mjs) elements="$elements $file" ;;
    engines/*) engines="$engines $file" ;;
    tutorial* | guides* | push* | quickstart* | react-chat* | ai-chat* | next/*) alone+=("$file") ;;
    *.test.mjs) pages="$pages $file" ;;
    *) alone+=("$file") ;;
  esac
done
groups=()
for group in "$ui" "$ui_a_to_m" "$elements" "$engines" "$pages" ${alone[@]+"${alone[@]}"}; do
  if [ -n "$group" ]; then groups+=("${group# }"); fi
done

# test_group FILES tests the files of one group, which are separated by spaces.
test_group() {
  if [[ $1 == *" "* ]]; then TEST_FILES=$1 node_test together.mjs; else node_test "$1"; fi
}

# report_group FILES prints the results of a group in one piece.
report_group() {
  local output status=0
  output=$(test_group "$1" 2>&1) || status=1
  printf '\n=== %s\n%s\n' "$1" "$output"
  return "$status"
}

if [ "${#groups[@]}" -eq 1 ]; then test_group "${groups[0]}"; fi
export -f node_test test_group report_group
# shellcheck disable=SC2016 # the other shell expands $0
printf '%s\0' "${groups[@]}" | xargs -0 -n 1 -P 3 bash -c 'report_group "$0"'
