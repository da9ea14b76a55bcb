# The front door. `make demo` and `make test` are all that a newcomer needs; both install what is missing.
SHELL := /bin/bash
PREFIX ?= /usr/local
FOR_DEMO := scripts/packages scripts/packages.demo
FOR_TESTS := scripts/packages.product scripts/packages.test
.PHONY: client install package prompts reference screenshots pictures help setup dev build asan demo test check lint bench live soak mutate clean sim
help:          ## This list
	@grep -E '^[a-z]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*##/\t/' | expand -t 12
setup:         ## Install what the build lacks
	@scripts/setup
dev:           ## ez for daily work, not optimised: build/bin/ez
	@scripts/setup $(FOR_DEMO)
	@scripts/build quick ez
build: setup   ## The optimised ez, for a server: build/bin/ez
	@scripts/build release ez
install: setup ## Install ez, man pages, completions and examples: make install PREFIX=~/.local
	@scripts/build package ez
	@scripts/package --install "$(DESTDIR)$(PREFIX)"
client:        ## The command line alone, which also builds on macOS: build/client-release/bin/ez
	@scripts/build client-release ez
package: setup ## npm packages, wheel, tarball, Debian packages and debug symbols, signed, in build/packages; ARCH=arm64 cross-builds
ifeq ($(filter-out $(shell uname -m; dpkg --print-architecture 2> /dev/null),$(ARCH)),)
	@scripts/build package ez
	@scripts/package
else ifeq ($(ARCH),arm64)
	@scripts/setup scripts/packages.arm64
	@scripts/build arm64 ez
	@scripts/package --ez build/arm64/bin/ez --sysroot build/sysroot-arm64 --out build/packages-arm64
else
	$(error ARCH is arm64, or that of this machine)
endif
asan: setup    ## Build with AddressSanitizer and UndefinedBehaviorSanitizer
	@scripts/build asan
demo:          ## Build, and show a review, two jobs, a change to many files and a product; needs no key
	@scripts/demo
test:          ## Unit tests, the simulation and each feature's main path; EZ_SUITE=all adds what CI runs
	@scripts/setup $(FOR_DEMO) $(if $(EZ_SUITE),$(FOR_TESTS) scripts/packages.lint,scripts/packages.product)
	@scripts/test
check:         ## Build, lint, and test what the uncommitted and unpushed changes concern
	@scripts/setup $(FOR_DEMO) $(FOR_TESTS) scripts/packages.lint
	@scripts/test --changed
screenshots: dev ## Every page of the console as PNG, in build/screenshots
	@scripts/setup $(FOR_TESTS)
	@scripts/python tests/console/screenshots.py build/screenshots
pictures: dev  ## Draw the README's pictures from the demo and a replayed product
	@scripts/setup $(FOR_TESTS)
	@scripts/demo < /dev/null
	@scripts/python tests/console/pictures.py
reference: dev ## Make the parts of the manual that come from the product anew
	@scripts/reference
prompts: dev   ## Write the snapshots of what agents are told anew
	@cd tests/e2e && EZ_UPDATE_PROMPTS=1 ../../scripts/python -m unittest test_asked_changes.AskedTest test_auctions test_do_follow_up test_env_setup.WordingTest test_final_check \
	  test_apply.Applying test_goal_access test_goal_design test_goal_disputes test_goal_exploration test_goal_jobs test_goal_launch test_goal_test_files test_goal_scale test_goal_starters.OwnStarterTest test_goal_starters.FindingsTest test_goal_starters.NotesTest test_goal_sync.BesideTest test_new test_overlaps test_prompts test_review_findings.ReviewerTest test_sessions \
	  test_stops.GoingOn test_stops.Reviews
lint: setup    ## The rules of the house, and linters over what changed
	@scripts/setup scripts/packages.lint
	@scripts/lint
bench: setup   ## Benchmarks; docs/PERFORMANCE.md says how to read them
	@scripts/build package ez bench/all
	@EZ_BINARY=$(CURDIR)/build/package/bin/ez scripts/bench
live: build    ## ez against one agent, with your own key: make live BUDGET=50 [CLONE=algorithms]; SHOP=web-bench runs goals on public problems
	@scripts/setup $(FOR_TESTS)
ifeq ($(SHOP)$(DATA)$(TINYDB),)
	@scripts/python bench/live_table.py $(if $(BUDGET),--budget "$(BUDGET)") $(if $(CLONE),--clone "$(CLONE)") $(if $(AGENT),--agent "$(AGENT)") \
	  $(if $(PYTHON),--python "$(PYTHON)") $(if $(ROWS),--rows $(ROWS))
else
	@scripts/python bench/live.py $(if $(BUDGET),--budget "$(BUDGET)") $(if $(DATA),--data "$(DATA)") $(if $(TINYDB),--tinydb "$(TINYDB)") \
	  $(if $(SHOP),--shop "$(SHOP)") $(if $(AGENT),--agent "$(AGENT)") $(if $(PYTHON),--python "$(PYTHON)") $(if $(PROBLEMS),--problems $(PROBLEMS))
endif
soak: setup    ## Long runs, several hours: sanitizers, fuzzing, kills; resumes; PARTS="kills neo4j" for some, PARTS=--oldest for half an hour, SMALL=1 for the smallest sizes
	@scripts/soak $(PARTS)
mutate: setup  ## Plant bugs and see that the simulation finds each; about half an hour
	@scripts/mutate
clean:         ## Remove build outputs
	rm -rf build
sim: setup     ## The simulation alone: make sim SEEDS=1000 FIRST=1
	@scripts/build release simulation
	@EZ_SIM_SEEDS=$(or $(SEEDS),1000) EZ_SIM_FIRST=$(or $(FIRST),1) build/release/tests/sim/simulation
