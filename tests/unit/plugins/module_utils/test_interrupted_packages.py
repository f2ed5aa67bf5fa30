# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packages whose installation was killed."""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages import JOURNAL, LOCK, complete, is_interrupted

HOLD = "import fcntl, sys; lock = open(sys.argv[1], 'a'); fcntl.lockf(lock, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"


class Dpkg:
    """What dpkg and apt do with the journal; notes how they were called."""

    def __init__(self, root: Path, *answers: Result) -> None:
        self.root, self.answers = root, list(answers)
        self.calls: list[tuple[Sequence[str], dict[str, str]]] = []

    def __call__(self, argv: Sequence[str], *, extra_environment: dict[str, str], timeout: float) -> Result:
        assert timeout > 0
        self.calls.append((argv, extra_environment))
        if argv[0] == "dpkg":
            (self.root / JOURNAL / "0003").unlink()
        return self.answers.pop(0)


def machine(tmp_path: Path, *names: str) -> Path:
    (tmp_path / JOURNAL).mkdir(parents=True)
    for name in names:
        (tmp_path / JOURNAL / name).touch()
    return tmp_path


@pytest.mark.parametrize(("names", "interrupted"), [((), False), (("tmp.i",), False), (("0003", "tmp.i"), True)])
def test_apt_works_again_when_the_journal_is_empty(tmp_path: Path, names: tuple[str, ...], interrupted: bool) -> None:
    assert not is_interrupted(tmp_path)
    assert is_interrupted(machine(tmp_path, *names)) is interrupted


@pytest.mark.needs("dpkg")
@pytest.mark.parametrize(("name", "ours"), [("haproxy", True), ("containerd.io", True), ("haproxy-doc", False)])
def test_apt_was_killed_between_its_calls_of_dpkg(tmp_path: Path, name: str, ours: bool) -> None:
    root, control = machine(tmp_path / "root"), tmp_path / "package/DEBIAN/control"
    control.parent.mkdir(parents=True)
    control.write_text(f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: nothing\n")
    subprocess.run(["dpkg-deb", "--nocheck", "--build", tmp_path / "package"], check=True)
    dpkg = ["dpkg", f"--root={root}", f"--log={tmp_path}/log", "--force-not-root", "--force-bad-path"]
    subprocess.run([*dpkg, "--unpack", tmp_path / "package.deb"], check=True)
    assert is_interrupted(root) is ours
    subprocess.run([*dpkg, "--configure", "--pending"], check=True)
    assert not is_interrupted(root)


def test_what_was_killed_is_completed_and_files_that_are_there_stay(tmp_path: Path) -> None:
    # Of a package that needs another one, dpkg complains; apt brings it.
    dpkg = Dpkg(machine(tmp_path, "0003"), Result(1, "", "dependency problems"), Result(0, "", ""))
    assert complete(1, dpkg, tmp_path)
    (configure, environment), (mend, _environment) = dpkg.calls
    assert list(configure) == ["dpkg", "--configure", "--pending", "--force-confdef", "--force-confold"]
    assert environment["DPKG_FRONTEND_LOCKED"] and environment["DEBIAN_FRONTEND"] == "noninteractive"
    assert mend[0] == "apt-get" and "--fix-broken" in mend and "--no-remove" in mend and "--option=Dpkg::Options::=--force-confold" in mend


def test_what_cannot_be_completed_is_said(tmp_path: Path) -> None:
    dpkg = Dpkg(machine(tmp_path, "0003"), Result(1, "", ""), Result(100, "", "E: Sub-process\nreturned an error"))
    with pytest.raises(Refused, match="cannot be completed: E: Sub-process returned an error. See `dpkg --audit`"):
        complete(1, dpkg, tmp_path)


@pytest.mark.needs("linux")
def test_a_package_manager_at_work_is_waited_for(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """It may be the system's own first update, which leaves nothing to complete."""
    journal = machine(tmp_path, "0003") / JOURNAL
    dpkg = Dpkg(tmp_path)
    with subprocess.Popen([sys.executable, "-c", HOLD, str(tmp_path / LOCK)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
        assert other.stdin and other.stdout and other.stdout.readline()
        with pytest.raises(Refused, match=f"still running after 0 seconds: /{LOCK} is held by process {other.pid} "):
            complete(0, dpkg, tmp_path)

        def ends(_seconds: Any) -> None:
            (journal / "0003").unlink(missing_ok=True)
            other.communicate()

        monkeypatch.setattr(time, "sleep", ends)
        assert not complete(60, dpkg, tmp_path)
    assert dpkg.calls == []
