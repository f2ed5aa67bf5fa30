# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""INI inventories and -e name=value, read by a real ansible-playbook. The hosts' facts are given, and nothing connects to them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from builders.ansible_programs import run_in
from builders.samples import clean_machine

PLAYBOOK = """
- hosts: "{{ lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  tasks:
    - quorum.kubeadm._plan:
        step: make
        procedure: "{{ planned_for | default('site') }}"
      run_once: true
      register: planned
    - keep:
        content: "{{ planned.plan | to_json }}"
        dest: "{{ playbook_dir }}/plan.json"
      run_once: true
"""
CONTROL_PLANES = "[control_planes]\nnode[1:3]\n"
VARIABLES = """[all:vars]
ansible_ssh_executable=/bin/false
cluster_endpoint_name=api.example.org
cluster_endpoint_address=192.168.77.10
cluster_statistics_password=made-up
"""


def run(directory: Path, inventory: str, *arguments: str, public: bool = False) -> str:
    """Plan for four new machines, and return the output."""
    (directory / "host_vars").mkdir()
    for number in range(1, 5):
        facts = clean_machine(f"node{number}", f"{'203.0.113' if public else '192.168.77'}.1{number}")
        facts["interfaces"] += [{"name": "eth1", "addresses": [{"address": f"192.168.77.1{number}", "prefix": 24}]}] if public else []
        (directory / "host_vars" / f"node{number}.json").write_text(json.dumps({"found": {"node": facts}}), encoding="utf-8")
    (directory / "hosts.ini").write_text(inventory, encoding="utf-8")
    (directory / "play.yml").write_text(PLAYBOOK, encoding="utf-8")
    done = run_in(directory, "ansible-playbook", "-i", "hosts.ini", "play.yml", *arguments)
    return done.stdout + done.stderr


def planned(directory: Path, output: str) -> dict[str, Any]:
    assert (directory / "plan.json").exists(), output
    made: dict[str, Any] = json.loads((directory / "plan.json").read_text(encoding="utf-8"))
    return made


def test_values_as_they_are_typed(tmp_path: Path) -> None:
    typed = 'cluster_kubernetes_version=v1.37.2\ncluster_audit_log=yes\ncluster_endpoint_port="8443"\ncluster_pod_subnets=10.32.0.0/16\n'
    workers = "[workers]\nnode4 cluster_swap=Keep cluster_node_labels=rack=5\n"
    made = planned(tmp_path, run(tmp_path, CONTROL_PLANES + workers + VARIABLES + typed, "-e", "cluster_drain_timeout=900"))
    expected = {"kubernetes_version": "1.37.2", "audit_log": True, "endpoint_port": 8443, "pod_subnets": ["10.32.0.0/16"], "drain_timeout": 900}
    assert {name: made["inputs"][name] for name in expected} == expected
    assert (made["nodes"]["node4"]["inputs"]["swap"], made["nodes"]["node4"]["inputs"]["node_labels"]) == ("keep", {"rack": "5"})


def test_a_version_that_became_a_number(tmp_path: Path) -> None:
    output = run(tmp_path, CONTROL_PLANES + VARIABLES + "cluster_containerd_version=2.30\n")
    assert "- cluster_containerd_version: is the number 2.3, which is ambiguous: Ansible reads 2.3 and 2.30 as the same number" in output


def test_both_groups(tmp_path: Path) -> None:
    made = planned(tmp_path, run(tmp_path, CONTROL_PLANES + "[workers]\nnode[1:3]\n" + VARIABLES))
    assert [(node["control_plane"], node["join_configuration"]["nodeRegistration"]["taints"]) for node in made["nodes"].values()] == [(True, [])] * 3
    assert made["warnings"] == []


def test_other_groups(tmp_path: Path) -> None:
    output = run(tmp_path, CONTROL_PLANES + "[worker_nodes]\nnode4\n" + VARIABLES)
    assert list(planned(tmp_path, output)["nodes"]) == ["node1", "node2", "node3"]
    assert "The group worker_nodes means nothing here, and workers has no hosts. Left out: node4." in output
    assert "Plan: hosts of other groups are not part of the cluster: worker_nodes (node4)." in output


def test_two_networks(tmp_path: Path) -> None:
    hosts = [f"node{number} ansible_host=192.168.77.1{number} ip=192.168.77.1{number}\n" for number in range(1, 5)]
    output = run(tmp_path, "".join(["[control_planes]\n", *hosts[:3], "[workers]\n", hosts[3], VARIABLES]), public=True)
    assert [node["address"] for node in planned(tmp_path, output)["nodes"].values()] == [f"192.168.77.1{number}" for number in range(1, 5)]
    assert "node1 192.168.77.11, node2 192.168.77.12, node3 192.168.77.13 (the variable ip)" in output


def test_the_switches_of_a_procedure(tmp_path: Path) -> None:
    """There is no cluster to reboot, so the plan is refused; of the switches, it names only the one that is neither yes nor no."""
    output = run(tmp_path, CONTROL_PLANES + VARIABLES, "-e", "planned_for=reboot reboot_all=Yes reboot_update=on procedure_takeover=maybe")
    assert [line for line in output.splitlines() if line.startswith("- -e ")] == ["- -e procedure_takeover: is 'maybe'; write yes or no"]
