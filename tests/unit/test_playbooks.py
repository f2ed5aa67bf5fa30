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

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import SECRETS, ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX

from builders.task_files import FILES, ROOT, included, plays_of, read, tasks

INPUTS = {PREFIX + definition.name for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
WIRING = [path for directory in ("playbooks", "roles") for path in sorted((ROOT / directory).rglob("*")) if path.suffix in (".yml", ".j2")]


def read_in(path: Path, but: str = "") -> set[str]:
    """The inputs that a file names, but for what it says to people, comments and messages, and for the arguments of a filter."""
    text = re.sub(r"(^|\s)(#|msg: [^{]).*", "", path.read_text(encoding="utf-8"))
    # The name of a module's option reads nothing.
    text = re.sub(r"(?m)^ +\w+: ", "", text)
    text = re.sub(rf"{but}\(\w+", "", text) if but else text
    return INPUTS & set(re.findall(rf"\b{PREFIX}\w+", text))


@pytest.mark.parametrize("path", [path for path in WIRING if path.is_relative_to(ROOT / "roles")], ids=lambda path: str(path.relative_to(ROOT)))
def test_a_role_knows_no_input_of_the_cluster(path: Path) -> None:
    assert read_in(path) == set()


def test_nothing_reads_inputs_beside_the_plan_but_what_it_must_not_hold() -> None:
    """And the topology, which decides before the plan whether the hosts of the group etcd are connected to."""
    of_actions = {"cluster_gates", "cluster_bundle_mirrors", "cluster_bundle_systems", "cluster_certificate_authorities"}
    assert of_actions | {name for path in WIRING for name in read_in(path, but="with_login")} == {PREFIX + name for name in (*SECRETS, "etcd_topology")}


def test_no_playbook_registers_what_another_one_defines() -> None:
    """A registered variable lasts for the whole run, and takes precedence: playbooks must work one after the other."""
    every = [task for path in FILES if "playbooks" in path.parts for task in tasks(read(path))]
    lasting = {name for task in every for name in [task.get("register"), *task.get("ansible.builtin.set_fact", {})]}
    assert lasting & {name for task in every for name in task.get("vars", {})} == set()


def test_every_included_file_exists_and_every_task_file_is_included() -> None:
    """A syntax check follows no dynamic include."""
    targets = {target: path for path in FILES for task in tasks(read(path)) for target in included(path, task)}
    assert {target: path for target, path in targets.items() if not target.is_file()} == {}
    assert set(ROOT.glob("playbooks/tasks/**/*.yml")) - set(targets) == {ROOT / "playbooks/tasks/site/compared.yml"}, "_host_differences reads that one"


def test_no_task_file_includes_a_neighbour_that_has_the_name_of_a_playbook():
    """Ansible may look beside the playbook first, and then loads the plays as tasks."""
    parts = [path for path in FILES if path.is_relative_to(ROOT / "playbooks/tasks")]
    neighbours = {target for path in parts for task in tasks(read(path)) for target in included(path, task) if target.parent == path.parent}
    assert neighbours
    assert [path for path in neighbours if (ROOT / "playbooks" / path.name).exists()] == []


def test_what_an_assertion_would_say_can_be_said_while_it_holds() -> None:
    """Ansible makes the message in any case, and fails where it is about the first of an empty list."""
    files = [read(path) or [] for path in WIRING if path.suffix == ".yml"]
    entries = [task for file in files if isinstance(file, list) for entry in file for task in entry.get("tasks", [entry])]
    messages = [str(task["ansible.builtin.assert"]["fail_msg"]) for task in tasks(entries) if "ansible.builtin.assert" in task]
    assert messages and [message for message in messages if re.search(r"\| (first|last) }}", message)] == []


def test_a_host_that_does_not_answer_ends_no_run() -> None:
    """A play that ignores it would be the last one, with the exit status 0, if it were asked by run_once; nothing but the end may come after that."""
    files = [read(path) for path in (ROOT / "playbooks").rglob("*.yml") if path.name != "end.yml"]
    plays = [play for file in files if isinstance(file, list) for play in file if "hosts" in play and play.get("ignore_unreachable")]
    assert plays and not [task for play in plays for task in tasks(play["tasks"]) if task.get("run_once")]


def test_the_time_for_the_pod_network_counts_wherever_nodes_are_waited_for() -> None:
    files = [read(path) for path in (ROOT / "playbooks").rglob("*.yml")]
    every = [task for file in files for entry in file for task in tasks(entry.get("tasks", [entry]))]
    given = [task["vars"].get(f"{role}_timeout") for role in ("calico", "manifests") for task in every if f"{role}_nodes" in task.get("vars", {})]
    given += [task["quorum.kubeadm.wait_for_cluster"].get("timeout") for task in every if "quorum.kubeadm.wait_for_cluster" in task]
    assert set(given) == {"{{ plan.inputs.pod_network_timeout }}"}
    for role in ("calico", "manifests"):
        modules = [given for task in read(ROOT / f"roles/{role}/tasks/main.yml") for name, given in task.items() if name.startswith("quorum.kubeadm.")]
        assert {given.get("calico_info", given).get("timeout") for given in modules} == {f"{{{{ {role}_timeout }}}}"}


def test_every_package_manager_waits_for_its_lock() -> None:
    """A new machine updates itself for minutes. Ansible's modules wait for some of APT's locks only, and for DNF's without a timeout."""
    every = [task for path in FILES for task in tasks(read(path))]
    assert [task["name"] for task in every if {f"ansible.builtin.{name}" for name in ("apt", "dpkg_selections", "package")} & set(task)] == []
    before_dnf = [before for before, task in zip(every, every[1:]) if "ansible.builtin.dnf" in task]
    assert before_dnf and all(task.get("quorum.kubeadm._package_manager", {}).get("wait") for task in before_dnf)


def test_kubectl_passes_no_proxy() -> None:
    """What modules run has no proxy (module_utils/_base/command.py); a command of its own has that of /etc/environment."""
    files = [read(path) for path in WIRING if path.suffix == ".yml" and "tasks" in str(path.parent)]
    asking = [task for file in files for task in tasks(file or []) if "kubectl" in str(task.get("ansible.builtin.command"))]
    assert asking and all(task.get("environment", {}).get("NO_PROXY") == "*" for task in asking)


def test_no_secret_is_copied_by_way_of_temporary_files() -> None:
    """Those of these modules lie on the controller and in the home of the user who logs in, and stay there where a run is killed."""
    files = [read(path) for path in WIRING if path.suffix == ".yml" and "tasks" in str(path.parent)]
    hidden = [task for file in files for task in tasks(file or []) if "no_log" in task]
    assert hidden and not [task["name"] for task in hidden if {"ansible.builtin.copy", "ansible.builtin.template"} & set(task)]


def test_what_a_killed_run_has_left_at_work_ends_though_no_node_is_visited() -> None:
    """Its clients go on for twelve hours else, and nobody ever deletes their namespace."""
    (play,) = read(ROOT / "playbooks/begin.yml")
    last = next(number for number, task in enumerate(play["tasks"]) if task.get("ansible.builtin.meta") == "end_play")
    included = [task for task in tasks(play["tasks"][:last]) if task.get("ansible.builtin.include_tasks") == "tasks/maintenance/measure.yml"]
    assert [task["vars"]["step"] for task in included] == ["stop"]


def holds(condition: str, **variables: Any) -> bool:
    """What a condition of a playbook comes to."""
    return bool(Templar(loader=DataLoader(), variables=variables).template(trust_as_template("{{ " + condition.strip("{} ") + " }}")))


@pytest.mark.parametrize("restore", [None, {"path": "/srv/a.tar"}])
def test_only_a_restore_brings_members_to_another_version(restore: dict[str, str] | None) -> None:
    """The role refuses it else, and a snapshot from before an upgrade would be of no use."""
    (task,) = [task for task in read(ROOT / "playbooks/tasks/site/install.yml") if task.get("ansible.builtin.import_tasks") == "../nodes/kubernetes.yml"]
    assert holds(task.get("vars", {}).get("version_change", "false"), plan={"restore": restore}) is (restore is not None)


def test_two_control_planes_have_the_snapshot_from_before_an_upgrade() -> None:
    (task,) = [
        task for task in read(ROOT / "playbooks/tasks/upgrade/prepare.yml") if "quorum.kubeadm.etcd_snapshot" in task
    ]
    order = ["cp2", "cp3", "cp1", "w1"]
    given: dict[str, Any] = {"walk": {"visits": {"nodes": order}}, "plan": {"upgrade": {"nodes": order}}}
    assert [host for host in order if holds(task["when"], inventory_hostname=host, node={"runs_etcd": host != "w1"}, **given)] == ["cp2", "cp3"]


@pytest.mark.parametrize(
    ("given", "image", "release"),
    [("", "quay.io/calico/node:v3.33.0", "3.33.0"), ("", "quay.io/calico/node:v3.31.7", "3.32.1"), ("", "", "3.32.1"), ("3.31.7", None, "3.31.7")],
)
def test_the_default_of_the_role_calico_replaces_no_later_release(given: str, image: str | None, release: str) -> None:
    own = {name: trust_as_template(value) for name, value in read(ROOT / "roles/calico/vars/main.yml").items()}
    variables = {**own, "calico_version": given, "__calico_image": {"skipped": True} if image is None else {"image": image}}
    assert f"/v{release}/" in Templar(loader=DataLoader(), variables=variables).template(own["__calico_upstream"])


def test_the_name_of_every_play_fits_its_column_of_the_terminal() -> None:
    assert [play["name"] for path in FILES for play in read(path) if "hosts" in play and len(play["name"]) > 50] == []


def test_a_borrower_waits_for_the_processes_of_the_run_whose_name_it_removes_from_the_lease() -> None:
    wait, borrow = read(ROOT / "playbooks/tasks/lease/borrow.yml")
    assert (wait["quorum.kubeadm._run_processes"], wait["loop"]) == ({"run": "{{ plan.lease.takes_over }}"}, "{{ plan.lease.waits_for }}")
    assert borrow["quorum.kubeadm._procedure_lease"]["state"] == "borrowed"


@pytest.mark.parametrize(
    ("differs", "failed", "spreads"),
    [
        ({}, [], True),
        ({}, ["w1: it does not boot"], False),
        ({"drains": False}, [], False),
        ({"drains": False, "leaving": {"w2": {}}}, [], True),
        ({"nodes": {"cp1": {}}}, [], False),
        ({"inputs": {"kubeadm_defaults": True}}, [], False),
    ],
)
def test_coredns_is_spread_after_drains(differs: dict[str, Any], failed: list[str], spreads: bool) -> None:
    (task,) = [task for task in tasks(read(ROOT / "playbooks/end.yml")[0]["tasks"]) if "dns_spread" in task.get("quorum.kubeadm._addons", {})]
    plan = {"drains": True, "leaving": {}, "nodes": {"cp1": {}, "w1": {}}, "inputs": {"kubeadm_defaults": False}, **differs}
    assert all(holds(condition, plan=plan, failed=failed) for condition in task["when"]) is spreads
    assert task["failed_when"] is False


def test_the_steps_of_site_are_beside_it():
    """Elsewhere, playbook_dir and relative paths in an inventory would mean something else than in the plan."""
    site = ROOT / "playbooks/site.yml"
    assert {file.parent for step in read(site) for file in included(site, step)} == {site.parent}


def test_restore_takes_the_steps_of_site_and_site_none_of_restore():
    assert [play for play in plays_of("restore.yml") if play in plays_of("site.yml")] == plays_of("site.yml")
    assert "tasks/restore/" not in str(plays_of("site.yml"))
