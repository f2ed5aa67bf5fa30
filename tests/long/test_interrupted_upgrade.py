# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of release 0.1.0 is taken over. Upgrades are refused, killed, and lose a node; each run continues what the one before has left."""

from __future__ import annotations

import json

import pytest
from harness import client, machines, wording
from harness.checks import assert_healthy, assert_idle, assert_upgraded, assert_version
from harness.commands import ROOT, STATE, export, report
from harness.inventory import PREVIOUS, PREVIOUS_VERSION, VERSION
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, CP1, CP3, NODES, W3, WORKERS
from harness.runs import changed_tasks

# It has no tag; this is its last commit.
RELEASE_0_1_0 = "a5c21b7"
SETTING = {"apiServer": {"extraArgs": [{"name": "event-ttl", "value": "2h"}]}}
CORRECTED = {**PREVIOUS, "cluster_kubeadm_config": {**PREVIOUS["cluster_kubeadm_config"], **SETTING}}
UPGRADED = {"cluster_kubeadm_config": SETTING}


def first(nodes, condition):
    return next(filter(condition, nodes), None)


def at_kubeadm(node):
    return node.has_process("kubeadm upgrade")


def cordoned(nodes):
    names = client.cordoned()
    return first(nodes, lambda node: node.name in names)


def has_new_components_and_old_kubelet(node):
    upgraded = f"kube-apiserver:v{VERSION}" in node.read("/etc/kubernetes/manifests/kube-apiserver.yaml")
    return upgraded and not at_kubeadm(node) and f"v{PREVIOUS_VERSION}" in node.run("kubelet", "--version")


# In the order of an upgrade. Each gives the node that is at it, or None.
MOMENTS = {
    "images are loaded": lambda: first(NODES, lambda node: node.has_process("ctr .*images import")),
    "a control plane is cordoned": lambda: cordoned(CONTROL_PLANES),
    "kubeadm upgrades a control plane": lambda: first(CONTROL_PLANES, at_kubeadm),
    "a control plane has new components and its old kubelet": lambda: first(CONTROL_PLANES, has_new_components_and_old_kubelet),
    "a worker is drained": lambda: cordoned(WORKERS),
    "kubeadm upgrades a worker": lambda: first(WORKERS, at_kubeadm),
}


def upgrade_until(cluster, moment):
    run = cluster.start("upgrade")
    node = run.wait_for(moment, MOMENTS[moment])
    report(f"{moment}: {node}")
    return run, node


def kill(run):
    assert run.active
    kill_everything(run)
    assert client.serving()


def set_budget(available):
    patch = json.dumps({"spec": {"minAvailable": available}})
    client.kubectl("patch", "poddisruptionbudget", "served", "--namespace=served-pods", "--type=merge", f"--patch={patch}")


@pytest.mark.needs(built=False, reusable=True)
def test_a_cluster_of_release_0_1_0_is_taken_over_without_a_restart(cluster, tmp_path):
    release, bundle = export(RELEASE_0_1_0, tmp_path / "release"), STATE / "bundles" / PREVIOUS_VERSION
    inputs = {"cluster_kubernetes_version": PREVIOUS_VERSION, "cluster_bundle_path": str(bundle), "lab_podnet": str(bundle / "manifests/podnet.yaml")}
    for node in CONTROL_PLANES:
        # That release has apt ask Debian's archive, which these machines cannot reach, where apt's lists are older than a day.
        node.run("touch", "/var/lib/apt/lists")
    cluster.build_with(release, inputs, NODES)
    # It ends before the last kube-proxy has begun.
    client.wait_for_pods()

    before = {node: node.process_ids() for node in NODES}
    pods = set(client.names("pods", "--all-namespaces"))
    cluster.use(ROOT)
    output = cluster.run("site", "--diff").output
    changed = changed_tasks(output)
    report(*(f"{task}: {' '.join(hosts)}" for task, hosts in changed.items()))
    assert {node: node.process_ids() for node in NODES} == before
    # 0.1.0 pinned no images, and may have left both pods of CoreDNS on the first node.
    assert "pinned images: " in output
    assert "images of the bundle: " not in output
    # A deleted pod of CoreDNS answers for five more seconds, and is listed until then.
    staying = {pod["metadata"]["name"] for pod in client.not_terminating("pods", "--all-namespaces")}
    replaced = [name.partition("-")[0] for name in pods - staying]
    assert replaced == ["coredns"] * (wording.dns_spread_task() in changed)

    cluster.inventory.reset()
    cluster.run("upgrade", "--check").says(r"etcd is first updated to 3\.6\.")
    cluster.inventory.describe(PREVIOUS)
    cluster.run("reconfigure")
    # HAProxy's backends have other names, and keepalived's address has no network any more: both daemons read that while they run.
    # What kubeadm would write otherwise into static pods is drift, which reconfigure applies.
    assert wording.configure_task("haproxy") in changed
    # 0.1.0 had no health reporter and no crictl, and left its daemons to needrestart.
    added = {*wording.health_reporter_tasks(), wording.crictl_task(), wording.package_manager_task(), wording.images_task(), wording.dns_spread_task()}
    # Nor had it the timers and the shutdown service that are on by default, and so no snapshot.
    roles = tuple(f"quorum.kubeadm.{role} : " for role in ("etcd_snapshots", "renewal_timer", "orderly_shutdown"))
    added |= {task for task in changed if task.startswith(roles)}
    added.add(wording.name_of(lambda task: task.get("register") == "__site_snapshot"))
    assert set(changed) - added - {wording.configure_task("haproxy"), wording.configure_task("keepalived")} == set()


@pytest.mark.needs(PREVIOUS, reusable=True)
def test_what_stands_in_the_way_is_named_before_a_node_is_touched(cluster):
    """What a cluster cannot be given here (too little disk, an API that goes away, an old containerd) is tested with captured answers in tests/unit."""
    cluster.inventory.describe({})
    cluster.refuses("upgrade", cluster_kubernetes_version="1.35.8").says("no way back to an older version")
    cluster.refuses("upgrade", cluster_kubernetes_version="1.37.9").says(r"cluster_bundle_path: .*1\.37\.9")

    client.run_served_pods()
    set_budget(2)
    W3.run("systemctl", "stop", "kubelet")
    try:
        client.wait_for_readiness(W3, "Unknown")
        CP3.run("pkill", "-STOP", "--exact", "etcd")
        cluster.refuses("upgrade").says("PodDisruptionBudget served-pods/served: .*2 pods", "etcd member cp3: .*not healthy", "w3: .*not Ready")
    finally:
        CP3.run("pkill", "-CONT", "--exact", "etcd")
        W3.run("systemctl", "start", "kubelet")
    client.wait_for_readiness(W3, "True")
    set_budget(1)
    client.wait_for_pods()

    cluster.run("upgrade", "--check").says(f"cluster kubernetes from Kubernetes {PREVIOUS_VERSION} to {VERSION}")
    assert_version(PREVIOUS_VERSION)
    cluster.inventory.describe(PREVIOUS)


@pytest.mark.needs(PREVIOUS, reusable=True)
def test_killed_while_images_are_loaded_it_is_taken_back_and_a_setting_corrected(cluster):
    client.run_served_pods()
    cluster.inventory.describe({})
    # Of the moments, this one lasts longest.
    run, _ = upgrade_until(cluster, "images are loaded")
    cluster.refuses("reboot", reboot_all="yes").says("upgrade is running")
    kill(run)

    # As after an upgrade that has failed for a setting which the new version does not have.
    cluster.inventory.describe(PREVIOUS)
    cluster.run("site")
    assert {node: node.run("kubeadm", "version", "--output=short").strip() for node in NODES} == dict.fromkeys(NODES, f"v{PREVIOUS_VERSION}")
    cluster.inventory.describe(CORRECTED)
    cluster.run("reconfigure", procedure_takeover="yes")
    assert "--event-ttl=2h" in " ".join(CP1.running("kube-apiserver")).split()
    assert_idle()


@pytest.mark.needs(CORRECTED, reusable=True)
def test_after_a_loss_of_power_it_is_completed_and_a_snapshot_from_before_takes_it_back(cluster):
    client.run_served_pods()
    cluster.inventory.describe(UPGRADED)
    run, node = upgrade_until(cluster, "kubeadm upgrades a control plane")
    machines.power_off(node)
    run.fails().says(f"{node}: ")
    assert client.serving()
    client.wait_for_readiness(node, "Unknown")
    # Should it never come back, this is the command to go on without it.
    cluster.refuses("upgrade").says(f"remove_node [^`]*-e remove={node}")
    machines.power_on(node)
    cluster.run("upgrade")
    assert_upgraded(cluster)

    snapshots = {node: node.run("find", "/var/lib/quorum.kubeadm", "-name", f"before-{VERSION}-*.db").split() for node in CONTROL_PLANES}
    holders = [node for node in CONTROL_PLANES if snapshots[node]]
    assert len(holders) >= 2, snapshots
    cluster.inventory.describe(CORRECTED)
    cluster.run("restore", restore=f"{holders[0]}:{snapshots[holders[0]][0]}", restore_over="kubernetes")
    assert_version(PREVIOUS_VERSION)
    assert_healthy(cluster)


@pytest.mark.needs(CORRECTED)
def test_killed_three_times_on_control_planes_and_twice_on_workers_it_is_completed(cluster):
    client.run_served_pods()
    cluster.inventory.describe(UPGRADED)
    for moment in list(MOMENTS)[1:]:
        kill(upgrade_until(cluster, moment)[0])
    cluster.run("upgrade")
    assert_upgraded(cluster)
