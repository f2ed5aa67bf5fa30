# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's scripts on hosts that are made of stand-ins for the programs which describe a host."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

LAB = Path(__file__).resolve().parents[3] / "lab"
SUITABLE = {
    "uname": 'if [ "$1" = -s ]; then echo Linux; else echo x86_64; fi',
    "id": "echo 0",
    "apt-get": "",
    "python3": "",
    "unshare": "",
    "timeout": 'shift; exec "$@"',
    "docker": "exit 1",
    "cat": "echo 'MemTotal: 3700000 kB'; echo max",
    "df": "echo 10",
}


def docker(info, machines=""):
    return f"if [ \"$1\" = info ]; then echo '{info}'; else echo {machines}; fi"


@pytest.fixture
def run(tmp_path):
    def started(script, programs, *words, **variables):
        for directory in ("bin", "lab"):
            (tmp_path / directory).mkdir()
        for name in ("as_root", "check_host", "demo", "setup"):
            shutil.copy(LAB / name, tmp_path / "lab")
        for name in ("awk", "dirname", "grep", "paste", "sed"):
            (tmp_path / "bin" / name).symlink_to(shutil.which(name))
        for name, text in {**SUITABLE, **programs}.items():
            if text is not None:
                (tmp_path / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
                (tmp_path / "bin" / name).chmod(0o755)
        environment = {"PATH": str(tmp_path / "bin"), "HOME": str(tmp_path), **variables}
        return subprocess.run([tmp_path / "lab" / script, *words], env=environment, capture_output=True, text=True, check=False)

    return started


@pytest.mark.parametrize(
    ("programs", "cause", "advice"),
    [
        ({"uname": "echo Darwin"}, "this is macOS", "virtual machine"),
        ({"uname": SUITABLE["uname"].replace("x86_64", "armv7l")}, "armv7l", "arm64"),
        ({"apt-get": None}, "with apt", "Debian 12"),
        ({"python3": None}, "python3 is not installed", "apt-get install"),
        ({"id": "echo 1000"}, "sudo is not installed", "as root"),
        ({"id": "echo 1000", "sudo": "exit 1"}, "sudo has not granted", "as root"),
        ({"unshare": "exit 1"}, "unprivileged container", "container's host"),
        ({"docker": docker(" Security Options:\n  rootless\n  cgroupns")}, "rootless", "Docker Engine"),
        ({"docker": docker(" Operating System: Docker Desktop")}, "Docker Desktop", "Docker Engine"),
        ({"docker": docker("  buildahVersion: 1.28.2")}, "Podman", "Docker Engine"),
        ({"cat": "echo 'MemTotal: 2048000 kB'"}, "has 2000 MB", "LAB_IGNORE_SIZE"),
        ({"cat": "echo 'MemTotal: 16000000 kB'; echo 2147483648"}, "has 2048 MB", "LAB_IGNORE_SIZE"),
        ({"df": "echo 9", "docker": docker(" Docker Root Dir: /srv/docker")}, "10 GB in /srv/docker, which has 9 GB", "data-root"),
    ],
)
def test_an_unsuitable_host_is_refused_first(run, programs, cause, advice):
    ended = run("setup", programs)
    first, second, _third = ended.stderr.splitlines()
    assert ended.returncode == 1 and cause in first and advice in second


@pytest.mark.parametrize(
    ("programs", "variables"),
    [
        pytest.param({}, {}, id="Docker does not run yet"),
        pytest.param({"docker": docker("  desktop: Docker Desktop commands\n Name: rootless")}, {}, id="only the names"),
        pytest.param({"df": "echo 2", "docker": docker("Server:", machines="40da6e97daff")}, {}, id="the machines have taken the space"),
        pytest.param({"df": "echo 1", "cat": "echo 'MemTotal: 2048000 kB'"}, {"LAB_IGNORE_SIZE": "1"}, id="anyway"),
    ],
)
def test_a_suitable_host_is_accepted(run, programs, variables):
    ended = run("check_host", programs, **variables)
    assert (ended.returncode, ended.stderr) == (0, "")


def test_the_demo_refuses_machines_with_the_key_of_another_cache(run):
    ended = run("demo", {"docker": "", "tar": "echo ssh-ed25519 another"})
    assert ended.returncode == 1 and "make setup clean" in ended.stderr


def test_mirrors_and_proxies_pass_through_sudo_by_name(run):
    variables = dict.fromkeys(("QUORUM_MIRRORS", "LAB_MIRROR", "GOPROXY", "https_proxy"), "with-a-password")
    words = run("as_root", {"id": "echo 1000", "sudo": 'echo "$@"'}, "true", OTHER="x", **variables).stdout
    assert set(words.split()[0].removeprefix("--preserve-env=").split(",")) == set(variables)
    assert "with-a-password" not in words
