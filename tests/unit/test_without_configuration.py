# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ssh is told in a run without an ansible.cfg, and that the user's own settings win."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from builders.ansible_programs import COLLECTIONS

# Stands in for ssh: records its arguments and whether it is asked to prepare files, and fails like sudo.
SSH = """#!/bin/sh
case "$*" in *AnsiballZ*|*mkdir*|*"echo ~"*) how=files ;; *) how=piped ;; esac
echo "$how $*" >> calls
echo 'sudo: a password is required' >&2
exit 1
"""
HOSTS = """[control_planes]
cp1
[all:vars]
ansible_ssh_executable=./ssh
ansible_python_interpreter=/usr/bin/python3
cluster_endpoint_address=192.0.2.10
"""
SITE, USER = "quorum.kubeadm.site", "ansible_user=deploy"
ALIVE = "ServerAliveInterval=20"


def run(directory: Path, inventory: str, configuration: str, environment: dict[str, str], *arguments: str, group: str = "control_planes") -> tuple[str, str]:
    """The first call of ssh, and the output."""
    files = {"ssh": SSH, "hosts.ini": HOSTS.replace("control_planes", group) + inventory, "ansible.cfg": configuration, "own.yml": f"- import_playbook: {SITE}"}
    for name, text in files.items():
        (directory / name).write_text(text + "\n", encoding="utf-8")
    (directory / "ssh").chmod(0o755)
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        [sys.executable, Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.ini", *arguments],
        env={**inherited, "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), **environment},
        cwd=directory,
        input="",
        capture_output=True,
        text=True,
        check=False,
    )
    output = done.stdout + done.stderr
    assert (directory / "calls").exists(), output
    return (directory / "calls").read_text(encoding="utf-8").splitlines()[0], output


@pytest.mark.interfaces
@pytest.mark.parametrize(
    ("inventory", "configuration", "environment", "arguments", "has", "lacks"),
    [
        pytest.param(USER, "", {}, [SITE], ["piped", "sudo", ALIVE, "ControlPersist=60s"], [" -C "], id="nothing is set"),
        pytest.param(USER + "\nansible_ssh_common_args=-F {{ inventory_dir }}/own", "", {}, [SITE], ["sudo", "/own "], [], id="a host keeps its variables"),
        pytest.param("", "", {}, [SITE, "-u", "deploy"], ["sudo"], [], id="the user on the command line"),
        pytest.param("", "", {}, ["quorum.kubeadm.adopt", "-e", "adopt_to=new"], ["piped", ALIVE], [" -C "], id="adopt"),
        pytest.param(USER, "", {}, ["quorum.kubeadm.undelete", "-e", "undelete=shop"], ["piped", "sudo", ALIVE], [" -C "], id="undelete"),
        pytest.param("", "", {}, [SITE], ["piped"], ["sudo"], id="the login may be root"),
        pytest.param(f"{USER}\nansible_become=false\nansible_ssh_args=-4", "", {}, [SITE], ["piped", " -4 "], ["sudo", "ControlPersist"], id="inventory"),
        pytest.param(USER, "[connection]\npipelining=false\n[ssh_connection]\nssh_args=-4", {}, [SITE], ["files", " -4 "], ["ControlPersist"], id="cfg"),
        pytest.param(USER, "", {"ANSIBLE_BECOME": "no", "ANSIBLE_SSH_EXTRA_ARGS": "-4"}, [SITE], ["piped", " -4 "], ["sudo", ALIVE], id="environment"),
        pytest.param(USER, "", {}, ["own.yml"], ["files", " -C "], [ALIVE], id="the user's own playbook"),
    ],
)
def test_what_ssh_is_told(
    tmp_path: Path, inventory: str, configuration: str, environment: dict[str, str], arguments: list[str], has: list[str], lacks: list[str]
) -> None:
    call, output = run(tmp_path, inventory, configuration, environment, *arguments)
    assert [word for word in (*has, *lacks) if word in call] == has, call
    assert "Could not match supplied host pattern" not in output and "cannot continue" not in output


def test_undelete_refuses_an_inventory_without_control_planes(tmp_path: Path) -> None:
    _call, output = run(tmp_path, "", "", {}, "quorum.kubeadm.undelete", "-e", "undelete=shop", group="workers")
    assert "there is no control plane in the inventory" in output
