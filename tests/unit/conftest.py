# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What counts for all Python tests."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups

from builders.needs import ROOT, need

NO_SKIPS = bool(os.environ.get("QUORUM_NO_SKIPS"))

# In a commit hook, these would point a test's git at the repository of the commit.
for variable in ("GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"):
    os.environ.pop(variable, None)

# A busy machine is no failure of what is tested.
settings.register_profile("unhurried", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("unhurried")


def pytest_configure(config):
    config.addinivalue_line("markers", "needs(*names): programs, or conditions of builders/needs.py, without which the test is skipped")


def needs_of(item):
    return [name for marker in item.iter_markers("needs") for name in marker.args]


def goes_through_sudo(item):
    return NO_SKIPS and "root" in needs_of(item) and os.getuid() != 0


def pytest_runtest_setup(item):
    if not goes_through_sudo(item):
        need(*needs_of(item))


def pytest_pyfunc_call(pyfuncitem):
    """Run only this test as root, so that the others leave no files of root in the clone."""
    if not goes_through_sudo(pyfuncitem):
        return None
    subprocess.run([ROOT / "lab/as_root", "env", "QUORUM_NO_SKIPS=1", sys.executable, "-B", "-m", "pytest", pyfuncitem.nodeid], cwd=ROOT, check=True)
    return True


def without_skip(report):
    if NO_SKIPS and report.skipped and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", f"{report.longrepr[2]}. `make unit` and `make test` allow no skips; `make check` does."
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    return without_skip((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report():
    return without_skip((yield))


def pytest_terminal_summary(terminalreporter):
    """Name each skipped test once. pytest itself gives a line number, or every case with its reason cut off."""
    skipped = {(report.nodeid.partition("[")[0], report.longrepr[2].removeprefix("Skipped: ")) for report in terminalreporter.stats.get("skipped", [])}
    for name, reason in sorted(skipped):
        terminalreporter.line(f"SKIPPED {name}: {reason}")


@pytest.fixture(autouse=True)
def backup_directory(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> Path:
    """Keep backups and checksums away from this machine's /var/lib. The directory is made when it is needed."""
    directory = tmp_path_factory.getbasetemp() / "state" / f"{hash(request.node.nodeid):x}"
    monkeypatch.setattr(backups, "DIRECTORY", directory)
    return directory


@pytest.fixture(autouse=True, scope="session")
def files_stay_the_users():
    """Code for nodes gives its files to root, which only root may do."""
    fchown = os.fchown
    with pytest.MonkeyPatch.context() as patch:
        if os.getuid() != 0:
            patch.setattr(os, "fchown", lambda descriptor, *owner: None if owner == (0, 0) else fchown(descriptor, *owner))
        yield


@pytest.fixture(autouse=True, scope="session")
def shared_bytecode(tmp_path_factory):
    """For the programs that tests start; see tests/startup."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("QUORUM_TEST_BYTECODE", str(tmp_path_factory.mktemp("bytecode")))
        yield
