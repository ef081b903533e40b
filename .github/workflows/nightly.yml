name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/run night
          - make vuln
          - make simulate SEEDS=20000
          - make fuzz FUZZTIME=2m
          - make test-envtest CHECKS=500 RAPID_SEED=0
          - make stress
          - make chaos TIME=20m SEED=0 GATEWAYS=1,2
          - make chaos TIME=20m SEED=0 GATEWAYS=3,6
          - make chaos TIME=20m SEED=0 GATEWAYS=1,2 FAILURES=several
          - make chaos TIME=20m SEED=0 GATEWAYS=3,6 FAILURES=several
          - go test ./gateway/mesh -run TestPresenceInTroubledClusters -simulate 30m -timeout 1h
          - go test -race -cpu 1 -parallel 4 -timeout 2h ./... # see hack/test.sh for -cpu
          - make e2e-full
          - E2E_KIND=1 make e2e
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0 # the tests build the releases
          persist-credentials: false
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the security fixes
          check-latest: true
          cache-dependency-path: "**/*.sum"
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
      - run: |
          sudo apt-get update -q
          sudo apt-get install -q -y --no-install-recommends containernetworking-plugins libfaketime pgbouncer
      - run: sudo --preserve-env env "PATH=$PATH" ${{ matrix.command }}
