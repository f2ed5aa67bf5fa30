# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel modules and packages that the plan gives a node."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import NAMES, questions

from builders.cluster_plan import CLUSTER, living, node, plan
from builders.samples import condition

ROCKY = {"id": "rocky", "version_id": "10.1", "name": "Rocky Linux 10.1", "packages": "rpm", "architecture": "x86_64"}


def lacking(**missing):
    return {"w1": node("w1", condition=condition("w1", **missing))}


@pytest.mark.parametrize(
    ("inputs", "loaded", "not_loaded"),
    [
        ({}, "overlay br_netfilter nf_conntrack xt_statistic ip_set vxlan", "ipip ip_vs nf_tables"),
        ({"cluster_kernel_modules": ["overlay"]}, "overlay nf_conntrack", "br_netfilter"),
        ({"cluster_calico_encapsulation": "ipip_cross_subnet"}, "ipip", "vxlan"),
        ({"cluster_kube_proxy_config": {"mode": "nftables"}, "cluster_pod_network": "none"}, "nf_conntrack nf_tables", "xt_conntrack ip_set vxlan"),
        ({"cluster_kube_proxy_config": {"mode": "ipvs"}}, "nf_conntrack ip_vs ip_vs_rr", "xt_statistic"),
        ({"cluster_kube_proxy_config": {"mode": "ipvs", "ipvs": {"scheduler": "lc"}}}, "ip_vs_lc", "ip_vs_rr"),
        ({"cluster_kubeadm_config": {"proxy": {"disabled": True}}, "cluster_pod_network": "none"}, "overlay", "nf_conntrack"),
        ({"cluster_kernel_modules": []}, "", "overlay nf_conntrack vxlan"),
    ],
)
def test_modules_follow_the_mode_and_the_encapsulation(inputs, loaded, not_loaded):
    modules = plan(inputs=inputs)["nodes"]["w1"]["modules_to_load"]
    assert set(loaded.split()) <= set(modules) and set(not_loaded.split()).isdisjoint(modules)
    assert questions({name: value for name, value in inputs.items() if name in NAMES}, "site")["kernel_modules"] == modules


def test_a_new_node_gets_missing_programs_after_a_test_of_its_repository():
    planned = plan(found=lacking(missing_programs=["iptables", "mount", "losetup", "crictl"]))
    assert planned["nodes"]["w1"]["packages"] == planned["repository_tests"]["w1"]["packages"] == ["iptables", "mount"]
    assert planned["nodes"]["w2"]["packages"] == []


def test_el_10_gets_the_other_modules_of_its_running_kernel():
    kernel = "6.12.0-124.8.1.el10_1.x86_64"
    missing = condition("w1", missing_modules=["br_netfilter", "xt_comment"], missing_programs=["iptables"])
    planned = plan(found={"w1": node("w1", system=ROCKY, kernel=kernel, condition=missing)})["nodes"]["w1"]
    assert planned["packages"] == ["iptables-nft", f"kernel-modules-extra-{kernel}"] and "xt_comment" in planned["modules_to_load"]


def test_a_new_node_without_a_module_of_the_network_is_refused():
    with pytest.raises(Refused, match=r"w1: its kernel \S+ has no module vxlan; install .* write cluster_kernel_modules: \[\]"):
        plan(found=lacking(missing_modules=["vxlan"]))


def test_a_member_is_only_warned():
    found = living()
    found["w1"]["condition"] = condition("w1", missing_modules=["xt_set"], missing_programs=["iptables"])
    planned = plan(found=found, cluster=CLUSTER)
    assert planned["nodes"]["w1"]["packages"] == [] and "xt_set" not in planned["nodes"]["w1"]["modules_to_load"]
    assert [text.split(".")[0] for text in planned["warnings"]] == [
        "w1: install the package iptables there",
        "w1: the kernel has no module xt_set, which kube-proxy or the pod network uses",
    ]
