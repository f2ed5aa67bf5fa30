# The commands of a developer and of somebody who tries the lab. `make` alone lists them.
SHELL := /bin/bash
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/collections
export MOLECULE_GLOB := molecule/*/molecule.yml
LESS_GC := PYTHONPATH="$(CURDIR)/tests/startup"
# As root, because Ansible's workers restart containers, and have no terminal for sudo.
ON_CLUSTER = lab/as_root env LAB_NETWORK=test python -B -m pytest --exitfirst -k "$(STEP)"

.DEFAULT_GOAL := help
.PHONY: help check demo vm drill audit clean test test-cluster test-playbooks beside-cluster setup-upgrade test-release test-long lint linters sanity unit adoption molecule bench setup build files compat docs tables minor
.PHONY: tools check-tools history

help: ## List these commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{ printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## Build a highly available cluster in local containers
	@lab/demo

vm: ## Build a cluster on two virtual machines (IMAGE=plain|ubuntu-like|el-like|FILE, SOURCE=packages|bundle|upstream)
	@lab/vm/cluster --image "$(or $(IMAGE),plain)" --source "$(or $(SOURCE),packages)"

drill: ## Inject faults into the demo's cluster, and measure each failover
	@lab/drill

audit: ## Run kube-bench and Kubernetes' own tests on the demo's cluster
	@lab/audit

.PHONY: conformance
conformance: ## Run Kubernetes' conformance suite on the demo's cluster, or continue it (PART=2/6 selects a part)
	@lab/conformance/run --part "$(or $(PART),1/1)"

clean: ## Remove the lab's containers, virtual machines and networks; keep the cache
	@lab/clean

setup: ## Install Docker, Kubernetes and the tools for the lab (needs root or sudo)
	@lab/setup

tools: ## Install only the Python tools, into .venv
	@tests/install_tools

check-tools:
	@tests/install_tools check

history:
	@[[ -e .git && $$(git rev-parse --is-shallow-repository) == false ]] || \
	    { echo 'These tests take earlier releases from the history: use a git clone, and run `git fetch --unshallow` in a shallow one.' >&2; exit 1; }

check: check-tools ## Run ruff, shellcheck, mypy and the quick unit tests (needs only Python and make)
	tests/run_linters
	mypy
	$(LESS_GC) pytest --numprocesses=logical --dist=worksteal -m "not slow"

test: setup-upgrade ## Run the linters, the unit tests and test-cluster (needs root or sudo)
	@$(MAKE) --no-print-directory --jobs=2 --old-file=setup-upgrade test-cluster beside-cluster
	@echo "test: everything passed"

# These get the CPU time that the cluster leaves. Their output is printed in one piece.
beside-cluster:
	@echo "test: the linters and the unit tests run meanwhile, and log to lab/.state/test.log"
	@MAKEFLAGS= nice -n 19 make --no-print-directory -j2 -O --keep-going --old-file=setup unit linters > lab/.state/test.log 2>&1; \
	    status=$$?; cat lab/.state/test.log; exit $$status

setup-upgrade:
	@lab/setup --also 1.36.5

test-cluster: setup-upgrade ## Build, back up, restore, upgrade, join, verify and reset a cluster in containers (STEP=restore selects a step)
	$(ON_CLUSTER) tests/long/test_lifecycle.py

test-playbooks: setup-upgrade ## Run the other playbooks on a cluster in containers (STEP=rollback selects a step)
	$(ON_CLUSTER) tests/long/test_playbooks.py

test-release: history setup ## Run the release suite, or continue it; it takes hours (`tests/long/run --release --list` shows what is left)
	tests/long/run $(TESTS) --release $(if $(SINCE),--since="$(SINCE)")

test-long: history setup ## Run the release suite and the extended set, which take days (TESTS="restore owner" selects some, SINCE=COMMIT those without a pass since then)
	tests/long/run $(TESTS) $(if $(SINCE),--since="$(SINCE)")

lint: linters sanity ## Run the linters, ansible-test sanity and Galaxy's importer

linters: tools ## Run yamllint, ansible-lint, ruff, shellcheck, mypy and the changelog's linter
	yamllint --strict .
	$(LESS_GC) ansible-lint
	tests/run_linters
	mypy
	antsibull-changelog lint

sanity: tools ## Run ansible-test sanity and Galaxy's importer
	tests/run_sanity
	tests/run_sanity --test pylint
	$(LESS_GC) tests/import_to_galaxy

unit: setup ## Run all unit tests, and skip none (needs root or sudo)
	$(LESS_GC) QUORUM_NO_SKIPS=1 PATH="$$PATH:/usr/sbin:/sbin" pytest

adoption: setup ## Test the adoption of a control plane that was built by hand
	pytest tests/long -k test_the_readmes_four_commands --no-replace -rs

molecule: setup ## Run the Molecule scenarios in containers
	tests/run_molecule

bench: setup-upgrade ## Run the benchmarks
	.venv/bin/python bench/playbooks
	.venv/bin/python bench/pairs
	.venv/bin/python bench/controller
	.venv/bin/python bench/wave_choice
	.venv/bin/python bench/waves
	.venv/bin/python bench/waves --running --boot 60
	.venv/bin/python bench/apply
	.venv/bin/python bench/undelete
	.venv/bin/python bench/repair
	.venv/bin/python bench/rollback
	.venv/bin/python bench/node_loss
	.venv/bin/python bench/forwarding
	.venv/bin/python bench/bundle

compat: check-tools ## Run the unit tests of the hosts' code with Python 3.9
	tests/run_compat

docs: tools ## Build the site of the manual, with search and the reference of roles, modules and filters
	$(LESS_GC) tests/build_docs

build: check-tools ## Build the collection's tarball in dist/
	python tests/build_collection.py dist

files: build ## Update tests/tarball.txt, the list of files in the tarball
	tar -tzf dist/quorum-kubeadm-$$(sed -n 's/^version: //p' galaxy.yml).tar.gz | grep -v '/$$' | LC_ALL=C sort > tests/tarball.txt
	@git --no-pager diff --stat -- tests/tarball.txt 2> /dev/null || true

tables: check-tools ## Update the generated tables of the manual
	python tests/role_tables.py
	PYTHONPATH=collections python tests/reference_pages.py
	PYTHONPATH=collections python -m ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.inputs_page > docs/reference/inputs.md

minor: ## Generate the tables of flags, feature gates and fields of a Kubernetes release (VERSION=1.37.2)
	lab/setup --also $(or $(VERSION),$(error name the release, such as: make minor VERSION=1.37.2))
	python -m lab.schemas.generate $(VERSION)
