# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of `status`, from the plan to its lines."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.action import _verdict
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan, prepared
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.report import lines

from builders.actions import run_action
from builders.cluster_plan import CONTROL_PLANES, LEASE, SIX, node, request
from builders.status import INPUTS, OFF, ago, healthy, power_off


def status(world: dict[str, Any], inputs: dict[str, Any] | None = None, files: dict[str, Any] | None = None, **differs: Any) -> tuple[str, str]:
    """The verdict, and the text."""
    asked = request(**world, procedure="status", inputs=INPUTS | (inputs or {}), **differs)
    asked = replace(asked, silent={host: OFF for host, found in world["found"].items() if not found})
    made = make_plan(prepared(asked, ControllerFiles(str, str, bytes)))
    assert not made["warnings"] and not made["repository_tests"]
    hostvars = {
        host: {"found": {"node": found} if found else {"problem": OFF}, "kubeadm_files": (files or {}).get(host)} for host, found in world["found"].items()
    }
    report = run_action(_verdict, {"step": "status", "plan": made, "cluster": world["cluster"] or {}}, {"hostvars": hostvars})["report"]
    text = "\n".join(line for line, _level in lines(report))
    assert text.count("\n") < 24
    return report["verdict"], text


def test_a_healthy_cluster() -> None:
    verdict, text = status(healthy())
    assert verdict == "fine" and text.endswith("Next: nothing to do.")
    assert "3 of 3 members up; leader cp2; tolerates 1 failure; 3 MiB" in text and "virtual IP 198.18.64.10 on cp1" in text
    assert "snapshot 20 minutes ago on cp" in text and "off the control planes: 3 hours ago" in text and "in 299 days" in text


def test_with_a_worker_and_a_control_plane_off_no_reboot_is_advised() -> None:
    world = power_off(healthy(), "cp3", "w2")
    world["found"]["cp1"]["reboot_required"] = True
    verdict, text = status(world)
    assert verdict == "attention" and "The API still answers." in text and "any one of cp1, cp2 stops etcd" in text
    assert "1. cp3, w2 (port 22: Connection timed out): start the host" in text
    assert "due on cp1" in text and "kubeadm.reboot" not in text
    assert "not checked on cp3, w2" in text and "remove_node" in text.splitlines()[-1]
    assert "give a new machine its name and run `ansible-playbook quorum.kubeadm.apply`" in text.splitlines()[-2]


def test_a_host_that_was_lost_a_moment_ago() -> None:
    world = healthy()
    ready = [dict(node) for node in world["cluster"]["nodes"]]
    world = power_off(world, "w2")
    assert "still counts" not in status(world)[1]
    world["cluster"]["nodes"] = ready
    assert "no answer over SSH from w2; Kubernetes still counts w2 as Ready" in status(world)[1]


def test_without_a_quorum_the_hosts_tell_of_etcd_and_backups() -> None:
    world = power_off(healthy(), "cp2", "cp3")
    members = [{"id": host, "name": host, "peer_url": f"https://{host}:2380", "learner": False} for host in CONTROL_PLANES]
    etcd = {"answers": True, "quorum": False, "members": members, "id": "cp1", "cluster": "c", "peer_url": "https://cp1:2380", "client_url": "", "data": "/d"}
    etcd |= {"quota": 2**31, "torn": None, "logged": None, "unmounted": None, "unfinished": "", "whole": True}
    world["found"]["cp1"].update(api_ready=False, api_problem="etcd failed", damage={"etcd": etcd})
    verdict, text = status({**world, "cluster": None})
    assert verdict == "attention" and "The API does not answer." in text and "1 of 3 members seen running (cp1); NO QUORUM" in text
    assert "20 minutes ago on cp1" in text and "1. cp2, cp3" in text and "remove_node" not in text


def test_no_host_answers() -> None:
    verdict, text = status({**power_off(healthy(), *SIX), "cluster": None})
    assert verdict == "attention" and "No control plane can be read." in text and "✓" not in text


def test_an_interrupted_run() -> None:
    world = healthy()
    world["cluster"]["lease"] = {**LEASE, "run": "", "failed": "a gate", "options": "-e reboot_all=yes"}
    world["cluster"]["nodes"][3].update(unschedulable=True, annotations={MAINTENANCE: "run"})
    verdict, text = status(world)
    assert verdict == "attention" and "it failed: a gate; cordoned: w1" in text and "uncordon" not in text
    assert "1. reboot did not finish: run `ansible-playbook quorum.kubeadm.reboot -e reboot_all=yes`" in text


def test_a_running_run_is_waited_for() -> None:
    world = healthy()
    world["cluster"]["lease"] = LEASE
    verdict, text = status(world, {"cluster_kubernetes_version": "1.37.3"})
    assert verdict == "warning" and "1. reboot is running: wait" in text and "kubeadm.apply" not in text


def test_a_stale_backup() -> None:
    world = healthy()
    for host in CONTROL_PLANES:
        world["found"][host]["snapshots"] = {"scheduled": True, "failed": False, "last": ago(days=3), "due": ago(hours=71)}
    verdict, text = status(world)
    assert verdict == "attention" and "the changes of the last 3 days" in text and "no backup is kept elsewhere" in text
    assert "systemctl start quorum-etcd-snapshots" in text and "kubeadm.snapshot" in text


def test_the_last_proof_and_a_failed_one() -> None:
    world = healthy()
    world["found"]["cp1"]["snapshots"]["proofs"] = {"proven": ago(hours=5)}
    assert status(world)[0] == "fine" and "last proven: 5 hours old" in status(world)[1]
    world["found"]["cp2"]["snapshots"]["proofs"] = {"failed": "secrets cannot be read"}
    verdict, text = status(world)
    assert verdict == "attention" and "on cp2 the last one is not: secrets cannot be read" in text


def test_a_suspended_node_has_one_step_and_no_broken_timer() -> None:
    world = healthy()
    world["cluster"]["nodes"][1].update(unschedulable=True, annotations={MAINTENANCE: "run", SUSPENDED: "run"})
    world["found"]["cp2"]["renewal"]["problem"] = "the timer is stopped or disabled"
    text = status(world)[1]
    assert text.count("resume_node") == 1 and "timer" not in text


def test_an_expired_certificate() -> None:
    world = healthy()
    world["found"]["w3"]["certificates"][0]["not_after"] = ago(days=2)
    verdict, text = status(world)
    assert verdict == "attention" and "kubelet-client on w3 expired 2 days ago" in text and "renew_certificates" in text


def test_a_certificate_has_whole_days_left_as_in_verify():
    world = healthy()
    world["found"]["w3"]["certificates"][0]["not_after"] = ago(days=-20, hours=-23)
    assert "kubelet-client on w3 expires first, in 20 days" in " ".join(status(world)[1].split())


def test_an_alarm_is_no_loss_of_members() -> None:
    world = healthy()
    for member in world["cluster"]["etcd_members"]:
        member.update(healthy=False, alarms=["NOSPACE"] * member["leader"])
    verdict, text = status(world)
    assert verdict == "attention" and "3 of 3 members up" in text and "refuses writes" in text


def test_no_cluster() -> None:
    verdict, text = status({"found": {host: node(host) for host in SIX}, "cluster": None})
    assert verdict == "attention" and "There is no cluster" in text and "kubeadm.apply" in text


@pytest.mark.parametrize(
    ("inputs", "said"),
    [
        ({"cluster_kubernetes_version": "1.37.3"}, "would join w3; upgrade to 1.37.3"),
        ({"cluster_endpoint_name": "other.lab.test"}, "would join w3; change the endpoint"),
        ({"cluster_endpoint_port": 7443}, "change the endpoint"),
        ({"cluster_node_labels": {"a": "b"}}, "would join w3; change settings on 5 nodes"),
        ({"cluster_dns_domain": "other.local"}, "would refuse cluster_dns_domain"),
    ],
)
def test_an_edit_of_the_inventory_is_a_warning(inputs: dict[str, Any], said: str) -> None:
    world = healthy()
    world["found"]["w3"] = node("w3")
    del world["cluster"]["nodes"][-1]
    verdict, text = status(world, inputs)
    assert verdict == "warning" and said in text and "certificate renewal" not in text


def test_a_host_whose_files_were_not_read_is_named() -> None:
    assert "not compared: w1" in status(healthy(), files={"w1": {"unreachable": True, "msg": "lost"}})[1]


def test_a_hundred_nodes_fit_the_screen() -> None:
    world, workers = healthy(), tuple(f"w{number}" for number in range(1, 98))
    addresses = {host: f"198.18.64.{number}" for number, host in enumerate(workers[3:], start=100)}
    for host, address in addresses.items():
        world["found"][host] = None
        world["cluster"]["nodes"].append({**world["cluster"]["nodes"][-1], "name": host, "addresses": [address], "ready": False})
    text = status(world, workers=workers)[1]
    assert "6 of 100 Ready" in text and max(map(len, text.splitlines())) < 160
