# Run `make` for a list of targets. Recipes of more than a few lines are scripts in hack/.

.DEFAULT_GOAL := help
.DELETE_ON_ERROR:

# To compile faster, leave out debug information, except in releases or if GOFLAGS has -gcflags.
ifeq ($(findstring -gcflags,$(GOFLAGS))$(VERSION),)
export GOFLAGS := -ldflags=-w -gcflags=all=-dwarf=false $(shell go env GOFLAGS 2>/dev/null)
endif

##@ Use

FILE ?= config/samples/realtimecluster.yaml

.PHONY: run
run: build-starling ## Start a cluster on this machine and print the address to open (FILE=manifest.yaml)
	@exec bin/starling up -f $(FILE) --log-dir bin/logs

.PHONY: chat
chat: build-starling ## Start the chat of examples/chat (needs node; DATABASE_URL=postgres://... replaces its own database)
	@hack/chat.sh

.PHONY: ai-chat
ai-chat: build-starling ## Start the AI chat of examples/ai-chat (needs node)
	@hack/ai-chat.sh

.PHONY: next
next: build-starling ## Start the marketplace of examples/next (needs node)
	@hack/next.sh

.PHONY: expo
expo: build-starling ## Start the gateway and the backend of examples/expo (needs node)
	@hack/expo.sh

.PHONY: npm-install
npm-install: ## Build the npm packages, and install them in your app (APP=~/my-app; needs node)
	@hack/npm-install.sh

.PHONY: docs
docs: ## Serve the manual as a site with search, at http://127.0.0.1:4173 (needs node)
	@hack/docs/run.sh serve

# See hack/demo.sh for variables such as DEMO_PORT and KUBE_NODES.
.PHONY: demo
demo: ## Run the demo on Kubernetes (needs KUBECONFIG, or docker, kind and kubectl, or root on Linux)
	@hack/demo.sh up

.PHONY: demo-down
demo-down: ## Remove everything that `make demo` created
	@hack/demo.sh down

.PHONY: build
build: build-starling ## Build the commands into bin/
	CGO_ENABLED=0 go build -o bin/ ./cmd/...

# Only this command, because the operator takes minutes to compile. No C compiler is needed.
# Most packages compile without a single garbage collection.
.PHONY: build-starling
build-starling:
	@echo "Building bin/starling (about two minutes the first time) ..."
	@CGO_ENABLED=0 GOGC=off GOMEMLIMIT=400MiB go build -o bin/starling ./cmd/starling

# See hack/image.sh for the variables.
.PHONY: image
image: ## Build a container image, bin/image-<arch>.tar, without docker (ARCH IMAGE VERSION)
	@hack/image.sh

.PHONY: release
release: ## Build everything that a release contains in bin/release (VERSION=v1.2.3)
	@VERSION=$(VERSION) hack/release.sh

##@ Test

# PKG selects packages, RUN tests by name. RACE is on or off.
PKG ?= ./...
RUN ?=
FUZZTIME ?= 10s

.PHONY: test
test: ## Test the product in a few minutes (ALL=1 also runs long tests, and RACE=on adds the race detector to that)
	@hack/test.sh quick

.PHONY: test-go
test-go: ## Run the Go tests (PKG=./hub/... RUN=TestName RACE=on|off)
	@PKG='$(PKG)' RUN='$(RUN)' hack/test.sh go

.PHONY: test-envtest
test-envtest: ## Test the operator on a real kube-apiserver and etcd (RUN=TestName)
	@RUN='$(RUN)' hack/test.sh envtest

.PHONY: test-examples
test-examples: ## Run every program in examples/
	@hack/test.sh examples

.PHONY: test-js
test-js: ## Test the JavaScript client (needs node)
	@hack/test.sh js

.PHONY: test-cli
test-cli: ## Test @starling/cli, with `starling dev` and its database (needs node)
	@client/cli/run.sh

.PHONY: test-native
test-native: ## Test @starling/react-native and examples/expo without a phone (PARTS=hermes; needs chromium, node and PostgreSQL)
	@client/native/run.sh $(PARTS)

.PHONY: test-manual
test-manual: ## Test the code blocks of the manual (PAGES=docs/messages.md; needs node, PostgreSQL and micromamba)
	@test/manual/run.sh $(PAGES)

.PHONY: test-procedures
test-procedures: ## Follow the manual's slow procedures under traffic (needs the same, and the Git history)
	@test/manual/run.sh slow

.PHONY: test-docs
test-docs: ## Build the manual's site in bin/docs, and check its links (needs node)
	@hack/docs/run.sh test

.PHONY: test-python
test-python: ## Test the Python package (needs micromamba)
	@client/python/run.sh

.PHONY: test-browser
test-browser: ## Test the web pages and the quick start in headless Chromium (needs chromium and node)
	@hack/test.sh browser

.PHONY: test-engines
test-engines: ## Test the chat's main paths in other browsers (ENGINES=webkit,firefox,chromium; default: webkit)
	@cd test/browser && ./run.sh engines/*.test.mjs

.PHONY: test-preact
test-preact: ## Run the components' browser tests on Preact, which the elements use (needs chromium and node)
	@cd test/browser && PREACT=1 ./run.sh ui*.test.mjs

.PHONY: test-chats
test-chats: ## Test examples/chat and examples/ai-chat in headless Chromium (needs chromium and node)
	@CHATS=1 test/browser/run.sh

.PHONY: test-guides
test-guides: ## Follow the guides and the tutorial's further pages in headless Chromium (needs chromium, node and micromamba)
	@GUIDES=1 test/browser/run.sh

.PHONY: test-next
test-next: ## Build examples/next, and test it in headless Chromium (needs chromium and node)
	@test/browser/run.sh next/marketplace.test.mjs

.PHONY: test-charts
test-charts: ## Test the Helm charts and the image (needs micromamba)
	@hack/chart-test.sh

.PHONY: test-alerts
test-alerts: ## Test the alerts and the dashboard with a real Prometheus
	@test/alerts/run.sh

.PHONY: test-release
test-release: ## Test the files of a release as users get them (needs root on Linux, node, Docker with Compose, and cosign)
	@hack/test-release.sh

.PHONY: test-compose
test-compose: ## Follow docs/one-server.md with Docker, on stand-ins for public images (needs root on Linux and micromamba)
	@test/compose/run.sh

.PHONY: e2e
e2e: ## Test the operator on a real Kubernetes cluster, which it starts (needs root on Linux, or KUBECONFIG)
	@RUN='$(RUN)' hack/e2e.sh

.PHONY: e2e-full
e2e-full: ## The same, with the operations under load repeated for different restarts of the operator
	@E2E_FULL=1 RUN='$(RUN)' hack/e2e.sh

.PHONY: stress
stress: ## Repeat `make test` shuffled, with shifted clocks, on busy cores (RUNS=10; needs Linux and libfaketime)
	@hack/stress.sh

.PHONY: chaos
chaos: ## Check the promises about stored messages during random faults (TIME=1m SEED=1 GATEWAYS=1,3 FAILURES=one FAULTS= PROGRAM=; needs Linux, node, PostgreSQL and PgBouncer)
	test/chaos/run.sh -time $(or $(TIME),1m) -seed $(or $(SEED),1) -program '$(abspath $(PROGRAM))' \
	  $(if $(GATEWAYS),-gateways $(GATEWAYS)) -failures $(or $(FAILURES),one) -faults '$(FAULTS)'

SEEDS ?= 20000

.PHONY: simulate
simulate: ## Simulate the message history, presence and rebalancing in thousands of clusters (SEEDS=20000)
	go test ./gateway/store/history/log -run "TestSimulation|TestArchive" -seeds $(SEEDS) -timeout 0 -v
	go test ./gateway/mesh -run TestPresenceInTroubledClusters -simulate 10m -timeout 0
	go test ./gateway/edge/drain/rebalance -worlds 200 -timeout 0

.PHONY: fuzz
fuzz: ## Run every fuzz test (FUZZTIME=10s PKG=./gateway/...)
	@FUZZTIME=$(FUZZTIME) PKG='$(PKG)' hack/fuzz.sh

.PHONY: bench
bench: ## Run benchmarks and compare them with earlier results (PKG BENCH=regexp COUNT=6 BASE=old.txt)
	@PKG='$(PKG)' BENCH='$(or $(BENCH),.)' COUNT='$(or $(COUNT),6)' BASE='$(BASE)' hack/bench.sh

.PHONY: bench-check
bench-check: ## Fail if a hot path allocates more than the committed baseline (UPDATE=1 rewrites it)
	@UPDATE='$(UPDATE)' hack/bench-check.sh

.PHONY: cover
cover: ## Write the test coverage to coverage.html
	go test -covermode=atomic -coverpkg=./... -coverprofile=coverage.out $(PKG)
	@go tool cover -html=coverage.out -o coverage.html
	@go tool cover -func=coverage.out | tail -n 1
	@echo "Open coverage.html for details."

##@ Develop

.PHONY: lint
lint: ## Check the code, its formatting and the scripts
	@hack/lint.sh

.PHONY: fmt
fmt: ## Format the Go code, and the TypeScript that is not in hack/lint/unformatted.txt
	hack/tool.sh golangci-lint fmt
	hack/lint-code.sh fmt

.PHONY: fix
fix: ## Apply the linters' fixes, and format
	hack/tool.sh golangci-lint run --fix ./...

.PHONY: js
js: ## Build the JavaScript client, the components, and the copies that gateways serve (needs node)
	@client/js/run.sh build

.PHONY: generate
generate: ## Update all generated files
	@hack/generate.sh

.PHONY: check-generated
check-generated: ## Fail if generated files, go.mod or go.sum are out of date
	@hack/check-generated.sh

.PHONY: check-compat
check-compat: ## Check that programs of the release work, and data of all releases opens (ALL=1 reruns all of the release's tests)
	CHECK_COMPAT=$(if $(ALL),all,latest) go test -vet=off -count=1 -parallel 4 -timeout 1h ./test/compat

.PHONY: check-platforms
check-platforms: ## Type-check the code for macOS and Windows
	go run ./hack/platforms

.PHONY: vuln
vuln: ## Check for known vulnerabilities (queries https://vuln.go.dev)
	hack/tool.sh govulncheck ./...

.PHONY: clean
clean: ## Remove build results
	rm -rf bin coverage.out coverage.html

.PHONY: help
help: ## Show this help
	@awk 'BEGIN {FS = ":.*## "} \
	  /^##@/ {printf "\n%s\n", substr($$0, 5)} \
	  /^[a-z0-9-]+:.*## / {printf "  %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@echo
