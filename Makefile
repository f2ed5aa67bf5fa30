# The commands of a developer and of somebody who tries the lab. `make` alone lists them.
SHELL := /bin/bash
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/collections
export MOLECULE_GLOB := molecule/*/molecule.yml

.DEFAULT_GOAL := help
.PHONY: help check demo vm drill audit clean test test-long lint linters sanity unit adoption molecule bench setup build files compat docs tables minor

help: ## List these commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{ printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## Build a highly available cluster of six local containers and show it
	@lab/demo

vm: ## Build a cluster on two virtual machines; IMAGE=plain, ubuntu-like, el-like or the path of a cloud image; SOURCE=packages or bundle
	@lab/vm/cluster --image "$(or $(IMAGE),plain)" --source "$(or $(SOURCE),packages)"

drill: ## Break the endpoint of the demo's cluster in every way, ten times each, and measure what that costs
	@lab/drill

audit: ## Have the lab's cluster judged by kube-bench and by Kubernetes' own suite, and compare what they find with docs/reference/cis-benchmark.md
	@lab/audit

clean: ## Take the lab's containers, virtual machines and networks away; the cache stays
	@lab/clean

setup: ## Install what the lab and the tests need (the other commands do it themselves; quick when it is done)
	@lab/setup

check: setup ## Before a commit: ruff, shellcheck, mypy and the Python tests
	tests/run_linters
	mypy
	pytest --numprocesses=logical --dist=worksteal

test: setup ## Everything that CI runs: lint, docs, unit, an adoption, and the scenarios of the endpoint and of a cluster's life
	@$(MAKE) --no-print-directory --jobs=2 --output-sync=target adoption sanity linters unit docs
	tests/run_molecule haproxy keepalived life

test-long: setup ## What takes hours: upgrades, restores, removals, overload, killed runs and more; TESTS="restore owner" chooses some
	tests/long/run $(TESTS)

lint: linters sanity ## yamllint, ansible-lint, ruff, shellcheck, mypy, the changelog, ansible-test sanity, galaxy-importer

# The two halves of lint, which `make test` runs side by side.
linters: setup
	yamllint --strict .
	ansible-lint
	tests/run_linters
	mypy
	antsibull-changelog lint

sanity: setup
	tests/run_sanity
	tests/import_to_galaxy

unit: setup ## The Python tests
	pytest

# Measures nothing, so `make test` runs it beside the linters.
adoption: setup ## Adopt a control plane that was built by hand, and make it highly available
	pytest tests/long -k test_the_readmes_four_commands --no-replace -rs

molecule: setup ## Every role and the whole cluster, on real machines made of containers
	tests/run_molecule

bench: setup ## The playbooks against shell scripts of bare commands, and the controller with simulated nodes
	.venv/bin/python bench/run
	.venv/bin/python bench/run workers
	.venv/bin/python bench/run reconfigure

compat: setup ## The Python tests on every ansible-core and Python that are supported, those of targets' code on Python 3.9
	tests/run_compat

docs: setup ## The pages of modules, plugins and roles, as Galaxy shows them; a warning is an error
	tests/build_docs

build: setup ## The collection as a Galaxy artifact, in dist/
	python tests/build_collection.py dist

files: build ## Write tests/tarball.txt, the list of what may leave the clone, from what is here
	tar -tzf dist/quorum-kubeadm-$$(sed -n 's/^version: //p' galaxy.yml).tar.gz | grep -v '/$$' | LC_ALL=C sort > tests/tarball.txt
	git diff --stat -- tests/tarball.txt

tables: setup ## Write docs/reference/inputs.md and the tables of the roles' READMEs from what they describe
	python tests/role_tables.py
	PYTHONPATH=collections python -m ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.inputs_page > docs/reference/inputs.md

minor: ## Write the tables of flags, feature gates and fields of a Kubernetes release: make minor VERSION=1.37.2
	lab/setup --also $(or $(VERSION),$(error name the release, such as: make minor VERSION=1.37.2))
	python -m lab.schemas.generate $(VERSION)
