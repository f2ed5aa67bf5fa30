# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`reboot` visits the proxies that are no nodes. In the plays, a script answers in place of ssh."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from builders.ansible_programs import CONFIGURATION, run_without_modules
from builders.cluster_plan import CONTROL_PLANES, INPUTS, LEASE, WORKERS, cluster, living, marked, node, walked, with_vip

PROXIES = ("lb1", "lb2")
SSH = r"""#!/bin/sh
host=$(echo "$*" | grep -oE '\b(lb|cp)[0-9]\b' | head -1)
cat > sent.$$
sent=$(grep -aoE "proxy_info'|_apt_packages'|\"state\": \"(away|present)\"" sent.$$ | grep -oE 'proxy_info|apt|away|present' | head -1)
[ -z "$sent" ] || echo "$host:$sent" >> calls
cat "answer.$host" 2> /dev/null || cat answer
"""
PLAYS = """
- hosts: all
  gather_facts: false
  tasks:
    - quorum.kubeadm._plan: {step: make, procedure: reboot, cluster: "{{ living.cluster }}"}
      run_once: true
      register: planned
- {import_playbook: quorum.kubeadm.begin, vars: {procedure: reboot}}
- {import_playbook: quorum.kubeadm.visits, vars: {procedure: reboot, work: ../reboot/work.yml}}
- {import_playbook: quorum.kubeadm.end, vars: {procedure: reboot}}
"""


def found(*asking: str) -> dict[str, Any]:
    proxies = {host: node(host, own_proxies=["haproxy.service", "keepalived.service"], reboot_required=host in asking) for host in PROXIES}
    return with_vip("lb1", living() | proxies)


def test_the_holder_of_the_address_is_last_and_other_procedures_visit_no_proxy() -> None:
    made = walked(proxies=PROXIES, found=found("lb1"))
    assert (made["order"]["proxies"], made["todo"], made["visits"]["lb1"]["standbys"]) == (["lb2", "lb1"], ["lb1"], ["lb2"])
    assert "lb1" not in walked(proxies=PROXIES, found=found("lb1"), procedure="renew_certificates")["visits"]


def test_a_proxy_that_a_killed_run_has_entered_is_visited_again() -> None:
    lease = {**LEASE, "procedure": "reboot", "run": "", "failed": "killed", "steps": ["2027-01-01T00:00:00Z enters lb2"]}
    assert walked(proxies=PROXIES, found=found(), cluster=cluster(lease=lease))["todo"] == ["lb2"]


@pytest.mark.parametrize("differs", [{"proxies": ("lb1",)}, {"proxies": PROXIES, "run": (*CONTROL_PLANES, "lb1")}])
def test_the_last_proxy_is_left_out(differs: dict[str, Any]) -> None:
    made = walked(found=found("lb1") | {"lb2": None}, hosts={"lb2": {"ansible_host": "198.18.64.32"}}, **differs)
    assert made["todo"] == [] and any("lb1 is left out" in warning for warning in made["warnings"])


def turn(host: str, other: str) -> list[str]:
    return [f"{other}:proxy_info", f"{host}:away", f"{host}:apt", f"{other}:proxy_info", f"{host}:present", f"{host}:proxy_info"]


@pytest.mark.slow
@pytest.mark.parametrize(("worth", "calls"), [(1, [*turn("lb2", "lb1"), *turn("lb1", "lb2")]), (-1, ["lb1:proxy_info"])])
def test_each_has_its_turn_while_another_serves(tmp_path: Path, worth: int, calls: list[str]) -> None:
    groups = {"control_planes": CONTROL_PLANES, "workers": WORKERS, "proxies": PROXIES}
    hosts = {group: {"hosts": {host: {"found": {"node": found()[host]}} for host in names}} for group, names in groups.items()}
    nodes = [{"unschedulable": False, "labels": {}, "taints": [], **one} for one in marked()]
    variables = {**INPUTS, "living": {"cluster": cluster(nodes=nodes)}, "cluster_measure": False, "ansible_remote_tmp": str(tmp_path)}
    variables |= {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True, "ansible_become": False}
    proxy = {"worth": 0, "haproxy": {"active": True}, "keepalived": {"active": True}}
    answer = {"obstacles": [], "interruptions": [], "node": {"reboot_required": False}, "proxy": proxy}
    files = {
        "hosts.json": json.dumps({**hosts, "all": {"vars": variables}}),
        "answer": json.dumps(answer),
        "answer.lb1": json.dumps({**answer, "proxy": {**proxy, "worth": worth}}),
        **{"ansible.cfg": f"{CONFIGURATION}stdout_callback = quorum.kubeadm.terminal\n", "play.yml": PLAYS, "ssh": SSH},
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "ssh").chmod(0o755)
    done = run_without_modules(tmp_path, "-i", "hosts.json", "play.yml", "--limit=proxies", "-ereboot_update=yes")
    print(done.stdout, done.stderr)
    assert ((tmp_path / "calls").read_text().split(), done.returncode == 0) == (calls, worth == 1)
