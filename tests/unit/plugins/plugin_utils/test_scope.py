# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that match the plan take no part in the plays of site."""

from __future__ import annotations

import pytest

import re

from ansible_collections.quorum.kubeadm.plugins.filter._hostvars import hosts_in_scope
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.scope import not_compared, scope, summary

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, SIX, living, plan
from builders.task_files import ROOT, included, plays_of, read, tasks

UNCHANGED = {host: [] for host in SIX}


def test_hosts_that_were_not_compared_need_work():
    found = scope(plan(found=living(), cluster=CLUSTER), SIX, {})
    assert found["nodes"] == found["finish"] == list(SIX)
    assert found["unchanged"] == []


def test_a_new_cluster_needs_every_host():
    found = scope(plan(), SIX, {})
    assert (found["nodes"], found["endpoint"]) == (list(SIX), list(SIX))
    assert (found["new_primary"], scope(plan(found=living(), cluster=CLUSTER), SIX, {})["new_primary"]) == (["cp1"], [])


def test_new_etcd_members_need_every_host():
    grown = plan(found=living("w3"), cluster=CLUSTER)
    assert (not_compared(grown, SIX), scope(grown, SIX, {})["initialise"], not_compared(plan(), SIX)) == (["w3"], ["cp1"], list(SIX))
    made, run = {**grown, "etcd_hosts": {"e1": {}}, "etcd": {"joining": [{"host": "e1"}]}}, [*SIX, "e1"]
    assert (not_compared(made, run), scope(made, run, {})["initialise"]) == (run, [*CONTROL_PLANES, "e1"])


@pytest.mark.parametrize(("replaced", "new"), [(["cp1", "cp2", "cp3"], ["w3"]), (["cp2"], ["cp1", "cp3", "w3"])])
def test_a_restore_prepares_only_machines_that_are_new_or_differ(replaced, new):
    made = {**plan(found=living("w3"), cluster=CLUSTER), "joining": ["cp2", "cp3", "w3"], "restore": {"replaced": replaced}}
    assert not_compared(made, SIX) == new
    found = scope(made, SIX, {**{host: [] for host in SIX if host not in new}, "w1": ["install /usr/bin/kubelet"]})
    assert (set(found["nodes"]), found["initialise"]) == ({*new, "w1"}, list(CONTROL_PLANES))
    # Their drift is read after the restore.
    assert (found["finish"], found["unchanged"]) == (list(SIX), [])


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
    # Nothing is compared in a new cluster, and the primary always takes part in the other two.
    scoped = re.compile(r"hosts_in_scope\('(?!initialise|finish|new_primary)")
    plays = [play for play in plays_of("site.yml") if scoped.search(play.get("hosts", ""))]
    others = [task for play in plays for task in play["tasks"] if not (included(site, task) and set(included(site, task)) <= known)]
    # The plan names the hosts that test, whether or not they differ.
    assert [task["name"] for task in others if not re.search("network_test|balancer_test", str(task))] == []
