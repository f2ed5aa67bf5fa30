# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words of the collection's output that several tests depend on. tests/unit/long checks that the collection has them."""

from __future__ import annotations

import yaml

from .commands import ROOT

REFUSED = "nothing on any host was changed"
NO_DRIFT = "The cluster is what the inventory describes"
TOTALS = "Kubernetes API, from "
RETRIED = "also when retried"
UNDRAINED = "connections were still open when their API server began to stop"
DRAINED = "Clients moved off each API server before it stopped"
NO_WRITE_LOST = "No acknowledged write was lost"
NOT_READ_BACK = "were not read back"
UNPROFILED = "because the cluster has no security profile"


def _named(tree):
    if isinstance(tree, dict):
        if "name" in tree:
            yield tree
        tree = list(tree.values())
    for branch in tree if isinstance(tree, list) else []:
        yield from _named(branch)


def name_of(matches, files="playbooks/**/*.yml"):
    """The name of the one play or task that matches, so that no test repeats it."""
    (name,) = {one["name"] for file in ROOT.glob(files) for one in _named(yaml.safe_load(file.read_text())) if matches(one)}
    return name


def containerd_restart_play():
    return name_of(lambda play: "containerd_restarts).pending" in str(play.get("hosts")))


def rewrite_task():
    return name_of(lambda task: "object_rewrite" in task.get("quorum.kubeadm._encryption_rollout", {}), "playbooks/tasks/**/*.yml")


def health_reporter_tasks():
    return {f"quorum.kubeadm.health_reporter : {task['name']}" for task in _named(yaml.safe_load((ROOT / "roles/health_reporter/tasks/main.yml").read_text()))}


def crictl_task():
    return "quorum.kubeadm.kubernetes : " + name_of(lambda task: "quorum.kubeadm.bundle_files" in task, "roles/kubernetes/tasks/crictl.yml")


def images_task():
    return "quorum.kubeadm.kubernetes : " + name_of(lambda task: "quorum.kubeadm.bundle_images" in task, "roles/kubernetes/tasks/images.yml")


def dns_spread_task():
    return name_of(lambda task: "dns_spread" in task.get("quorum.kubeadm._addons", {}))


def package_manager_task():
    return name_of(lambda task: "quorum.kubeadm._package_manager" in task, "playbooks/tasks/nodes/package_manager.yml")


def configure_task(role):
    return f"quorum.kubeadm.{role} : " + name_of(lambda task: "quorum.kubeadm.config_files" in task, f"roles/{role}/tasks/main.yml")


def leadership_task():
    """The node is drained, and HAProxy sends no new connections to it."""
    return name_of(lambda task: "quorum.kubeadm.etcd_leader" in task, "roles/node_maintenance/tasks/enter.yml")


def return_task():
    """The work on the node is done, and it is still out of service."""
    return name_of(lambda task: "quorum.kubeadm.proxy_server" in task, "roles/node_maintenance/tasks/leave.yml")
