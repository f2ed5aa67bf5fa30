# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options, the fixtures and the log of results of the long tests. They need the machine for themselves.

A test takes over the cluster of the one before it if that fits. So the tests of a file are often the stages of one cluster's life, and each runs alone too.
"""

from __future__ import annotations

import random
import re
import shutil
import time

import pytest
from ansible.release import __version__ as CORE
from harness import applications, machines, release, results, saved
from harness.cluster import Cluster
from harness.commands import STATE, CommandFailed, command, report
from harness.lab import Lab, Needs, built_repeatedly
from harness.rounds import VICTIMS
from harness.runs import LIMIT, tail

LOGS = STATE / ("long" if machines.NETWORK == machines.DEMO else "test")
REPORTS = pytest.StashKey[list]()
COMMIT = pytest.StashKey[str]()
CODE = pytest.StashKey[str]()


def pytest_addoption(parser):
    group = parser.getgroup("long tests")
    group.addoption("--since", metavar="COMMIT", help="run only the tests that have no pass on this commit or a later one, with this ansible-core")
    group.addoption("--release", action="store_true", help="run the release suite; unless with --since, the tests that have no pass on the same shipped files")
    group.addoption("--list", action="store_true", help="run nothing, and print the selected tests, their recorded times, and which are still to run")
    group.addoption("--running", action="store_true", help="use the lab's cluster that is up, and leave it there")
    group.addoption("--keep", action="store_true", help="leave the last cluster there at the end")
    group.addoption("--no-replace", action="store_true", help="skip the tests if the lab has machines, such as the demo's")
    group.addoption(
        "--rounds",
        type=int,
        help="kill_anywhere, faults: the number of rounds, each with the next seed; one for each procedure by default. "
        "node_loss_drill, forwarded_ports: the rounds of each fault; three by default",
    )
    group.addoption("--seed", type=int, help="kill_anywhere, faults: the first seed; by default a random one, or one for the commit of --since")
    group.addoption("--kill", choices=list(VICTIMS), help="kill_anywhere: the run to kill, whatever the seed says")
    group.addoption("--pods", type=int, help="virtual_machines: the pods of a full node; 110 with KVM, 25 without")


def pytest_configure(config):
    try:
        config.stash[COMMIT] = command("git", "describe", "--always", "--dirty", "--exclude=*").strip()
    except CommandFailed:
        config.stash[COMMIT] = "no commit"
    config.stash[CODE] = release.shipped_code()
    option = config.option
    try:
        option.since = option.since and command("git", "rev-parse", "--verify", "--end-of-options", f"{option.since}^{{commit}}").strip()
    except CommandFailed:
        raise pytest.UsageError(f"--since: {option.since} is not a commit of this repository") from None
    if (option.since or option.release) and not option.list and (config.stash[COMMIT].endswith("-dirty") or not config.stash[CODE]):
        raise pytest.UsageError("results of uncommitted code are not recorded, so the run could not be continued. Commit your changes first")
    if option.seed is None:
        # A run that continues another has its rounds.
        option.seed = random.Random(option.since).randrange(100_000)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    def unit(item):
        """What is repeated as a whole. Tests that do not declare their cluster are stages of the life of one."""
        if needs_of(item) or item.get_closest_marker("alone"):
            return item
        return item.parent, hasattr(item, "callspec") and item.callspec.params.get("combination")

    def keep(kept):
        config.hook.pytest_deselected(items=[item for item in items if item not in kept])
        items[:] = kept

    option, known, passed = config.option, results.read(results.KEPT, *results.LOCAL), set()
    if option.release:
        keep([item for test in release.SUITE for item in items if item.nodeid == test])
    selected = [item.nodeid for item in items]
    if option.since:
        passed = results.passed_since(known, option.since, CORE)
    elif option.release:
        passed = results.passed_on(known, config.stash[CODE], CORE)
    due = {unit(item) for item in items if item.nodeid not in passed}
    keep([item for item in items if unit(item) in due])
    if option.list:
        print("", *results.listing(known, selected, {item.nodeid for item in items}), sep="\n")
        keep([])


def pytest_sessionfinish(session, exitstatus):
    option = session.config.option
    if (option.since or option.release or option.list) and exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
    # A skipped test, such as Calico's without its images, leaves the suite incomplete.
    if option.release and exitstatus == pytest.ExitCode.OK and session.config.pluginmanager.get_plugin("terminalreporter").stats.get("skipped"):
        session.exitstatus = pytest.ExitCode.TESTS_FAILED


def needs_of(item):
    marker = item.get_closest_marker("needs")
    return marker and Needs(*marker.args, **marker.kwargs)


@pytest.fixture(scope="session")
def lab(request, pytestconfig):
    if pytestconfig.option.no_replace and machines.existing():
        pytest.skip("the lab has machines, which this test would replace; `make clean` removes them")
    to_save = built_repeatedly(list(map(needs_of, request.session.items)))
    lab = Lab(LOGS, pytestconfig.option.running, to_save)
    with machines.demo_paused():
        # Of a run that was killed.
        saved.delete_all()
        yield lab
        if not (lab.running or pytestconfig.option.keep):
            lab.clear()
        saved.delete_all()


@pytest.fixture(scope="session")
def application_bundles():
    applications.make_bundles()


@pytest.fixture
def bare_cluster(request, lab):
    """A Cluster with the test's logs, for which no machines are provided."""
    logs = LOGS / request.path.stem.removeprefix("test_") / re.sub(r"[^\w.]+", "-", request.node.name).strip("-")
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    print(f"\n    logs: {logs}")
    cluster = Cluster(lab.inventory, logs)
    request.node.runs = cluster.runs
    request.addfinalizer(lambda: [run.kill() for run in cluster.runs])
    return cluster


@pytest.fixture
def cluster(request, lab, bare_cluster):
    """What the test's marker `needs` asks for. Without the marker, the lab has no machines."""
    cluster, needs = bare_cluster, needs_of(request.node)
    if needs:
        lab.provide(cluster, needs)
    else:
        lab.clear()
    yield cluster
    if needs:
        lab.release(needs, passed=[one.outcome for one in request.node.stash[REPORTS]] == ["passed", "passed"])


@pytest.fixture
def vault(tmp_path):
    """The option of ansible-playbook with which archives are encrypted."""
    (tmp_path / "password").write_text("not a secret: the lab is only here\n")
    return f"--vault-password-file={tmp_path / 'password'}"


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    result = yield
    reports = item.stash.setdefault(REPORTS, [])
    reports.append(result)
    if result.failed:
        result.sections += [(f"the end of {run.log}", tail(run.output)) for run in getattr(item, "runs", [])[-1:]]
        # Now, since the summary may be hours away.
        report("failed:", *result.longreprtext.splitlines()[-25:])
    if result.when == "teardown" and not (item.config.option.setuponly or reports[0].skipped):
        record(item, reports)
    return result


def record(item, reports):
    """Append a line to the log of results, which grows over runs and commits."""
    outcome = next((one.outcome for one in reports if not one.passed), "passed")
    seconds = sum(one.duration for one in reports)
    print()
    report(f"{outcome} in {seconds:.0f} s" + (f", which is more than the {LIMIT} s that a test should take" if seconds > LIMIT else ""))
    # Someone may have changed the files since the run began.
    code = item.config.stash[CODE] if item.config.stash[CODE] == release.shipped_code() else ""
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / "results.tsv").open("a") as file:
        print(item.nodeid, item.config.stash[COMMIT], outcome, f"{seconds:.0f}", time.strftime("%FT%T"), CORE, code, sep="\t", file=file)
