# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of terminal runs."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import yaml

from builders.ansible_programs import COLLECTIONS

LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
# Stands in for ssh, and connects to nothing.
SSH = '#!/bin/sh\necho "ssh: connect to host $(echo "$*" | grep -o "lost[0-9]" | head -n 1) port 22: No route to host" >&2\nexit 255\n'


def command(directory, plays, *words, hosts=("w1", "w2"), **variables):
    """The arguments of subprocess for a run. `plays` is a list of plays, or the name of a playbook."""
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    lost = {"ansible_connection": "ssh", "ansible_ssh_executable": str(directory / "ssh")}
    members = {host: lost if host.startswith("lost") else LOCAL for host in hosts}
    groups = {"control_planes": {"hosts": {host: members.pop(host) for host in hosts if host.startswith("cp")}}, "workers": {"hosts": members}}
    (directory / "hosts.yml").write_text(yaml.safe_dump(groups))
    if not isinstance(plays, str):
        (directory / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, **play} for play in plays], sort_keys=False))
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "QUORUM_", "NO_COLOR"))},
        "ANSIBLE_CONFIG": str(COLLECTIONS.parent / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "PYTHONWARNINGS": "ignore",
        "QUORUM_TERMINAL_ALL_PLAYS": "no" if isinstance(plays, str) else "yes",
        "QUORUM_RESULT_FILE": "result.json",
        "QUORUM_TEST_BYTECODE": os.environ["QUORUM_TEST_BYTECODE"],
        "TERM": "xterm",
        **variables,
    }
    program = [sys.executable, str(Path(sys.executable).with_name("ansible-playbook"))]
    return {"args": [*program, "-i", "hosts.yml", plays if isinstance(plays, str) else "play.yml", *words], "env": environment, "cwd": directory}


def run(directory, *arguments, **named):
    """The exit status, the output, and the result file."""
    options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    done = subprocess.run(**command(directory, *arguments, **named), **options, timeout=900, check=False)
    file = directory / "result.json"
    return done.returncode, done.stdout.decode(), json.loads(file.read_text()) if file.exists() else None
