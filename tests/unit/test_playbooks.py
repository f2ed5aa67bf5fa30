# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks and roles: who reads the user's inputs."""

from __future__ import annotations

import re
from dataclasses import fields
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import SECRETS, ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX

from .ansible_programs import run_in
from .task_files import FILES, ROOT, included, read, tasks

INPUTS = {PREFIX + definition.name for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
WIRING = [path for directory in ("playbooks", "roles") for path in sorted((ROOT / directory).rglob("*")) if path.suffix in (".yml", ".j2")]


def read_in(path: Path) -> set[str]:
    """The inputs that a file names, but for what it says to people: comments and messages."""
    text = re.sub(r"(^|\s)(#|msg: [^{]).*", "", path.read_text(encoding="utf-8"))
    # The name of a module's option reads nothing.
    text = re.sub(r"(?m)^ +\w+: ", "", text)
    return INPUTS & set(re.findall(rf"\b{PREFIX}\w+", text))


@pytest.mark.parametrize("path", [path for path in WIRING if "roles" in path.parts], ids=lambda path: str(path.relative_to(ROOT)))
def test_a_role_knows_no_input_of_the_cluster(path: Path) -> None:
    assert read_in(path) == set()


def test_nothing_reads_inputs_beside_the_plan_but_what_it_must_not_hold() -> None:
    assert {name for path in WIRING for name in read_in(path)} == {PREFIX + name for name in SECRETS}


def test_every_included_file_exists_and_every_task_file_is_included() -> None:
    """A syntax check follows no dynamic include."""
    targets = {target: path for path in FILES for task in tasks(read(path)) for target in included(path, task)}
    assert {target: path for target, path in targets.items() if not target.is_file()} == {}
    assert set(ROOT.glob("playbooks/tasks/**/*.yml")) - set(targets) == set()


def test_what_an_assertion_would_say_can_be_said_while_it_holds() -> None:
    """Ansible makes the message in any case, and fails where it is about the first of an empty list."""
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) or [] for path in WIRING if path.suffix == ".yml"]
    entries = [task for file in files if isinstance(file, list) for entry in file for task in entry.get("tasks", [entry])]
    messages = [str(task["ansible.builtin.assert"]["fail_msg"]) for task in tasks(entries) if "ansible.builtin.assert" in task]
    assert messages and [message for message in messages if re.search(r"\| (first|last) }}", message)] == []


def test_a_host_that_does_not_answer_ends_no_run() -> None:
    """A play that ignores it would be the last one, with the exit status 0, if it were asked by run_once; nothing but the end may come after that."""
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in (ROOT / "playbooks").rglob("*.yml") if path.name != "end.yml"]
    plays = [play for file in files if isinstance(file, list) for play in file if "hosts" in play and play.get("ignore_unreachable")]
    assert plays and not [task for play in plays for task in tasks(play["tasks"]) if task.get("run_once")]


def test_the_time_for_the_pod_network_counts_wherever_nodes_are_waited_for() -> None:
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in (ROOT / "playbooks").rglob("*.yml")]
    every = [task for file in files for entry in file for task in tasks(entry.get("tasks", [entry]))]
    given = [task["vars"].get(f"{role}_timeout") for role in ("calico", "manifests") for task in every if f"{role}_nodes" in task.get("vars", {})]
    given += [task["quorum.kubeadm.wait_for_cluster"].get("timeout") for task in every if "quorum.kubeadm.wait_for_cluster" in task]
    assert set(given) == {"{{ plan.inputs.pod_network_timeout }}"}
    for role in ("calico", "manifests"):
        modules = [given for task in read(ROOT / f"roles/{role}/tasks/main.yml") for name, given in task.items() if name.startswith("quorum.kubeadm.")]
        assert {given.get("timeout") for given in modules} == {f"{{{{ {role}_timeout }}}}"}


def test_every_package_manager_waits_for_its_lock() -> None:
    """A new machine updates itself for minutes."""
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in ROOT.glob("roles/*/tasks/*.yml")]
    used = [task[module] for file in files for task in tasks(file) for module in ("ansible.builtin.apt", "ansible.builtin.dnf") if module in task]
    assert used and all("lock_timeout" in arguments for arguments in used)


def test_kubectl_passes_no_proxy() -> None:
    """What modules run has no proxy (module_utils/_base/command.py); a command of its own has that of /etc/environment."""
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in WIRING if path.suffix == ".yml" and "tasks" in str(path.parent)]
    asking = [task for file in files for task in tasks(file or []) if "kubectl" in str(task.get("ansible.builtin.command"))]
    assert asking and all(task.get("environment", {}).get("NO_PROXY") == "*" for task in asking)


def test_no_secret_is_copied_by_way_of_temporary_files() -> None:
    """Those of these modules lie on the controller and in the home of the user who logs in, and stay there where a run is killed."""
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in WIRING if path.suffix == ".yml" and "tasks" in str(path.parent)]
    hidden = [task for file in files for task in tasks(file or []) if "no_log" in task]
    assert hidden and not [task["name"] for task in hidden if {"ansible.builtin.copy", "ansible.builtin.template"} & set(task)]


def test_what_apt_has_is_installed_while_repositories_are_down() -> None:
    every = [task for path in ROOT.glob("roles/*/tasks/*.yml") for task in tasks(yaml.safe_load(path.read_text(encoding="utf-8")))]
    updating = [task for task in every if {"name", "update_cache"} <= set(task.get("ansible.builtin.apt", {}))]
    rescued = {task["block"][0]["name"]: task["rescue"][0] for task in every if "rescue" in task}
    assert updating
    for task in updating:
        second = rescued[task["name"]]
        wanted = {name: value for name, value in task["ansible.builtin.apt"].items() if name not in ("update_cache", "cache_valid_time")}
        assert second["ansible.builtin.apt"] == wanted and second.get("register") == task.get("register")


def test_what_a_killed_run_has_left_at_work_ends_though_no_node_is_visited() -> None:
    """Its clients go on for twelve hours else, and nobody ever deletes their namespace."""
    (play,) = yaml.safe_load((ROOT / "playbooks/begin.yml").read_text(encoding="utf-8"))
    last = next(number for number, task in enumerate(play["tasks"]) if task.get("ansible.builtin.meta") == "end_play")
    included = [task for task in tasks(play["tasks"][:last]) if task.get("ansible.builtin.include_tasks") == "tasks/maintenance/measure.yml"]
    assert [task["vars"]["step"] for task in included] == ["stop"]


def holds(condition: str, **variables: Any) -> bool:
    """What a condition of a playbook comes to."""
    return bool(Templar(loader=DataLoader(), variables=variables).template(trust_as_template("{{ " + condition.strip("{} ") + " }}")))


@pytest.mark.parametrize("restore", [None, {"path": "/srv/a.tar"}])
def test_only_a_restore_brings_members_to_another_version(restore: dict[str, str] | None) -> None:
    """The role refuses it else, and a snapshot from before an upgrade would be of no use."""
    plays = yaml.safe_load((ROOT / "playbooks/site.yml").read_text(encoding="utf-8"))
    (task,) = [task for play in plays for task in tasks(play.get("tasks", [])) if task.get("ansible.builtin.import_tasks") == "tasks/nodes/kubernetes.yml"]
    assert holds(task.get("vars", {}).get("version_change", "false"), plan={"restore": restore}) is (restore is not None)


def test_two_control_planes_have_the_snapshot_from_before_an_upgrade() -> None:
    (task,) = [
        task for task in yaml.safe_load((ROOT / "playbooks/tasks/upgrade/prepare.yml").read_text(encoding="utf-8")) if "quorum.kubeadm.etcd_snapshot" in task
    ]
    order = ["cp2", "cp3", "cp1", "w1"]
    given: dict[str, Any] = {"walk": {"visits": {"nodes": order}}, "plan": {"upgrade": {"nodes": order}}}
    assert [host for host in order if holds(task["when"], inventory_hostname=host, node={"control_plane": host != "w1"}, **given)] == ["cp2", "cp3"]


def test_a_repository_that_is_down_for_one_host_stops_no_host(tmp_path: Path) -> None:
    """Ansible gives up all other hosts of a play with any_errors_fatal, also where the failure is rescued (strategy linear, ansible-core 2.19)."""
    every = [task for path in FILES for task in tasks(read(path))]
    blocks = [{**task, "when": True} for task in every if "rescue" in task and "ansible.builtin.apt" in task["block"][0]]
    variables: dict[str, Any] = {"__containerd_deb": "containerd", "__kubernetes_packages": "kubeadm", "node_packages": "iptables"}
    variables |= {"__containerd_repository": {}, "__kubernetes_repository": {"fetches": True}}
    variables |= {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True}
    last = {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.debug": {"msg": "reached"}}]}
    play = {"hosts": "all", "gather_facts": False, "any_errors_fatal": True, "vars": variables, "tasks": blocks}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play, last]), encoding="utf-8")
    # Nothing runs on any host. Every update of the cache fails on `cut`.
    script = """case "$* $(grep -ao '"update_cache": true')" in *" cut "*update_cache*) echo '{"failed": true, "msg": "down"}' ;; *) echo '{}' ;; esac"""
    (tmp_path / "ssh").write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    done = run_in(tmp_path, "ansible-playbook", "-i", "cut,other", "play.yml")
    assert blocks and done.returncode == 0 and done.stdout.count('"msg": "reached"') == 2 and f"rescued={len(blocks)}" in done.stdout, done.stdout
