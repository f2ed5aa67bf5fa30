# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that match the plan take no part in the plays of site."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.filter.hostvars import hosts_in_scope
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.scope import scope, summary

from ...task_files import ROOT, included, read, tasks
from .test_cluster_plan import CLUSTER, CONTROL_PLANES, SIX, living, plan

UNCHANGED = {host: [] for host in SIX}


def test_hosts_that_were_not_compared_need_work():
    found = scope(plan(), SIX, {})
    assert found["nodes"] == found["finish"] == list(SIX)
    assert found["unchanged"] == []


def test_only_a_host_that_differs_needs_work():
    found = scope(plan(found=living(), cluster=CLUSTER), SIX, {**UNCHANGED, "cp2": ["hold kubelet"]})
    assert (found["nodes"], found["endpoint"], found["finish"]) == (["cp2"], ["cp2"], list(CONTROL_PLANES))


def test_the_notice_of_a_cluster_without_an_endpoint_has_a_host():
    assert scope({**plan(found=living(), cluster=CLUSTER), "proxies": {}}, SIX, UNCHANGED)["endpoint"] == ["cp1"]


def test_unchanged_hosts_still_test_the_ports_of_a_new_one():
    found = scope(plan(found=living("w3"), cluster=CLUSTER), SIX, {host: [] for host in SIX[:-1]})
    assert found["nodes"] == ["w3"]
    assert set(found["network"]) == {*CONTROL_PLANES, "w3"}


def test_the_last_play_has_a_host_under_any_limit():
    found = scope(plan(found=living(), cluster=CLUSTER), ["w2", "w3"], UNCHANGED)
    assert (found["nodes"], found["finish"], found["unchanged"]) == ([], ["w2"], ["w2", "w3"])
    assert hosts_in_scope({"cp1": {}, "w2": {"__site_scope": {"hosts": found}}}, "finish") == ["w2"]
    assert hosts_in_scope({"cp1": {}}, "finish") == []


def test_the_summary_groups_hosts_and_is_short():
    assert summary(UNCHANGED) == []
    assert summary({"cp1": list("abcdef"), "w1": ["hold kubelet"], "w2": [], "w3": ["hold kubelet"]})[1:] == [
        "  cp1     a; b; c; d; and 2 more",
        "  w1, w3  hold kubelet",
    ]


def test_every_task_that_unchanged_hosts_leave_out_is_compared():
    site, compared = ROOT / "playbooks/site.yml", ROOT / "playbooks/tasks/site/compared.yml"
    known = {file for task in tasks(read(compared)) for file in included(compared, task)}
    plays = [play for play in read(site) if "hosts_in_scope" in play.get("hosts", "") and "'finish'" not in play["hosts"]]
    others = [task["name"] for play in plays for task in play["tasks"] if not (included(site, task) and set(included(site, task)) <= known)]
    # The plan names the hosts that test, whether or not they differ.
    assert others == ["Test the ports and VRRP", "Test the load balancer"]
