name: CI
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        group: [lint, test, clients, browser, engines, kubernetes, compat, chaos]
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0 # the tests build the releases
          persist-credentials: false
      # Each group has its own cache. Otherwise, all would get that of the quickest one.
      - run: mkdir bin && echo ${{ matrix.group }} >bin/group.sum
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the security fixes
          check-latest: true
          cache-dependency-path: "**/*.sum"
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
      # It installs missing packages, which needs root.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run ${{ matrix.group }}
