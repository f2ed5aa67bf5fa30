# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shipped task files can be predicted for members of every kind, so none of them does the work of a changed host."""

from __future__ import annotations

import json

import pytest
import yaml

from builders.ansible_programs import run_in
from builders.cluster_plan import CLUSTER, INPUTS, SIX, living, plan
from builders.host_differences import EL, member
from builders.task_files import ROOT, read

pytestmark = pytest.mark.slow

# Reports the modules that the host is asked about. A firewall is as it should be on all hosts but cp3.
LISTING = """
from ansible_collections.quorum.kubeadm.plugins.action import _host_differences

class ActionModule(_host_differences.ActionModule):
    def secretly(self, module, arguments, task_vars):
        self.asked = getattr(self, "asked", [])
        if module == "_host_differences":
            return {"differences": [], "asked": sorted({*self.asked, *(call["module"] for call in arguments["_calls"])})}
        self.asked.append(module.rpartition(".")[2] + ("" if self._task.check_mode else " for real"))
        firewall = module == "host_firewall"
        return {"changed": firewall and task_vars["inventory_hostname"] == "cp3", "missing": False, "warnings": ["ufw is disabled"] * firewall}
"""


def test_which_modules_members_are_compared_by(tmp_path):
    found = {host: member(node, EL if host in ("cp2", "w2") else {}) for host, node in living().items()}
    inputs = {**INPUTS, "cluster_snapshot_schedule": "daily", "cluster_renewal_schedule": "daily", "cluster_firewall": "nftables"}
    hosts = {host: {**inputs, **({"cluster_kubelet_config": {"maxPods": 50}} if host == "w3" else {})} for host in SIX}
    planned = {"plan": {**plan(found=found, cluster=CLUSTER, hosts=hosts), "package_managers": {}}}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": {host: {**hosts[host], "found": {"node": found[host]}} for host in SIX}}}))
    (tmp_path / "plan.json").write_text(json.dumps({"planned": planned}))
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/listing.py").write_text(LISTING)
    (shipped,) = (play for play in read(ROOT / "playbooks/tasks/site/comparison.yml") if play["name"] == "Compare the hosts with the plan")
    tasks = [
        {"listing": {"file": str(ROOT / "playbooks/tasks/site/compared.yml")}, "register": "found_there"},
        {"debug": {"msg": "{{ inventory_hostname }}: {{ (found_there.differences or found_there.asked) | join(', ') }}."}},
    ]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{**shipped, "hosts": "all", "tasks": tasks}]))
    done = run_in(tmp_path, "ansible-playbook", "play.yml", "-i", "hosts.json", "-e", "@plan.json", "-c", "local", "-vvv")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "ufw is disabled" in done.stderr
    for line in (
        "cp1: _apt_packages, _kubeadm_files, apt_source, config_files, host_firewall, node_settings.",
        "cp2: _kubeadm_files, command for real, config_files, host_firewall, node_settings, yum_repository.",
        "w1: _apt_packages, _kubeadm_files, apt_source, config_files, host_firewall, node_settings.",
        "w2: _kubeadm_files, config_files, host_firewall, node_settings, yum_repository.",
        'cp3: run \\"Open the ports\\".',
    ):
        assert f'"msg": "{line}"' in done.stdout, [line for line in done.stdout.splitlines() if '"msg"' in line or "cannot predict" in line]
