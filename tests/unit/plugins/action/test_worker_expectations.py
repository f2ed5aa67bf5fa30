# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is evaluated once for workers that are alike is what each of them would get by itself."""

from __future__ import annotations

import json
import re

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import expectations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import worker_view

from builders.ansible_programs import PRELOAD, run_in
from builders.cluster_plan import CLUSTER, INPUTS, SIX, WORKERS, living, plan
from builders.host_differences import EL, member
from builders.task_files import ROOT, included, read, tasks
from builders.worker_expectations import COMPARED, MIRRORS, NODE_LOCAL

# Writes down what the host is asked.
RECORDING = """
import json, pathlib
from ansible_collections.quorum.kubeadm.plugins.action import _host_differences

class ActionModule(_host_differences.ActionModule):
    def run(self, tmp=None, task_vars=None):
        self.asked = []
        differences = super().run(tmp, task_vars)["differences"]
        seen = {"asked": self.asked, "differences": differences, "shared": bool(self._shared(self._task.args.get("expected_variable")))}
        pathlib.Path(task_vars["playbook_dir"], f"{task_vars['inventory_hostname']}.{self._task.name}").write_text(json.dumps(seen))
        return {}

    def secretly(self, module, arguments, task_vars):
        self.asked.append([module, arguments.get("_calls", arguments)])
        return {"differences": []}
"""
# The inputs of all, the variables of w3, its system, and whether it is like the others.
CASES = {
    "labels": ({"cluster_firewall": "nftables", **MIRRORS}, {"cluster_node_labels": {"rack": "b"}, "node_exporter_address": "{{ unknown }}"}, {}, True),
    "another system": (NODE_LOCAL, {}, EL, False),
    "a variable of a role": (NODE_LOCAL, {"haproxy_etcd_port": "{{ 16000 + 445 }}"}, {}, False),
    "patches": ({}, {"cluster_kubelet_config": {"maxPods": 50}}, {}, False),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES)
def test_the_same_as_for_each_by_itself(tmp_path, case):
    inputs, own, system, is_alike = CASES[case]
    found = {host: member(node, system if host == "w3" else {}) for host, node in living().items()}
    found["w3"]["patches"] = ["old.yaml"] * (case == "patches")
    hosts = {host: {**INPUTS, **inputs, **(own if host == "w3" else {})} for host in SIX}
    planned = {"plan": {**plan(found=found, cluster=CLUSTER, hosts=hosts), "package_managers": {}, "unnamed": []}}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": {host: {**hosts[host], "found": {"node": found[host]}} for host in WORKERS}}}))
    (tmp_path / "plan.json").write_text(json.dumps({"planned": planned}))
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/recording.py").write_text(PRELOAD + RECORDING)
    (shipped,) = (play for play in read(ROOT / "playbooks/tasks/site/comparison.yml") if play["name"] == "Compare the hosts with the plan")
    steps = [
        {"quorum.kubeadm._plan": {"step": "expectations", "file": str(COMPARED)}, "run_once": True, "register": "once"},
        {"name": "together", "recording": {"file": str(COMPARED), "expected_variable": "once"}},
        {"name": "alone", "recording": {"file": str(COMPARED)}},
    ]
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{**shipped, "hosts": "all", "tasks": steps}]))
    done = run_in(tmp_path, "ansible-playbook", "play.yml", "-i", "hosts.json", "-e", "@plan.json", "-c", "local", "-vvv")
    assert done.returncode == 0, done.stdout + done.stderr
    assert INPUTS["cluster_statistics_password"] not in done.stdout + done.stderr
    for host in WORKERS:
        together, alone = (json.loads((tmp_path / f"{host}.{way}").read_text()) for way in ("together", "alone"))
        assert together["shared"] is (host != "w3" or is_alike), re.findall(".*for each worker.*", done.stdout)
        assert together["asked"] == alone["asked"] != []
        assert together["differences"] == alone["differences"] == ['run "Remove obsolete patches"'] * (case == "patches" and host == "w3")


def sources(path):
    """A task file with those that it includes, and the variables and templates of their roles."""
    yield from (path, *path.parents[1].glob("vars/*"), *path.parents[1].glob("templates/*"))
    yield from (source for task in tasks(read(path)) for file in included(path, task) for source in sources(file))


@pytest.mark.parametrize(
    ("variable", "known"),
    [
        # Only control planes upload.
        (r"(?:found\.node|\w_node|node_facts)", [*worker_view.FACTS, "uploads"]),
        # The last two are read only on control planes and etcd hosts.
        (r"(?<![\w.])node", [*worker_view.NODE, *worker_view.IDENTITY, "encryption", "cluster_configuration"]),
        # Only control planes get encryption keys.
        (r"\bplan", [*worker_view.COMMON, *worker_view.BY_HOST, *worker_view.HOST_LISTS, "nodes", "proxies", "metrics.addresses", "encryption.holders"]),
    ],
    ids=["facts", "node", "plan"],
)
def test_the_view_has_everything_that_the_files_read(variable, known):
    """Behind `default`, a missing value would go unnoticed."""
    text = "".join(path.read_text(encoding="utf-8") for path in set(sources(COMPARED))).replace("__drift_node", " node")
    paths = set(re.findall(rf"{variable}\.([a-z][\w.]*)", text))
    assert paths and {path for path in paths if not f"{path}.".startswith(tuple(f"{name}." for name in known))} == set()


def test_the_variables_of_every_included_role_count():
    assert {path.parents[1].name for path in sources(COMPARED) if path.parents[2].name == "roles"} == set(expectations.COMPARED_ROLES)
