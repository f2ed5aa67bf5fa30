# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""tests/run_molecule beside stand-ins for Molecule, sudo and lab/setup: who ends by Ctrl-C, and what lab/setup is told."""

from __future__ import annotations

import contextlib
import os
import re
import select
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.needs("linux", "setsid")

ROOT = Path(__file__).parents[2]
# Says that it has begun, and, as Molecule does, ends by itself when it is interrupted.
BUSY = 'trap "echo $0 $* >> ended; exit 1" INT; echo "$0 $*" >> begun; sleep 300 & wait'


@pytest.fixture(name="clone")
def fixture_clone(tmp_path: Path) -> Path:
    """A clone of an ordinary user whose cache is behind a link."""
    clone = tmp_path / "clone"
    (tmp_path / "disk/bundle").mkdir(parents=True)
    (tmp_path / "cache").symlink_to(tmp_path / "disk")
    for directory in ("tests", "lab/.state", ".venv/bin"):
        (clone / directory).mkdir(parents=True)
    (clone / "lab/.state/bundles").symlink_to(tmp_path / "cache/bundle")
    (clone / "molecule").symlink_to(ROOT / "molecule")
    shutil.copy(ROOT / "tests/run_molecule", clone / "tests")
    programs = {
        ".venv/bin/id": "echo ${ROOTS:-1000}",
        ".venv/bin/molecule": BUSY,
        "lab/as_root": 'exec env -i ROOTS=0 HOME=/root PATH="$PATH" "$@"',
        "lab/setup": BUSY,
    }
    for name, program in programs.items():
        (clone / name).write_text(f"#!/bin/bash\n{program}\n", encoding="utf-8")
        (clone / name).chmod(0o755)
    os.mkfifo(clone / "begun")
    return clone


def start(clone: Path, *scenarios: str) -> subprocess.Popen[str]:
    """Run scenarios as from a terminal, whose Ctrl-C is for a whole process group."""
    words = ["env", "--default-signal=INT", "HOME=/home/user", "QUORUM_BUNDLE=compile", "tests/run_molecule", *scenarios]
    return subprocess.Popen(words, cwd=clone, start_new_session=True, stdout=subprocess.PIPE, text=True)


def begun(clone: Path, count: int) -> list[str]:
    """Wait until so many commands run, and return them."""
    # Open for writing, too: it has no end between two who write.
    pipe, said = os.open(clone / "begun", os.O_RDWR), ""
    try:
        while said.count("\n") < count:
            assert select.select([pipe], [], [], 120)[0], said
            said += os.read(pipe, 4096).decode()
    finally:
        os.close(pipe)
    return sorted(line.removeprefix(f"{clone}/.venv/bin/") for line in said.splitlines())


@pytest.mark.parametrize(
    ("scenarios", "busy"),
    [
        (["node", "firewall", "life"], ["lab/setup --also 1.36.5", "molecule test -s firewall", "molecule test -s node"]),
        (["haproxy", "keepalived"], ["molecule test -s haproxy"]),
    ],
)
def test_ctrl_c_ends_all_that_runs(clone: Path, scenarios: list[str], busy: list[str]) -> None:
    with start(clone, *scenarios) as run:
        try:
            assert begun(clone, len(busy)) == busy
            os.killpg(run.pid, signal.SIGINT)
            said, _nothing = run.communicate(timeout=120)
        finally:
            # What did not end would hold the output open.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(run.pid, signal.SIGKILL)
    assert run.returncode == 130 and said.endswith("molecule: stopped\n") and "FAILED" not in said
    assert len((clone / "ended").read_text(encoding="utf-8").splitlines()) == len(busy)


def test_the_older_version_is_made_as_its_user_would(clone: Path) -> None:
    """By the path of the cache that the user's own lab/setup has noted: by another one it would install the tools anew, which scenarios run by."""
    (clone / "lab/setup").write_text('#!/bin/bash\necho "$HOME $QUORUM_CACHE $QUORUM_BUNDLE" > told\n', encoding="utf-8")
    (clone / ".venv/bin/molecule").write_text("#!/bin/bash\n", encoding="utf-8")
    with start(clone, "life") as run:
        said, _nothing = run.communicate(timeout=120)
    assert run.returncode == 0 and said.endswith("molecule: 1 passed, 0 failed\n")
    assert (clone / "told").read_text(encoding="utf-8") == f"/home/user {clone.parent}/cache compile\n"


def test_a_failure_is_reported_with_the_use_of_the_processors(clone: Path) -> None:
    (clone / ".venv/bin/molecule").write_text("#!/bin/bash\nexit 1\n", encoding="utf-8")
    # /proc/stat before and after: user, nice, system, idle, iowait, irq, softirq, steal, and guests, which user includes.
    (clone / "stat").write_text("cpu  100 0 100 100 100 0 0 100 0 0\ncpu  140 0 110 105 105 0 0 140 30 0\n", encoding="utf-8")
    (clone / ".venv/bin/head").write_text("#!/bin/bash\nsed -n 1p stat; sed -i 1d stat\n", encoding="utf-8")
    (clone / ".venv/bin/head").chmod(0o755)
    with start(clone, "haproxy") as run:
        said, _nothing = run.communicate(timeout=120)
    assert run.returncode == 1
    assert re.search(r"\nmolecule: 0 passed, 1 failed\nmolecule: haproxy failed after \d+ s; CPU time was 10% idle and 40% stolen by the hypervisor\n$", said)
