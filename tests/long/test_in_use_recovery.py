# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster is recovered although its admission rules let no write pass, and has the same rules afterwards."""

from __future__ import annotations

import base64
import contextlib
import json

import pytest
import yaml
from harness import client, in_use, renewal
from harness.commands import CommandFailed, report
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, CP1, W1
from harness.waiting import wait_for

pytestmark = in_use.NEEDS

CONTAINERD = "/etc/containerd/config.toml"
KUBELET_CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem"
FINALIZER = "example.org/uninstalled"
NAMED = "ValidatingAdmissionPolicy freeze.*ValidatingWebhookConfiguration everything"


@pytest.fixture(autouse=True)
def furnished(cluster):
    in_use.furnish()


def rules():
    found = client.get("mutatingwebhookconfigurations,validatingwebhookconfigurations,validatingadmissionpolicies")["items"]
    return [(one["metadata"]["uid"], one["metadata"].get("annotations"), one.get("webhooks"), one.get("spec")) for one in found]


@contextlib.contextmanager
def broken_admission():
    with in_use.applied(in_use.case("broken_api.yaml")):
        denying = in_use.case("deny_everything.yaml")
        client.kubectl("apply", "--filename=-", stdin=denying)
        try:
            before = rules()
            yield
            assert rules() == before
        finally:
            # Until the policies are gone, they deny the deletion of the webhooks.
            wait_for("no rules", lambda: client.kubectl("delete", "--filename=-", "--ignore-not-found", stdin=denying), accept=lambda out: not out, seconds=60)
            for node in CONTROL_PLANES:
                wait_for("admitted writes", lambda node=node: client.kubectl_at(node, "create", "configmap", "admitted", "--dry-run=server"), seconds=30)


def set_finalizers(node, finalizers):
    client.kubectl("patch", "node", node, "--type=merge", "--patch", json.dumps({"metadata": {"finalizers": finalizers}}))


def module(cluster, hosts, name, /, **arguments):
    words = (f"--module-name=quorum.kubeadm.{name}", f"--args={json.dumps(arguments)}")
    return cluster.start_command(name, "ansible", hosts, "-i", cluster.inventory.path, *words).succeeds()


def expire_kubelet(node):
    # Without a version, kubeadm asks the internet for one.
    config = client.get("configmap", "kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"]
    subject = (f"--client-name=system:node:{node}", "--org=system:nodes")
    made = CP1.run("kubeadm", "kubeconfig", "user", *subject, "--validity-period=1s", "--config=/dev/stdin", stdin=config)
    user = yaml.safe_load(made)["users"][0]["user"]
    node.run("systemctl", "stop", "kubelet")
    node.write(KUBELET_CLIENT, "".join(base64.b64decode(user[f"client-{part}-data"]).decode() for part in ("certificate", "key")))


def test_a_killed_restore_completes_and_puts_everything_back(cluster, request):
    original = W1.read(CONTAINERD)
    edited = f'{original}\n[debug]\n  level = "warn"\n'
    request.addfinalizer(lambda: W1.write(CONTAINERD, original))
    W1.write(CONTAINERD, edited)
    request.addfinalizer(lambda: set_finalizers("cp2", None))
    set_finalizers("cp2", [FINALIZER])
    old_node = client.nodes()["cp2"]["metadata"]["uid"]
    variables = {"restore": "cp1:/var/lib/etcd/member/snap/db", "restore_over": "kubernetes"}

    with broken_admission():
        killed = cluster.start("restore", **variables)
        killed.wait_for("the first control plane is restored", lambda: killed.lines("Initialise the control plane"))
        kill_everything(killed, in_use.NODES)
        killed.says("containerd is left as it is on w1", f"exempt from .*{NAMED}")
        # The rules still protect applications.
        with pytest.raises(CommandFailed, match="failed calling webhook"):
            client.kubectl("run", "denied", "--image=none", "--dry-run=server")
        run = cluster.run("restore", **variables)

    report(*run.says(f"apply to all requests again: .*{NAMED}", f"cp2 has its finalizers again: {FINALIZER}").lines(" again: "))
    node = client.nodes()["cp2"]["metadata"]
    assert node["uid"] != old_node
    assert node["finalizers"] == [FINALIZER]
    assert W1.read(CONTAINERD) == edited
    assert not client.lease_holder()
    in_use.assert_intact()


def test_expired_certificates_are_renewed(cluster):
    expire_kubelet(W1)
    with broken_admission():
        for node in CONTROL_PLANES:
            renewal.issue(node, 1)
        W1.run("systemctl", "start", "kubelet")
        run = cluster.run("renew_certificates")
    run.says("expired certificates of cp1, cp2, cp3, w1", f"exempt from .*{NAMED}", f"apply to all requests again: .*{NAMED}")
    assert W1.run("kubectl", "--kubeconfig=/etc/kubernetes/kubelet.conf", "get", "node", "w1")
    in_use.assert_intact()


def test_a_node_is_deleted_although_nobody_removes_its_finalizer(cluster):
    """By the module that remove_node and the replacement of a node use."""
    client.kubectl("create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "gone", "finalizers": [FINALIZER]}}))
    try:
        module(cluster, "cp1", "_node_object", lost_node={"name": "gone"}).says(f"so they were removed: {FINALIZER}")
        assert "gone" not in client.nodes()
    finally:
        if "gone" in client.nodes():
            set_finalizers("gone", None)
            client.kubectl("delete", "node", "gone", "--ignore-not-found")
