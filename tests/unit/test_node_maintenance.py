# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order and the waits of the role node_maintenance, on hosts that only record what they are sent."""

from __future__ import annotations

import re

import yaml

from .ansible_programs import run_in

# Closing takes two seconds, and the proxy `idle` has no connections.
SSH = r"""#!/bin/sh
sent=$(grep -aoE "module_fqn='[a-z_.]+'|\"state\": \"[a-z]+\"|\"patience\": [0-9.]+" | paste -s)
host=$(echo "$*" | grep -owE 'cp1|cp2|idle' | head -1)
echo "$host $sent" >> calls
case $sent in *proxy_server*drained*) sleep 2 ;; esac
[ "$host" = idle ] && echo '{"remaining": 0}' || echo '{"remaining": 3}'
"""


def calls_of_enter(directory, **inputs):
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    given = {"node": "cp1", "serving": "cp2", "control_plane": True, **inputs}
    variables = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True, "ansible_become": False}
    variables |= {f"node_maintenance_{name}": value for name, value in given.items()}
    task = {"ansible.builtin.include_role": {"name": "quorum.kubeadm.node_maintenance", "tasks_from": "enter"}}
    (directory / "play.yml").write_text(yaml.safe_dump([{"hosts": "cp1", "gather_facts": False, "vars": variables, "tasks": [task]}]))
    done = run_in(directory, "ansible-playbook", "-i", "cp1,cp2,idle", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    return (directory / "calls").read_text()


def test_all_proxies_divert_before_any_waits_and_they_share_one_deadline(tmp_path):
    calls = calls_of_enter(tmp_path, proxies=["cp1", "idle", "cp2"], patience=600)
    steps = re.findall(r'^(\w+) .*proxy_server.*"state": "(\w+)"', calls, re.MULTILINE)
    assert steps == [("cp1", "draining"), ("idle", "draining"), ("cp2", "draining"), ("cp1", "drained"), ("cp2", "drained")]
    first, second = map(float, re.findall(r'"patience": ([\d.]+)', calls))
    assert 0 < second <= first - 2 < 598
