# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What test_lifecycle.py and test_playbooks.py share: a cluster in use, with one worker, which each step leaves to the next."""

from __future__ import annotations

import contextlib
import json

import pytest

from . import checks, client, in_use
from .commands import STATE
from .inventory import PREVIOUS, VERSION
from .machines import NETWORK, W1

KUBECONFIG = STATE / f"kubeconfig-playbooks-{NETWORK.name}"
BYTECODE = "/run/quorum.kubeadm.bytecode"
COREDNS = ("deployment/coredns", "--namespace=kube-system")
INPUTS = {
    **PREVIOUS,
    # Saves a second worker.
    "cluster_kubeadm_node_config": {"nodeRegistration": {"taints": []}},
    # The lab's inventory names the demo's file.
    "cluster_fetch_kubeconfig_to": str(KUBECONFIG),
}


def needs(inputs, nodes):
    return pytest.mark.needs(inputs, nodes, reusable=True)


def run_applications():
    if "served-pods" not in client.names("namespaces"):
        client.run_served_pods()
        in_use.furnish(W1)


def assert_works(nodes):
    """Otherwise the next test would build a new cluster, and hide the damage."""
    for node in nodes:
        client.wait_for_readiness(node, "True")
    assert client.names("nodes") == [node.name for node in nodes]
    checks.assert_idle(nodes)
    in_use.assert_intact(W1)


def assert_reset(nodes):
    for node in nodes:
        assert {process.program for process in node.processes()} & {"kubelet", "etcd", "kube-apiserver", "haproxy", "keepalived", "agnhost"} == set()
        assert [path for path in ("/etc/kubernetes/kubelet.conf", "/etc/kubernetes/pki/ca.key", "/var/lib/etcd/member") if node.exists(path)] == []
    assert W1.exists(in_use.LEDGER)


def in_terminal(cluster, playbook):
    """With the output that a user sees."""
    words = ("ansible-playbook", f"quorum.kubeadm.{playbook}", "-i", cluster.inventory.path)
    return cluster.start_command(playbook, *words, ANSIBLE_STDOUT_CALLBACK="quorum.kubeadm.terminal").succeeds()


@contextlib.contextmanager
def no_bytecode_written():
    W1.run("mv", BYTECODE, f"{BYTECODE}.aside")
    yield
    assert not W1.exists(BYTECODE)
    W1.run("mv", f"{BYTECODE}.aside", BYTECODE)


@contextlib.contextmanager
def edited_and_upgraded(cluster, inputs, nodes):
    client.kubectl("set", "resources", *COREDNS, "--limits=memory=512Mi")
    cluster.inventory.describe(inputs)
    yield
    checks.assert_version(VERSION, nodes)
    assert {json.loads(client.kubectl_at(node, "get", "--raw=/version"))["gitVersion"] for node in nodes if node.name != W1.name} == {f"v{VERSION}"}
    assert client.kubectl("get", *COREDNS, "--output=jsonpath={..limits.memory}") == "512Mi"
    assert_works(nodes)


def etcd_voters():
    return sorted(member["name"] for member in client.etcd("cluster/member/list", {})["members"] if not member.get("isLearner"))
