# golangci-lint, pinned in hack/tools. `make lint` runs it, `make fmt` applies the formatters.
version: "2"

run:
  timeout: 1h # CI runs it at the lowest priority
  modules-download-mode: readonly
  allow-parallel-runners: true

linters:
  default: none
  enable:
    # Bugs.
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - durationcheck
    - errcheck
    - errchkjson
    - errorlint
    - fatcontext
    - gocheckcompilerdirectives
    - gosec
    - govet
    - ineffassign
    - makezero
    - nilerr
    - nilnesserr
    - noctx
    - nosprintfhostport
    - reassign
    - staticcheck
    - unused
    - wastedassign
    # Conventions of this repository: see CONTRIBUTING.md.
    - errname
    - forbidigo
    - gochecknoglobals
    - gochecknoinits
    - godox
    - lll
    - revive
    - sloglint
    # Simple, modern Go.
    - dupword
    - gocritic
    - intrange
    - misspell
    - modernize
    - nakedret
    - nolintlint
    - predeclared
    - promlinter
    - unconvert
    - unparam
    - usestdlibvars
    # Tests.
    - testifylint
    - tparallel
    - usetesting

  settings:
    forbidigo:
      forbid:
        - {pattern: '^(print|println|log\.(Print|Fatal|Panic).*)$', msg: use log/slog}
        - {pattern: '^rand\.(Intn|Int31n?|Int63n?|Seed)$', msg: use math/rand/v2}
        - {pattern: '^time\.Tick$', msg: use time.NewTicker and stop it}
        # Integers lose the monotonic clock, so durations would be wrong when the system time changes.
        - {pattern: '\.UnixNano$', msg: measure durations with time.Since or Time.Sub}

    gocritic:
      enabled-tags: [diagnostic, performance, style]
      disabled-checks:
        - appendAssign # buffers are reused with buf := append(x.buf[:0], …)
        - httpNoBody # nil is just as clear
        - hugeParam # we pass options by value, except where benchmarks show a cost
        - initClause # if n++; n > limit is idiomatic
        - rangeValCopy # see hugeParam
        - sloppyReassign # reusing err is idiomatic
        - unnamedResult
        - weakCond # it doesn't know which slices are never empty
        - whyNoLint # nolintlint checks this

    godox:
      keywords: [TODO, FIXME, XXX, HACK]

    gosec:
      excludes:
        - G101 # reports every constant with key or token in its name
        - G104 # errcheck checks this
        - G115 # integer conversions, which every decoder needs
        - G204 # commands with variables: we only start trusted programs
        - G304 # paths from variables: users name files in flags
        - G404 # math/rand is fine for jitter; keys and ids use crypto/rand

    govet:
      enable-all: true
      disable:
        - fieldalignment # readable structs matter more, except where benchmarks show a cost
        - shadow # redeclaring err in an inner scope is idiomatic

    lll:
      line-length: 120
      tab-width: 1

    misspell:
      locale: US

    nakedret:
      max-func-lines: 0

    nolintlint:
      require-explanation: true
      require-specific: true

    revive:
      severity: error
      rules:
        - name: blank-imports
        - name: comment-spacings
        - name: context-as-argument
        - name: context-keys-type
        - name: datarace
        - name: early-return
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [disableStutteringCheck]
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redundant-import-alias
        - name: superfluous-else
        - name: time-equal
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: use-any
        - name: var-declaration
        - name: var-naming
        - name: waitgroup-by-value

    sloglint:
      attr-only: false
      no-mixed-args: true
      static-msg: true
      key-naming-case: snake

    staticcheck:
      checks: ["all", "-ST1003", "-QF1008"] # revive checks names; explicit embedded fields are clearer

    testifylint:
      enable-all: true
      disable:
        - float-compare # metrics are floats, but most are whole numbers
        - require-error # assert.Error is fine if the test can go on
        - useless-assert # some tests check that a second call returns the same result

    usetesting:
      os-temp-dir: true

  exclusions:
    generated: strict
    presets:
      - std-error-handling
    rules:
      # Tables, metric descriptions and the API group's version never change, but can't be constants in Go. Pools hold
      # no state.
      - linters: [gochecknoglobals]
        source: '^\s*(var )?\w+ += (\[|map\[)[^=]*\{(.+)?$|= prometheus\.NewDesc\(|= schema\.GroupVersion\{|= sync\.Pool\{'
      # net.Listen doesn't block, so it needs no context.
      - linters: [noctx]
        text: 'net\.Listen'
      # controller-gen markers can't span lines.
      - linters: [lll]
        source: '^\s*// \+kubebuilder:'
      # Tests contain tables, deliberate misspellings, general helpers, and recorded responses that need no Close.
      - linters: [bodyclose, errcheck, errchkjson, gochecknoglobals, gosec, misspell, noctx, unparam]
        path: _test\.go$|^test/
      - linters: [forbidigo]
        path: _test\.go$|^test/
      - linters: [modernize]
        path: _test\.go$
        text: stringsbuilder
      # Table rows with an input and its error message are easier to read on one line.
      - linters: [lll]
        path: _test\.go$
        source: '["`]'

formatters:
  enable: [gofumpt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/starling-realtime/starling]
    gofumpt:
      extra: {group-params: true, clothe-returns: true}
  exclusions:
    generated: strict

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

output:
  sort-order: [file, linter]
