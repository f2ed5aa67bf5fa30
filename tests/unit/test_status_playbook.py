# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`status` in runs of ansible-playbook. A script answers in place of ssh, so nothing runs on any host."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

import pytest

from builders import cluster_plan
from builders.ansible_programs import CONFIGURATION, run_without_modules
from builders.status import INPUTS, OFF, healthy, power_off

pytestmark = pytest.mark.slow

SSH = rf"""#!/bin/sh
sent=$(cat)
host=$(echo "$*" | grep -oE ' (cp|w)[0-9] ' | head -1 | tr -d ' ')
module=$(echo "$sent" | grep -aoE "module_fqn='[a-z_.]+" | sed 's/.*\.//')
echo "$host $module $(echo "$* $sent" | grep -aoE 'ConnectTimeout=[0-9]+|ControlPath="none"|"etcd_timeout": [0-9]+' | paste -sd' ')" >> calls
[ -e "$host" ] || {{ echo "{OFF}" >&2; exit 255; }}
case $module in node_info) cat "$host";; ?*) cat "$module";; esac
"""
CONNECTION = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True, "ansible_become": False}


def run(directory: Path, world: dict[str, Any], *words: str) -> tuple[int, list[str], dict[str, Any]]:
    """The exit status, the calls of ssh, and the report."""
    inventory = {
        "control_planes": {"hosts": dict.fromkeys(cluster_plan.CONTROL_PLANES)},
        "workers": {"hosts": {"w1": {"ansible_ssh_timeout": 42}, "w2": None, "w3": None}},
        "all": {"vars": cluster_plan.INPUTS | INPUTS | CONNECTION},
    }
    files = {
        "hosts.json": inventory,
        "cluster_info": {"cluster": world["cluster"]},
        "_kubeadm_files": {"kubeadm": "1.37.2", "problem": None, "files": [], "served_names": None, "shared": None},
        **{host: {"node": {**found, "clock": time.time()}} for host, found in world["found"].items() if found},
    }
    for name, content in files.items():
        (directory / name).write_text(json.dumps(content))
    callbacks = "stdout_callback = quorum.kubeadm.terminal\ncallbacks_enabled = quorum.kubeadm.result_file\n[callback_result_file]\nfile = result.json\n"
    (directory / "ansible.cfg").write_text(CONFIGURATION + callbacks)
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    done = run_without_modules(directory, "-i", "hosts.json", "quorum.kubeadm.status", *words)
    print(done.stdout + done.stderr)
    return done.returncode, (directory / "calls").read_text().splitlines(), json.loads((directory / "result.json").read_text())["cluster"]


def test_a_healthy_cluster_and_the_users_timeout(tmp_path: Path) -> None:
    code, calls, report = run(tmp_path, healthy(), "--timeout=7")
    assert (code, report["verdict"]) == (0, "fine") and len(calls) == 13
    assert 'cp1 cluster_info ConnectTimeout=7 ControlPath="none" "etcd_timeout": 3' in calls


def test_hosts_that_are_off_are_tried_once_and_briefly(tmp_path: Path) -> None:
    code, calls, report = run(tmp_path, power_off(healthy(), "cp3", "w2"))
    assert (code, report["verdict"]) == (2, "attention")
    assert [call for call in calls if call.startswith("cp3")] == ['cp3 node_info ConnectTimeout=3 ConnectTimeout=10 ControlPath="none"']
    assert 'w1 node_info ConnectTimeout=42 ControlPath="none"' in calls and any('"etcd_timeout": 1' in call for call in calls)
