# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Procedures go on without a node that is down and excluded, as far as quorum and version skew allow."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.cluster_plan import ADDRESSES, CONTROL_PLANES, SIX, WORKERS, at, control_plane, plan

WORDS: dict[str, dict[str, Any]] = {
    "renew_certificates": {"renew_all": "yes"},
    "reboot": {"reboot_all": "yes"},
    "upgrade": {},
    "reconfigure": {},
    "remove_node": {"remove": "w3"},
}


def without(down: str, procedure: str, run: tuple[str, ...] | None = None, version: str = "1.37.2", **others: str) -> dict[str, Any]:
    """The arguments of a plan for a cluster of which one node is off; by default it is excluded."""
    there = at(version, **others)
    there["found"][down] = None
    for node in there["cluster"]["nodes"]:
        node["ready"] = node["name"] != down
    for member in there["cluster"]["etcd_members"]:
        member["healthy"] = member["name"] != down
    return {**there, "procedure": procedure, "words": WORDS[procedure], "run": run or tuple(host for host in SIX if host != down)}


@pytest.mark.parametrize("endpoint", [{}, {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}])
@pytest.mark.parametrize(
    ("procedure", "version", "todo", "command"),
    [
        ("renew_certificates", "1.37.2", [*CONTROL_PLANES, "w1", "w3"], "renew_certificates -e renew_all=yes"),
        ("reboot", "1.37.2", [*CONTROL_PLANES, "w1", "w3"], "reboot -e reboot_all=yes"),
        ("upgrade", "1.36.5", [*CONTROL_PLANES, "w1", "w3"], "upgrade"),
        ("reconfigure", "1.37.2", [], "reconfigure"),
        ("remove_node", "1.37.2", ["w3"], "site"),
    ],
)
def test_an_excluded_worker_is_left_behind(procedure: str, version: str, todo: list[str], command: str, endpoint: dict[str, str]) -> None:
    made = plan(**without("w2", procedure, version=version), inputs={"cluster_kubernetes_version": "1.37.2", "cluster_endpoint_port": 16443, **endpoint})
    notice = made["left_behind"]["notice"]
    assert made["todo"] == todo and notice in made["warnings"]
    assert notice.startswith("w2 is left behind") and f"`ansible-playbook quorum.kubeadm.{command} --limit w2`" in notice
    assert "w2" not in [*made["clients"], *(proxy for visit in made["visits"].values() for proxy in visit["proxies"])]


@pytest.mark.parametrize("procedure", WORDS)
def test_a_worker_that_is_down_and_in_the_run_gets_the_advice_to_exclude_it(procedure: str) -> None:
    with pytest.raises(Refused, match="w2: is not Ready; .*; to continue without w2, use --limit 'all:!w2'"):
        plan(**without("w2", procedure, run=SIX))


def test_a_worker_that_the_inventory_lacks_is_no_obstacle() -> None:
    assert plan(**without("w2", "reboot"), workers=("w1", "w3"))["todo"] == [*CONTROL_PLANES, "w1", "w3"]


def test_a_worker_at_an_older_version_does_not_hold_back_the_next_upgrade() -> None:
    made = plan(**without("w2", "upgrade", version="1.36.5", w2="1.35.8"), inputs={"cluster_kubernetes_version": "1.37.2"})
    assert made["upgrade"] and made["upgrade"]["version"] == "1.37.2" and made["todo"] == [*CONTROL_PLANES, "w1", "w3"]


def test_version_skew_counts() -> None:
    with pytest.raises(Refused, match="w2: would be left behind with kubelet 1.33.4, more than 3 minor versions older than Kubernetes 1.37.2"):
        plan(**without("w2", "upgrade", version="1.36.5", w2="1.33.4"), inputs={"cluster_kubernetes_version": "1.37.2"})


@pytest.mark.parametrize("procedure", ["upgrade", "reboot", "renew_certificates"])
def test_the_worker_catches_up_alone(procedure: str) -> None:
    there = at("1.37.2", w2="1.36.5")
    there["found"].update(w1=None, w3=None)
    made = plan(**there, procedure=procedure, words=WORDS[procedure], run=("w2",), inputs={"cluster_kubernetes_version": "1.37.2"})
    assert made["todo"] == ["w2"] and made["left_behind"] == {"hosts": [], "nodes": [], "notice": ""}


@pytest.mark.parametrize("procedure", ["reboot", "renew_certificates", "reconfigure"])
def test_a_control_plane_that_is_down_blocks_work_on_control_planes_alone(procedure: str) -> None:
    with pytest.raises(Refused, match="cp1: is not Ready, and etcd would lose its quorum while cp2 or cp3 is out of service"):
        plan(**without("cp1", procedure))
    made = plan(**without("cp1", procedure, run=WORKERS))
    assert made["left_behind"]["nodes"] == ["cp1"] and made["visits"]["w1"]["serving"] == "cp2"


def test_five_control_planes_do_without_two(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(ADDRESSES, "cp5", "198.18.64.15")
    five = (*CONTROL_PLANES, "cp4", "cp5")
    asked = without("cp1", "reboot", run=five[1:])
    for host in five[3:]:
        asked["found"][host] = control_plane(host)
        asked["cluster"]["nodes"].append({**asked["cluster"]["nodes"][1], "name": host, "addresses": [ADDRESSES[host]]})
        asked["cluster"]["etcd_members"].append({**asked["cluster"]["etcd_members"][1], "name": host})
    assert plan(**asked, control_planes=five)["todo"] == list(five[1:])
    with pytest.raises(Refused, match="cp1: is not Ready, and reconfigure needs all control planes"):
        plan(**{**asked, "procedure": "reconfigure", "words": {}}, control_planes=five)


def test_the_last_proxy_is_not_taken_out_of_service() -> None:
    with pytest.raises(Refused, match="w1: is the only proxy that can hold the virtual IP while w2 is down; .* --limit 'all:!w2:!w1'"):
        plan(**without("w2", "reboot"), proxies=("w1", "w2"))
    assert plan(**without("w2", "reboot", run=("w3",)), proxies=("w1", "w2"))["todo"] == ["w3"]
