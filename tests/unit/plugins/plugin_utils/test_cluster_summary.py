# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is said at the end of a run."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.cluster_summary import summary

COMMAND = "ansible-playbook quorum.kubeadm.verify -i inventory"


def plan(**differs: Any) -> dict[str, Any]:
    inputs = {"name": "kubernetes", "kubernetes_version": "1.37.2", "fetch_kubeconfig_to": "", "pod_network": "calico", **differs.pop("inputs", {})}
    nodes = {host: {"control_plane": host.startswith("cp")} for host in ("cp1", "cp2", "cp3", "w1", "w2")}
    made = {
        "inputs": inputs,
        "primary": "cp1",
        "initialise": False,
        "restore": None,
        "nodes": nodes,
        "joining_control_planes": [],
        "joining_workers": [],
        "registering": [],
        "closing": [],
        "etcd": {"joining": []},
        **differs,
    }
    return {**made, "joining": made["joining_control_planes"] + made["joining_workers"]}


BUILT = plan(initialise=True, joining_control_planes=["cp2", "cp3"], joining_workers=["w1", "w2"])


def test_a_cluster_that_was_built() -> None:
    assert summary(BUILT, False, COMMAND) == [
        "Done: the cluster kubernetes (Kubernetes 1.37.2) is built, and every node of this run is Ready.",
        "  cp1           initialised the cluster",
        "  cp2, cp3      joined as control planes",
        "  w1, w2        joined as workers",
        "  kubeconfig    /root/.kube/config on cp1, cp2, cp3; set cluster_fetch_kubeconfig_to for a copy here",
        "  to verify it  ansible-playbook quorum.kubeadm.verify -i inventory",
    ]


def test_roots_kubeconfig_is_named_only_where_the_run_has_written_it() -> None:
    assert summary(plan(joining_control_planes=["cp3"]), False, COMMAND)[2].startswith("  kubeconfig    /root/.kube/config on cp3; ")
    assert summary(plan(joining_workers=["w2"]), False, COMMAND)[2].startswith("  kubeconfig    /etc/kubernetes/admin.conf on cp1, cp2, cp3; ")


def test_the_path_of_the_kubeconfig_has_no_detour() -> None:
    fetched = plan(joining_workers=["w2"], inputs={"fetch_kubeconfig_to": "/home/me/inventory/../kubeconfig", "pod_network": "none"})
    assert summary(fetched, False, COMMAND)[2] == "  kubeconfig    /home/me/kubeconfig"


def test_a_cluster_that_has_grown() -> None:
    grown = plan(joining_control_planes=["cp3"], joining_workers=["w2"], inputs={"fetch_kubeconfig_to": "/home/me/kubeconfig", "pod_network": "none"})
    assert summary(grown, False, COMMAND)[:4] == [
        "Done: the cluster kubernetes (Kubernetes 1.37.2) has grown; new nodes are Ready once your pod network runs there.",
        "  cp3           joined as a control plane",
        "  w2            joined as a worker",
        "  kubeconfig    /home/me/kubeconfig",
    ]


def test_a_cluster_that_had_lost_nodes() -> None:
    assert summary(plan(registering=["cp2", "w2"]), False, COMMAND)[:2] == [
        "Done: the cluster kubernetes (Kubernetes 1.37.2) is complete again, and every node of this run is Ready.",
        "  cp2, w2       registered again",
    ]


def test_where_no_host_had_to_join_it_is_one_line() -> None:
    assert summary(plan(), False, COMMAND) == ["Done: the cluster kubernetes (Kubernetes 1.37.2) matches the inventory."]
    assert summary(plan(), False, COMMAND, joined=["cp2"]) == ["Done: the cluster kubernetes (Kubernetes 1.37.2) matches the inventory, and cp2 has joined it."]


def test_a_check_claims_nothing() -> None:
    (line,) = summary(BUILT, True, COMMAND)
    assert line.startswith("Checked: nothing was changed.")


def test_a_procedure_has_its_own_last_words() -> None:
    assert summary(plan(closing=["Done: w3 left."]), False, COMMAND) == ["Done: w3 left."]
    assert summary(plan(closing=["Done: w3 left."]), True, COMMAND)[0].startswith("Checked: nothing was changed.")
