# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order and the waits of the role node_maintenance, on hosts that only record what they are sent."""

from __future__ import annotations

import re

import pytest
import yaml

from builders.ansible_programs import run_in

pytestmark = pytest.mark.slow

# Closing takes two seconds, and the proxy `idle` has no connections.
SSH = r"""#!/bin/sh
sent=$(grep -aoE "module_fqn='[a-z_.]+'|step=..[a-z_]+\"|\"state\": \"[a-z]+\"|\"patience\": [0-9.]+" | paste -s)
host=$(echo "$*" | grep -owE 'cp1|cp2|idle' | head -1)
echo "$host $sent" >> calls
case $sent in *proxy_server*drained*) sleep 2 ;; esac
[ "$host" = idle ] && echo '{"remaining": 0}' || echo '{"remaining": 3}'
"""


def calls_of_enter(directory, ssh=SSH, and_leave=False, **inputs):
    (directory / "ssh").write_text(ssh)
    (directory / "ssh").chmod(0o755)
    given = {"node": "cp1", "serving": "cp2", "control_plane": True, **inputs}
    variables = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True, "ansible_become": False}
    variables |= {f"node_maintenance_{name}": value for name, value in given.items()}
    task = {"ansible.builtin.include_role": {"name": "quorum.kubeadm.node_maintenance", "tasks_from": "enter"}}
    if and_leave:
        leave = {"ansible.builtin.include_role": {"name": "quorum.kubeadm.node_maintenance", "tasks_from": "leave"}}
        lost = {"ansible.builtin.assert": {"that": "'A connection was lost' in ansible_failed_result.msg"}}
        task = {"block": [task, leave], "rescue": [lost], "ignore_unreachable": True}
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


def test_the_mark_encloses_the_drain_of_forwarded_ports_and_stays_if_a_proxy_is_lost(tmp_path):
    ssh = r"""#!/bin/sh
sent=$(grep -aoE '"state": "[a-z]+"|"keep_mark": true|"served": [^}]+' | sort -r | cut -d' ' -f2- | tr -d '"{[]' | paste -sd' ')
host=$(echo "$*" | grep -owE 'cp1|cp2|idle' | head -1)
[ -z "$sent" ] || echo "$host $sent" >> calls
case "$host $sent" in "idle ready"*) exit 255 ;; esac
echo '{"ping": "pong", "serving": {"port_80": ["'$host'"]}}'
"""
    calls = calls_of_enter(tmp_path, ssh, and_leave=True, control_plane=False, forwarders=["cp1", "idle"]).splitlines()
    assert calls[:5] == ["cp2 entered", "cp1 drained", "idle drained", "cp2 drained", "cp2 left true"]
    assert set(calls[5:]) == {"cp1 ready port_80: cp1", "idle ready port_80: idle"}
