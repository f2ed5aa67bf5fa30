# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs of ansible-playbook in which one connection is lost, and the next one works again.

The node nK loses the connection at its K-th module, whether that runs on it or on its delegate sK. n0 loses none.
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.lookup._lost_connections import WATCHED

from builders.lost_connections import END, Run, inventory, run
from builders.task_files import FILES, ROOT, arguments, included, read, tasks

DIVERT = ["address_handover:away", "proxy_server:draining", "etcd_leader", "proxy_server:drained"]
ENTER = ["_procedure_lease", "maintenance_gate", "node_drain:drained", *DIVERT, "maintenance_gate"]
LEAVE = ["node_serving", "proxy_server:ready", "address_handover:present", "node_drain:left"]


def visits(procedure: str) -> dict[str, Any]:
    """By its name, as a user's own procedure imports it."""
    return {"ansible.builtin.import_playbook": "quorum.kubeadm.visits", "vars": {"work": f"../{procedure}/work.yml"}}


def assert_reported(done: Run, lost: list[int], lease: str = "marked") -> None:
    """The run reaches its last play, releases the Lease, and fails with a line for each node that lost a connection."""
    assert done.code != 0 and done.calls.get("primary") == [f"_procedure_lease:{lease}"], done.output
    last = done.output.rpartition("TASK [")[2]
    assert [number for number in [0, *lost] if f"n{number}: " in last] == lost and "Connection reset by peer" in last, done.output


@pytest.mark.slow
def test_a_node_that_was_not_taken_out_of_service_completely_is_returned_at_once(tmp_path: Path) -> None:
    """Above all the virtual IP stays where it is after a drain that was not seen to end."""
    lost, enter = [1, 2, 3, 5, 6, 8, 9], [*ENTER[:5], "api_server_answers", *ENTER[5:]]
    done = run(tmp_path, [visits("etcd_defragment"), END], inventory([0, *lost], enters=True, returns=True))
    assert done.calls["0"] == [*enter, "etcd_defragment", *LEAVE], done.output
    assert {number: done.calls[str(number)] for number in lost} == {number: enter[:number] + LEAVE for number in lost}
    assert_reported(done, lost)


@pytest.mark.slow
def test_a_node_is_not_reset_unless_its_pods_were_seen_elsewhere(tmp_path: Path) -> None:
    number = len(ENTER) + 1
    done = run(tmp_path, [visits("remove_node")], inventory([number], enters=True))
    assert done.calls[str(number)] == [*ENTER, "node_drain:moved"], done.output


@pytest.mark.slow
def test_a_node_stays_out_of_service_after_lost_work_and_a_lost_proxy_leaves_none_cordoned(tmp_path: Path) -> None:
    done = run(tmp_path, [visits("etcd_defragment"), END], inventory([2, 4], returns=True))
    assert done.calls["2"] == ["_procedure_lease", "etcd_defragment"] and done.calls["4"] == ["_procedure_lease", "etcd_defragment", *LEAVE], done.output
    assert_reported(done, [2, 4])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("procedure", "number", "module"),
    [
        ("upgrade", 3, "config_files"),
        ("remove_node", 2, "address_handover:away"),
        ("reconfigure", 5, "apply_manifests"),
        ("reboot", 2, "_apt_packages:updated"),
    ],
)
def test_nothing_follows_a_lost_connection_in_the_work_or_its_roles(tmp_path: Path, procedure: str, number: int, module: str) -> None:
    done = run(tmp_path, [visits(procedure), END], inventory([number]))
    assert done.calls[str(number)][number - 1 :] == [module], done.output
    assert_reported(done, [number])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("playbook", "name", "module"),
    [
        ("tasks/upgrade/one_version.yml", "Prepare the workers", "apt_source"),
        ("reboot.yml", "Download the updates before any node is drained", "_apt_packages:updated"),
        ("rotate_encryption_key.yml", "Rotate the encryption key", "api_server_answers"),
    ],
)
def test_nothing_follows_a_lost_connection_in_the_other_plays_that_hold_the_lease(tmp_path: Path, playbook: str, name: str, module: str) -> None:
    shutil.copytree(ROOT / "playbooks", tmp_path, dirs_exist_ok=True)
    (play,) = [play for play in read(ROOT / "playbooks" / playbook) if play["name"] == name]
    hosts = inventory([1])
    hosts["all"]["vars"]["__rewrites"] = True
    done = run(tmp_path, [{**play, "hosts": "workers"}, END], hosts, playbook)
    assert done.calls["1"] == [module], done.output
    # A download has touched no node.
    assert_reported(done, [1], "marked" if playbook == "rotate_encryption_key.yml" else "free")


@pytest.mark.slow
def test_a_failed_download_names_the_node_that_an_earlier_run_left_cordoned(tmp_path: Path) -> None:
    """n3 was cordoned by its owner."""
    shutil.copytree(ROOT / "playbooks", tmp_path, dirs_exist_ok=True)
    download, _visits, end = read(ROOT / "playbooks/reboot.yml")[-3:]
    hosts = inventory([1, 3, 4])
    nodes = [{"name": name, "unschedulable": True, "annotations": marks} for name, marks in [("n3", {}), ("n4", {"quorum.kubeadm/maintenance": ""})]]
    hosts["all"]["vars"]["living"] = {"cluster": {"nodes": nodes}}
    done = run(tmp_path, [{**download, "hosts": "workers"}, end], hosts, "reboot.yml")
    last = done.output.rpartition("TASK [")[2].partition("PLAY RECAP")[0]
    assert done.code != 0 and "n4: still cordoned" in last and "quorum.kubeadm.reboot --limit n4`" in last and "n3" not in last, done.output


@pytest.mark.slow
def test_an_upgrade_downloads_every_package_while_the_node_is_in_service(tmp_path: Path) -> None:
    shutil.copytree(ROOT / "playbooks", tmp_path, dirs_exist_ok=True)
    playbook = "tasks/upgrade/one_version.yml"
    (play,) = [play for play in read(ROOT / "playbooks" / playbook) if play["name"] == "Prepare the workers"]
    done = run(tmp_path, [{**play, "hosts": "workers"}], inventory([0]), playbook)
    of_packages = [module for module in done.calls["0"] if module.startswith(("apt_", "_apt_", "systemd"))]
    assert of_packages == ["apt_source", "_apt_packages", "_apt_packages", "_apt_packages:latest", "apt_source", "_apt_packages"], done.output


def test_an_upgrade_prepares_a_quarter_of_the_workers_at_a_time_and_the_control_planes_in_turn():
    serial = {play["name"]: play.get("serial") for play in read(ROOT / "playbooks/tasks/upgrade/one_version.yml")}
    assert (serial["Prepare the control planes"], serial["Prepare the workers"]) == (1, "25%")


@pytest.mark.slow
def test_the_maintenance_role_stops_by_itself_and_can_be_tried_again(tmp_path: Path) -> None:
    """In a user's play that ignores unreachable hosts. Without proxies, the task after the lost one loops over nothing."""
    enter = {"ansible.builtin.include_role": {"name": "quorum.kubeadm.node_maintenance", "tasks_from": "enter"}}
    given = {"node": "n3", "serving": "s3", "control_plane": True, "address": "192.0.2.10"}
    play = {"hosts": "workers", "gather_facts": False, "ignore_unreachable": True, "tasks": [{"block": [enter], "rescue": [enter]}]}
    done = run(tmp_path, [{**play, "vars": {f"node_maintenance_{name}": value for name, value in given.items()}}], inventory([3]))
    assert done.code == 0 and done.calls["3"] == [*ENTER[1:4], *ENTER[1:4], "etcd_leader", "maintenance_gate"], done.output


@pytest.mark.slow
def test_a_host_that_does_not_answer_at_once_is_returned_to_service(tmp_path: Path) -> None:
    """As after a reboot in a user's own play."""
    leave = {"ansible.builtin.include_role": {"name": "quorum.kubeadm.node_maintenance", "tasks_from": "leave"}}
    given = {"node_maintenance_node": "n1", "node_maintenance_serving": "s1", "node_maintenance_control_plane": False}
    done = run(tmp_path, [{"hosts": "workers", "gather_facts": False, "any_errors_fatal": True, "vars": given, "tasks": [leave]}], inventory([1]))
    assert done.code == 0 and done.calls["1"] == ["node_serving", "node_serving", "node_drain:left"], done.output


GUARD = re.compile(r"not query\('quorum\.kubeadm\._lost_connections'(?:, '(.*)')?\)")
GUARDED = [(path, task) for path in FILES for task in tasks(read(path)) if "block" in task and GUARD.fullmatch(str(task.get("when")))]
ON_THE_CONTROLLER = ("assert", "debug", "fail", "set_fact")


def queued(path: Path, entries: list[dict[str, Any]]) -> Iterator[tuple[Path, dict[str, Any]]]:
    """The tasks that Ansible queues together: with what is imported, without what is included and what only a failure leads to."""
    for task in entries:
        if "block" in task:
            yield from queued(path, task["block"] + task.get("always", []))
        elif arguments(task, "import_tasks", "import_role"):
            yield from (found for file in included(path, task) for found in queued(file, read(file)))
        else:
            yield path, task


def unwatched(path: Path, entries: list[dict[str, Any]], pattern: str) -> Iterator[str]:
    """The tasks whose lost connection the condition would miss: by the name of their result, or because a skipped task overwrites it."""
    names = [task.get("register") for _file, task in queued(path, entries)]
    rescues = [found for task in tasks(entries) for found in queued(path, task.get("rescue", []))]
    for file, task in [*queued(path, entries), *rescues]:
        # A hook does not ignore a lost connection: see test_gate_plays.py.
        if (files := included(file, task)) or arguments(task, "include_tasks") == "{{ __hook_file }}":
            # That role has a condition of its own.
            yield from (name for other in files if "node_maintenance" not in other.parts for name in unwatched(other, read(other), pattern))
        elif not arguments(task, *ON_THE_CONTROLLER) and not (re.match(pattern, task.get("register", "")) and names.count(task["register"]) <= 1):
            yield f"{file.relative_to(ROOT)}: {task['name']}"


@pytest.mark.parametrize(("path", "block"), GUARDED, ids=[path.name for path, _block in GUARDED])
def test_the_condition_sees_every_task_that_connects_to_a_host(path: Path, block: dict[str, Any]) -> None:
    assert list(unwatched(path, block["block"], GUARD.fullmatch(block["when"])[1] or WATCHED)) == []


def test_the_maintenance_role_discards_every_result_of_an_earlier_attempt() -> None:
    first, *others = (task for path in sorted(ROOT.glob("roles/node_maintenance/tasks/enter*.yml")) for task in read(path))
    assert set(arguments(first, "set_fact")) == {task["register"] for task in tasks(others) if "register" in task}
