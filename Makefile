# The commands of every day; `make help` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
JOBS ?= $(shell nproc)
DATA ?= ./data
PREFIX ?= /usr/local
# Filters reach their programs through the environment, so that they may have quotes and dollar signs.
override FILTER := $(if $(filter command line,$(origin FILTER)),$(value FILTER))
export FILTER
SEED ?= 7
SEEDS ?= 300
# bash has a variable SECONDS of its own, hence no ?= from the environment.
SECONDS_OF_FUZZ := $(if $(filter command line,$(origin SECONDS)),$(SECONDS),600)
SANITIZERS ?= thread address
MINUTES ?= 10
# For `engram version`.
export GIT_COMMIT ?= $(shell git rev-parse --short HEAD 2>/dev/null)
# With the runtime linked in, calls into it are direct: small answers take a tenth less.
RELEASE = -c release --static-swift-stdlib -j $(JOBS) -debug-info-format $(DEBUG_INFO)
# Debug information makes a build slower, and only a debugger needs it: DEBUG_INFO=dwarf. The toolchain comes with lld.
DEBUG_INFO ?= none
DEBUG := --disable-index-store -j $(JOBS) -debug-info-format $(DEBUG_INFO) -Xswiftc -use-ld=lld
# Not the tests that start servers, nor those with hours of virtual time.
SANITIZED := MetricsModel ChunkCoding BlockFormat HeadStorage WriteAheadLog LocalFiles HashRing PromQL RemoteWrite \
	Ingestion Distribution Querying Compaction Storage ClusterTransport PrometheusAPI Scheduling Limits Telemetry \
	OTLP Engram Fuzz
EXECUTABLES := engram engram-distributor engram-ingester engram-querier
# The same executables around one library, as packages and the image have them.
SHARED := .build/shared
SWIFT_FILES := Sources Tests Examples/Thermometer/Package.swift Examples/Thermometer/Sources \
	Benchmarks/EngineBenchmarks Benchmarks/HotPaths Benchmarks/Measuring migrations \
	Package.swift Benchmarks/Package.swift

# Deno formats, checks and tests JavaScript.
DENO := .build-tools/deno/bin/deno
# The Python environment that drives Chromium.
BROWSER_TOOLS := .build-tools/browser
WEB_FILES := Sources/Network/WebInterface/page Tests/System/WebInterfaceTests deno.json
WEB_LIST := Sources/Network/WebInterface/files.c
# The Python environment of scripts/run-linters.
LINTERS := .build-tools/linters

# The parts of `make nightly`. NO_KUBERNETES=1 leaves out the one that needs a cluster.
PARTS := tiers example package upgrade $(if $(NO_KUBERNETES),,kubernetes) simulation chaos soak sanitizers fuzzing
THOROUGH := ENGRAM_TEST_THOROUGH=1 ENGRAM_TEST_CEPH=1
# Each word is the arguments of one call of make.
NIGHTLY_tiers := nightly-dependencies 'test $(THOROUGH)' 'test-system $(THOROUGH)' 'test-nightly $(THOROUGH)'
NIGHTLY_example := example
NIGHTLY_package := test-package
NIGHTLY_upgrade := test-upgrade
NIGHTLY_kubernetes := test-kubernetes
NIGHTLY_simulation := 'simulate SEEDS=1500' 'simulate SEEDS=200 ROLLOUTS=1' 'simulate SEEDS=300 BUCKET=1'
NIGHTLY_chaos := 'chaos MINUTES=30' 'outage MINUTES=15'
NIGHTLY_soak := 'soak MINUTES=60'
NIGHTLY_sanitizers := sanitize
# There are about 40 fuzz tests, and each takes this time.
NIGHTLY_fuzzing := 'fuzz SECONDS=120'
# These runs last as long as their caller asks, and print reports.
RUN_LONG_TESTS := scripts/run-tests --tier all --timeout inf --show-output

.PHONY: help dependencies test-dependencies system-dependencies nightly-dependencies deno browser-tools test-clients \
	build run demo build-shared install package build-tests test test-system test-web test-nightly test-package \
	test-upgrade test-kubernetes nightly example fuzz chaos outage simulate sanitize lint lint-swift lint-web lint-others format \
	soak test-soak-criterion cluster cluster-stop bench docs

help:
	@grep -E '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 16

dependencies:
	@scripts/install-dependencies

test-dependencies:
	@scripts/install-dependencies --test

system-dependencies:
	@scripts/install-dependencies --system

nightly-dependencies:
	@scripts/install-dependencies --nightly

deno:
	@scripts/install-python-packages .build-tools/deno scripts/deno-requirements.txt

browser-tools: system-dependencies
	@scripts/install-python-packages $(BROWSER_TOOLS) Tests/System/WebInterfaceTests/requirements.txt

test-clients:
	@scripts/install-python-packages .build-tools/clients Tests/System/IntegrationTests/Clients/Python/requirements.txt

build: dependencies ## release build of all executables
	@for product in $(EXECUTABLES); do \
		swift build $(RELEASE) --product $$product || exit 1; \
	done

run: dependencies ## start engram on the embedded store in ./data
	@[ -e .build/release/engram ] || echo 'The first build takes about 15 minutes on two cores.'
	@swift build $(RELEASE) --product engram
	@exec .build/release/engram --data-directory $(DATA)

demo: dependencies ## start engram with a made-up service mesh, in a temporary folder
	@[ -e .build/release/engram ] || echo 'The first build takes about 15 minutes on two cores.'
	@swift build $(RELEASE) --product engram
	@exec .build/release/engram demo

build-shared: $(SHARED)/libengram.so ## link the release build as one library and four small executables, in .build/shared

# The empty recipe makes make look at the times of the files again after the build.
$(EXECUTABLES:%=.build/release/%): build ;

$(SHARED)/libengram.so: $(EXECUTABLES:%=.build/release/%) scripts/packaging/link-shared scripts/packaging/trim_icu_data.py
	scripts/packaging/link-shared .build/release $(SHARED)

# Only the copying needs root, whose PATH seldom has swift.
install: build-shared ## install into PREFIX=/usr/local, below DESTDIR; with sudo if that is needed
	@mkdir -p '$(DESTDIR)$(PREFIX)' 2>/dev/null && [ -w '$(DESTDIR)$(PREFIX)' ] || sudo=sudo; \
		$$sudo scripts/packaging/install-files $(SHARED) '$(PREFIX)' '$(DESTDIR)'

package: build-shared ## write a Debian package and an archive to dist/
	@scripts/install-dependencies --package
	scripts/packaging/make-packages $(SHARED) dist

test-package: package ## install, use, upgrade and purge the package in a clean Debian
	Tests/System/PackageTests/run dist

LAST_RELEASE := 1b0e526
RELEASED ?= .build-released/$(LAST_RELEASE)/.build/release

.build-released/%/.build/release:
	mkdir -p .build-released/$* && git archive $* | tar -x -C .build-released/$*
	$(MAKE) -C .build-released/$* build || { rm -f $@; exit 1; }

test-upgrade: test-dependencies build-tests $(RELEASED) ## upgrade a cluster of the last release under load; RELEASED=folder has its executables
	ENGRAM_TEST_RELEASED=$(abspath $(RELEASED)) $(RUN_LONG_TESTS) 'EnduranceTests/UpgradeTests'

test-kubernetes: build-shared ## play the life cycle of the chart on the cluster of kubectl; STEPS='…' plays some steps
	ENGRAM_OUT=$(CURDIR)/$(SHARED) Tests/System/KubernetesTests/run.py $(STEPS)

build-tests: dependencies
	swift build --build-tests $(DEBUG)

test: test-dependencies build-tests ## the tests that need only PostgreSQL; FILTER=PromQLTests runs some
	@scripts/run-tests --tier $@ -- "$$FILTER"

# The browser tests run even if a Swift test has failed, but not after an interruption or with a filter.
test-system: system-dependencies test-clients test-soak-criterion build-tests ## the tests with real processes, peers, MinIO and the browser; takes FILTER
	@scripts/run-tests --tier $@ -- "$$FILTER"; status=$$?; \
	if [ $$status -le 1 ] && [ -z "$$FILTER" ]; then \
		$(MAKE) --no-print-directory --old-file=build-tests test-web || status=1; \
	fi; exit $$status

test-web: deno browser-tools build-tests ## only the tests of the web interface; FILTER='alerts and not link' runs some
	$(DENO) test --quiet --no-check --allow-read Tests/System/WebInterfaceTests
	$(BROWSER_TOOLS)/bin/python Tests/System/WebInterfaceTests/run.py -k "$$FILTER"

test-nightly: nightly-dependencies build-tests ## the tests that take too long for each change; takes FILTER
	@ENGRAM_TEST_CEPH=1 scripts/run-tests --tier $@ -- "$$FILTER"

# All parts run, whatever fails.
nightly: ## all tiers with Ceph, and all long runs; PARTS='simulation fuzzing' runs some
	@for part in $(foreach part,$(PARTS),$(or $(NIGHTLY_$(part)),$(error "$(part)" is not a part of make nightly))); do \
		started=$$SECONDS; \
		if $(MAKE) $$part; then outcome=passed; else outcome=FAILED failed=1; fi; \
		times+="$$outcome: $$((SECONDS - started)) s for make $$part"$$'\n'; \
	done; printf '%s' "$$times"; [ -z "$$failed" ]

example: dependencies ## build and run Examples/Thermometer against a git URL of the last commit
	@scripts/run-example

# An optimised build of all tests would take longer than the fuzzing, so Package.swift omits the other test targets.
fuzz: export ENGRAM_TEST_TARGETS := FuzzTests QueryFuzzingTests DifferentialTests
fuzz: system-dependencies ## random queries and damaged bytes from SEED=7, for SECONDS=600 in each test; takes FILTER
	swift build -c release --product engramPackageTests -Xswiftc -enable-testing -j $(JOBS) --scratch-path .build-fuzz
	ENGRAM_FUZZ_SECONDS=$(SECONDS_OF_FUZZ) ENGRAM_FUZZ_SEED=$(SEED) \
		$(RUN_LONG_TESTS) --build .build-fuzz/release -- "$$FILTER"

chaos: system-dependencies build build-tests ## break a cluster under load for MINUTES=10, from SEED=7
	ENGRAM_BIN_DIR=$(CURDIR)/.build/release ENGRAM_CHAOS_MINUTES=$(MINUTES) ENGRAM_CHAOS_SEED=$(SEED) \
		$(RUN_LONG_TESTS) 'ChaosTests.*whatever breaks'

outage: system-dependencies build build-tests ## take the database away from a cluster under load for MINUTES=10
	ENGRAM_BIN_DIR=$(CURDIR)/.build/release ENGRAM_OUTAGE_MINUTES=$(MINUTES) \
		$(RUN_LONG_TESTS) 'ChaosTests.*without the database'

# With ENGRAM_BIN_DIR, it tests the executables in that folder and builds nothing.
soak: MINUTES = 60
soak: system-dependencies test-soak-criterion $(if $(ENGRAM_BIN_DIR),,build) ## look for leaks and lost samples in a cluster with a bucket, for MINUTES=60
	PYTHONPATH=Tests/System/SoakTests python3 -m soak $(MINUTES)

test-soak-criterion: system-dependencies
	@python3 -m unittest discover --quiet --start-directory Tests/System/SoakTests

# One seed with all that happened in it where SEED is given, else SEEDS of them from FIRST on.
simulate: dependencies ## a cluster on virtual time with faults and checks: SEEDS=300 from FIRST=1, or SEED=7 alone; FAULTS=crashes,outages
	swift build $(RELEASE) --product engram-simulation
	@.build/release/engram-simulation $(if $(filter command line environment,$(origin SEED)),--seed $(SEED), \
		--seeds $(SEEDS) --first $(or $(FIRST),1)) $(if $(FAULTS),--faults $(FAULTS)) $(if $(ROLLOUTS),--rollouts) \
		$(if $(BUCKET),--bucket)

# Races vanish under the optimiser, hence debug builds; each sanitizer has a folder of its own. One test at a time: slowed down,
# tests that wait for each other would pass their time limits.
sanitize: export ENGRAM_TEST_TARGETS := $(SANITIZED:%=%Tests)
sanitize: system-dependencies ## core and role tests under the thread and the address sanitizer (SANITIZERS='thread')
	@for sanitizer in $(SANITIZERS); do \
		swift build --build-tests $(DEBUG) --sanitize=$$sanitizer --scratch-path .build-$$sanitizer && \
		TSAN_OPTIONS="suppressions=$(CURDIR)/scripts/thread-sanitizer-suppressions.txt" \
		LSAN_OPTIONS="suppressions=$(CURDIR)/scripts/leak-sanitizer-suppressions.txt" \
		scripts/run-tests --build .build-$$sanitizer/debug --timeout 3600 \
			"^($$(tr ' ' '|' <<<'$(SANITIZED)'))Tests\." || failed=1; \
	done; [ -z "$$failed" ]

# All parts run, whatever fails.
lint: ## check all code, workflows, links and deploy/, as CI does
	@$(MAKE) --no-print-directory --keep-going --output-sync $(if $(filter -j%,$(MAKEFLAGS)),,-j $(JOBS)) \
		lint-swift lint-web lint-others

lint-swift:
	swift format lint --strict --parallel -r $(SWIFT_FILES)

lint-web: deno
	scripts/list-web-files | diff $(WEB_LIST) - || { echo 'Run make format.' >&2; exit 1; }
	$(DENO) fmt --quiet --check $(WEB_FILES)
	$(DENO) lint --quiet $(WEB_FILES)
	$(DENO) check --quiet $$(find $(WEB_FILES) -name '*.js')

lint-others:
	@scripts/install-dependencies --lint
	@scripts/run-linters

format: deno ## format Swift, JavaScript and Python, and generate the list of web files
	scripts/list-web-files >$(WEB_LIST)
	swift format format -i -r $(SWIFT_FILES)
	$(DENO) fmt --quiet $(WEB_FILES)
	@scripts/install-python-packages $(LINTERS) scripts/requirements.txt Benchmarks/Serving/requirements.txt
	$(LINTERS)/bin/ruff format --quiet

cluster: test-dependencies build ## start a local cluster: PostgreSQL and seven processes
	@scripts/cluster start

cluster-stop: ## stop the local cluster
	@scripts/cluster stop

bench: ## run the benchmark NAME=… with OPTIONS='…'; without NAME, list the benchmarks
	@Benchmarks/run '$(NAME)' $(OPTIONS)

docs: build-tests ## write the generated pages of docs/
	ENGRAM_WRITE_DOCS=1 scripts/run-tests --tier all "ConfigurationReference|FunctionReference|LimitsPage|APIReference|CapacityModelTests"
